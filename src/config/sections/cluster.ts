import { z } from "zod";
import { featureKeys } from "../../features/index.ts";
import { ALERT_THRESHOLDS, type AlertThresholds } from "../../vocabulary/alert-thresholds.ts";
import { DEFAULT_POD_SELECTOR } from "../../vocabulary/pod-selector.ts";
import { Interval } from "../../runbook/schema.ts";
import { Auth } from "./auth.ts";
import { Backup } from "./backup/backup.ts";
import { DrillSchedule } from "./backup/drill-schedule.ts";
import { Clients } from "./clients.ts";
import { Kubernetes } from "./kubernetes.ts";
import { NodeAuditLog, NodeLog } from "./server-logs.ts";
import { HostCalls, KeyHolders, RaftPath, ServerCommands } from "./site.ts";
import { KubernetesName, LowerCaseName, NodeAddress, SecretSource, Tls } from "./values.ts";

const port = z.int().min(1).max(65_535).default(8200).describe("Port of the API.");
const scheme = z
  .enum(["https", "http"])
  .default("https")
  .describe(
    "Scheme for discovered nodes. With `http` their identity is not verified, and the token is sent to any host that is found.",
  );
const refresh = Interval.prefault("30s").describe("How often the lookup is repeated.");

/** Finds nodes in addition to the listed ones. If a lookup fails, the last result is kept. */
const Discovery = z.discriminatedUnion("type", [
  z.strictObject({
    type: z.literal("dns"),
    name: z
      .string()
      .min(1)
      .describe(
        "Name to look up, for instance `vault-internal.vault.svc`; for `SRV` a fully qualified one, such as `….svc.cluster.local`.",
      ),
    record: z
      .enum(["A", "SRV"])
      .default("A")
      .describe("`A` gives addresses (AAAA if there is no A record); `SRV` gives hosts and ports."),
    port,
    scheme,
    serverName: z
      .string()
      .optional()
      .describe(
        "Name to expect in the certificates; default: tls.serverName, else the looked-up name (`A`) or each host's (`SRV`).",
      ),
    refresh,
  }),
  z.strictObject({
    type: z.literal("raft"),
    port,
    scheme,
    refresh,
  }),
  z.strictObject({
    type: z.literal("kubernetes"),
    namespace: z.string().min(1).describe("Namespace of the pods."),
    labelSelector: z
      .string()
      .min(1)
      .default(DEFAULT_POD_SELECTOR)
      .describe(
        "Which pods are nodes; the default fits HashiCorp's and OpenBao's charts, and `app.kubernetes.io/name=vault,vault_cr=NAME` fits Bank-Vaults.",
      ),
    service: z
      .string()
      .min(1)
      .optional()
      .describe(
        "Headless service; nodes are then `https://POD.SERVICE.NAMESPACE.svc:PORT`. Default: the pods' IP addresses.",
      ),
    port,
    scheme,
    serverName: z
      .string()
      .optional()
      .describe(
        "Name to expect in the certificates if they contain no IP address; `{pod}` stands for the pod's name, as in `{pod}.vault-internal`.",
      ),
    kubeconfigFile: z.string().min(1).optional().describe("Kubeconfig; default: the pod's own service account."),
  }),
]);
type Discovery = z.infer<typeof Discovery>;

/** For each approved call, sealwatch logs in and mints a token that may make that call and nothing else. */
export const Operator = z.strictObject({
  auth: Auth.describe("How sealwatch logs in for an approved call; the login is not kept afterwards."),
  tokenRole: z
    .string()
    .regex(/^[A-Za-z0-9][A-Za-z0-9._-]*$/u, "a name without slashes, like sealwatch-operator")
    .default("sealwatch-operator")
    .describe("Token role that mints the tokens (`auth/token/roles/<role>`; `sealwatch policy actions` prints it)."),
  policyPrefix: z
    .string()
    .regex(/^[a-z0-9][a-z0-9._-]*$/u, "a lower-case prefix, like sealwatch-")
    .default("sealwatch-")
    .describe("Prefix of the policy names; the action's name follows, with dashes instead of dots."),
});
export type Operator = z.infer<typeof Operator>;

/** Azure numbers its zones, and YAML reads `1` as a number. */
const FailureDomain = z.union([z.string().trim().min(1), z.int()]).transform((name) => String(name).toLowerCase());

