import { execFileSync } from "node:child_process";

export const TABLE = "docs/development/test-results.md";
export const DURATIONS = "test/results/durations.json";

/** The checked-out commit; undefined without git, or with uncommitted changes other than a run's own output. */
export function cleanCommit(root: string): string | undefined {
  const changes = git(root, "status", "--porcelain", "--untracked-files=normal", ".", `:!${TABLE}`, `:!${DURATIONS}`);
  return changes === "" ? git(root, "rev-parse", "HEAD") : undefined;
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
