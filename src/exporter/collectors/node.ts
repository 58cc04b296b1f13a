import { isUnsealed } from "../../diagnosis/observation/node-state.ts";
import type { NodeProbe } from "../../diagnosis/observation/probe-nodes.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { findLeaderNamedBy } from "../../vocabulary/leadership.ts";
import {
  addressProbes,
  wasRequestedBefore,
  counter,
  gauge,
  withSamples,
  withValue,
  type Collector,
  type Family,
  type Sample,
} from "../collector.ts";
import { LISTENER_READINGS, readFamily, SEAL_READINGS, STATE_READINGS, versionOf } from "../node-readings.ts";

const READINGS = [...STATE_READINGS, ...SEAL_READINGS, ...LISTENER_READINGS];

const leaderInfo = gauge(
  "sealwatch_node_leader_info",
  "1, with the configured node that this node names as active; leader_node is empty if the address is not that of a configured node. No sample while it knows of none (sealwatch_node_leader_known 0). The named node may be dead, on OpenBao for minutes.",
  ["vault_node", "leader_node"],
);
const nonceChanges = counter(
  "sealwatch_node_seal_nonce_changes_total",
  "Unseals of the node that were restarted, so that the key shares given before no longer count: the nonce changed while the node stayed sealed. As seen by this exporter at its scrapes; always a sample for every configured node.",
  ["vault_node"],
);

/** Needs no token, so it works while Vault does not. */
export function createNodeCollector(): Collector {
  const unsealRestarts = createUnsealRestarts();
  return {
    name: "node",
    help: "State, seal and certificate of every node, from sys/health, sys/seal-status, sys/leader and its listener, without a token.",
    families: [...READINGS.map(({ family }) => family), leaderInfo, nonceChanges, ...CLUSTER_FAMILIES],
    policy: [],
    perNode: READINGS.map(({ family }) => family.name),
    async collect(context) {
      const { cluster, probes, note } = context;
      const found = await addressProbes(context);
      // A node that does not respond is data, but a node of another cluster is a mistake in the configuration.
      for (const { failure } of found) if (failure?.reason === "wrong-cluster") note(failure);
      return [
        ...READINGS.map((each) => readFamily(each, found)),
        withSamples(leaderInfo, leaderSamples(found)),
        withSamples(nonceChanges, restartSamples(unsealRestarts(cluster.name, found))),
        ...clusterFamilies(await probes()),
      ];
    },
  };
}

function leaderSamples(probes: readonly NodeProbe[]): readonly Sample[] {
  return probes.flatMap((probe) => {
    const named = findLeaderNamedBy(probe, probes);
    if (named === undefined) return [];
    return [{ labels: { vault_node: probe.node.name, leader_node: named.name ?? "" }, value: 1 }];
  });
}

function restartSamples(restarts: ReadonlyMap<string, number>): readonly Sample[] {
  return [...restarts].map(([vault_node, value]) => ({ labels: { vault_node }, value }));
}

const reachable = gauge("sealwatch_cluster_reachable_nodes", "Configured nodes that answered.");
const unsealed = gauge("sealwatch_cluster_unsealed_nodes", "Configured nodes that answered and are unsealed.");
const active = gauge(
  "sealwatch_cluster_active_nodes",
  "Nodes that say they are active: 1 is normal, 0 means that no requests are served, 2 is an election or a split brain.",
);
const versions = gauge(
  "sealwatch_cluster_versions",
  "Different versions among the nodes that report one: 2 is an upgrade in progress or left unfinished; 0 when no node reports one.",
);
const leaderViews = gauge(
  "sealwatch_cluster_leader_views",
  "Different leaders that the unsealed nodes name. 2 alone is not a split brain: a standby keeps naming a dead leader, on OpenBao for minutes. It is one when sealwatch_cluster_active_nodes is 2 too.",
);

const CLUSTER_FAMILIES = [reachable, unsealed, active, versions, leaderViews] as const;

/** Each family has a sample whatever fails, because 0 is a count too. */
function clusterFamilies(probes: readonly NodeProbe[]): readonly Family[] {
  const count = (matches: (probe: NodeProbe) => boolean): number => probes.filter(matches).length;
  const reached = count(({ state }) => state !== "unreachable");
  const open = count(({ state }) => isUnsealed(state));
  const leading = count(({ state }) => state === "active");
  const views = probes.map((probe) => findLeaderNamedBy(probe, probes)).map((view) => view?.name ?? view?.address);
  return [
    withValue(reachable, reached),
    withValue(unsealed, open),
    withValue(active, leading),
    withValue(versions, countDistinct(probes.map(versionOf))),
    withValue(leaderViews, countDistinct(views)),
  ];
}

function countDistinct(values: readonly (string | undefined)[]): number {
  return new Set(values.filter((value) => value !== undefined)).size;
}

/** Takes the probes of a scrape; returns for each node how often its unseal was restarted so far. */
type UnsealRestarts = (cluster: string, probes: readonly NodeProbe[]) => ReadonlyMap<string, number>;

type UnsealState = {
  readonly requestedAt: Timestamp;
  /** The nonce of the unseal that is in progress or was abandoned; empty if there is none to compare with. */
  readonly nonce: string;
  readonly restarts: number;
};

const NEVER: UnsealState = { requestedAt: 0, nonce: "", restarts: 0 };

/**
 * A new nonce while a node stays sealed means that the unseal was restarted, and the key shares given before no longer
 * count. It is not a restart if the node was unsealed in between.
 */
export function createUnsealRestarts(): UnsealRestarts {
  const clusters = new Map<string, ReadonlyMap<string, UnsealState>>();
  return (cluster, probes) => {
    const before = clusters.get(cluster);
    const now = new Map(
      probes.map((probe) => [probe.node.name, updateUnsealState(before?.get(probe.node.name) ?? NEVER, probe)]),
    );
    // A probe of a single node must not forget the other nodes.
    clusters.set(cluster, new Map([...(before ?? []), ...now]));
    return new Map([...now].map(([name, { restarts }]) => [name, restarts]));
  };
}

/** Ignores older responses: otherwise two concurrent scrapes could count one change more than once. */
function updateUnsealState(last: UnsealState, { seal, requestedAt }: NodeProbe): UnsealState {
  if (seal === undefined || wasRequestedBefore(requestedAt, last.requestedAt)) return last;
  if (!seal.sealed) return { ...last, requestedAt, nonce: "" };
  if (seal.nonce === "" || seal.nonce === last.nonce) return { ...last, requestedAt };
  return { requestedAt, nonce: seal.nonce, restarts: last.restarts + Number(last.nonce !== "") };
}