const Node = z.strictObject({
  name: z.string().min(1).describe("Name that people see, and the value of the label `vault_node`."),
  address: NodeAddress.describe(
    "The node's own API address (a load balancer's only if it is the one entry): without `/v1`, with the path of a proxy if there is one.",
  ),
  metricsAddress: NodeAddress.optional().describe(
    "A listener of this node with `unauthenticated_metrics_access`, never a load balancer. Vault's own metrics are then read there, without a token.",
  ),
  raftNodeId: z.string().optional().describe("Its node id in raft's configuration; default: its name."),
  serverName: z.string().optional().describe("Overrides tls.serverName for this node."),
  pod: KubernetesName.optional().describe("With `kubernetes`: the name of its pod; default: its name."),
  zone: FailureDomain.optional().describe("Its availability zone or data centre, for `doctor --hardening`."),
  host: FailureDomain.optional().describe(
    "The machine under it, such as a hypervisor; default: the host name that it reports.",
  ),
  log: NodeLog.optional().describe("Its log, if sealwatch can read that as a file."),
  auditLog: NodeAuditLog.optional().describe("Its audit log, if sealwatch can read that as a file."),
});

/** A runbook's drills belong to no cluster. */
const ThresholdName = z.enum(Object.keys(ALERT_THRESHOLDS) as (keyof AlertThresholds)[]).exclude(["drillIntervals"]);

export const Cluster = z
  .strictObject({
    name: LowerCaseName.describe("Name that approvers type to confirm, and the value of the label `vault_cluster`."),
    product: z
      .enum(["auto", "vault", "openbao"])
      .default("auto")
      .describe("`auto` recognises the product by the keys in sys/health, because no endpoint names it."),
    clusterId: z
      .string()
      .optional()
      .describe("Expected cluster id; default: the first id that the unsealed cluster reports."),
    namespace: z
      .string()
      .min(1)
      .optional()
      .describe("Namespace of the token; not sent with requests to paths of the root namespace."),
    childNamespaces: z
      .boolean()
      .optional()
      .describe(
        "The printed policies also cover three levels of namespaces below the cluster's. `init` sets this if it finds a namespace. Default: no.",
      ),
    readDatabaseConnections: z
      .boolean()
      .optional()
      .describe(
        "The printed policies may read `database/config/*`, which `rotate-database-root` needs. That shows any password in a connection's URL. Default: no.",
      ),
    nodes: z.array(Node).default([]).describe("The cluster's nodes; at least one, unless `discovery` finds them."),
    discovery: Discovery.optional().describe("Finds nodes in addition to the listed ones."),
    metricsPort: z
      .int()
      .min(1)
      .max(65_535)
      .optional()
      .describe("Gives each node without a `metricsAddress` one: its own scheme and host, with this port."),
    kubernetes: Kubernetes.optional().describe(
      "The StatefulSet that runs the nodes. With it, runbooks read pods and logs, and restart or scale behind gates.",
    ),
    expectedNodes: z
      .int()
      .positive()
      .optional()
      .describe("How many nodes there should be; default: the number listed, or the highest number ever discovered."),
    tls: Tls.prefault({}),
    token: SecretSource.optional().describe(
      "Token for reading (`sealwatch policy exporter`). Without it, only collectors and checks that need no token work.",
    ),
    auth: Auth.optional().describe("How sealwatch logs in for reading, instead of `token`."),
    operatorToken: SecretSource.optional().describe(
      "One token for all actions of runbooks (`sealwatch policy runbooks`); default: `token`. Prefer `operator`.",
    ),
    operator: Operator.optional().describe(
      "Mints a token for each approved call, instead of using one that can always act.",
    ),
    readOnly: z
      .boolean()
      .optional()
      .describe(
        "sealwatch only watches: its policy allows no change, and a person makes each approved call with the command that the run shows. Default: no.",
      ),
    commands: ServerCommands.optional().describe(
      "What runbooks tell people to type, off Kubernetes. sealwatch never runs these.",
    ),
    calls: HostCalls.optional().describe(
      "Names of top-level `calls` that sealwatch makes after an approval, where a runbook would give a person these commands.",
    ),
    raftPath: RaftPath.optional().describe(
      '`path` in `storage "raft"` on the hosts, for commands; may hold `{node}`. Default: people replace RAFT_PATH.',
    ),
    keyHolders: KeyHolders.optional().describe(
      "Who holds key shares or recovery keys: names, or a group and how to reach it.",
    ),
    clients: Clients.optional().describe("What clients depend on: their address, PKI mounts and tokens, and canaries."),
    thresholds: z
      .partialRecord(ThresholdName, z.number().min(0))
      .optional()
      .describe("Thresholds of this cluster, in place of those in `thresholds`."),
    backups: z.array(Backup).default([]),
    restoreDrill: DrillSchedule.optional(),
  })
  .extend(featureKeys("cluster"));
export type ClusterConfig = z.infer<typeof Cluster>;
