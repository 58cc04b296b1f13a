import { FailureError } from "../../lib/failure.ts";
import type { RunEvent } from "../../runs/engine/events.ts";
import type { ResolvedCall, Values } from "../../runs/engine/run.ts";
import type { Call } from "../../config/sections/calls.ts";
import {
  REPLY_KEYS,
  targetOf,
  type ScriptedResponse,
  type CustomCalls,
  type Reply,
  type ResponseTarget,
} from "../scripted-response.ts";
import { sampleLines } from "../sample-response.ts";

/** A step's call whose response the test scripts. `declared` is set for one under `calls`. */
export type ScriptedCall = ResponseTarget & { readonly with: Values; readonly declared: Call | undefined };

export type Part = "call" | "proof" | "deliver";

/** The scripted responses of a test. It outlives a crash, like the cluster. */
export type Script = {
  /** These responses take precedence over all earlier ones. */
  readonly add: (responses: readonly ScriptedResponse[]) => void;
  /** Tracks which call the run is at. A run makes one at a time. */
  readonly follow: (event: RunEvent) => void;
  /** Undefined while the run is at a built-in check or action that the simulated cluster handles. */
  readonly currentCall: () => ScriptedCall | undefined;
  /** The notification that the run sends beside its steps, if the name is that of one. */
  readonly notification: (name: string) => ScriptedCall | undefined;
  /** Throws `refused` if the test has no response, and records that in `problems`. */
  readonly reply: (scripted: ScriptedCall, part: Part) => Reply;
  /** The response to the call itself, if the test has one. */
  readonly find: (scripted: ScriptedCall) => Reply | undefined;
  readonly isMissing: (scripted: ScriptedCall) => boolean;
  /** From now on, the proof of this call with these values reads its `after`. */
  readonly arrived: (scripted: ScriptedCall) => void;
  readonly problems: () => readonly string[];
};

/** `since` and the times of arrival are positions in one sequence. */
type ScriptEntry = { readonly answer: ScriptedResponse; readonly since: number };

export function createScript(own: CustomCalls): Script {
  let entries: readonly ScriptEntry[] = [];
  let scripted: ScriptedCall | undefined;
  let problems: readonly string[] = [];
  let sequence = 0;
  const outbox: ResolvedCall[] = [];
  const arrivals = new Map<string, number>();
  return {
    add: (responses) => {
      const since = ++sequence;
      entries = [...responses.map((response) => ({ answer: response, since })), ...entries];
    },
    follow: (event) => {
      const call = callOf(event);
      if (call !== undefined) scripted = toScriptedCall(call, own);
      if (event.type === "Said" && event.queued !== undefined) outbox.push(event.queued.call);
      if (event.type === "Said" && event.delivery === "settled") outbox.shift();
    },
    notification: (name) => (outbox[0]?.name === name ? toScriptedCall(outbox[0], own) : undefined),
    currentCall: () => scripted,
    reply: (about, part) => {
      const arrival = arrivals.get(keyOf(about));
      const replies = entries
        .filter(({ answer: response }) => matches(response, about))
        .map((each) => partOf(each, part, arrival));
      const reply = replies.find((each) => each !== undefined);
      if (reply !== undefined) return reply;
      const message = `the test has no answer for ${describePart(about, part, arrival)}`;
      if (problems.length === 0)
        problems = [`${message}; add one to the test, or to the top of its file:`, ...sampleLines(about, own)];
      throw new FailureError({ reason: "refused", retryable: false, message });
    },
    find: (about) => entries.find((each) => matches(each.answer, about) && partOf(each, "call", undefined))?.answer,
    isMissing: (about) =>
      entries.find(({ answer: response }) => response.missing !== undefined && matches(response, about))?.answer
        .missing === true,
    arrived: (about) => void arrivals.set(keyOf(about), ++sequence),
    problems: () => problems,
  };
}

function callOf(event: RunEvent): ResolvedCall | undefined {
  if (event.type === "ManualBegun") return event.watch?.call;
  return "call" in event ? event.call : undefined;
}

function toScriptedCall({ name, with: given }: ResolvedCall, { calls }: CustomCalls): ScriptedCall | undefined {
  const { name: program, target, ...rest } = given;
  if (name === "exec.run" && typeof program === "string")
    return { kind: "exec", name: program, with: rest, declared: undefined };
  if (name === "http.probe" && typeof target === "string")
    return { kind: "probe", name: target, with: {}, declared: undefined };
  const declared = calls.find((call) => call.name === name);
  return declared && { kind: "call", name, with: given, declared };
}

function keyOf({ kind, name, with: given }: ScriptedCall): string {
  return JSON.stringify([kind, name, given]);
}

function matches(response: ScriptedResponse, scripted: ScriptedCall): boolean {
  const { kind, name } = targetOf(response);
  const valueOf = (input: string): unknown => scripted.with[input] ?? scripted.declared?.inputs[input]?.default;
  const isGiven = ([input, value]: [string, unknown]): boolean => String(valueOf(input)) === String(value);
  return kind === scripted.kind && name === scripted.name && Object.entries(response.with).every(isGiven);
}

/** A proof with a `before` waits for a call of its own, so that a change can prepare a second attempt. */
function partOf({ answer: response, since }: ScriptEntry, part: Part, arrival: number | undefined): Reply | undefined {
  if (part === "call") return REPLY_KEYS.some((key) => response[key] !== undefined) ? response : undefined;
  if (part === "deliver") return response.deliver;
  const { before, after } = response.proof ?? {};
  return arrival !== undefined && (before === undefined || arrival > since) ? after : before;
}

function describePart({ name, with: given }: ScriptedCall, part: Part, arrival: number | undefined): string {
  const values = Object.entries(given).map(([input, value]) => `${input}: ${JSON.stringify(value)}`);
  const call = values.length === 0 ? name : `${name} with { ${values.join(", ")} }`;
  if (part === "proof") return `the proof of ${call}, ${arrival === undefined ? "before" : "after"} the call`;
  return part === "deliver" ? `the delivery of ${call}` : call;
}

export function statusOf({ status, body }: Reply): number {
  return status ?? (body === undefined ? 204 : 200);
}
