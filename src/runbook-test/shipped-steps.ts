import { marksOf } from "../runbook/assembly/marks.ts";
import { isShipped, type CatalogEntry } from "../runbook/catalog/load.ts";
import { definitionPath, parentOf, stepAtPath, isRepeated } from "../runbook/steps.ts";
import type { RunEvent } from "../runs/engine/events.ts";
import { runbookOf, wasRemoved, wasRewritten } from "./removed-steps.ts";
import type { Expectation, Interaction, PreparedTest } from "./test-file.ts";

/** Steps at which release 1.0.0 prompted people in cases in which the runbook now continues without them. */
const NOW_OPTIONAL_PROMPTS: Readonly<Record<string, readonly string[]>> = {
  "emergency-seal": ["holders", "evidence", "healing"],
  "kms-unavailable": ["state", "freeze", "works"],
  upgrade: ["between", "notes.read", "notes_of_target"],
};

/**
 * Whether a team's test names a step inside a shipped runbook that its own includes or extends. Those steps change from
 * release to release, and have tests of their own. The step need not exist any more.
 */
export function isInShipped(entry: CatalogEntry, path: string): boolean {
  return isInBase(entry, path) || isInInclude(entry, path);
}

function isAdded(entry: CatalogEntry, path: string): boolean {
  const parent = parentOf(path)?.path;
  return marksOf(stepAtPath(entry, path)).addedAt !== undefined || (parent !== undefined && isAdded(entry, parent));
}

function isInBase(entry: CatalogEntry, path: string): boolean {
  if (entry.extends === undefined || !isShipped(entry.extends) || !wasRewritten(entry.runbook.id)) return false;
  return !isAdded(entry, path) && (stepAtPath(entry, path) !== undefined || wasRemoved(entry, path));
}

/**
 * Whether the path is a step of the recovery loop. Shipped runbooks now continue into that loop where earlier releases
 * stopped.
 */
export function isShippedRecovery(entry: CatalogEntry, path: string): boolean {
  return isInShipped(entry, path) && isRepeated(entry, path) && marksOf(stepAtPath(entry, path)).addedAt === undefined;
}

/**
 * Whether the path is a step of the recovery loop at which the test has no interaction, expected gate or expected
 * failure.
 */
export function isUnknownRecovery({ entry, test }: Pick<PreparedTest, "entry" | "test">, path: string): boolean {
  const named = [
    ...test.people.map(({ at }) => at),
    ...[...test.expect.gates, ...test.expect.failures].map(({ step }) => step),
  ];
  return !named.includes(path) && isShippedRecovery(entry, path);
}

export function isOwnWatchedTask(entry: CatalogEntry, path: string): boolean {
  const step = stepAtPath(entry, path);
  return step !== undefined && "manual" in step && step.watch !== undefined && marksOf(step).part !== "recovery-loop";
}

/** Whether `step` starts the stopped nodes that an earlier release restarted at the step `released`. */
export function isStartFor(step: string, released: string): boolean {
  const prefix = /^(.*)\brestart(?:\[\d+\])?\.again$/u.exec(released)?.[1];
  return prefix !== undefined && [`${prefix}start_node`, `${prefix}bring_back`].includes(step);
}

/**
 * Maps the start task with which a runbook now begins to the question about a lost node with which it began up to
 * 1.2.0.
 */
const LOSS_QUESTIONS: Readonly<Record<string, string>> = {
  "lost-peer/start_node": "gone",
  "no-leader/start_node": "way",
};

/**
 * Whether `path` is a start task in `LOSS_QUESTIONS`, and the test expects the question first. The scripted users then
 * answer that the machine is gone.
 */
export function precedesLossQuestion({ entry, test }: Pick<PreparedTest, "entry" | "test">, path: string): boolean {
  const id = LOSS_QUESTIONS[shippedName(entry, path)];
  if (id === undefined) return false;
  const { people, changes, expect } = test;
  const question = path.replace(/start_node$/u, id);
  const named = [...people.map(({ at }) => at), ...changes.map(({ when }) => when), ...(expect.reaches ?? [])];
  return named.find((step) => step === path || step === question) === question;
}

/** Up to 1.2.0, these runbooks restarted nodes without asking about the KMS. */
const ADDED_KMS_TESTS = new Set(["upgrade/works", "upgrade/owner_works", "restart-standbys/works"]);

export function isUnscriptedKmsTest({ entry, test }: Pick<PreparedTest, "entry" | "test">, path: string): boolean {
  return ADDED_KMS_TESTS.has(shippedName(entry, path)) && test.people.every(({ at }) => at !== path);
}

/** Up to 1.2.0, the recovery asked at once whether an empty node was lost. */
export function isUnscriptedJoin(test: Pick<PreparedTest, "entry" | "test">, path: string): boolean {
  const isNamed = test.test.changes.some(({ when }) => when === path);
  return shippedName(test.entry, path).endsWith("join_empty") && isUnknownRecovery(test, path) && !isNamed;
}

/**
 * The recovery loop restarts one node in each round, so the `restart[1]` of an earlier release becomes `restart[0]`.
 */
