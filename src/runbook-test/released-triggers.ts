import type { RunEvent } from "../runs/engine/events.ts";
import { isRemoved, isShippedRecovery, isStartFor, precedesLossQuestion } from "./shipped-steps.ts";
import type { ChangeAt, PreparedTest } from "./test-file.ts";

export type ChangeTrigger = { readonly step: string; readonly is: ChangeAt["is"] };

/**
 * A test may schedule a change at a step that the recovery loop has replaced. Such a change is triggered at the loop's
 * next task or question that the test does not script, or at the test's last skip, which may end the loop.
 */
export function orphanedTriggers(
  { entry, test }: PreparedTest,
  event: RunEvent,
  waiting: readonly ChangeAt[],
): readonly ChangeTrigger[] {
  if (event.type !== "ManualBegun" && event.type !== "AskBegun" && event.type !== "StepSkipped") return [];
  const isDue =
    event.type === "StepSkipped"
      ? event.by !== undefined && test.people.at(-1)?.at === event.step
      : !test.people.some(({ at }) => at === event.step);
  if (!isDue || !isShippedRecovery(entry, event.step)) return [];
  const isKnown = test.changes.some(({ when }) => when === event.step);
  return waiting
    .filter(({ when }, index) => (index === 0 && isRemoved(entry, when)) || (!isKnown && isStartFor(event.step, when)))
    .map(({ when, is }) => ({ step: when, is }));
}

/** The path that earlier releases used for a step. The recovery loop's second `restart[0]` was called `restart[1]`. */
export function releasedPath({ entry }: PreparedTest, path: string, events: readonly RunEvent[]): string {
  const [, loop, rest] = /^(.*\brestart)\[0\](.*)$/u.exec(path) ?? [];
  if (loop === undefined || !isShippedRecovery(entry, path)) return path;
  return `${loop}[${events.filter((event) => event.type === "LoopBegun" && event.step === loop).length - 1}]${rest}`;
}

/**
 * Some runbooks now ask people to start a node before they ask whether it is lost (`LOSS_QUESTIONS`). For a test that
 * expects the question first, this removes what the start task adds: its commands, and the failures of reading the pod
 * a second time.
 */
export function withoutLeadingStart(prepared: PreparedTest, events: readonly RunEvent[]): readonly RunEvent[] {
  const start = events.findIndex((event) => event.type === "ManualBegun" && precedesLossQuestion(prepared, event.step));
  if (start === -1) return events;
  const question = events.findIndex((event, at) => at > start && event.type === "ManualBegun");
  const begun = new Set(events.slice(0, start).flatMap((event) => (event.type === "StepStarted" ? event.step : [])));
  const { commands = [] } = prepared.test.expect;
  return events.flatMap((event, at): readonly RunEvent[] => {
    if (at === start && event.type === "ManualBegun")
      return [{ ...event, commands: event.commands.filter((command) => commands.includes(command)) }];
    return event.type === "StepFailed" && at > start && at < question && begun.has(event.step) ? [] : [event];
  });
}
