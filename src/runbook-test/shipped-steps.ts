import { marksOf } from "../runbook/assembly/marks.ts";
import { isShipped, type CatalogEntry } from "../runbook/catalog/load.ts";
import { definitionPath, parentOf, stepAtPath, isRepeated } from "../runbook/steps.ts";
import { wasRemoved, wasRewritten } from "./removed-steps.ts";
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

/** A step of the recovery loop, into which a shipped runbook leads on where a release stopped. */
export function isShippedRecovery(entry: CatalogEntry, path: string): boolean {
  return isInShipped(entry, path) && isRepeated(entry, path) && marksOf(stepAtPath(entry, path)).addedAt === undefined;
}

/** Such a step that the test neither acts at nor expects a gate or a failure of. */
export function isUnknownRecovery({ entry, test }: Pick<PreparedTest, "entry" | "test">, path: string): boolean {
  const named = [
    ...test.people.map(({ at }) => at),
    ...[...test.expect.gates, ...test.expect.failures].map(({ step }) => step),
  ];
  return !named.includes(path) && isShippedRecovery(entry, path);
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
  return false;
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
  // A release may leave out what depended on a skipped step.
  const hasSkipped = played.some(({ at, skip, refused }) => skip !== undefined && !refused && isInShipped(entry, at));
  return (
    (interaction.skip !== undefined && hasSkipped) ||
    (interaction.abort !== undefined && wasAborted && isShippedPrompt(entry, interaction.at))
  );
}

export function isGone(entry: CatalogEntry, path: string): boolean {
  return isInShipped(entry, path) && stepAtPath(entry, path) === undefined;
}

/** A question or a task without a watch, which a release may ask at another moment or not at all. */
export function isShippedPrompt(entry: CatalogEntry, path: string): boolean {
  const step = stepAtPath(entry, path);
  return (
    isInShipped(entry, path) && (step === undefined || "ask" in step || ("manual" in step && step.watch === undefined))
  );
}

/** Drops a test's expected path through shipped runbooks. Their calls, gates and outcome still count. */
export function withoutShippedSteps(expected: Expectation, entry: CatalogEntry): Expectation {
  return {
    ...expected,
    ...(expected.path && { path: expected.path.filter((step) => !isInShipped(entry, step)) }),
    ...(expected.reaches && { reaches: expected.reaches.filter((step) => !isRemoved(entry, step)) }),
    gates: expected.gates.filter(({ step }) => !isRemoved(entry, step)),
    failures: expected.failures.filter(({ step }) => !isGone(entry, step)),
  };
}
