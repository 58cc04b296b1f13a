import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";

/** A member as the leader lists it, with autopilot's health status; read by the test itself. */
export type Peer = { readonly id: string; readonly voter: boolean; readonly healthy: boolean };

type ServerState = { readonly healthy: boolean; readonly status: string };

/** Reads the members of raft from the leader, with the root token: never by the program under test. */
export async function readPeers(cluster: OpenBaoCluster): Promise<readonly Peer[]> {
  const leader = await cluster.activeNode();
  const [configuration, autopilot] = await Promise.all([
    cluster.call(leader, "GET", "sys/storage/raft/configuration"),
    cluster.call(leader, "GET", "sys/storage/raft/autopilot/state"),
  ]);
  const { servers } = (configuration.body as { data: { config: { servers: { node_id: string; voter: boolean }[] } } })
    .data.config;
  const states = (autopilot.body as { data: { servers: Readonly<Record<string, ServerState>> } }).data.servers;
  // A voter counts as healthy only once autopilot has seen its own promotion of that node. Until then autopilot repeats
  // the promotion, which would bring back a node that was removed meanwhile.
  const isHealthy = (state: ServerState | undefined, voter: boolean): boolean =>
    state?.healthy === true && !(voter && state.status === "non-voter");
  return servers
    .map(({ node_id: id, voter }) => ({ id, voter, healthy: isHealthy(states[id], voter) }))
    .toSorted((left, right) => left.id.localeCompare(right.id));
}

/** Since when the leader has been active, as it reports itself. */
export async function readActiveTime(cluster: OpenBaoCluster, node: OpenBaoNode): Promise<string> {
  const { body } = await cluster.call(node, "GET", "sys/leader", undefined, "");
  return (body as { active_time?: string }).active_time ?? "";
}

/** All nodes but these. */
export function othersThan(cluster: OpenBaoCluster, ...nodes: readonly OpenBaoNode[]): readonly OpenBaoNode[] {
  return cluster.nodes.filter((node) => !nodes.includes(node));
}

/** Waits until none of these nodes calls itself active. */
export async function waitForNoLeader(cluster: OpenBaoCluster, nodes: readonly OpenBaoNode[]): Promise<void> {
  await waitFor("no leader", async () => {
    const statuses = await Promise.all(
      nodes.map(async (node) => (await cluster.call(node, "GET", "sys/leader", undefined, "")).body),
    );
    return statuses.every((status) => (status as { is_self?: boolean }).is_self !== true) ? true : undefined;
  });
}
