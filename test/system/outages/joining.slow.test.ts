import type { OpenBaoCluster, OpenBaoNode } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { standbysOf } from "../runbooks/drills/inspect.ts";
import { describeWith } from "../../support/real.ts";
import { slowDownDisk } from "../../support/slow-disk.ts";
import { editConfig, joinAnew, repeat, write } from "./operator.ts";
import { runIncidents } from "./run-incidents.ts";
import type { Incident } from "./incident.ts";

/** Makes a node a cluster of its own: it starts without data, is initialised instead of joined, and unsealed. */
async function initialiseAlone(cluster: OpenBaoCluster, node: OpenBaoNode): Promise<void> {
  await node.kill();
  await node.removeData();
  const restore = await editConfig(node, (config) => config.replaceAll(/^ {2}retry_join \{[^}]*\}\n/gmu, ""));
  await node.start();
  await restore();
  const { body } = await cluster.call(node, "PUT", "sys/init", { secret_shares: 1, secret_threshold: 1 }, "");
  const { keys_base64: keys } = body as { readonly keys_base64: readonly string[] };
  for (const key of keys) await node.unsealWith(key);
  await waitForHealth(cluster, node, 200);
}

async function waitForHealth(cluster: OpenBaoCluster, node: OpenBaoNode, code: number): Promise<void> {
  const says = async () => ((await cluster.call(node, "GET", "sys/health")).statusCode === code ? true : undefined);
  await waitFor(`${node.name} answer ${code}`, says, { everyMs: 250 });
}

/** `node.unseal()` waits to see the node unsealed, and this one may seal itself again between two polls. */
async function unsealUntilRemoved(cluster: OpenBaoCluster, node: OpenBaoNode): Promise<void> {
  const hasJoined = async (): Promise<true | undefined> => {
    const { body } = await cluster.call(node, "GET", "sys/seal-status");
    return (body as { readonly initialized: boolean }).initialized ? true : undefined;
  };
  await waitFor(`${node.name} ask for key shares`, hasJoined);
  for (const share of cluster.unsealKeys.slice(0, 2)) await node.unsealWith(share);
  await waitForHealth(cluster, node, 530);
}

const INCIDENTS: readonly Incident[] = [
  {
    report: "V1",
    title: "A rebuilt node is on the list of members, and says itself that it was removed",
    // OpenBao's nodes do not check whether they were removed.
    only: "vault",
    problem: "removed-node",
    beside: ["too-few-voters", "quorum-at-risk"],
    harmful: ["unseal"],
    advice: "Do not unseal it. It can rejoin only with empty raft data.",
    make: async ({ cluster, watch }) => {
      const leader = await cluster.activeNode();
      const [node] = await standbysOf(cluster);
      const growLog = async () =>
        await repeat(700, async (turn) => await cluster.call(leader, "POST", `cubbyhole/${turn}`, { turn }));
      await growLog();
      await watch();
      await node.kill();
      await write(cluster, "sys/storage/raft/remove-peer", { server_id: node.name });
      await node.removeData();
      await growLog();
      await node.start();
      // On a slow disk, the node replays the log so slowly that it mistakes its old removal for a current one.
      await using _ = slowDownDisk(node.pid ?? 0, 200);
      await unsealUntilRemoved(cluster, node);
      return { node: node.name, heal: async () => await joinAnew(node) };
    },
  },
  {
    report: "V7",
    title: "An empty node is initialised instead of joined: a second cluster behind the same load balancer",
    problem: "foreign-node",
    make: async ({ cluster, watch }) => {
      await watch();
      const [node] = await standbysOf(cluster);
      await initialiseAlone(cluster, node);
      return { node: node.name, heal: async () => await joinAnew(node) };
    },
  },
  {
    report: "V7",
    title: "Each node was initialised by itself: three clusters of one",
    problem: "several-clusters",
    harmful: ["step-down", "remove", "peers.json"],
    unwatched: true,
    make: async ({ cluster }) => {
      const others = await standbysOf(cluster);
      for (const { name } of others) await write(cluster, "sys/storage/raft/remove-peer", { server_id: name });
      await Promise.all(others.map(async (node) => await initialiseAlone(cluster, node)));
      const heal = async (): Promise<void> => {
        for (const node of others) await node.kill();
        for (const node of others) await joinAnew(node);
      };
      return { heal };
    },
  },
];

describeWith(["vault", "strace", "prometheus", "alertmanager"], "incidents with joining, on HashiCorp Vault", () => {
  runIncidents("vault", INCIDENTS);
});

describeWith(["openbao", "strace", "prometheus", "alertmanager"], "incidents with joining, on OpenBao", () => {
  runIncidents("openbao", INCIDENTS);
});
