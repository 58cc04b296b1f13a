export type FiringLabelSets = readonly Readonly<Record<string, string>>[];

/** Mirrors a rule in `alerts/`, without its `for` time and with Alertmanager's inhibition built in. */
export type DemoRule = {
  readonly alert: string;
  readonly severity: "critical" | "warning";
  readonly runbook: string;
  readonly summary: (labels: Readonly<Record<string, string>>) => string;
  /** `earlier` is the scrape before, for rates. */
  readonly firing: (samples: readonly PageSample[], earlier?: readonly PageSample[]) => FiringLabelSets;
};

/** The alerts that the demo's faults raise. */
export const demoRules: readonly DemoRule[] = [
  {
    alert: "VaultNodeSealed",
    severity: "critical",
    runbook: "sealed-node",
    summary: (labels) =>
      `${labels["vault_node"]} of ${labels["vault_cluster"]} is sealed: it serves no request and cannot take over.`,
    firing: (samples) => labelsOf(samples, "sealwatch_node_sealed", (value) => value === 1),
  },
  {
    alert: "VaultQuorumAtRisk",
    severity: "critical",
    runbook: "lost-peer",
    summary: (labels) => `${labels["vault_cluster"]} is up, but one more failure takes it down.`,
    firing: (samples) => {
      const clusters = labelsOf(samples, "sealwatch_raft_margin", (value) => value <= 0).map(
        (labels) => labels["vault_cluster"],
      );
      const large = labelsOf(samples, "sealwatch_raft_expected_margin", (value) => value > 0).map(
        (labels) => labels["vault_cluster"],
      );
      const sealed = labelsOf(samples, "sealwatch_node_sealed", (value) => value === 1).map(
        (labels) => labels["vault_node"],
      );
      const calm = labelsOf(samples, "sealwatch_raft_autopilot_healthy", (value) => value === 1).map(
        (labels) => labels["vault_cluster"],
      );
      return labelsOf(samples, "sealwatch_raft_peer_healthy", (value) => value === 0).filter(
        ({ vault_cluster: cluster, vault_node: node }) =>
          clusters.includes(cluster) && large.includes(cluster) && !calm.includes(cluster) && !sealed.includes(node),
      );
    },
  },
  {
    alert: "VaultNoActiveNode",
    severity: "critical",
    runbook: "no-leader",
    summary: (labels) => `sealwatch finds no active node in ${labels["vault_cluster"]}.`,
    firing: (samples) => labelsOf(samples, "sealwatch_cluster_active_nodes", (value) => value === 0),
  },
  {
    alert: "VaultKmsUnavailable",
    severity: "critical",
    runbook: "kms-unavailable",
    summary: (labels) =>
      `${labels["vault_cluster"]} cannot use its auto-unseal KMS: running nodes keep working, but one that restarts stays down.`,
    firing: (samples) => labelsOf(samples, "sealwatch_kms_healthy", (value) => value === 0).map(clusterOf),
  },
  {
    alert: "VaultBackupStale",
    severity: "warning",
    runbook: "stale-backup",
    summary: (labels) =>
      `${labels["vault_cluster"]} has no recent backup from its backup job at ${labels["destination"]}.`,
    firing: (samples) => clustersWith(samples, "stale-backup").map((labels) => ({ ...labels, destination: "demo" })),
  },
  {
    alert: "VaultClientErrors",
    severity: "warning",
    runbook: "clients-failing",
    summary: (labels) => `${labels["vault_cluster"]} answers far more requests than usual with 400 or 404.`,
    firing: (samples) => clustersWith(samples, "client-errors"),
  },
  {
    alert: "VaultLeasesMany",
    severity: "warning",
    runbook: "lease-explosion",
    summary: (labels) => `${labels["vault_cluster"]} has very many leases.`,
    firing: (samples) => labelsOf(samples, "sealwatch_leases", (value) => value > 50_000),
  },
  {
    alert: "VaultRaftCommitsSlow",
    severity: "warning",
    runbook: "high-latency",
    summary: (labels) => `${labels["vault_cluster"]} stores its writes slowly.`,
    firing: (samples, earlier = []) =>
      labelsOf(samples, "sealwatch_raft_commits_total", () => true)
        .map(clusterOf)
        .filter(({ vault_cluster: cluster }) => {
          const growth = (metric: string): number => {
            const [now = NaN, before = NaN] = [samples, earlier].map(
              (page) => page.find(({ name, labels }) => name === metric && labels["vault_cluster"] === cluster)?.value,
            );
            return now - before;
          };
          return growth("sealwatch_raft_commit_seconds_total") / growth("sealwatch_raft_commits_total") > 0.1;
        }),
  },
];

/** As in the shipped rules, a node that a run has taken down on purpose raises no alert of its own. */
export function firingOf(
  rule: DemoRule,
  samples: readonly PageSample[],
  earlier?: readonly PageSample[],
): FiringLabelSets {
  const planned = labelsOf(samples, "sealwatch_maintenance_end_timestamp_seconds", () => true);
  const isPlanned = ({ vault_cluster: cluster, vault_node: node }: FiringLabelSets[number]): boolean =>
    node !== undefined && planned.some((each) => each["vault_cluster"] === cluster && each["vault_node"] === node);
  return rule.firing(samples, earlier).filter((labels) => !isPlanned(labels));
}

function clustersWith(samples: readonly PageSample[], name: string): FiringLabelSets {
  return labelsOf(samples, "sealwatch_problem", (value) => value === 1)
    .filter(({ problem }) => problem === name)
    .map(clusterOf);
}

function clusterOf(labels: FiringLabelSets[number]): FiringLabelSets[number] {
  return { vault_cluster: labels["vault_cluster"] ?? "" };
}

function labelsOf(samples: readonly PageSample[], name: string, holds: (value: number) => boolean): FiringLabelSets {
  return samples.filter((sample) => sample.name === name && holds(sample.value)).map(({ labels }) => labels);
}

export type PageSample = {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
};

const LINE = /^(?<name>[A-Za-z_:][\w:]*)(?:\{(?<labels>.*)\})? (?<value>\S+)$/u;
const LABEL = /(?<name>\w+)="(?<value>(?:[^"\\]|\\.)*)"/gu;

/** Only good enough for sealwatch's own metrics page. */
export function readSamples(page: string): readonly PageSample[] {
  return page.split("\n").flatMap((line) => {
    const groups = LINE.exec(line)?.groups;
    if (groups === undefined) return [];
    const labels = [...(groups["labels"] ?? "").matchAll(LABEL)].map(({ groups: label }) => [
      label?.["name"],
      label?.["value"],
    ]);
    return [
      {
        name: groups["name"] ?? "",
        labels: Object.fromEntries(labels) as Record<string, string>,
        value: Number(groups["value"]),
      },
    ];
  });
}
