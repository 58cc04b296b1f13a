import { waitFor } from "../../../../src/demo/wait-for.ts";
import { CONTINUE, isWithdrawn } from "../../../../src/runs/engine/guard.ts";
import { viewRun } from "../../../../src/runs/engine/view.ts";
import type { LoadedRun } from "../../../../src/runs/runner/ports.ts";
import {
  answer,
  approve,
  begin,
  confirmWork,
  giveUp,
  retry,
  type StartOptions,
} from "../../../support/slack-actions.ts";
import type { PersonName } from "../../../support/slack-people.ts";
import type { DrillFixture } from "./drill-fixture.ts";

/** The state of a run that waits for people, as a step handler sees it. */
export type StepContext = { readonly fixture: DrillFixture; readonly loaded: LoadedRun };

/** Called when the run waits at a step: people act in Slack, or somebody repairs something outside. */
export type StepHandler = (moment: StepContext) => Promise<void>;

/**
 * The handlers by step; a step inside a loop is named with its round (`rolling[1].restart`) or for all rounds
 * (`rolling.restart`). A withdrawal needs a handler of its own: `restart withdrawn`.
 */
export type Script = Readonly<Record<string, StepHandler>>;

/** A run that people have carried out. */
export type DrillResult = { readonly ended: LoadedRun };

/** Long enough for what a real cluster needs between two questions. */
const PATIENCE_MS = 240_000;

/** Starts a run and drives it to its end; a prompt without a handler fails the drill with the run's own text. */
export async function runDrill(fixture: DrillFixture, beginning: StartOptions, script: Script): Promise<DrillResult> {
  return await playOut(fixture, await begin(fixture, beginning), script);
}

/** Plays a run that has begun to its end. */
export async function playOut(fixture: DrillFixture, runId: string, script: Script): Promise<DrillResult> {
  const done = new Set<string>();
  for (;;) {
    const loaded = await waitForRun(fixture, runId, "asks for something", ({ run }) => {
      const question = questionOf(run);
      return question !== undefined && !done.has(question);
    });
    const { run } = loaded;
    if (run.status === "finished") {
      await fixture.app.slack?.idle();
      return { ended: loaded };
    }
    done.add(questionOf(run) ?? "");
    await handlerFor(loaded, script)({ fixture, loaded });
  }
}

/** Waits until a run is in the wanted state; the error quotes the run's own text. */
export async function waitForRun(
  fixture: DrillFixture,
  runId: string,
  what: string,
  fits: (loaded: LoadedRun) => boolean,
): Promise<LoadedRun> {
  let last: LoadedRun | undefined;
  try {
    return await waitFor(
      `the run ${what}`,
      async () => {
        last = await fixture.app.core.runs.get(runId);
        return last !== undefined && fits(last) ? last : undefined;
      },
      { timeoutMs: PATIENCE_MS },
    );
  } catch (error) {
    throw new Error(`${what}: ${last === undefined ? "there is no such run" : standing(last)}`, { cause: error });
  }
}

/** Each of them approves the gate. */
export function approvedBy(...people: readonly PersonName[]): StepHandler {
  return async ({ fixture, loaded }) => {
    for (const person of people) {
      const said = await approve(fixture, loaded, person);
      if (said !== "approved") throw new Error(`${person} was told: ${said}`);
    }
  };
}

/** A person confirms that the work is done. */
export function doneBy(person: PersonName): StepHandler {
  return async ({ fixture, loaded }) => await confirmWork(fixture, loaded, person);
}

/** A person answers the question. */
export function answeredBy(person: PersonName, value: string): StepHandler {
  return async ({ fixture, loaded }) => {
    const said = await answer(fixture, loaded, person, value);
    if (said !== "answered") throw new Error(`${person} was told: ${said}`);
  };
}

/** Somebody repairs something outside, and the run detects it by itself. */
export function fixedBy(action: (fixture: DrillFixture) => Promise<unknown>): StepHandler {
  return async ({ fixture }) => {
    await action(fixture);
  };
}

/** A person retries a failed step. */
export function retriedBy(person: PersonName): StepHandler {
  return async ({ fixture, loaded }) => await retry(fixture, loaded, person);
}

/** A person skips the step. */
export function skippedBy(person: PersonName, reason: string): StepHandler {
  return async ({ fixture, loaded }) => {
    await giveUp(fixture, loaded, person, { what: "skip", reason });
  };
}

/** A person aborts the run. */
export function abortedBy(person: PersonName, reason: string): StepHandler {
  return async ({ fixture, loaded }) => {
    await giveUp(fixture, loaded, person, { what: "abort", reason });
  };
}

/** A person confirms that a call of unknown outcome took effect, and says how they know. */
export function markedDoneBy(person: PersonName, reason: string): StepHandler {
  return async ({ fixture, loaded }) => {
    await giveUp(fixture, loaded, person, { what: "markDone", reason });
  };
}

/** Uses the next handler each time that the run waits at the step again. */
export function inSequence(...handlers: readonly StepHandler[]): StepHandler {
  let turn = 0;
  return async (moment) => {
    const handler = handlers[turn++];
    if (handler === undefined) throw new Error(`no scene is left: ${standing(moment.loaded)}`);
    await handler(moment);
  };
}

/** Returns a key for the run's current prompt. The key stays the same as long as the prompt does. */
function questionOf(run: LoadedRun["run"]): string | undefined {
  if (run.status === "finished") return "end";
  const { phase } = run;
  if (isWithdrawn(phase)) return `withdrawn:${viewRun(run).currentStep}`;
  switch (phase.name) {
    case "gate":
      return `gate:${phase.gate.id}`;
    case "manual":
    case "asking":
    case "stuck":
    case "unknown":
    case "held":
      return `${phase.name}:${phase.step}:${run.steps.find(({ id }) => id === phase.step)?.attempts}`;
    default:
      return undefined;
  }
}

function handlerFor(loaded: LoadedRun, script: Script): StepHandler {
  const { run } = loaded;
  const path = run.status === "open" && "step" in run.phase ? run.phase.step : "";
  const guard = viewRun(run).guard?.state;
  if (guard === "confirming") return answeredBy("alice", viewRun(run).question?.phrase ?? CONTINUE);
  if (guard === "approving") return approvedBy("bob");
  const step = guard === "withdrawn" ? `${path} withdrawn` : path;
  const handler = script[step] ?? script[step.replaceAll(/\[\d+\]/gu, "")];
  if (handler === undefined) throw new Error(`nobody knows what to do: ${standing(loaded)}`);
  return handler;
}

function standing({ run }: LoadedRun): string {
  const where = run.status === "open" ? JSON.stringify(run.phase) : `finished: ${run.result}`;
  const said = [
    ...run.steps.flatMap(({ id, text }) => (text === undefined ? [] : `${id}: ${text.slice(0, 200)}`)).slice(-8),
    ...run.notes.map(({ text }) => text).slice(-3),
  ];
  return `the run is at ${where}; it said last: ${said.join(" | ")}`;
}
