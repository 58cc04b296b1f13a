import { checkMessage } from "./check/payload.ts";
import { LIMITS } from "./limits.ts";
import { isJsonObject, listAt, textAt, type JsonObject } from "./json-object.ts";
import { removeMessage, replaceItem, type StandInEphemeral, type StandInMessage, type Workspace } from "./workspace.ts";

/** The origin of a `response_url`: who acted, where, and on which message if any. */
type ResponseOrigin = {
  readonly userId: string;
  readonly channel: string;
  readonly messageTs: string | undefined;
  readonly threadTs: string | undefined;
};

/** A `response_url` can be used five times within thirty minutes. */
export type ResponseUrls = {
  readonly issue: (origin: ResponseOrigin) => string;
  /** Responds to a POST to `/response/<id>` with Slack's status and body. */
  readonly receive: (id: string, body: unknown) => HttpResponse;
};

export function createResponseUrls(workspace: Workspace, base: () => string): ResponseUrls {
  const issued = new Map<string, { readonly origin: ResponseOrigin; readonly at: number; uses: number }>();
  return {
    issue: (origin) => {
      const id = workspace.nextId("R");
      issued.set(id, { origin, at: workspace.clock.now(), uses: 0 });
      return `${base()}/response/${id}`;
    },
    receive: (id, body) => {
      const held = issued.get(id);
      const expired = held === undefined || workspace.clock.now() - held.at > LIMITS.responseUrl.lifetimeMs;
      if (expired) return { status: 404, body: "expired_url" };
      if (held.uses >= LIMITS.responseUrl.uses) return { status: 404, body: "used_url" };
      held.uses += 1;
      if (!isJsonObject(body)) return { status: 400, body: "invalid_payload" };
      return act(workspace, held.origin, body);
    },
  };
}

type HttpResponse = { readonly status: number; readonly body: string };
const OK: HttpResponse = { status: 200, body: "ok" };

function act(workspace: Workspace, origin: ResponseOrigin, body: JsonObject): HttpResponse {
  const message = workspace.messages.find(({ ts }) => ts === origin.messageTs);
  const ephemeral = workspace.ephemerals.find(({ ts }) => ts === origin.messageTs);
  if (body["delete_original"] === true) return deleteOriginal(workspace, message, ephemeral);
  const refused = checkMessage(body, "post", workspace);
  if (refused !== undefined) return { status: 500, body: refused.error };
  const content = { text: textAt(body, "text") ?? "", blocks: listAt(body, "blocks") };
  if (body["replace_original"] === true && message !== undefined)
    replaceItem(workspace.messages, message, { ...message, ...content, edits: message.edits + 1 });
  else if (body["replace_original"] === true && ephemeral !== undefined)
    replaceItem(workspace.ephemerals, ephemeral, { ...ephemeral, ...content });
  else postResponse(workspace, origin, body, content);
  workspace.changed();
  return OK;
}

/** A response is ephemeral unless it says `in_channel`. */
function postResponse(
  workspace: Workspace,
  origin: ResponseOrigin,
  body: JsonObject,
  content: Pick<StandInMessage, "text" | "blocks">,
): void {
  const location = { channel: origin.channel, threadTs: textAt(body, "thread_ts"), ts: workspace.nextTs() };
  if (body["response_type"] === "in_channel")
    workspace.messages.push({ ...location, ...content, metadata: undefined, edits: 0, broadcast: false });
  else workspace.ephemerals.push({ ...location, ...content, userId: origin.userId });
}

function deleteOriginal(
  workspace: Workspace,
  message: StandInMessage | undefined,
  ephemeral: StandInEphemeral | undefined,
): HttpResponse {
  if (message !== undefined) removeMessage(workspace, message, "app");
  else if (ephemeral !== undefined) workspace.ephemerals.splice(workspace.ephemerals.indexOf(ephemeral), 1);
  else return { status: 404, body: "message_not_found" };
  workspace.changed();
  return OK;
}
