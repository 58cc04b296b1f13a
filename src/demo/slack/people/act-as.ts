import type { Delivery } from "../delivery/delivery.ts";
import { listAt, textAt, type JsonObject } from "../json-object.ts";
import { findChannel, type StandInChannel, type StandInUser } from "../workspace.ts";
import { closeModal, submit, type Submission, type Values } from "./modals.ts";
import { openHome, say, type SayOptions } from "./messages.ts";
import type { MessageTarget, PeopleContext } from "./target.ts";
import { act, suggest } from "./use-element.ts";

/** The actions of one person in Slack. Anything impossible, such as pressing a button that is not there, throws. */
export type StandInPerson = {
  /** Types a slash command; by default in the first channel. */
  readonly slash: (command: string, text: string, options?: SlashOptions) => Promise<Delivery>;
  /** Presses a button in a message or an open modal. `value` distinguishes buttons with the same `action_id`. */
  readonly click: (target: MessageTarget, actionId: string, value?: string) => Promise<Delivery>;
  /** Chooses an option of a select by its value, or several checkboxes by theirs. */
  readonly select: (target: MessageTarget, actionId: string, value: string | readonly string[]) => Promise<Delivery>;
  /** Types into an external select (`block_suggestion`) and returns the options. Throws if the app does not respond. */
  readonly suggest: (target: MessageTarget, actionId: string, typed: string) => Promise<readonly JsonObject[]>;
  /** Submits an open modal, named by its view id or `callback_id`. */
  readonly submit: (view: string, values: Values) => Promise<Submission>;
  /** Closes a modal without submitting it. Delivers `view_closed` if the modal has `notify_on_close`. */
  readonly close: (view: string) => Promise<Delivery | undefined>;
  readonly openHome: () => Promise<Delivery>;
  /** Writes a message. Returns its ts once the app has acked the event, or the immediate retry has failed too. */
  readonly say: (text: string, options?: SayOptions) => Promise<string>;
};

/** Throws for an id that is not in the workspace. */
export function actAs(context: PeopleContext, userId: string): StandInPerson {
  const found = context.workspace.users.find((held) => held.id === userId);
  if (found === undefined) throw new Error(`cannot act as ${userId}: no such user in the stand-in; give it in "users"`);
  const user: StandInUser = found;
  return {
    slash: async (command, text, options) => await slash(context, user, { command, text, ...options }),
    click: async (target, actionId, value) => await act(context, user, { kind: "click", target, actionId, value }),
    select: async (target, actionId, value) => await act(context, user, { kind: "select", target, actionId, value }),
    suggest: async (target, actionId, typed) => await suggest(context, user, { target, actionId, typed }),
    submit: async (view, values) => await submit(context, user, view, values),
    close: async (view) => await closeModal(context, user, view),
    openHome: async () => await openHome(context, user),
    say: async (text, options) => await say(context, user, text, options),
  };
}

/** Default: the first channel. */
type SlashOptions = { readonly channel?: string };

type SlashInput = SlashOptions & { readonly command: string; readonly text: string };

async function slash(context: PeopleContext, user: StandInUser, typed: SlashInput): Promise<Delivery> {
  const { workspace, app, triggers, responseUrls, dispatcher } = context;
  const channel = findChannel(workspace, typed.channel ?? workspace.channel.id);
  if (channel === undefined) throw new Error(`cannot type a command in ${typed.channel}: there is no such channel`);
  const location = { userId: user.id, channel: channel.id, messageTs: undefined, threadTs: undefined };
  const enterpriseId = user.teamId === undefined ? app.enterpriseId : user.enterpriseId;
  const delivery = await dispatcher.deliver("slash_commands", {
    token: "stand-in-verification-token",
    team_id: user.teamId ?? app.teamId,
    team_domain: "stand-in",
    ...(enterpriseId === undefined ? {} : { enterprise_id: enterpriseId }),
    channel_id: channel.id,
    channel_name: channel.im === undefined ? channel.name : "directmessage",
    user_id: user.id,
    user_name: user.name,
    command: typed.command,
    text: typed.text,
    api_app_id: app.appId,
    is_enterprise_install: String(app.orgTeams !== undefined),
    response_url: responseUrls.issue(location),
    trigger_id: triggers.issue({ userId: user.id }),
  });
  if (delivery.outcome === "acked" && holdsMessage(delivery.payload)) showAck(context, user, channel, delivery.payload);
  return delivery;
}

function holdsMessage(ack: JsonObject): boolean {
  return textAt(ack, "text") !== undefined || ack["blocks"] !== undefined;
}

/** A command's ack may carry a message. It is ephemeral unless it says `in_channel`. */
function showAck({ workspace }: PeopleContext, user: StandInUser, channel: StandInChannel, payload: JsonObject): void {
  const content = { text: textAt(payload, "text") ?? "", blocks: listAt(payload, "blocks") };
  const location = { ts: workspace.nextTs(), channel: channel.id, threadTs: undefined };
  if (payload["response_type"] === "in_channel")
    workspace.messages.push({ ...location, ...content, metadata: undefined, edits: 0, broadcast: false });
  else workspace.ephemerals.push({ ...location, ...content, userId: user.id });
  workspace.changed();
}
