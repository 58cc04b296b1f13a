import type { IncomingMessage, ServerResponse } from "node:http";
import { refuse } from "../../../src/demo/slack/methods/method.ts";
import {
  receiveCall,
  recordCall,
  responseTo,
  sendResponse,
  type ApiResponse,
  type WebApi,
} from "../../../src/demo/slack/web-api.ts";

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
export type Faults = {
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

/** Handles a call of the Web API that meets a fault. */
export async function handleWithFault(
  api: WebApi,
  fault: Fault,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const call = await receiveCall(api, request);
  if (fault === "silent") return;
  const actual = typeof fault === "string" ? responseTo(api, call) : failWith(fault);
  const result = fault === "after-effect" && actual.status === 200 ? failWith({ status: 500 }) : actual;
  recordCall(api, call, result);
  if (fault === "drop-after-effect") response.destroy();
  else sendResponse(api, response, result);
}

function failWith(fault: Exclude<Fault, string>): ApiResponse {
  if ("error" in fault) return { status: 200, body: refuse(fault.error) };
  if (fault.status === 429) return { status: 429, body: refuse("ratelimited"), retryAfter: fault.retryAfter ?? 1 };
  return { status: fault.status, body: refuse("internal_error") };
}
