/* Disks that people put aside, and that come back later. */
import { mkdir, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import type { OpenBaoCluster, OpenBaoNode } from "../../../src/demo/openbao/openbao.ts";
import { dataDirectory } from "../../../src/demo/openbao/server-config.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { nodeCommand } from "../../../src/vocabulary/node-command.ts";
import { waitUntilSettled } from "../../support/settled.ts";
import { editConfig, forceRestore, repeat, restart, runAs, saveSnapshot, write } from "./operator.ts";

export function oldDisk({ directory }: OpenBaoNode): string {
  return join(directory, "old-disk");
}

/** Stops the node, keeps its disk as it is, and gives it an empty one. */
export async function putDiskAside(node: OpenBaoNode): Promise<void> {
  await node.kill();
  await rename(dataDirectory(node.directory), oldDisk(node));
  await mkdir(dataDirectory(node.directory));
}

/** Stops the nodes, and starts them on their old disks. They are sealed afterwards. */
export async function startOnOldDisks(nodes: readonly OpenBaoNode[]): Promise<void> {
  for (const node of nodes) await node.kill();
  for (const node of nodes) {
    await rm(dataDirectory(node.directory), { recursive: true });
    await rename(oldDisk(node), dataDirectory(node.directory));
    await node.start();
  }
}

export async function stepDown(cluster: OpenBaoCluster): Promise<void> {
  const before = await cluster.activeNode();
  const hasMoved = async (): Promise<true | undefined> => {
    if ((await cluster.activeNode()) !== before) return true;
    await cluster.call(before, "PUT", "sys/step-down");
    return undefined;
  };
  await waitFor("another leader", hasMoved, { everyMs: 2000, timeoutMs: 90_000 });
}

/** Autopilot may call such nodes unhealthy for good, because an old disk can lack the entry that names the leader. */
export async function waitForSameIndex(cluster: OpenBaoCluster): Promise<void> {
  const indexOf = async (node: OpenBaoNode) =>
    ((await cluster.call(node, "GET", "sys/leader")).body as { raft_applied_index?: number }).raft_applied_index;
  await waitFor("the same index on all nodes", async () => {
    const [first, ...others] = await Promise.all(cluster.nodes.map(indexOf));
    return others.every((index) => index === first) ? first : undefined;
  });
}

export type RebuildOptions = {
  /** Elections and writes between the snapshot and the loss of the cluster. */
  readonly old: { readonly elections: number; readonly writes: number };
  /** Writes to `kv/new-…` after the rebuild. */
  readonly writes: number;
  /** Called at the moments at which a rebuild by hand lasts longer than a scrape interval. */
  readonly observe: () => Promise<unknown>;
  /** The nodes that rejoin get new ids in their configuration. */
  readonly hasNewIds?: boolean;
  /** The temporary cluster's raft index is raised before the restore, with the command that the runbooks print. */
  readonly raisesIndex?: boolean;
};

/** Rebuilds the cluster on its first node by hand. Every node keeps its old disk, id and address. */
export async function rebuild(cluster: OpenBaoCluster, options: RebuildOptions): Promise<void> {
  const { old, writes, observe, hasNewIds = false } = options;
  const [first, ...others] = cluster.nodes as [OpenBaoNode, ...OpenBaoNode[]];
  const file = join(first.directory, "before.snap");
  await write(cluster, "sys/mounts/kv", { type: "kv" });
  await saveSnapshot(cluster, file);
  for (let turn = 0; turn < old.elections; turn++) await stepDown(cluster);
  await repeat(old.writes, async (turn) => await write(cluster, `kv/old-${turn}`, { kept: "no" }));
  await observe();
  for (const node of cluster.nodes) await node.kill();
  for (const node of cluster.nodes) await putDiskAside(node);
  await restoreInto(cluster, first, file, options);
  await observe();
  for (const node of others) {
    if (hasNewIds) await editConfig(node, (text) => text.replace('node_id = "', 'node_id = "new-'));
    await restart(node);
  }
  await waitUntilSettled(cluster);
  await writeNew(cluster, writes);
  await observe();
}

async function restoreInto(cluster: OpenBaoCluster, node: OpenBaoNode, file: string, options: RebuildOptions) {
  await node.start();
  const { body } = await cluster.call(node, "PUT", "sys/init", { secret_shares: 1, secret_threshold: 1 }, "");
  const { keys, root_token: token } = body as { keys: [string]; root_token: string };
  await node.unsealWith(keys[0]);
  if (options.raisesIndex === true) {
    const { address } = await cluster.activeNode();
    await runAs(cluster, token, `${nodeCommand("raiseIndex", [], cluster, "0")} -address=${address}`);
  }
  await waitFor("the restore", async () => await forceRestore(cluster, token, file).then(() => true));
  await waitFor("the restored node to seal itself", async () => {
    const { statusCode } = await cluster.call(node, "GET", "sys/health", undefined, "");
    return statusCode === 503 || undefined;
  });
  await restart(node);
  await cluster.activeNode();
}

export async function writeNew(cluster: OpenBaoCluster, writes: number): Promise<void> {
  await repeat(writes, async (turn) => await write(cluster, `kv/new-${turn}`, { kept: "yes" }));
}

/** How many of the writes of `writeNew` clients can read. */
export async function countNew(cluster: OpenBaoCluster): Promise<number> {
  return await waitFor("a list of the secrets", async () => {
    const { statusCode, body } = await cluster.call(await cluster.activeNode(), "GET", "kv/?list=true");
    if (statusCode !== 200) return statusCode === 404 ? 0 : undefined;
    return (body as { data: { keys: string[] } }).data.keys.filter((key) => key.startsWith("new-")).length;
  });
}
