import type { StandInMessage } from "../../../../src/demo/slack/workspace.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { isWithdrawn } from "../../../../src/runs/engine/guard.ts";
import type { OpenRun } from "../../../../src/runs/engine/run.ts";
import { viewRun } from "../../../../src/runs/engine/view.ts";
import type { AnyRun } from "../../../../src/runs/screen/remarks.ts";
import { answerOptions, currentTitle } from "../../../../src/runs/screen/request.ts";
import { ACTIONS, numbered } from "../../../../src/slack/ids.ts";
import { begin, type SlackFixture } from "../../../support/slack-actions.ts";
import { type PersonName } from "../../../support/slack-people.ts";
import { countWords, visibleText } from "./count-words.ts";
import type { Emergency, Figures, Machines } from "./five.ts";
import type { Hands, Press, ShownButton } from "./hands.ts";

export type TestEnvironment = { readonly fixture: SlackFixture; readonly machines: Machines; readonly hands: Hands };

/** One click starts the run, and another opens its thread. */
const FIRST_CLICKS = 2;

/**
 * Runs an emergency and measures its thread. A message counts with the longest text that it had while a person was
 * asked, so that shortening it afterwards gains nothing. Forms are not counted; a dialog or a submit is a click.
 */
export async function measureThread(
  environment: TestEnvironment,
  emergency: Emergency,
): Promise<{ figures: Figures; thread: string; run: AnyRun }> {
  const { fixture, machines, hands } = environment;
  await emergency.breakIt?.(machines);
  const runId = await begin(fixture, {
    command: `runbook ${emergency.runbook} prod ${emergency.inputs?.(machines) ?? ""}`,
  });
  const texts = new Map<string, string>();
  const answered = new Set<string>();
  let [clicks, wordsBeforeFix] = [FIRST_CLICKS, Infinity];
  for (;;) {
    const { run, message } = await nextRequest(fixture, runId, answered);
    answered.add(message.ts);
    for (const each of messagesOf(fixture, runId))
      if (countWords(visibleText(each)) > countWords(texts.get(each.ts) ?? "")) texts.set(each.ts, visibleText(each));
    await hands.read?.(message);
    const thread = [...texts.values()].join("\n\n");
    if (stepId(run) === emergency.fix)
      wordsBeforeFix = Math.min(wordsBeforeFix, countWords(thread) - wordsFromFix(message));
    if (run.status === "finished" || stepId(run) === emergency.restsAt) {
      const [card = ""] = texts.values();
      return {
        run,
        thread,
        figures: {
          messages: texts.size,
          words: countWords(thread),
          wordsBeforeFix,
          clicks,
          cardWords: countWords(card),
        },
      };
    }
    clicks += await respond(environment, emergency, run, message);
  }
}

function stepId(run: AnyRun): string {
  return viewRun(run).currentStep?.split(".").at(-1) ?? "";
}

function wordsFromFix(message: StandInMessage): number {
  return countWords(/(?:```|^Approve…?$)[^]*/mu.exec(visibleText(message))?.[0] ?? "");
}

function messagesOf({ slack }: SlackFixture, runId: string, key = ""): readonly StandInMessage[] {
  return slack.messages().filter(({ metadata }) => JSON.stringify(metadata ?? {}).includes(`run:${runId}/${key}`));
}

async function nextRequest(fixture: SlackFixture, runId: string, answered: ReadonlySet<string>) {
  const poll = async () => {
    const run = (await fixture.app.core.runs.get(runId))?.run;
    if (run === undefined) return undefined;
    const key = run.status === "finished" ? "end" : `${run.phase.name}:${viewRun(run).currentStep}`;
    const message = messagesOf(fixture, runId, key).find(({ ts }) => !answered.has(ts));
    return message && { run, message };
  };
  await waitFor("a request or the end", poll, { timeoutMs: 180_000 });
  await fixture.app.slack?.idle();
  return await waitFor("the request as it was last drawn", poll, { timeoutMs: 180_000 });
}

/** Gives the number of clicks. */
async function respond(
  { machines, hands }: TestEnvironment,
  { work, answers }: Emergency,
  run: OpenRun,
  message: StandInMessage,
): Promise<number> {
  if (isWithdrawn(run.phase)) return 0;
  const task = run.phase.name === "manual" ? work[stepId(run)] : undefined;
  await task?.(machines, /\w+-\d/u.exec(currentTitle(run))?.[0] ?? "");
  const presses = task === undefined ? pressesFor(run, message, answers?.[stepId(run)]) : [];
  for (const press of presses) await hands.press(press);
  return (
    presses.length + presses.filter(({ button, typed }) => button.confirm !== undefined || typed !== undefined).length
  );
}

function pressesFor(run: OpenRun, message: StandInMessage, answer: string | undefined): readonly Press[] {
  const { phase } = run;
  const press = (person: PersonName, action: string, typed?: string): Press => {
    const button = message.blocks
      .flatMap(({ elements = [] }) => elements as ShownButton[])
      .find(({ action_id: id }) => id === action);
    if (button === undefined) throw new Error(`the run left its usual path: ${visibleText(message)}`);
    return { person, message, button, typed };
  };
  if (phase.name === "gate") {
    const { approvals, phrase } = phase.gate;
    const action = phrase === undefined ? ACTIONS.approve : ACTIONS.confirmGate;
    return (["bob", "carol"] as const).slice(0, approvals).map((person) => press(person, action, phrase));
  }
  if (phase.name !== "asking") return [press("alice", ACTIONS.manualDone)];
  const index = answerOptions(run).findIndex(({ value }) => value === answer);
  return [index === -1 ? press("alice", ACTIONS.answer, answer) : press("alice", numbered(ACTIONS.choose, index))];
}
