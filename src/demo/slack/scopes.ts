import { textAt, type JsonObject } from "./json-object.ts";
import { findChannel, type Workspace } from "./workspace.ts";

/** Methods that are not listed need no scope. `channels:` is replaced according to the kind of channel in the call. */
const METHOD_SCOPES: Readonly<Record<string, string>> = {
  "chat.delete": "chat:write",
  "chat.postEphemeral": "chat:write",
  "chat.postMessage": "chat:write",
  "chat.update": "chat:write",
  "conversations.history": "channels:history",
  "conversations.info": "channels:read",
  "conversations.members": "channels:read",
  "conversations.open": "im:write",
  "conversations.replies": "channels:history",
  "files.completeUploadExternal": "files:write",
  "files.getUploadURLExternal": "files:write",
  "files.info": "files:read",
  "usergroups.list": "usergroups:read",
  "usergroups.users.list": "usergroups:read",
  "users.conversations": "channels:read",
  "users.info": "users:read",
};

/** The bot's scopes by default: all that a method here needs, and `commands`. */
export const ALL_SCOPES: readonly string[] = [
  "commands",
  "groups:history",
  "groups:read",
  "im:history",
  "im:read",
  ...new Set(Object.values(METHOD_SCOPES)),
];

export function scopeFor(workspace: Workspace, method: string, args: JsonObject): string | undefined {
  const scope = METHOD_SCOPES[method];
  if (scope?.startsWith("channels:") !== true) return scope;
  const channel = findChannel(workspace, textAt(args, "channel"));
  return scope.replace("channels:", `${scopeKind(channel)}:`);
}

/** The prefix that scopes have for this kind of channel. */
export function scopeKind(channel: { readonly im?: string; readonly private?: boolean } | undefined): string {
  if (channel?.im !== undefined) return "im";
  return channel?.private === true ? "groups" : "channels";
}
