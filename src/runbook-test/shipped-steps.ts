import type { CatalogEntry } from "../runbook/catalog/load.ts";
import { definitionPath, parentOf, stepAtPath } from "../runbook/steps.ts";
import type { Expectation, Scene } from "./test-file.ts";

/** The steps that release 1.0.0 put to people in cases in which the runbook now goes on without them. */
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

type Course = { readonly played: readonly Scene[]; readonly wasAborted: boolean };

/**
 * Whether a release explains why the run never came to this scene. Any other scene that was not played is a claim that
 * nothing checked.
 */
export function isExcused(entry: CatalogEntry, scene: Scene, { played, wasAborted }: Course): boolean {
  if (!isInShipped(entry, scene.at)) return false;
  if (isNowOptional(entry, scene.at)) return true;
  if (scene.refused !== undefined) return false;
  // A release may leave out what depended on a skipped step.
  const hasSkipped = played.some(({ at, skip, refused }) => skip !== undefined && !refused && isInShipped(entry, at));
  return (
    (scene.skip !== undefined && hasSkipped) ||
    (scene.abort !== undefined && wasAborted && isShippedPrompt(entry, scene.at))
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
