/* Faults after which an OpenBao standby fails requests, while its status endpoints show nothing. */
import { rm, symlink } from "node:fs/promises";
import { join } from "node:path";
import type { OpenBaoCluster, OpenBaoNode } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { readPeers } from "../runbooks/drills/raft-of.ts";
import { termAt } from "../runbooks/drills/inspect.ts";
import { waitUntilSettled } from "../../support/settled.ts";
import { reload, restart, write } from "./operator.ts";

/**
 * Rotates the keyring while the standby is frozen. The leader withdraws the new key's offer after two minutes; this
 * does so at once, and needs `raw_storage_endpoint`. The standby still gets the key if it reads the offer while it
 * catches up, so the rotation is repeated until it has missed one.
 */
export async function missRotation(cluster: OpenBaoCluster, standby: OpenBaoNode): Promise<void> {
  const tryOnce = async (): Promise<true | undefined> => {
    const leader = await cluster.activeNode();
    const term = await termAt(cluster, leader);
    standby.suspend();
    await write(cluster, "sys/policies/acl/unsent", { policy: `# ${term}` });
    await waitFor(
      "a lost standby",
      async () => (await readPeers(cluster)).some(({ healthy }) => !healthy) || undefined,
    );
    await write(cluster, "sys/rotate");
    await cluster.call(leader, "DELETE", `sys/raw/core/upgrade/${term}`);
    standby.resume();
    await waitUntilSettled(cluster);
    await waitUntilCaughtUp(cluster, standby);
    if ((await termAt(cluster, standby)) === term) return true;
    await restart(standby);
    await waitUntilSettled(cluster);
    return undefined;
  };
  await waitFor("a standby without the new key", tryOnce, { timeoutMs: 300_000 });
}

async function waitUntilCaughtUp(cluster: OpenBaoCluster, standby: OpenBaoNode): Promise<void> {
  const indexOf = async (node: OpenBaoNode): Promise<number> =>
    ((await cluster.call(node, "GET", "sys/leader")).body as { raft_applied_index: number }).raft_applied_index;
  const index = await indexOf(await cluster.activeNode());
  await waitFor(`${standby.name} caught up`, async () => (await indexOf(standby)) >= index || undefined);
}

/** Returns the repair. */
export async function fillAuditLogs(node: OpenBaoNode): Promise<() => Promise<void>> {
  const files = ["a", "b"].map((device) => join(node.directory, `audit-file-${device}.log`));
  for (const file of files) await rm(file).then(async () => await symlink("/dev/full", file));
  reload(node);
  return async () => {
    for (const file of files) await rm(file);
    reload(node);
  };
}
