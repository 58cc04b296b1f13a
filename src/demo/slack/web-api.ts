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
};

type Call = { readonly method: string; readonly args: JsonObject; readonly token: string };
export type ApiResponse = { readonly status: number; readonly body: JsonObject; readonly retryAfter?: number };

export async function handleWebApi(api: WebApi, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const call = await receiveCall(api, request);
  const result = responseTo(api, call);
  recordCall(api, call, result);
  sendResponse(api, response, result);
}

export async function receiveCall({ context }: WebApi, request: IncomingMessage): Promise<Call> {
  const call = readCall(request, await readBody(request));
  const { token: _token, ...recordedArgs } = call.args;
  context.workspace.payloads.push({ via: call.method, body: recordedArgs });
  return call;
}

function readCall(request: IncomingMessage, body: Buffer): Call {
  const method = (request.url ?? "").replace(/^\/api\//u, "").replace(/\?.*$/u, "");
  const args = readArguments(body.toString("utf8"), request.headers["content-type"] ?? "");
  const token = request.headers.authorization?.replace(/^Bearer ?/u, "") ?? textAt(args, "token") ?? "";
  return { method, args, token };
}

/** Applies, in this order: the rate limit, the token, the scope, the method. */
export function responseTo(api: WebApi, call: Call): ApiResponse {
  const retryAfter = api.rates.count(call.method, textAt(call.args, "channel"));
  if (retryAfter !== undefined) return { status: 429, body: refuse("ratelimited"), retryAfter };
  return { status: 200, body: callMethod(api, call) };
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

export function recordCall({ context }: WebApi, { method, args }: Call, { status, body }: ApiResponse): void {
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

export function sendResponse(
  { context }: WebApi,
  response: ServerResponse,
  { status, body, retryAfter }: ApiResponse,
): void {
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
