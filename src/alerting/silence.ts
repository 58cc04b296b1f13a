import { RE2JS } from "re2js";
import type { Timestamp } from "../lib/clock.ts";

/** A condition on one label, as `amtool` writes it. A missing label counts as empty. */
export type Matcher = {
  readonly name: string;
  readonly operator: "=" | "!=" | "=~" | "!~";
  readonly value: string;
};

/** Alertmanager notifies no receiver of an alert that fits all matchers, from `startsAt` until `endsAt`. */
export type Silence = {
  readonly id: string;
  readonly state: "pending" | "active" | "expired";
  readonly matchers: readonly Matcher[];
  readonly startsAt: Timestamp;
  readonly endsAt: Timestamp;
  readonly createdBy: string;
  readonly comment: string;
};

/** Whether a matcher accepts a label's value. */
export type Accepts = (matcher: Matcher, value: string) => boolean;

const MAX_REMEMBERED = 1000;

/** RE2 has the syntax of Alertmanager's regular expressions. One that it cannot read accepts nothing. */
export function createAccepts(): Accepts {
  const compiled = new Map<string, RE2JS | undefined>();
  return ({ operator, value: wanted }, value) => {
    if (operator === "=" || operator === "!=") return (wanted === value) === (operator === "=");
    if (compiled.size >= MAX_REMEMBERED) compiled.clear();
    if (!compiled.has(wanted)) compiled.set(wanted, compile(wanted));
    return compiled.get(wanted)?.matches(value) === (operator === "=~");
  };
}

function compile(source: string): RE2JS | undefined {
  try {
    return RE2JS.compile(source);
  } catch {
    return undefined;
  }
}
