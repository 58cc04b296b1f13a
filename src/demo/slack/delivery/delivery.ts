import type { JsonObject } from "../json-object.ts";

/** The app's ack with its payload, or Slack's "dispatch_failed". */
export type Delivery =
  { readonly outcome: "acked"; readonly payload: JsonObject } | { readonly outcome: "dispatch_failed" };

/** Socket Mode's envelope types. Requests over HTTP carry the same payloads. */
export type EnvelopeKind = "slash_commands" | "interactive" | "events_api";

/** The number of a retry, and why the previous attempt failed. */
export type Retry = { readonly num: number; readonly reason: string };

export type Envelope = { readonly kind: EnvelopeKind; readonly payload: JsonObject; readonly retry?: Retry };

/** `reason` becomes `x-slack-retry-reason`; `noRetry` means that the app asked for no further attempts. */
export type Attempt =
  | { readonly outcome: "acked"; readonly payload: JsonObject }
  | { readonly outcome: "failed"; readonly reason: string; readonly noRetry: boolean };

export function failed(reason: string, noRetry = false): Attempt {
  return { outcome: "failed", reason, noRetry };
}
