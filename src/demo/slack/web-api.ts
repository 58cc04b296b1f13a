import type { IncomingMessage, ServerResponse } from "node:http";
import type { RateLimiter } from "./limits.ts";
import { deleteMessage, getPermalink, postEphemeral, postMessage, updateMessage } from "./methods/chat.ts";
import { history, info, members, open, ownConversations, replies } from "./methods/conversations.ts";
import { completeUpload, fileInfo, getUploadUrl } from "./methods/files.ts";
import { ok, refuse, type Method, type MethodContext, type TokenKind } from "./methods/method.ts";
import { listUserGroups, listUsersOfGroup, userInfo } from "./methods/users.ts";
import { openView, publishView, pushView, updateView } from "./methods/views.ts";
import { isJsonObject, textAt, type JsonObject } from "./json-object.ts";
import { readBody } from "./read-body.ts";
import { scopeFor } from "./scopes.ts";

export type WebApi = {
  readonly context: MethodContext;
  /** The valid tokens. */
  readonly tokens: ReadonlyMap<string, TokenKind>;
  readonly rates: RateLimiter;
  readonly faults: Faults;
};

/**
 * A fault for the next call of a method. An HTTP status or a Slack error: the call has no effect. `after-effect`: it
 * takes effect, but the response is a 500. `drop-after-effect`: it takes effect, and the connection breaks before the
 * response. `silent`: no effect, and no response ever.
 */
export type Fault =
  | { readonly status: number; readonly retryAfter?: number }
  | { readonly error: string }
  | "after-effect"
  | "drop-after-effect"
  | "silent";

/** A queue of faults for each method. */
type Faults = {
  readonly failNext: (method: string, fault: Fault) => void;
  readonly take: (method: string) => Fault | undefined;
};

export function createFaults(): Faults {
  const waiting = new Map<string, Fault[]>();
  return {
    failNext: (method, fault) => {
      waiting.getOrInsert(method, []).push(fault);
    },
    take: (method) => waiting.get(method)?.shift(),
  };
}

type Call = { readonly method: string; readonly args: JsonObject; readonly token: string };
type ApiResponse = { readonly status: number; readonly body: JsonObject; readonly retryAfter?: number };

/** Applies, in this order: an injected fault, the rate limit, the token, the scope, the method. */
export async function handleWebApi(api: WebApi, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const call = readCall(request, await readBody(request));
  const { token: _token, ...recordedArgs } = call.args;
  api.context.workspace.payloads.push({ via: call.method, body: recordedArgs });
  const fault = api.faults.take(call.method);
  if (fault === "silent") return;
  const result = responseTo(api, call, fault);
  record(api, call, result);
  if (fault === "drop-after-effect") return void response.destroy();
  send(api, response, result);
}

