import type { Delivery } from "../delivery/delivery.ts";
import { addMessage, findRoot } from "../methods/chat.ts";
import type { JsonObject } from "../json-object.ts";
import { scopeKind } from "../scopes.ts";
import { wireMessage, wireView } from "../wire.ts";
import { directMessages, membersOf, type StandInChannel, type StandInUser } from "../workspace.ts";
import type { PeopleContext } from "./target.ts";

/** Default: the first channel, outside any thread. For a direct message, pass the app's user id as `channel`. */
export type SayOptions = { readonly threadTs?: string; readonly channel?: string };

export async function say(
  context: PeopleContext,
  user: StandInUser,
  text: string,
  { threadTs, channel: id }: SayOptions = {},
): Promise<string> {
  const { workspace, app } = context;
  const channel = resolveChannel(context, user, id);
  const root = findRoot(workspace, channel, threadTs);
  if (threadTs !== undefined && root === undefined) throw new Error(`cannot reply: there is no thread ${threadTs}`);
  const message = addMessage(workspace, {
    channel: channel.id,
    userId: user.id,
    threadTs: root?.ts,
    text,
    blocks: [],
    metadata: undefined,
    broadcast: false,
  });
  await publishEvent(context, channel, {
    ...wireMessage(workspace, message, app, false),
    client_msg_id: workspace.nextId("msg"),
    event_ts: message.ts,
  });
  return message.ts;
}

export async function openHome(context: PeopleContext, user: StandInUser): Promise<Delivery> {
  const { workspace, app, events } = context;
  const home = workspace.homes.get(user.id);
  return await events.publish({
    type: "app_home_opened",
    user: user.id,
    channel: directMessages(workspace, user.id)?.id,
    tab: "home",
    event_ts: workspace.nextTs(),
    ...(home === undefined ? {} : { view: wireView(workspace, home, app) }),
  });
}

function resolveChannel({ workspace, app }: PeopleContext, user: StandInUser, id: string | undefined): StandInChannel {
  const wanted = id ?? workspace.channel.id;
  const channel =
    wanted === app.userId ? directMessages(workspace, user.id) : workspace.channels.find((held) => held.id === wanted);
  if (channel === undefined || !membersOf(workspace, channel).includes(user.id))
    throw new Error(`cannot write in ${wanted}: ${user.name} is not in such a channel`);
  return channel;
}

/** Sends the event only if the app is in the channel and has the scope to read it. */
export async function publishEvent(
  { events, scopes }: PeopleContext,
  channel: StandInChannel,
  event: JsonObject,
): Promise<void> {
  const kind = scopeKind(channel);
  if (channel.member === false || !scopes.has(`${kind}:history`)) return;
  const type = { channels: "channel", groups: "group", im: "im" }[kind];
  await events.publish({ ...event, channel: channel.id, channel_type: type });
}
