import { execFileSync } from "node:child_process";

export const TABLE = "docs/development/test-results.md";
export const DURATIONS = "test/support/results/durations.json";
export const SAVED_RECORDS = "test/support/results/records.jsonl";

const WITHOUT_OUTPUT = ["--", ".", ...[TABLE, DURATIONS, SAVED_RECORDS].map((file) => `:!${file}`)];

/**
 * The last commit that changed more than a run's own output, so that committing the results does not void them.
 * Undefined without git, or with other uncommitted changes.
 */
export function testedCommit(root: string): string | undefined {
  const changes = git(root, "status", "--porcelain", "--untracked-files=normal", ...WITHOUT_OUTPUT);
  return changes === "" ? git(root, "rev-list", "--max-count=1", "HEAD", ...WITHOUT_OUTPUT) : undefined;
}

export function readCommitted(root: string, file: string): string | undefined {
  return git(root, "show", `HEAD:./${file}`);
}

function git(cwd: string, ...args: readonly string[]): string | undefined {
  try {
    return execFileSync("git", ["--no-optional-locks", ...args], { cwd, encoding: "utf8", stdio: "pipe" }).trim();
  } catch {
    return undefined;
  }
}
