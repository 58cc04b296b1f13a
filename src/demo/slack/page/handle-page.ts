import { readFile } from "node:fs/promises";
import type { IncomingMessage, ServerResponse } from "node:http";
import { z } from "zod";
import { exhaustive } from "../../../lib/exhaustive.ts";
import { programFile } from "../../../lib/package/files.ts";
import type { JsonObject } from "../json-object.ts";
import { actAs } from "../people/act-as.ts";
import type { PeopleContext } from "../people/target.ts";
import { readBody } from "../read-body.ts";
import { mimeType } from "../wire.ts";
import { membersOf } from "../workspace.ts";

const STYLES = ["page.css", "blocks.css", "overlays.css"];
const SCRIPTS = [
  "page.js",
  "shell.js",
  "messages.js",
  "modal.js",
  "blocks.js",
  "elements.js",
  "inputs.js",
  "search.js",
  "mrkdwn.js",
  "dom.js",
  "signs.js",
];
const FILES: ReadonlyMap<string, { readonly file: string; readonly type: string }> = new Map([
  ["/", { file: "index.html", type: "text/html" }],
  ...STYLES.map((file) => [`/${file}`, { file, type: "text/css" }] as const),
  ...SCRIPTS.map((file) => [`/${file}`, { file, type: "text/javascript" }] as const),
]);

/**
 * Serves the browser page: its files, the state as one person sees it, changes as server-sent events, uploaded files,
 * and what people do on it.
 */
export async function handlePage(
  people: PeopleContext,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const url = new URL(request.url ?? "/", "http://stand-in");
  if (!isLocal(request)) return send(response, 403, "text/plain", "the page is for browsers on this machine");
  if (request.method === "POST" && url.pathname === "/page/act") {
    const action = UserAction.parse(JSON.parse((await readBody(request)).toString("utf8")));
    return send(response, 200, "application/json", JSON.stringify(await perform(people, action)));
  }
  if (request.method !== "GET") return send(response, 405, "text/plain", "GET only");
  if (url.pathname === "/page/state")
    return send(response, 200, "application/json", JSON.stringify(pageState(people, url.searchParams.get("as") ?? "")));
  if (url.pathname === "/page/events") return sendEvents(people, response);
  if (url.pathname.startsWith("/files/")) return sendFile(people, url.pathname.replace("/files/", ""), response);
  const found = FILES.get(url.pathname);
  if (found === undefined) return send(response, 404, "text/plain", "there is nothing here");
  send(response, 200, found.type, await readFile(programFile(`demo/slack/page/${found.file}`), "utf8"));
}

/** Keeps other sites from acting in the demo: the host must be loopback, and the origin, if any, our own. */
function isLocal(request: IncomingMessage): boolean {
  const host = request.headers.host ?? "";
  const origin = request.headers.origin;
  return (
    /^(?:127[.]0[.]0[.]1|localhost)(?::\d+)?$/u.test(host) && (origin === undefined || origin === `http://${host}`)
  );
}

function sendEvents({ workspace }: PeopleContext, response: ServerResponse): void {
  response.writeHead(200, { "content-type": "text/event-stream", "cache-control": "no-store" });
  response.write("data: changed\n\n");
  const end = workspace.onChange(() => response.write("data: changed\n\n"));
  response.on("close", end);
}

function sendFile({ workspace }: PeopleContext, id: string, response: ServerResponse): void {
  const file = workspace.files.find((held) => held.id === id);
  if (file === undefined) return send(response, 404, "text/plain", "there is no such file");
  const type = mimeType(file.name);
  response.writeHead(200, { ...headers(type), "content-length": file.bytes.length }).end(file.bytes);
}

function send(response: ServerResponse, status: number, type: string, body: string): void {
  response.writeHead(status, headers(type)).end(body);
}

