import { rename, rm, symlink } from "node:fs/promises";
import { join } from "node:path";
import type { OpenBaoNode } from "../../../src/demo/openbao/openbao.ts";
import { AUDIT_DEVICES } from "../../../src/demo/openbao/server-config.ts";

/**
 * Calls `run` while every audit device of a node fails. The audit files become links to /dev/full, and SIGHUP reopens
 * them.
 */
export async function withFailingAudit(node: OpenBaoNode, run: () => Promise<void>): Promise<void> {
  const files = AUDIT_DEVICES.map(({ file }) => join(node.directory, file));
  for (const file of files) {
    await rename(file, `${file}.kept`);
    await symlink("/dev/full", file);
  }
  reopen(node);
  try {
    await run();
  } finally {
    for (const file of files) {
      await rm(file);
      await rename(`${file}.kept`, file);
    }
    reopen(node);
  }
}

function reopen({ name, pid }: OpenBaoNode): void {
  if (pid === undefined) throw new Error(`${name} does not run`);
  process.kill(pid, "SIGHUP");
}
