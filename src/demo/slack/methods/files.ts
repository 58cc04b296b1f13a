import { checkBlocks } from "../check/payload.ts";
import { LIMITS } from "../limits.ts";
import { listAt, textAt, type JsonObject } from "../json-object.ts";
import { wireFile } from "../wire.ts";
import {
  replaceItem,
  type StandInChannel,
  type StandInFile,
  type StandInUpload,
  type Workspace,
} from "../workspace.ts";
import { addMessage, destination, findRoot } from "./chat.ts";
import { isErrorResponse, ok, refuse, type Method, type MethodContext, type ErrorResponse } from "./method.ts";

/** The first step of an upload: returns the URL to send the bytes to. */
export const getUploadUrl: Method = ({ workspace, base }, args) => {
  const name = textAt(args, "filename");
  const length = Number(textAt(args, "length"));
  if (name === undefined) return refuse("missing_argument", ["filename is missing"]);
  if (!Number.isInteger(length) || length < 1) return refuse("invalid_arguments", ["length must be a positive number"]);
  const snippetType = textAt(args, "snippet_type");
  if (snippetType !== undefined && length > LIMITS.file.snippetBytes) return refuse("snippet_too_large");
  const id = workspace.nextId("F0STANDIN");
  const altText = textAt(args, "alt_txt");
  workspace.uploads.set(id, { id, name, title: name, length, snippetType, altText, bytes: undefined });
  return ok({ upload_url: `${base()}/upload/${id}`, file_id: id });
};

/** The last step of an upload. Shares the files if a channel is given. */
export const completeUpload: Method = (context, args) => {
  const { workspace, app } = context;
  const requested = listAt(args, "files");
  if (requested.length === 0) return refuse("invalid_arguments", ["files must have 1 item or more"]);
  const pending = requested.map((file) => workspace.uploads.get(textAt(file, "id") ?? ""));
  if (pending.some((upload) => upload?.bytes === undefined)) return refuse("file_not_found");
  const shares = destinations(context, args);
  if (isErrorResponse(shares)) return shares;
  const problems = checkBlocks(listAt(args, "blocks"), "message", workspace);
  if (problems.length > 0) return refuse("invalid_blocks", problems);
  const done = pending.flatMap((upload, index) =>
    upload?.bytes === undefined ? [] : [keep(workspace, upload, upload.bytes, textAt(requested[index] ?? {}, "title"))],
  );
  for (const { channel, threadTs } of shares) share(workspace, args, done, { channel, threadTs });
  return ok({ files: done.map((file) => wireFile(findFile(workspace, file.id) ?? file, app)) });
};

type Share = { readonly channel: StandInChannel; readonly threadTs: string | undefined };

function destinations(context: MethodContext, args: JsonObject): readonly Share[] | ErrorResponse {
  const ids = [textAt(args, "channel_id"), ...(textAt(args, "channels") ?? "").split(",")].filter(
    (id): id is string => id !== undefined && id !== "",
  );
  const threadTs = textAt(args, "thread_ts");
  if (threadTs !== undefined && ids.length !== 1)
    return refuse("invalid_arguments", ["thread_ts goes with exactly one channel"]);
  const shares: Share[] = [];
  for (const id of ids) {
    const channel = destination(context, id);
    if (isErrorResponse(channel)) return channel;
    const root = findRoot(context.workspace, channel, threadTs);
    if (threadTs !== undefined && root === undefined) return refuse("invalid_thread_ts");
    const restriction = channel.refuses?.(args);
    if (restriction !== undefined) return refuse(restriction);
    shares.push({ channel, threadTs: root?.ts });
  }
  return shares;
}

function keep(workspace: Workspace, upload: StandInUpload, bytes: Uint8Array, title: string | undefined): StandInFile {
  const { id, name, snippetType, altText } = upload;
  const file = {
    id,
    name,
    title: title ?? name,
    bytes,
    channels: [],
    threadTs: undefined,
    snippetType,
    altText,
    ready: !workspace.filesHeld,
  };
  workspace.uploads.delete(id);
  workspace.files.push(file);
  return file;
}

function share(
  workspace: Workspace,
  args: JsonObject,
  done: readonly StandInFile[],
  { channel, threadTs }: Share,
): void {
  for (const { id } of done) {
    const file = findFile(workspace, id);
    if (file !== undefined)
      replaceItem(workspace.files, file, { ...file, channels: [...file.channels, channel.id], threadTs });
  }
  const comment = textAt(args, "initial_comment");
  addMessage(workspace, {
    channel: channel.id,
    threadTs,
    text: comment ?? "",
    blocks: comment === undefined ? listAt(args, "blocks") : [],
    metadata: undefined,
    broadcast: false,
    files: done.map(({ id }) => id),
  });
}

function findFile({ files }: Workspace, id: string): StandInFile | undefined {
  return files.find((file) => file.id === id);
}

/** A file that Slack has not processed yet has no media type. */
export const fileInfo: Method = ({ workspace, app }, args) => {
  const file = findFile(workspace, textAt(args, "file") ?? "");
  return file === undefined ? refuse("file_not_found") : ok({ file: wireFile(file, app) });
};
