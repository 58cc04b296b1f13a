import { backupState } from "./backups.ts";
import type { Dashboard } from "./dashboard.ts";
import { auditState, requestDuration, requests } from "./latency.ts";
import { leaseCount } from "./leases.ts";
import { limitedStat, stat, table, timeline } from "./panels.ts";
import { CLUSTER, highest, lowest, NODES, threshold } from "./queries.ts";
import { activeFor, failureTolerance } from "./raft.ts";

const DAY = 86_400;

const serving = stat({
  title: "Cluster",
  description: "Whether exactly one node says that it is active. Without one, no request is served.",
  query: highest("sealwatch_cluster_active_nodes"),
  valueLabels: { 0: ["no active node", "red"], 1: ["has a leader", "green"], 2: ["two leaders", "red"] },
  colors: ["red"],
  empty: "not scraped",
  runbook: "no-leader",
});

const nodesOut = stat({
  title: "Nodes out of service",
  description: "Nodes that should be there and are sealed, uninitialised, unreachable or no longer discovered.",
  query: `clamp_min(${highest("sealwatch_cluster_expected_nodes")} - ${lowest("sealwatch_cluster_unsealed_nodes")}, 0)`,
  colors: ["green", [1, "red"]],
  empty: "not scraped",
  runbook: "diagnose",
});

const alerts = table({
  title: "Firing alerts",
  description:
    "This cluster's alerts in Prometheus, also those that Alertmanager silences or inhibits. Alerts about sealwatch are on its own dashboard.",
  query: `group by (alertname, severity, vault_node, runbook) (ALERTS{${CLUSTER}, alertstate="firing", runbook!=""})`,
  columns: { severity: "Severity", alertname: "Alert", vault_node: "Node", runbook: "Runbook" },
  link: ["runbook", "/runbooks/<runbook>?cluster=${cluster}"],
  empty: "No alert about this cluster fires, or this Prometheus does not have the rules.",
});

const problems = table({
  title: "Problems",
  description: "What sealwatch finds wrong now, without the delay of an alert. Consequences of a problem are left out.",
  query: `group by (severity, problem, vault_node) (sealwatch_problem{${CLUSTER}})`,
  columns: { severity: "Severity", problem: "Problem", vault_node: "Node" },
  empty: "None found in what could be read. See also: Collectors failing.",
  runbook: "diagnose",
});

const inState = (state: string): string => `sealwatch_node_state{${NODES}, state="${state}"} == 1`;

const nodes = timeline({
  title: "Nodes",
  description: "The state that each node reports. Unknown: sealwatch was not scraped, or did not have this node.",
  label: "vault_node",
  states: [
    ["standby", "blue", inState("standby")],
    ["active", "green", inState("active")],
    ["unsealed", "purple", inState("unsealed")],
    ["uninitialised", "orange", inState("uninitialized")],
    ["sealed", "orange", inState("sealed")],
    ["unreachable", "red", inState("unreachable")],
  ],
  rows: `sealwatch_node_up{${NODES}}`,
  empty: "Needs the collector node.",
  runbook: "diagnose",
});

const runs = table({
  title: "Open runs",
  description: "Runs on this cluster and what each does or waits for. At `gate` and `unknown`, an approver is needed.",
  query: highest("sealwatch_runs_open", "runbook, phase"),
  columns: { runbook: "Runbook", phase: "Phase", Value: "Runs" },
  link: ["runbook", "/runbooks/<runbook>?cluster=${cluster}"],
  empty: "No run is open, or the store cannot be read.",
});

const collectors = stat({
  title: "Collectors failing",
  description: "Collectors that could not read all of their subject. Their panels are empty or incomplete.",
  query: `sum(1 - ${lowest("sealwatch_collector_success", "collector")})`,
  colors: ["green", [1, "orange"]],
  empty: "not scraped",
});

const certificate = stat({
  title: "First certificate expires in",
  description: "Time until the first certificate in the chains of the chosen nodes expires. Negative: it has expired.",
  query: `min(sealwatch_node_certificate_chain_not_after_timestamp_seconds{${NODES}}) - time()`,
  unit: "s",
  // What counts as soon depends on a certificate's lifetime, which the alerts consider.
  colors: ["red", [0, "text"]],
  empty: "needs a TLS connection",
});

const kms = stat({
  title: "KMS",
  description:
    "Whether the active node could use the KMS or HSM that unseals it. Vault checks every 10 minutes, so a new leader may not report it yet.",
  query: lowest("sealwatch_kms_healthy"),
  valueLabels: { 0: ["failing", "red"], 1: ["works", "green"] },
  empty: "Shamir, or not checked",
  runbook: "kms-unavailable",
});

const keyIn = (state: string): string => `sealwatch_kms_key_state{${CLUSTER}, state="${state}"}`;

const kmsKey = stat({
  title: "KMS key",
  description: "The state of each key of `kmsKeys`, as the KMS reports it to sealwatch. Only an enabled key unseals.",
  query: {
    "{{key}}": `2 * max by (key) (${keyIn("pending-deletion")} == 1) or min by (key) (${keyIn("enabled")}) or 0 * ${highest("sealwatch_kms_key_read_success", "key")} + 3`,
  },
  valueLabels: {
    0: ["not usable", "red"],
    1: ["enabled", "green"],
    2: ["to be deleted", "red"],
    3: ["unknown", "orange"],
  },
  empty: "needs kmsKeys",
  runbook: "kms-unavailable",
});

const keyring = limitedStat({
  title: "Age of the storage key",
  description: "Time since the key that encrypts storage was last rotated.",
  query: `time() - ${highest("sealwatch_keyring_install_timestamp_seconds")}`,
  isBad: `> ${DAY} * ${threshold("keyringAgeDays")}`,
  unit: "s",
  empty: "cannot be read",
});

const versions = stat({
  title: "Nodes by version",
  description: "More than one version is an upgrade that is under way or was left unfinished.",
  query: { "{{version}}": `count by (version) (${highest("sealwatch_node_version_info", "vault_node, version")})` },
  empty: "no version is known",
});

const replication = stat({
  title: "Link to the primary",
  description: "Whether this cluster, as a secondary of Vault Enterprise, is connected to its primary.",
  query: { "{{replication}}": lowest("sealwatch_replication_connected", "replication") },
  valueLabels: { 0: ["broken", "red"], 1: ["connected", "green"] },
  empty: "Enterprise secondary only",
});

const license = limitedStat({
  title: "Licence expires in",
  description: "Time until the licence of Vault Enterprise expires. Negative: it has expired.",
  query: `${lowest("sealwatch_license_expiry_timestamp_seconds")} - time()`,
  unit: "s",
  isBad: `< ${DAY} * ${threshold("licenseWarningDays")}`,
  colors: ["red", [0, "orange"]],
  empty: "Vault Enterprise only",
});

export const overview: Dashboard = {
  name: "overview",
  title: "Vault overview",
  description: "Is the cluster up, what is wrong with it, and is a run already under way?",
  range: "3h",
  rows: [
    [serving, nodesOut, failureTolerance, auditState, backupState, collectors],
    [alerts, problems],
    [nodes, runs],
    [requests, requestDuration, leaseCount],
    [activeFor, versions, certificate, keyring],
    [kms, kmsKey, replication, license],
  ],
};
