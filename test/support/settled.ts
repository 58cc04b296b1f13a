import type { OpenBaoCluster, OpenBaoNode } from "../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { readPeers } from "../system/runbooks/drills/raft-of.ts";

/**
 * Waits until the active node lists `voters` healthy voters, and as many nodes name it as their leader. Autopilot alone
 * does not show that. It calls a node healthy for seconds after the node has stopped, and before the node knows of a
 * new leader.
 */
export async function waitUntilSettled(cluster: OpenBaoCluster, voters = cluster.nodes.length): Promise<void> {
  const check = async (): Promise<true> => {
    const peers = await readPeers(cluster);
    if (peers.filter(({ voter, healthy }) => voter && healthy).length !== voters)
      throw new Error(`raft has ${JSON.stringify(peers)}`);
    const views = await Promise.all(cluster.nodes.map(async (node) => await readLeader(cluster, node)));
    const [active, ...rivals] = views.filter((view) => view.is_self === true);
    const agreeing = views.filter((view) => view.leader_address === active?.leader_address);
    if (active === undefined || rivals.length > 0 || agreeing.length < Math.min(voters, views.length))
      throw new Error(`the nodes follow ${JSON.stringify(views.map((view) => view.leader_address))}`);
    return true;
  };
  await waitFor(`${cluster.name} settled with ${voters} voters`, check, { timeoutMs: 180_000, everyMs: 200 });
}

type LeaderView = { readonly is_self?: boolean; readonly leader_address?: string };

async function readLeader(cluster: OpenBaoCluster, node: OpenBaoNode): Promise<LeaderView> {
  const response = await cluster.call(node, "GET", "sys/leader", undefined, "").catch(() => undefined);
  return response?.body ?? {};
}
