import { isJsonObject, listAt, type JsonObject } from "./json-object.ts";
import type { StandInApp, StandInFile, StandInMessage, StandInView, Workspace } from "./workspace.ts";

/** A message as it appears in Slack's responses and payloads. */
export function wireMessage(
  { files, users, messages }: Pick<Workspace, "files" | "users" | "messages">,
  message: StandInMessage,
  app: StandInApp,
  withMetadata: boolean,
): JsonObject {
  const attached = files.filter(({ id }) => message.files?.includes(id));
  const replies = messages.filter(({ threadTs }) => threadTs === message.ts).length;
  return {
    type: "message",
    ...(message.userId === undefined
      ? { user: app.userId, bot_id: app.botId, app_id: app.appId }
      : { user: message.userId }),
    team: users.find(({ id }) => id === message.userId)?.teamId ?? app.teamId,
    ts: message.ts,
    ...(message.threadTs === undefined ? {} : { thread_ts: message.threadTs, parent_user_id: app.userId }),
    // Once a message has a reply, Slack gives it its own ts as `thread_ts`.
    ...(replies === 0 ? {} : { thread_ts: message.ts, reply_count: replies }),
    ...(message.broadcast ? { subtype: "thread_broadcast" } : {}),
    text: message.text,
    blocks: withIds(message.blocks),
    ...(attached.length === 0 ? {} : { files: attached.map((file) => wireFile(file, app)) }),
    ...(message.edits === 0 ? {} : { edited: { user: message.userId ?? app.userId, ts: message.ts } }),
    ...(withMetadata && message.metadata !== undefined ? { metadata: message.metadata } : {}),
  };
}

export function wireView(workspace: Workspace, held: StandInView, app: StandInApp, values?: JsonObject): JsonObject {
  const { view } = held;
  return {
    private_metadata: "",
    callback_id: "",
    external_id: "",
    title: null,
    submit: null,
    close: null,
    clear_on_close: false,
    notify_on_close: false,
    ...view,
    blocks: withIds(listAt(view, "blocks")),
    id: held.id,
    team_id: app.teamId,
    app_id: app.appId,
    app_installed_team_id: app.teamId,
    bot_id: app.botId,
    hash: held.hash,
    state: { values: values ?? workspace.chosen.get(held.id) ?? {} },
    previous_view_id: held.below?.at(-1) ?? null,
    root_view_id: held.below?.[0] ?? held.id,
  };
}

export function wireFile(file: StandInFile, app: StandInApp): JsonObject {
  return {
    id: file.id,
    name: file.name,
    title: file.title,
    mimetype: file.ready ? mimeType(file.name) : "",
    filetype: file.snippetType ?? file.name.split(".").at(-1),
    mode: file.snippetType === undefined ? "hosted" : "snippet",
    size: file.bytes.length,
    user: app.userId,
    ...(file.altText === undefined ? {} : { alt_txt: file.altText }),
    channels: file.channels,
  };
}

const TYPES: Readonly<Record<string, string>> = {
  png: "image/png",
  jpg: "image/jpeg",
  gif: "image/gif",
  json: "application/json",
};

/** Unknown extensions are served as text, so that a browser never runs them. */
export function mimeType(name: string): string {
  return TYPES[name.split(".").at(-1)?.toLowerCase() ?? ""] ?? "text/plain";
}

/** Adds a `block_id` where it is missing, as Slack does. */
export function withIds(blocks: readonly unknown[]): readonly JsonObject[] {
  return blocks
    .filter(isJsonObject)
    .map((block, index) => ({ ...block, block_id: block["block_id"] ?? `auto${index}` }));
}
