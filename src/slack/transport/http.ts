import { isValidSlackRequest, type App } from "@slack/bolt";
import type { Clock, Timestamp } from "../../lib/clock.ts";
import { toFailure } from "../../lib/failure.ts";
import { isRecord, parseJson } from "../../lib/json.ts";
import type { Logger } from "../../lib/logger.ts";
import { redact, type Secret } from "../../lib/secret.ts";
import type { SlackObserver, SlackRefusal } from "../observer.ts";
import { watchDeliveries } from "./deliveries.ts";
import {
  sendStatus,
  type HttpHandler,
  type HttpRequest,
  type HttpResponse,
  type Transport,
  type TransportState,
} from "./transport.ts";

type HttpOptions = {
  readonly signingSecret: Secret;
  readonly clock: Clock;
  readonly observer: SlackObserver;
  readonly logger: Logger;
};

/** Limit for a request's body. Slack's largest payload, a view with its state, is a tenth of this. */
const MAX_BYTES = 1024 * 1024;
const TRY_AGAIN = { "retry-after": "1" };

/**
 * The transport for signed HTTP requests. It replaces Bolt's receiver, which accepts timestamps in the future and
 * replayed requests, throws on a late response, and crashes the process on a body of `null`.
 */
export function createHttp(options: HttpOptions): Transport & { readonly handle: HttpHandler } {
  const context: ReceiverContext = {
    ...options,
    app: undefined,
    verify: createVerifyRequest(options.signingSecret, options.clock),
  };
  let state: TransportState = "connecting";
  const start = (): void => {
    if (state === "connecting") state = "connected";
  };
  const stop = async (): Promise<void> => {
    state = "stopped";
    await Promise.resolve();
  };
  return {
    receiver: {
      init: (app) => {
        context.app = watchDeliveries(options.observer).watched(app);
      },
      start: async () => await Promise.resolve(start()),
      stop,
    },
    start,
    stop,
    state: () => state,
    connections: () => undefined,
    handle: async (request, response) => {
      try {
        if (state === "connected") await receive(context, request, response);
        else sendStatus(response, 503, TRY_AGAIN);
      } catch (error) {
        options.logger.warn("cannot handle a request from slack", { error: redact(toFailure(error).message) });
        sendStatus(response, 500);
      }
    },
  };
}

type ReceiverContext = HttpOptions & { app: App | undefined; readonly verify: VerifyRequest };

async function receive(context: ReceiverContext, request: HttpRequest, response: HttpResponse): Promise<void> {
  const body = await readBody(request, MAX_BYTES);
  if (body === undefined) return sendStatus(response, 413, { connection: "close" });
  // Slack checks the certificate with this unsigned request; the rest of it is ignored.
  if (/(?:^|&)ssl_check=1(?:&|$)/u.test(body)) return sendStatus(response, 200);
  const reason = context.verify(request, body);
  if (reason !== undefined) {
    context.observer.refused(reason);
    context.logger.warn("refused a request that could not be verified", { reason });
    return sendStatus(response, 401);
  }
  context.observer.heard();
  const payload = readPayload(body);
  if (payload === undefined) return sendStatus(response, 400);
  if (payload["type"] === "url_verification") return sendJson(response, { challenge: payload["challenge"] });
  if (payload["type"] === "app_rate_limited") {
    context.logger.warn("slack holds back events, there are too many");
    return sendStatus(response, 200);
  }
  await passToBolt(context, { request, response, payload });
}

type Delivery = { readonly request: HttpRequest; readonly response: HttpResponse; readonly payload: Payload };

async function passToBolt({ app }: ReceiverContext, { request, response, payload }: Delivery): Promise<void> {
  const { "x-slack-retry-num": retryNum } = request.headers;
  await app?.processEvent({
    body: payload,
    ...(typeof retryNum === "string" ? { retryNum: Number(retryNum) } : {}),
    ack: async (ackBody: unknown) => {
      if (response.headersSent) return;
      if (typeof ackBody === "object" && ackBody !== null) sendJson(response, ackBody);
      else sendStatus(response, 200);
      await Promise.resolve();
    },
  });
  // If no listener has acked, respond now instead of letting Slack wait three seconds.
  sendStatus(response, 404);
}

