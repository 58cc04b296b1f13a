import type { CatalogEntry } from "../runbook/catalog/load.ts";
import { definitionPath, parentOf, stepAtPath } from "../runbook/steps.ts";
import type { Expectation, Interaction } from "./test-file.ts";

/** Steps at which release 1.0.0 prompted people in cases in which the runbook now continues without them. */
const NOW_OPTIONAL_PROMPTS: Readonly<Record<string, readonly string[]>> = {
  "emergency-seal": ["holders", "evidence", "healing"],
  upgrade: ["between", "notes.read", "notes_of_target"],
};

/**
 * Whether a team's test names a step inside a shipped runbook that its own includes. Those steps change from release to
 * release, and have tests of their own. The step need not exist any more.
 */
export function isInShipped(entry: CatalogEntry, path: string): boolean {
  const parent = parentOf(path)?.path;
  if (parent === undefined || entry.shippedIncludes === undefined) return false;
  const step = stepAtPath(entry, parent);
  return (
    (step !== undefined && "include" in step && entry.shippedIncludes.includes(step.include)) ||
    isInShipped(entry, parent)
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
  if (isNowOptional(entry, interaction.at)) return true;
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
    failures: expected.failures.filter(({ step }) => !isGone(entry, step)),
  };
}
