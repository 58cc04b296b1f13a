import type { Delivery } from "../../../src/demo/slack/delivery/delivery.ts";
import type { JsonObject } from "../../../src/demo/slack/json-object.ts";
import { actAs, type StandInPerson } from "../../../src/demo/slack/people/act-as.ts";
import { publishEvent } from "../../../src/demo/slack/people/messages.ts";
import type { PeopleContext } from "../../../src/demo/slack/people/target.ts";
import { wireMessage } from "../../../src/demo/slack/wire.ts";
import {
  removeMessage,
  replaceItem,
  type StandInChannel,
  type StandInMessage,
} from "../../../src/demo/slack/workspace.ts";

export type TestPerson = StandInPerson & {
  readonly clickHome: (actionId: string, value?: string) => Promise<Delivery>;
  readonly edit: (ts: string, text: string) => Promise<void>;
  readonly deleteMessage: (ts: string) => Promise<void>;
};

export function actInTest(context: PeopleContext, userId: string): TestPerson {
  const person = actAs(context, userId);
  return {
    ...person,
    clickHome: async (actionId, value) => await person.click("home", actionId, value),
    edit: async (ts, text) => await editMessage(context, userId, ts, text),
    deleteMessage: async (ts) => await deleteMessage(context, userId, ts),
  };
}

async function editMessage(context: PeopleContext, userId: string, ts: string, text: string): Promise<void> {
  const { workspace } = context;
  const { message, channel } = own(context, userId, ts);
  const next = { ...message, text, edits: message.edits + 1 };
  replaceItem(workspace.messages, message, next);
  workspace.changed();
  await publishEvent(
    context,
    channel,
    changeOf(context, "message_changed", { message: next, previous_message: message }),
  );
}

async function deleteMessage(context: PeopleContext, userId: string, ts: string): Promise<void> {
  const { message, channel } = own(context, userId, ts);
  removeMessage(context.workspace, message, userId);
  const change = changeOf(context, "message_deleted", { previous_message: message });
  await publishEvent(context, channel, { ...change, deleted_ts: ts });
}

function own(
  { workspace }: PeopleContext,
  userId: string,
  ts: string,
): { readonly message: StandInMessage; readonly channel: StandInChannel } {
  const message = workspace.messages.find((held) => held.ts === ts && held.userId === userId);
  const channel = workspace.channels.find(({ id }) => id === message?.channel);
  if (message === undefined || channel === undefined)
    throw new Error(`cannot change message ${ts}: ${userId} wrote no such message`);
  return { message, channel };
}

function changeOf(
  { workspace, app }: PeopleContext,
  subtype: string,
  messages: Readonly<Record<string, StandInMessage>>,
): JsonObject {
  const ts = workspace.nextTs();
  const wired = Object.entries(messages).map(([key, held]) => [key, wireMessage(workspace, held, app, false)]);
  return { type: "message", subtype, hidden: true, ts, event_ts: ts, ...Object.fromEntries(wired) };
}