export function withCurrentPaths(test: PreparedTest["test"], entry: CatalogEntry): PreparedTest["test"] {
  const current = (path: string): string =>
    isShippedRecovery(entry, path) ? path.replace(/\brestart\[\d+\](?=\.\w+$)/u, "restart[0]") : path;
  const { gates, failures, reaches } = test.expect;
  return {
    ...test,
    people: test.people.map((each) => ({ ...each, at: current(each.at) })),
    expect: {
      ...test.expect,
      gates: gates.map((each) => ({ ...each, step: current(each.step) })),
      failures: failures.map((each) => ({ ...each, step: current(each.step) })),
      ...(reaches && { reaches: reaches.map(current) }),
    },
  };
}

export function isRemoved(entry: CatalogEntry, path: string): boolean {
  return isInShipped(entry, path) && wasRemoved(entry, path);
}

function isInInclude(entry: CatalogEntry, path: string): boolean {
  const parent = parentOf(path)?.path;
  if (parent === undefined || entry.shippedIncludes === undefined) return false;
  const step = stepAtPath(entry, parent);
  return (
    (step !== undefined && "include" in step && entry.shippedIncludes.includes(step.include)) ||
    isInInclude(entry, parent)
  );
}

function isNowOptional(entry: CatalogEntry, path: string): boolean {
  for (let parent = parentOf(path)?.path; parent !== undefined; parent = parentOf(parent)?.path) {
    const step = stepAtPath(entry, parent);
    if (step !== undefined && "include" in step)
      return NOW_OPTIONAL_PROMPTS[step.include]?.includes(definitionPath(path.slice(parent.length + 1))) === true;
  }
  return NOW_OPTIONAL_PROMPTS[entry.runbook.id]?.includes(definitionPath(path)) === true;
}

type ExecutionHistory = { readonly played: readonly Interaction[]; readonly wasAborted: boolean };

/**
 * Whether a change between releases explains why the run never reached this interaction. Any other unperformed
 * interaction is an unchecked assertion.
 */
export function isExcused(
  entry: CatalogEntry,
  interaction: Interaction,
  { played, wasAborted }: ExecutionHistory,
): boolean {
  if (!isInShipped(entry, interaction.at)) return false;
  if (isNowOptional(entry, interaction.at) || wasRemoved(entry, interaction.at)) return true;
  if (interaction.refused !== undefined) return false;
  // After a skip, a newer release may leave out the steps that depended on the skipped step.
  const hasSkipped = played.some(({ at, skip, refused }) => skip !== undefined && !refused && isInShipped(entry, at));
  return (
    (interaction.skip !== undefined && hasSkipped) ||
    (interaction.abort !== undefined && wasAborted && isShippedPrompt(entry, interaction.at))
  );
}

export function isGone(entry: CatalogEntry, path: string): boolean {
  return isInShipped(entry, path) && stepAtPath(entry, path) === undefined;
}

/**
 * Whether the path is a shipped question, or a shipped task without a watch. Another release may show these at a
 * different time, or not at all.
 */
export function isShippedPrompt(entry: CatalogEntry, path: string): boolean {
  const step = stepAtPath(entry, path);
  return (
    isInShipped(entry, path) && (step === undefined || "ask" in step || ("manual" in step && step.watch === undefined))
  );
}

/** `runbook/id` for a step of a shipped runbook, and otherwise empty. */
function shippedName(entry: CatalogEntry, path: string): string {
  return isInShipped(entry, path) ? `${runbookOf(entry, parentOf(path)?.path)}/${path.split(".").at(-1)}` : "";
}

/**
 * Steps that earlier releases began even with nothing to do. Each maps to the step that now shows that the run got as
 * far.
 */
const REACHED_WITH: Readonly<Record<string, string>> = {
  "kms-unavailable/restart": "done",
  "no-leader/fine": "done",
  "sealed-node/already": "done",
};

/** In earlier releases these waits timed out on a stopped node. They no longer wait for such a node. */
const SHORTENED_WAITS = new Set(["no-leader/members", "kms-unavailable/back"]);

function wasReplaced(entry: CatalogEntry, path: string, events: readonly RunEvent[]): boolean {
  if (!isInShipped(entry, path)) return false;
  const id = REACHED_WITH[shippedName(entry, path)];
  const other = id && path.replace(/\w+$/u, id);
  return events.some((event) => event.type === "StepStarted" && (event.step === other || isStartFor(event.step, path)));
}

/** Drops a test's expected path through shipped runbooks. Their calls, gates and outcome still count. */
export function withoutShippedSteps(
  expected: Expectation,
  entry: CatalogEntry,
  events: readonly RunEvent[],
): Expectation {
  const nowSucceeds = (step: string): boolean =>
    SHORTENED_WAITS.has(shippedName(entry, step)) && !events.some((each) => "failure" in each && each.step === step);
  return {
    ...expected,
    ...(expected.path && { path: expected.path.filter((step) => !isInShipped(entry, step)) }),
    ...(expected.reaches && {
      reaches: expected.reaches.filter((step) => !isRemoved(entry, step) && !wasReplaced(entry, step, events)),
    }),
    gates: expected.gates.filter(({ step }) => !isRemoved(entry, step)),
    failures: expected.failures.filter(({ step }) => !isGone(entry, step) && !nowSucceeds(step)),
  };
}
