import { basename } from "node:path";

/** The runbooks whose tests take longest. Distributing them in this order makes the parts about equally long. */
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
