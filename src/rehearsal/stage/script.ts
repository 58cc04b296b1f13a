import { FailureError } from "../../lib/failure.ts";
import type { RunEvent } from "../../runs/engine/events.ts";
import type { ResolvedCall, Values } from "../../runs/engine/run.ts";
import type { Call } from "../../config/sections/calls.ts";
import { REPLY_KEYS, subjectOf, type Answer, type OwnCalls, type Reply, type Subject } from "../answer.ts";
import { sampleLines } from "../sample-answer.ts";

/** A step's call that the test answers. `declared` is set for one under `calls`. */
export type Asked = Subject & { readonly with: Values; readonly declared: Call | undefined };

export type Part = "call" | "proof" | "deliver";

/** The answers of a test. It outlives a crash, like the cluster. */
export type Script = {
  /** These answers go before all earlier ones. */
  readonly add: (answers: readonly Answer[]) => void;
  /** Notes which call the run is at. A run makes one at a time. */
  readonly follow: (event: RunEvent) => void;
  /** Undefined while the run is at a built-in check or action that the simulated cluster answers. */
  readonly asked: () => Asked | undefined;
  /** Throws `refused` if the test has no answer, and notes that in `problems`. */
  readonly reply: (asked: Asked, part: Part) => Reply;
  readonly isMissing: (asked: Asked) => boolean;
  /** From now on, the proof of this call with these values reads its `after`. */
  readonly arrived: (asked: Asked) => void;
  readonly problems: () => readonly string[];
};

/** `since` and the times of arrival are places in one sequence. */
type Held = { readonly answer: Answer; readonly since: number };

export function createScript(own: OwnCalls): Script {
  let held: readonly Held[] = [];
  let asked: Asked | undefined;
  let problems: readonly string[] = [];
  let sequence = 0;
  const arrivals = new Map<string, number>();
  return {
    add: (answers) => {
      const since = ++sequence;
      held = [...answers.map((answer) => ({ answer, since })), ...held];
    },
    follow: (event) => {
      const call = callOf(event);
      if (call !== undefined) asked = askedBy(call, own);
    },
    asked: () => asked,
    reply: (about, part) => {
      const arrival = arrivals.get(keyOf(about));
      const replies = held.filter(({ answer }) => fits(answer, about)).map((each) => partOf(each, part, arrival));
      const reply = replies.find((each) => each !== undefined);
      if (reply !== undefined) return reply;
      const message = `the test has no answer for ${describePart(about, part, arrival)}`;
      if (problems.length === 0)
        problems = [`${message}; add one to the test, or to the top of its file:`, ...sampleLines(about, own)];
      throw new FailureError({ reason: "refused", retryable: false, message });
    },
    isMissing: (about) =>
      held.find(({ answer }) => answer.missing !== undefined && fits(answer, about))?.answer.missing === true,
    arrived: (about) => void arrivals.set(keyOf(about), ++sequence),
    problems: () => problems,
  };
}

function callOf(event: RunEvent): ResolvedCall | undefined {
  if (event.type === "ManualBegun") return event.watch?.call;
  return "call" in event ? event.call : undefined;
}

function askedBy({ name, with: given }: ResolvedCall, { calls }: OwnCalls): Asked | undefined {
  const { name: program, target, ...rest } = given;
  if (name === "exec.run" && typeof program === "string")
    return { kind: "exec", name: program, with: rest, declared: undefined };
  if (name === "http.probe" && typeof target === "string")
    return { kind: "probe", name: target, with: {}, declared: undefined };
  const declared = calls.find((call) => call.name === name);
  return declared && { kind: "call", name, with: given, declared };
}

function keyOf({ kind, name, with: given }: Asked): string {
  return JSON.stringify([kind, name, given]);
}

function fits(answer: Answer, asked: Asked): boolean {
  const { kind, name } = subjectOf(answer);
  const valueOf = (input: string): unknown => asked.with[input] ?? asked.declared?.inputs[input]?.default;
  const isGiven = ([input, value]: [string, unknown]): boolean => String(valueOf(input)) === String(value);
  return kind === asked.kind && name === asked.name && Object.entries(answer.with).every(isGiven);
}

/** A proof with a `before` waits for a call of its own, so that a change can prepare a second attempt. */
function partOf({ answer, since }: Held, part: Part, arrival: number | undefined): Reply | undefined {
  if (part === "call") return REPLY_KEYS.some((key) => answer[key] !== undefined) ? answer : undefined;
  if (part === "deliver") return answer.deliver;
  const { before, after } = answer.proof ?? {};
  return arrival !== undefined && (before === undefined || arrival > since) ? after : before;
}

function describePart({ name, with: given }: Asked, part: Part, arrival: number | undefined): string {
  const values = Object.entries(given).map(([input, value]) => `${input}: ${JSON.stringify(value)}`);
  const call = values.length === 0 ? name : `${name} with { ${values.join(", ")} }`;
  if (part === "proof") return `the proof of ${call}, ${arrival === undefined ? "before" : "after"} the call`;
  return part === "deliver" ? `the delivery of ${call}` : call;
}

export function statusOf({ status, body }: Reply): number {
  return status ?? (body === undefined ? 204 : 200);
}
