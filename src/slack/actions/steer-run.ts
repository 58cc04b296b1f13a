import { stepTarget } from "../../runs/engine/prompt.ts";
import type { RunChoice } from "../../runs/engine/view.ts";
import { exitLabels, skipConsequence } from "../../runs/screen/exits.ts";
import { readTarget, readValue, VIEWS, writeTarget } from "../ids.ts";
import { findChoice, refusalOf, type ButtonHandler } from "./button.ts";
import { openForm, reasonModal, submitReason } from "./form.ts";

/** The person confirms that a manual step is done. */
export const confirmManual: ButtonHandler = async (bot, { identify, value }) => {
  const { runId, what } = readValue(value);
  return refusalOf(
    await bot.runs.request({ type: "confirm-manual", runId, ...readTarget(what), by: await identify() }),
  );
};

export const retryStep: ButtonHandler = async (bot, click) => {
  const { runId, what } = readValue(click.value);
  const run = (await bot.runs.get(runId))?.run;
  // Messages posted before `retryUnknown` had its own id send this one also for a call with an unknown outcome.
  if (run?.status === "open" && run.phase.name === "unknown") return await retryUnknown(bot, click);
  return refusalOf(await bot.runs.request({ type: "retry", runId, ...readTarget(what), by: await click.identify() }));
};

/** Retries a call whose outcome is unknown; asks for a reason first. */
export const retryUnknown = askReason(
  "retry",
  VIEWS.retry,
  "Try again",
  "How do you know that it did not take effect?",
);

export const submitRetry = submitReason(({ actor, metadata }, reason) => ({
  type: "retry",
  runId: metadata.runId,
  ...readTarget(metadata.what),
  by: actor,
  reason,
}));

/** The person declares that a call took effect although sealwatch cannot verify it, and gives the evidence. */
export const markStepDone = askReason(
  "mark-done",
  VIEWS.markDone,
  "It took effect",
  "How do you know that it took effect?",
);

export const submitMarkDone = submitReason(({ actor, metadata }, reason) => ({
  type: "mark-done",
  runId: metadata.runId,
  ...readTarget(metadata.what),
  by: actor,
  reason,
}));

export const skipStep = askReason("skip", VIEWS.skip, "Skip the step", "Why is it safe to skip this step?");

export const submitSkip = submitReason(({ actor, metadata }, reason) => ({
  type: "skip",
  runId: metadata.runId,
  ...readTarget(metadata.what),
  by: actor,
  reason,
}));

/** Skips a task with the skip label that its runbook defines. */
export const leaveStep: ButtonHandler = async (bot, { identify, value }) => {
  const by = await identify();
  const run = await findChoice(bot, value, "skip");
  if (typeof run === "string") return run;
  const reason = exitLabels(run).skip ?? "";
  return refusalOf(
    await bot.runs.request({ type: "skip", runId: run.id, ...readTarget(readValue(value).what), by, reason }),
  );
};

/** The person declares that the run's calls are still needed although its alert is resolved. */
export const reopenRun: ButtonHandler = async (bot, { identify, value }) => {
  const { runId, what } = readValue(value);
  return refusalOf(await bot.runs.request({ type: "reopen", runId, ...readTarget(what), by: await identify() }));
};

export const extendMaintenance: ButtonHandler = async (bot, { identify, value }) =>
  refusalOf(await bot.runs.request({ type: "extend", runId: readValue(value).runId, by: await identify() }));

export const abortRun = askReason("abort", VIEWS.abort, "Abort the run", "Why are you aborting the run?");

export const submitAbort = submitReason(({ actor, metadata }, reason) => ({
  type: "abort",
  runId: metadata.runId,
  by: actor,
  reason,
}));

function askReason(choice: RunChoice, callbackId: string, title: string, ask: string): ButtonHandler {
  return async (bot, { value, triggerId, location }) =>
    await openForm(bot, { triggerId, title }, async () => {
      const run = await findChoice(bot, value, choice);
      if (typeof run === "string") return run;
      const what = choice === "abort" ? "" : writeTarget(stepTarget(run));
      const consequence = choice === "skip" ? skipConsequence(run) : undefined;
      return reasonModal({ callbackId, title, ask, run, what, location, consequence });
    });
}
