import type { Dashboard } from "./dashboard.ts";
import { graph, stat, table, timeline } from "./panels.ts";
import { CLUSTER, highest, lowest, meanSeconds, NODES, perSecond } from "./queries.ts";

const NO_RAFT = "needs raft and a leader";
const NEEDS_RAFT = "Needs integrated storage, an active node and a token.";

export const failureTolerance = stat({
  title: "Voters that may fail",
  description: "Healthy voters beyond the quorum. At 0 the next failure stops the cluster, as always with one node.",
  query: lowest("sealwatch_raft_margin"),
  colors: ["red", [1, "green"]],
  empty: NO_RAFT,
  runbook: "diagnose",
});

export const activeFor = stat({
  title: "Active node, and for how long",
  description: "The active node, and the time since it took over.",
  query: {
    "{{vault_node}}": `time() - max by (vault_node) (sealwatch_cluster_leader_info{${CLUSTER}} * ignoring (vault_node) group_left sealwatch_cluster_leader_since_timestamp_seconds{${CLUSTER}})`,
  },
  unit: "s",
  empty: "no leader is known",
  runbook: "no-leader",
});

const changes = stat({
  title: "Leader changes in the time range",
  description: "Changes of the active node that sealwatch saw. Several between two scrapes count as one.",
  query: `round(max(increase(sealwatch_cluster_leader_changes_total{${CLUSTER}}[$__range])))`,
  empty: "not scraped",
  runbook: "no-leader",
});

const autopilot = stat({
  title: "Autopilot",
  description: "Whether autopilot on the active node calls every server healthy. It notices a dead one after 10 s.",
  query: lowest("sealwatch_raft_autopilot_healthy"),
  valueLabels: { 0: ["unhealthy", "red"], 1: ["healthy", "green"] },
  empty: NO_RAFT,
  runbook: "diagnose",
});

const health = timeline({
  title: "Health of the members",
  description: "A healthy member is unsealed and keeps up with the leader. Unknown: no active node reported it.",
  label: "raft_node_id",
  states: [
    ["healthy", "green", `sealwatch_raft_peer_healthy{${NODES}} == 1`],
    ["unhealthy", "red", `sealwatch_raft_peer_healthy{${NODES}} == 0`],
  ],
  rows: `sealwatch_raft_peer_voter{${NODES}}`,
  empty: NEEDS_RAFT,
  runbook: "diagnose",
});

const members = table({
  title: "Members",
  description: "Raft's members as they are now. One without a node is not in sealwatch's configuration.",
  query: `min by (raft_node_id, vault_node, raft_status) (sealwatch_raft_peer_healthy{${NODES}} * ignoring (raft_status, node_status) group_right sealwatch_raft_peer_status_info{${NODES}})`,
  columns: { raft_node_id: "Member", vault_node: "Node", raft_status: "Role", Value: "Health" },
  valueLabels: { 0: ["unhealthy", "red"], 1: ["healthy", "green"] },
  empty: NEEDS_RAFT,
  runbook: "lost-member",
});

const voters = graph({
  title: "Voters",
  description: "Writes stop when the healthy voters fall below the quorum. A non-voter should soon become a voter.",
  query: {
    voters: highest("sealwatch_raft_voters"),
    "healthy voters": lowest("sealwatch_raft_healthy_voters"),
    quorum: highest("sealwatch_raft_quorum"),
    "non-voters": highest("sealwatch_raft_non_voters"),
  },
  unit: "none",
  empty: NEEDS_RAFT,
  runbook: "diagnose",
});

const lag = graph({
  title: "Log entries behind the leader",
  description: "A member whose lag keeps growing is down or too slow, and cannot take over.",
  query: { "{{raft_node_id}}": `max by (raft_node_id) (sealwatch_raft_peer_index_lag{${NODES}})` },
  unit: "none",
  empty: NEEDS_RAFT,
  runbook: "diagnose",
});

const contact = graph({
  title: "Time since the last contact",
  description: "How long the leader has not heard from each member. A few seconds are normal.",
  query: { "{{raft_node_id}}": `max by (raft_node_id) (sealwatch_raft_peer_last_contact_seconds{${NODES}})` },
  unit: "s",
  empty: NEEDS_RAFT,
  runbook: "diagnose",
});

const commits = graph({
  title: "Commits",
  description: "Log entries that raft committed: every write is at least one.",
  query: { commits: perSecond("sealwatch_raft_commits_total") },
  unit: "ops",
  empty: "Needs integrated storage and Vault's telemetry stanza.",
});

export const commitDuration = graph({
  title: "Mean time of a commit",
  description: "How long a write waits until a quorum has it on disk. It rises with slow disks or a slow network.",
  query: { commit: meanSeconds("sealwatch_raft_commit_seconds_total", "sealwatch_raft_commits_total") },
  unit: "s",
  empty: "Needs writes, integrated storage and Vault's telemetry stanza.",
  runbook: "high-latency",
});

const term = graph({
  title: "Term",
  description: "Raft's term rises with every election, also with one that ends between two scrapes.",
  query: { term: highest("sealwatch_raft_term") },
  unit: "none",
  empty: NEEDS_RAFT,
  runbook: "no-leader",
});

export const raft: Dashboard = {
  name: "raft",
  title: "Vault raft",
  description: "How close is the cluster to losing its quorum, and which member is the cause?",
  range: "3h",
  rows: [
    [failureTolerance, autopilot, activeFor, changes],
    [health, members],
    [voters, lag, contact],
    [commits, commitDuration, term],
  ],
};
