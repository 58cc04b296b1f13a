import { textAt, type JsonObject } from "../json-object.ts";
import { wireMessage } from "../wire.ts";
import {
  directMessages,
  findChannel,
  membersOf,
  type StandInChannel,
  type StandInMessage,
  type Workspace,
} from "../workspace.ts";
import { isErrorResponse, ok, refuse, type Method, type MethodContext, type ErrorResponse } from "./method.ts";

/** Newest first, without replies unless they were also sent to the channel. */
export const history: Method = (context, args) => {
  const channel = readable(context.workspace, args);
  if (isErrorResponse(channel)) return channel;
  const oldest = Number(textAt(args, "oldest") ?? 0);
  const roots = context.workspace.messages.filter(
    (message) => message.channel === channel.id && (message.threadTs === undefined || message.broadcast),
  );
  return messagesOf(context, args, roots.filter((message) => Number(message.ts) > oldest).toReversed());
};

/** Oldest first, including the root. */
export const replies: Method = (context, args) => {
  const channel = readable(context.workspace, args);
  if (isErrorResponse(channel)) return channel;
  const ts = textAt(args, "ts");
  const oldest = Number(textAt(args, "oldest") ?? 0);
  const thread = context.workspace.messages.filter(
    (message) => message.channel === channel.id && (message.ts === ts || message.threadTs === ts),
  );
  if (thread.length === 0) return refuse("thread_not_found");
  return messagesOf(
    context,
    args,
    thread.filter((message) => message.ts === ts || Number(message.ts) > oldest),
  );
};

export const info: Method = ({ workspace }, args) => {
  const channel = findChannel(workspace, textAt(args, "channel"));
  return channel === undefined ? refuse("channel_not_found") : ok({ channel: wireChannel(channel) });
};

/** Includes the app if it is in the channel. */
export const members: Method = ({ workspace, app }, args) => {
  const channel = findChannel(workspace, textAt(args, "channel"));
  if (channel === undefined) return refuse("channel_not_found");
  const own = channel.member === false ? [] : [app.userId];
  const { items, cursor } = pageOf([...own, ...membersOf(workspace, channel)], args);
  return ok({ members: items, ...cursor });
};

export const open: Method = ({ workspace }, args) => {
  const requested = (textAt(args, "users") ?? "").split(",");
  if (requested.length > 1) return refuse("method_not_supported_for_channel_type");
  const channel = directMessages(workspace, requested[0] ?? "");
  return channel === undefined ? refuse("user_not_found") : ok({ channel: { id: channel.id } });
};

export const ownConversations: Method = ({ workspace, app }, args) => {
  if (app.orgTeams !== undefined && textAt(args, "team_id") === undefined) return refuse("missing_argument");
  const types = (textAt(args, "types") ?? "public_channel").split(",");
  const { items, cursor } = pageOf(
    workspace.channels.filter((channel) => channel.member !== false && types.includes(typeOf(channel))),
    args,
  );
  return ok({ channels: items.map(wireChannel), ...cursor });
};

function typeOf(channel: StandInChannel): string {
  if (channel.im !== undefined) return "im";
  return channel.private === true ? "private_channel" : "public_channel";
}

function wireChannel(channel: StandInChannel): JsonObject {
  if (channel.im !== undefined) return { id: channel.id, is_im: true, user: channel.im, is_archived: false };
  return {
    id: channel.id,
    name: channel.name,
    is_channel: channel.private !== true,
    is_private: channel.private === true,
    is_archived: channel.archived === true,
    is_ext_shared: channel.external === true,
    is_member: channel.member !== false,
  };
}

function readable(workspace: Workspace, args: JsonObject): StandInChannel | ErrorResponse {
  const channel = findChannel(workspace, textAt(args, "channel"));
  if (channel === undefined) return refuse("channel_not_found");
  return channel.member === false ? refuse("not_in_channel") : channel;
}

function messagesOf(
  { workspace, app }: MethodContext,
  args: JsonObject,
  messages: readonly StandInMessage[],
): JsonObject {
  const withMetadata = textAt(args, "include_all_metadata") === "true";
  const { items, cursor, more } = pageOf(messages, args);
  return ok({
    messages: items.map((message) => wireMessage(workspace, message, app, withMetadata)),
    has_more: more,
    ...cursor,
  });
}

type Page<T> = { readonly items: readonly T[]; readonly cursor: JsonObject; readonly more: boolean };

function pageOf<T>(list: readonly T[], args: JsonObject): Page<T> {
  const limit = Math.min(Number(textAt(args, "limit") ?? 100), 999);
  const start = Number(textAt(args, "cursor") ?? 0);
  const more = start + limit < list.length;
  const cursor = { response_metadata: { next_cursor: more ? String(start + limit) : "" } };
  return { items: list.slice(start, start + limit), cursor, more };
}
