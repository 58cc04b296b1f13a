import type { NodeProbe } from "../diagnosis/observation/probe-nodes.ts";
import {
  addressProbes,
  withSamples,
  type Collector,
  type Family,
  type FamilyDeclaration,
  type Sample,
} from "./collector.ts";

type Health = NonNullable<NodeProbe["health"]>;
type CompatMetric = { readonly family: FamilyDeclaration; readonly read: (health: Health) => Sample };

const NOTE = "As in grapeshot/vault_exporter; no sample while the node does not answer sys/health.";

const up: FamilyDeclaration = {
  name: "vault_up",
  help: "1 if the node answered sys/health. As in grapeshot/vault_exporter, but for each node.",
  type: "gauge",
  labels: ["vault_node"],
};

/** The metrics besides `vault_up`, computed as grapeshot/vault_exporter computed them. */
const COMPAT_METRICS: readonly CompatMetric[] = [
  flag("vault_initialized", "1 if this node says that Vault is initialised.", ({ initialized }) => initialized),
  flag("vault_sealed", "1 if the node is sealed.", ({ sealed }) => sealed),
  flag("vault_standby", "1 if the node is a standby, and also while it is sealed.", ({ standby }) => standby),
  flag(
    "vault_replication_dr_primary",
    "1 if the node belongs to a disaster recovery primary.",
    isMode("replicationDrMode", "primary"),
  ),
  flag(
    "vault_replication_dr_secondary",
    "1 if the node belongs to a disaster recovery secondary.",
    isMode("replicationDrMode", "secondary"),
  ),
  flag(
    "vault_replication_performance_primary",
    "1 if the node belongs to a performance primary.",
    isMode("replicationPerformanceMode", "primary"),
  ),
  flag(
    "vault_replication_performance_secondary",
    "1 if the node belongs to a performance secondary.",
    isMode("replicationPerformanceMode", "secondary"),
  ),
  {
    family: declare("vault_info", "1, with the node's version and its cluster's name and id.", [
      "version",
      "cluster_name",
      "cluster_id",
    ]),
    read: ({ version, clusterName = "", clusterId = "" }) => ({
      labels: { version, cluster_name: clusterName, cluster_id: clusterId },
      value: 1,
    }),
  },
];

/**
 * The nine metrics of grapeshot/vault_exporter and its descendants, for dashboards and rules that still use them. They
 * keep their meaning, but for each node. Prefer `sealwatch_node_*`.
 */
export const compat: Collector = {
  name: "compat",
  help: "The nine metrics of the grapeshot/vault_exporter family, from sys/health, without a token.",
  families: [up, ...COMPAT_METRICS.map(({ family }) => family)],
  policy: [],
  perNode: [up.name, ...COMPAT_METRICS.map(({ family }) => family.name)],
  collect: async (context) => {
    const found = await addressProbes(context);
    return [upFamily(found), ...COMPAT_METRICS.map((reading) => familyOf(reading, found))];
  },
};

function upFamily(probes: readonly NodeProbe[]): Family {
  const samples = probes.map(({ node, health }) => ({
    labels: { vault_node: node.name },
    value: Number(health !== undefined),
  }));
  return withSamples(up, samples);
}

function familyOf({ family, read }: CompatMetric, probes: readonly NodeProbe[]): Family {
  const samples = probes.flatMap(({ node, health }) => {
    if (health === undefined) return [];
    const { labels, value } = read(health);
    return [{ labels: { vault_node: node.name, ...labels }, value }];
  });
  return withSamples(family, samples);
}

function flag(name: FamilyDeclaration["name"], meaning: string, read: (health: Health) => boolean): CompatMetric {
  return { family: declare(name, meaning, []), read: (health) => ({ value: Number(read(health)) }) };
}

function declare(name: FamilyDeclaration["name"], meaning: string, labels: readonly string[]): FamilyDeclaration {
  return { name, help: `${meaning} ${NOTE}`, type: "gauge", labels: ["vault_node", ...labels] };
}

/** OpenBao has no replication and omits these fields. */
function isMode(
  kind: "replicationDrMode" | "replicationPerformanceMode",
  mode: "primary" | "secondary",
): (health: Health) => boolean {
  return (health) => health[kind] === mode;
}
