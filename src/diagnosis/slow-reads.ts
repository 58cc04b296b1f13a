import type { Clock, Timestamp } from "../lib/clock.ts";
import { toFailure } from "../lib/failure.ts";
import type { CallOptions } from "../vault/transport.ts";
import type { SlowRead, Told } from "./fact.ts";

/** With an audit device that blocks, HashiCorp's Vault answers after 20 s. */
const LONGEST_MS = 45_000;

/** What ended longer ago says nothing of now. */
const OLD_MS = 120_000;

type Ended = { readonly at: Timestamp; readonly told: Told<unknown> };
type Question = { isUnderWay: boolean; ended: Ended | undefined };

/** Creates the slow reads of a program; of one name in a cluster only one is under way. */
export function createSlowReads(): (cluster: string, clock: Clock) => SlowRead {
  const questions = new Map<string, Question>();
  return (cluster, clock) =>
    <T>(name: string, ask: (call: Required<CallOptions>) => Promise<T>) => {
      const key = `${cluster}/${name}`;
      const question = questions.get(key) ?? { isUnderWay: false, ended: undefined };
      questions.set(key, question);
      if (!question.isUnderWay) void answer(question, ask, clock);
      const { ended } = question;
      return ended === undefined || clock.now() - ended.at > OLD_MS ? undefined : (ended.told as Told<T>);
    };
}

async function answer<T>(question: Question, ask: (call: Required<CallOptions>) => Promise<T>, clock: Clock) {
  question.isUnderWay = true;
  const told = await ask({ timeoutMs: LONGEST_MS, signal: new AbortController().signal }).then(
    (value) => ({ value, at: clock.now() }),
    (error: unknown) => ({ untold: toFailure(error) }),
  );
  question.ended = { at: clock.now(), told };
  question.isUnderWay = false;
}
