import { basename } from "node:path";

/** These take the longest. Dealt in this order, they give the parts about the same length. */
const LONGEST = [
  ["upgrade", "reopen-after-seal", "rollback-upgrade"],
  ["sealed-node", "lost-peer", "recovery-loop.part"],
  ["seal-migration", "high-latency", "no-leader"],
  ["emergency-seal", "kms-unavailable"],
].flat();

/** A third of the runbooks, given by id or by file. Each part is a test file, so that they run beside each other. */
export function partOf(runbooks: readonly string[], part: 0 | 1 | 2): readonly string[] {
  const indexOf = (runbook: string): number => LONGEST.indexOf(basename(runbook, ".yaml"));
  const others = runbooks.filter((runbook) => indexOf(runbook) < 0);
  return runbooks.filter((runbook) => Math.max(indexOf(runbook), others.indexOf(runbook)) % 3 === part);
}
