import { createHmac } from "node:crypto";
import { parseJson } from "../../../src/lib/json.ts";
import { isJsonObject, type JsonObject } from "../../../src/demo/slack/json-object.ts";
import { failed, type Attempt, type Envelope, type Retry } from "../../../src/demo/slack/delivery/delivery.ts";

export type SentRequest = {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
};

/** Posts signed requests to the app's Request URL. */
export type HttpMode = {
  /** Never rejects. */
  readonly attempt: (envelope: Envelope) => Promise<Attempt>;
  /** Sends `url_verification`, as Slack does when the URL is entered. True if the challenge came back. */
  readonly verifyUrl: () => Promise<boolean>;
  readonly last: () => SentRequest | undefined;
};

export type HttpModeOptions = {
  readonly url: string;
  /** Signs a body with the current time. */
  readonly sign: (body: string) => Readonly<Record<string, string>>;
  /** How long Slack waits for an ack. */
  readonly ackMs: number;
};

const FORM = "application/x-www-form-urlencoded";
const JSON_TYPE = "application/json";

export function createHttpMode({ url, sign, ackMs }: HttpModeOptions): HttpMode {
  let last: SentRequest | undefined;
  const signed = (type: string, body: string, retry?: Retry): SentRequest => {
    last = { url, body, headers: { "content-type": type, ...AGENT, ...sign(body), ...retryHeaders(retry) } };
    return last;
  };
  return {
    last: () => last,
    attempt: async (envelope) => {
      const request = signed(envelope.kind === "events_api" ? JSON_TYPE : FORM, write(envelope), envelope.retry);
      return await send(request, ackMs);
    },
    verifyUrl: async () => {
      const challenge = "stand-in-challenge";
      const response = await send(signed(JSON_TYPE, JSON.stringify({ type: "url_verification", challenge })), ackMs);
      return (
        response.outcome === "acked" && [response.payload["challenge"], response.payload["text"]].includes(challenge)
      );
    },
  };
}

/** Sends a request again, byte for byte, as in a replay attack. */
export async function replay(request: SentRequest): Promise<{ readonly status: number; readonly body: string }> {
  const { url, headers, body } = request;
  const response = await fetch(url, { method: "POST", headers, body, redirect: "manual" });
  return { status: response.status, body: await response.text() };
}

const AGENT = { "user-agent": "Slackbot 1.0 (stand-in)", accept: "application/json,*/*" };

function retryHeaders(retry: Retry | undefined): Readonly<Record<string, string>> {
  return retry === undefined ? {} : { "x-slack-retry-num": String(retry.num), "x-slack-retry-reason": retry.reason };
}

/** A command is sent as form fields, an interaction as JSON in the form field `payload`, an event as JSON. */
function write({ kind, payload }: Envelope): string {
  if (kind === "events_api") return JSON.stringify(payload);
  if (kind === "interactive") return new URLSearchParams({ payload: JSON.stringify(payload) }).toString();
  return new URLSearchParams(
    Object.entries(payload).map(([key, value]): [string, string] => [key, String(value)]),
  ).toString();
}

async function send({ url, headers, body }: SentRequest, ackMs: number): Promise<Attempt> {
  // oxlint-disable-next-line no-restricted-properties -- Slack's three seconds pass during a stall too.
  const signal = AbortSignal.timeout(ackMs);
  try {
    const response = await fetch(url, { method: "POST", headers, body, redirect: "manual", signal });
    const text = await response.text();
    if (response.ok) return { outcome: "acked", payload: readAck(text) };
    return failed("http_error", response.headers.get("x-slack-no-retry") === "1");
  } catch {
    return failed(signal.aborted ? "http_timeout" : "connection_failed");
  }
}

/** The body of an ack is empty, JSON, or the text of a message. */
function readAck(text: string): JsonObject {
  if (text.trim() === "") return {};
  const parsed = parseJson(text);
  return isJsonObject(parsed) ? parsed : { text };
}

/** The timestamp is in Unix seconds. */
export type SignedHeaders = { readonly "x-slack-request-timestamp": string; readonly "x-slack-signature": string };

/** Signs a raw body the way Slack does: `v0=HMAC_SHA256(secret, "v0:{timestamp}:{body}")`. */
export function signBody(secret: string, body: string, timestamp: number): SignedHeaders {
  const mac = createHmac("sha256", secret).update(`v0:${timestamp}:${body}`).digest("hex");
  return { "x-slack-request-timestamp": String(timestamp), "x-slack-signature": `v0=${mac}` };
}
