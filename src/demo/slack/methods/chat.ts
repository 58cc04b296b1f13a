import { checkMessage } from "../check/payload.ts";
import { LIMITS } from "../limits.ts";
import { isJsonObject, listAt, textAt, type JsonObject } from "../json-object.ts";
import { wireMessage } from "../wire.ts";
import {
  directMessages,
  findChannel,
  membersOf,
  removeMessage,
  replaceItem,
  type StandInChannel,
  type StandInMessage,
  type Workspace,
} from "../workspace.ts";
import {
  isErrorResponse,
  ok,
  refuse,
  refuseWith,
  type Method,
  type MethodContext,
  type ErrorResponse,
} from "./method.ts";

/** `channel` may be a member id, for a direct message. */
export const postMessage: Method = (context, args) => {
  const { workspace, app } = context;
  const channel = destination(context, textAt(args, "channel"));
  if (isErrorResponse(channel)) return channel;
  const refused = checkMessage(args, "post", workspace);
  if (refused !== undefined) return refuseWith(refused);
  const threadTs = textAt(args, "thread_ts");
  const root = findRoot(workspace, channel, threadTs);
  if (threadTs !== undefined && root === undefined) return refuse("cannot_reply_to_message");
  const restriction = restrictionOf(channel, root) ?? channel.refuses?.(args);
  if (restriction !== undefined) return refuse(restriction);
  const message = addMessage(workspace, {
    channel: channel.id,
    threadTs: root?.ts,
    text: (textAt(args, "text") ?? "").slice(0, LIMITS.message.text),
    blocks: listAt(args, "blocks"),
    metadata: isJsonObject(args["metadata"]) ? args["metadata"] : undefined,
    broadcast: String(args["reply_broadcast"]) === "true",
  });
  return ok({
    channel: message.channel,
    ts: message.ts,
    message: wireMessage(workspace, message, app, false),
    ...warning(args),
  });
};

function restrictionOf(channel: StandInChannel, root: StandInMessage | undefined): string | undefined {
  if (channel.readOnly === true) return "restricted_action_read_only_channel";
  if (root === undefined) return undefined;
  if (channel.nonThreadable === true) return "restricted_action_non_threadable_channel";
  return channel.lockedThreads?.includes(root.ts) === true ? "restricted_action_thread_locked" : undefined;
}

export function addMessage(workspace: Workspace, content: Omit<StandInMessage, "ts" | "edits">): StandInMessage {
  const message: StandInMessage = { ...content, ts: workspace.nextTs(), edits: 0 };
  workspace.messages.push(message);
  workspace.changed();
  return message;
}

/** Finds the root of the thread that a ts belongs to: a reply to a reply goes into the root's thread. */
export function findRoot(
  { messages }: Workspace,
  channel: StandInChannel,
  threadTs: string | undefined,
): StandInMessage | undefined {
  const found = messages.find(({ ts, channel: id }) => ts === threadTs && id === channel.id);
  return found?.threadTs === undefined ? found : messages.find(({ ts }) => ts === found.threadTs);
}

export function destination(
  { workspace, scopes }: MethodContext,
  id: string | undefined,
): StandInChannel | ErrorResponse {
  const person = workspace.users.find((user) => user.id === id);
  if (person?.account === "deactivated") return refuse("channel_not_found");
  const channel = person === undefined ? findChannel(workspace, id) : directMessages(workspace, person.id);
  if (channel === undefined) return refuse("channel_not_found");
  if (channel.archived === true) return refuse("is_archived");
  if (channel.member === false && !scopes.has("chat:write.public")) return refuse("not_in_channel");
  return channel;
}

function warning(args: JsonObject): JsonObject {
  return (textAt(args, "text") ?? "").length > LIMITS.message.text ? { warning: "message_truncated" } : {};
}

export const postEphemeral: Method = (context, args) => {
  const { workspace } = context;
  const channel = findChannel(workspace, textAt(args, "channel"));
  if (channel === undefined) return refuse("channel_not_found");
  if (channel.archived === true) return refuse("is_archived");
  if (channel.member === false) return refuse("not_in_channel");
  const userId = textAt(args, "user");
  if (userId === undefined || !membersOf(workspace, channel).includes(userId)) return refuse("user_not_in_channel");
  const refused = checkMessage(args, "post", workspace);
  if (refused !== undefined) return refuseWith(refused);
  const ts = workspace.nextTs();
  workspace.ephemerals.push({
    userId,
    ts,
    channel: channel.id,
    threadTs: textAt(args, "thread_ts"),
    text: textAt(args, "text") ?? "",
    blocks: listAt(args, "blocks"),
  });
  workspace.changed();
  return ok({ message_ts: ts });
};

/** The app can edit only its own messages. Omitted blocks are removed; omitted metadata is kept. */
export const updateMessage: Method = ({ workspace, app }, args) => {
  const message = find(workspace, args);
  if (isErrorResponse(message)) return message;
  if (findChannel(workspace, message.channel)?.archived === true) return refuse("is_inactive");
  if (message.userId !== undefined) return refuse("cant_update_message");
  const refused = checkMessage(args, "update", workspace);
  if (refused !== undefined) return refuseWith(refused);
  const restriction = findChannel(workspace, message.channel)?.refuses?.(args);
  if (restriction !== undefined) return refuse(restriction);
  const next: StandInMessage = {
    ...message,
    text: textAt(args, "text") ?? "",
    blocks: listAt(args, "blocks"),
    metadata: isJsonObject(args["metadata"]) ? args["metadata"] : message.metadata,
    edits: message.edits + 1,
  };
  replaceItem(workspace.messages, message, next);
  workspace.changed();
  return ok({ channel: next.channel, ts: next.ts, text: next.text, message: wireMessage(workspace, next, app, false) });
};

/** The bot token deletes only the app's own messages; the user token deletes any. */
export const deleteMessage: Method = ({ workspace }, args, token) => {
  const message = find(workspace, args);
  if (isErrorResponse(message)) return message;
  if (token === "bot" && message.userId !== undefined) return refuse("cant_delete_message");
  removeMessage(workspace, message, token === "bot" ? "app" : "user token");
  return ok({ channel: message.channel, ts: message.ts });
};

export const getPermalink: Method = ({ workspace, base }, args) => {
  const message = find(workspace, args, "message_ts");
  if (isErrorResponse(message)) return message;
  const thread = message.threadTs === undefined ? "" : `?thread_ts=${message.threadTs}&cid=${message.channel}`;
  return ok({
    channel: message.channel,
    permalink: `${base()}/client/archives/${message.channel}/p${message.ts.replace(".", "")}${thread}`,
  });
};

function find(workspace: Workspace, args: JsonObject, key = "ts"): StandInMessage | ErrorResponse {
  const channel = findChannel(workspace, textAt(args, "channel"));
  if (channel === undefined) return refuse("channel_not_found");
  const ts = textAt(args, key);
  const found = workspace.messages.find((message) => message.ts === ts && message.channel === channel.id);
  return found ?? refuse("message_not_found");
}