function headers(type: string): Record<string, string> {
  const policy =
    "default-src 'self'; img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
  return {
    "content-type": type.startsWith("image/") ? type : `${type}; charset=utf-8`,
    "cache-control": "no-store",
    "content-security-policy": policy,
    "x-content-type-options": "nosniff",
  };
}

/** One person's view: their channels with the messages in them, and their ephemeral messages, modals and Home. */
function pageState({ workspace, app, dispatcher }: PeopleContext, userId: string): JsonObject {
  const channels = workspace.channels.filter((channel) =>
    channel.im === undefined ? membersOf(workspace, channel).includes(userId) : channel.im === userId,
  );
  const seen = new Set(channels.map(({ id }) => id));
  return {
    team: app.teamName,
    appUserId: app.userId,
    channel: workspace.channel,
    channels,
    users: workspace.users,
    groups: workspace.userGroups.map(({ id, handle }) => ({ id, handle })),
    connected: dispatcher.reaches(),
    messages: workspace.messages.filter(({ channel }) => seen.has(channel)),
    ephemerals: workspace.ephemerals.filter((ephemeral) => ephemeral.userId === userId),
    views: workspace.views.filter((view) => view.userId === userId),
    home: workspace.homes.get(userId) ?? null,
    chosen: Object.fromEntries(workspace.chosen),
    files: workspace.files.map(({ id, name, title, bytes, altText }) => ({
      id,
      name,
      title,
      altText,
      size: bytes.length,
      preview: /\.(?:png|jpe?g|gif)$/iu.test(name) ? undefined : preview(bytes),
    })),
  };
}

const PREVIEW_BYTES = 600;

function preview(bytes: Uint8Array): string {
  return Buffer.from(bytes.subarray(0, PREVIEW_BYTES)).toString("utf8");
}

const as = z.string();
const value = z.union([z.string(), z.array(z.string())]);

/** The request that the page sends when a person acts. `target` is a message's ts, a view's id or "home". */
const UserAction = z.discriminatedUnion("act", [
  z.strictObject({
    act: z.literal("slash"),
    as,
    command: z.string(),
    text: z.string(),
    channel: z.string().optional(),
  }),
  z.strictObject({ act: z.literal("say"), as, text: z.string(), channel: z.string(), threadTs: z.string().optional() }),
  z.strictObject({
    act: z.literal("click"),
    as,
    target: z.string(),
    actionId: z.string(),
    value: z.string().optional(),
  }),
  z.strictObject({ act: z.literal("select"), as, target: z.string(), actionId: z.string(), value }),
  z.strictObject({ act: z.literal("suggest"), as, target: z.string(), actionId: z.string(), typed: z.string() }),
  z.strictObject({ act: z.literal("submit"), as, view: z.string(), values: z.record(z.string(), value) }),
  z.strictObject({ act: z.literal("close"), as, view: z.string() }),
  z.strictObject({ act: z.literal("home"), as }),
]);
type UserAction = z.infer<typeof UserAction>;

async function perform(people: PeopleContext, action: UserAction): Promise<unknown> {
  const person = actAs(people, action.as);
  switch (action.act) {
    case "slash":
      return await person.slash(
        action.command,
        action.text,
        action.channel === undefined ? {} : { channel: action.channel },
      );
    case "say":
      return { ts: await person.say(action.text, locationOf(action)) };
    case "click":
      return await person.click(action.target, action.actionId, action.value);
    case "select":
      return await person.select(action.target, action.actionId, action.value);
    case "suggest":
      return { options: await person.suggest(action.target, action.actionId, action.typed) };
    case "submit":
      return await person.submit(action.view, action.values);
    case "close":
      return (await person.close(action.view)) ?? { outcome: "closed" };
    case "home":
      return await person.openHome();
    default:
      return exhaustive(action);
  }
}

function locationOf({ channel, threadTs }: Extract<UserAction, { act: "say" }>): {
  channel: string;
  threadTs?: string;
} {
  return { channel, ...(threadTs === undefined ? {} : { threadTs }) };
}