function sendJson(response: HttpResponse, body: object): void {
  response.writeHead(200, { "content-type": "application/json; charset=utf-8" });
  response.end(JSON.stringify(body));
}

/** Reads the body exactly as it was signed; undefined if it exceeds `most` bytes. Throws if the request breaks off. */
async function readBody(request: HttpRequest, most: number): Promise<string | undefined> {
  const { "content-length": declared } = request.headers;
  if (Number(declared ?? 0) > most) return undefined;
  // Invalid UTF-8 is replaced here, which makes the signature fail.
  const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
  let text = "";
  let bytes = 0;
  for await (const chunk of request) {
    bytes += chunk.byteLength;
    if (bytes > most) return undefined;
    text += decoder.decode(chunk, { stream: true });
  }
  return text + decoder.decode();
}

/** Returns why a request is refused; undefined if it is from Slack and not a replay. */
type VerifyRequest = (request: HttpRequest, body: string) => SlackRefusal | undefined;

/** Slack prescribes five minutes. Bolt checks that only for the past. */
const TOLERANCE_S = 300;
/** Bolt would accept extra characters at the end, which would make a replayed request look new. */
const SIGNATURE = /^v0=[0-9a-f]{64}$/u;

/** A request must be signed with our secret, be recent, and be new to this process. */
function createVerifyRequest(signingSecret: Secret, clock: Clock): VerifyRequest {
  const isNew = createReplayCache(clock);
  return ({ headers }, body) => {
    const { "x-slack-signature": signature, "x-slack-request-timestamp": stamp } = headers;
    if (typeof signature !== "string" || !SIGNATURE.test(signature) || typeof stamp !== "string")
      return "bad_signature";
    if (!/^\d{1,12}$/u.test(stamp) || Math.abs(clock.now() / 1000 - Number(stamp)) > TOLERANCE_S)
      return "bad_timestamp";
    const isSigned = isValidSlackRequest({
      signingSecret: signingSecret.reveal(),
      body,
      headers: { "x-slack-signature": signature, "x-slack-request-timestamp": Number(stamp) },
      nowMilliseconds: clock.now(),
    });
    if (!isSigned) return "bad_signature";
    return isNew(signature) ? undefined : "replayed";
  };
}

/** A signature is valid for five minutes on either side of our clock. */
const REPLAY_CACHE_TTL_MS = 10 * 60_000;
const MAX_SIGNATURES = 10_000;

/**
 * The function returns true for a signature that it has not seen in the last ten minutes. Only valid signatures get
 * here, so an outsider cannot fill the cache. If it is full anyway, the oldest entry is evicted.
 */
function createReplayCache(clock: Clock): (signature: string) => boolean {
  const seen = new Map<string, Timestamp>();
  return (signature) => {
    const now = clock.now();
    for (const [old, at] of seen) {
      if (seen.size < MAX_SIGNATURES && now - at < REPLAY_CACHE_TTL_MS) break;
      seen.delete(old);
    }
    if (seen.has(signature)) return false;
    seen.set(signature, now);
    return true;
  };
}

/** The payload that Slack posted; nothing in it is trusted. */
type Payload = Readonly<Record<string, unknown>>;

/** Accepts JSON (events), a form with JSON in `payload` (clicks, forms) or a plain form (commands); else undefined. */
function readPayload(body: string): Payload | undefined {
  // A form never begins with a brace. Content-Type is ignored: it varies (`; charset=utf-8`) and proves nothing.
  if (body.trimStart().startsWith("{")) return parse(body);
  const form = new URLSearchParams(body);
  const payload = form.get("payload");
  if (payload !== null) return parse(payload);
  return form.size === 0 ? undefined : Object.fromEntries(form);
}

function parse(text: string): Payload | undefined {
  const value = parseJson(text);
  return isRecord(value) ? value : undefined;
}
