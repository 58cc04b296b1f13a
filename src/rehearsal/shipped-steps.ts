import type { CatalogEntry } from "../runbook/catalog/load.ts";
import { parentOf, stepAtPath } from "../runbook/steps.ts";
import type { Expectation } from "./test-file.ts";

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

/** Drops what a test expects of the way through shipped runbooks. Their calls, gates and outcome still count. */
export function withoutShippedSteps(expected: Expectation, entry: CatalogEntry): Expectation {
  return {
    ...expected,
    ...(expected.path && { path: expected.path.filter((step) => !isInShipped(entry, step)) }),
    failures: expected.failures.filter(({ step }) => !isGone(entry, step)),
  };
}