function readCall(request: IncomingMessage, body: Buffer): Call {
  const method = (request.url ?? "").replace(/^\/api\//u, "").replace(/\?.*$/u, "");
  const args = readArguments(body.toString("utf8"), request.headers["content-type"] ?? "");
  const token = request.headers.authorization?.replace(/^Bearer ?/u, "") ?? textAt(args, "token") ?? "";
  return { method, args, token };
}

function responseTo(api: WebApi, call: Call, fault: Fault | undefined): ApiResponse {
  if (fault !== undefined && typeof fault !== "string") return failWith(fault);
  const wait = api.rates.count(call.method, textAt(call.args, "channel"));
  if (wait !== undefined) return failWith({ status: 429, retryAfter: wait });
  const body = callMethod(api, call);
  return fault === "after-effect" ? failWith({ status: 500 }) : { status: 200, body };
}

function failWith(fault: Exclude<Fault, string>): ApiResponse {
  if ("error" in fault) return { status: 200, body: refuse(fault.error) };
  if (fault.status === 429) return { status: 429, body: refuse("ratelimited"), retryAfter: fault.retryAfter ?? 1 };
  return { status: fault.status, body: refuse("internal_error") };
}

function callMethod({ context, tokens }: WebApi, { method: name, args, token }: Call): JsonObject {
  const method = METHODS[name];
  if (method === undefined) return refuse("unknown_method");
  if (token === "") return refuse("not_authed");
  const kind = tokens.get(token);
  if (kind === undefined || !tokensOf(name).includes(kind)) return refuse("invalid_auth");
  const needed = scopeFor(context.workspace, name, args);
  if (kind === "bot" && needed !== undefined && !context.scopes.has(needed))
    return { ...refuse("missing_scope"), needed, provided: [...context.scopes].join(",") };
  return method(context, args, kind);
}

/** The app holds a user token only to delete people's messages. */
function tokensOf(method: string): readonly TokenKind[] {
  if (method === "apps.connections.open") return ["app"];
  return method === "chat.delete" || method === "auth.test" ? ["bot", "user"] : ["bot"];
}

function record({ context }: WebApi, { method, args }: Call, { status, body }: ApiResponse): void {
  const { workspace } = context;
  const channel = textAt(args, "channel") ?? textAt(args, "channel_id");
  workspace.calls.push({
    method,
    at: workspace.clock.now(),
    ok: status === 200 && body["ok"] === true,
    ...(typeof body["error"] === "string" ? { error: body["error"] } : {}),
    ...(channel === undefined ? {} : { channel }),
  });
  workspace.changed();
}

function send({ context }: WebApi, response: ServerResponse, { status, body, retryAfter }: ApiResponse): void {
  if (retryAfter !== undefined) response.setHeader("retry-after", String(retryAfter));
  response
    .writeHead(status, {
      "content-type": "application/json; charset=utf-8",
      "x-oauth-scopes": [...context.scopes].join(","),
    })
    .end(JSON.stringify(body));
}

const JSON_FIELDS = new Set(["blocks", "view", "metadata", "attachments", "files"]);

/** The body is JSON, or a form in which some fields hold JSON. */
function readArguments(body: string, contentType: string): JsonObject {
  if (contentType.startsWith("application/json")) {
    const parsed = parseJson(body);
    return isJsonObject(parsed) ? parsed : {};
  }
  const fields = [...new URLSearchParams(body)].map(([key, value]): [string, unknown] => [
    key,
    JSON_FIELDS.has(key) ? parseJson(value) : value,
  ]);
  return Object.fromEntries(fields);
}

/** Invalid JSON stays text, which the method's check then refuses. */
function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

const authTest: Method = ({ app, base }, _args, token) =>
  ok({
    url: `${base()}/`,
    team: app.teamName,
    team_id: app.orgTeams === undefined ? app.teamId : app.enterpriseId,
    ...(app.enterpriseId === undefined ? {} : { enterprise_id: app.enterpriseId }),
    ...(token === "bot" ? { user: "sealwatch", user_id: app.userId, bot_id: app.botId } : TOKEN_OWNER),
    is_enterprise_install: app.orgTeams !== undefined,
  });

const listTeams: Method = ({ app }) => ok({ teams: (app.orgTeams ?? [app.teamId]).map((id) => ({ id, name: id })) });

/** The owner of the user token. */
const TOKEN_OWNER = { user: "workspace-owner", user_id: "U0OWNER" };

const openConnection: Method = ({ ticket }) => ok({ url: ticket() });

/** Any other method gets `unknown_method`. */
const METHODS: Readonly<Record<string, Method>> = {
  "apps.connections.open": openConnection,
  "auth.teams.list": listTeams,
  "auth.test": authTest,
  "chat.delete": deleteMessage,
  "chat.getPermalink": getPermalink,
  "chat.postEphemeral": postEphemeral,
  "chat.postMessage": postMessage,
  "chat.update": updateMessage,
  "conversations.history": history,
  "conversations.info": info,
  "conversations.members": members,
  "conversations.open": open,
  "conversations.replies": replies,
  "files.completeUploadExternal": completeUpload,
  "files.info": fileInfo,
  "files.getUploadURLExternal": getUploadUrl,
  "usergroups.list": listUserGroups,
  "usergroups.users.list": listUsersOfGroup,
  "users.conversations": ownConversations,
  "users.info": userInfo,
  "views.open": openView,
  "views.publish": publishView,
  "views.push": pushView,
  "views.update": updateView,
};
