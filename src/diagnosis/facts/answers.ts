import type { Timestamp } from "../../lib/clock.ts";
import { FailureError } from "../../lib/failure.ts";
import { defineFact } from "../fact.ts";

/** AnswerCount is how many answers a leader had given, and how many of them were server errors, at one moment. */
export type AnswerCount = { readonly at: Timestamp; readonly all: number; readonly failed: number };

/** Answers is how the leader has answered lately: the difference of two counts, which are one to two minutes apart. */
export type Answers = {
  readonly leader: string;
  readonly now: AnswerCount;
  readonly from: AnswerCount;
  /** What the difference begins with next. */
  readonly next: AnswerCount;
};

/** Fewer server errors may be one client's mistake. */
export const FEWEST_ERRORS = 10;

const CODES = "core_response_status_code";
const SPAN_MS = 60_000;

/** How many of the leader's answers are server errors. */
export const answers = defineFact<Answers>({
  policy: [{ path: "sys/metrics", capabilities: ["read"] }],
  native: [CODES],
  only: "vault",
  read: async ({ active, native, look }, before) => {
    const [{ name: leader }, samples] = await Promise.all([active(), native()]);
    const codes = samples.filter(({ name }) => name === CODES);
    if (codes.length === 0) {
      const message = `cannot see how ${leader} answers: its metrics have no vault_${CODES}; see that no telemetry prefix_filter hides it`;
      throw new FailureError({ reason: "not-found", retryable: false, message });
    }
    const count = (counted: typeof codes): number => counted.reduce((sum, { value }) => sum + value, 0);
    const failed = codes.filter(({ labels }) => labels["type"] === "5xx");
    return followAnswers(leader, { at: look.at, all: count(codes), failed: count(failed) }, before?.value);
  },
  isFirst: ({ now, from }) => now.at === from.at && now.failed >= FEWEST_ERRORS,
});

/** Takes the next count for the beginning once it is old enough. A process that began anew counts from 0. */
export function followAnswers(leader: string, now: AnswerCount, before?: Answers): Answers {
  if (before?.leader !== leader || now.all < before.now.all) return { leader, now, from: now, next: now };
  const { from, next } = before;
  return now.at - next.at < SPAN_MS ? { leader, now, from, next } : { leader, now, from: next, next: now };
}
