/* Tests the rules' own cases, with one run of promtool for each mistake. */
import { cp, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { expect, it } from "@jest/globals";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { ALERTS } from "./read-alerts.ts";
import { runTool } from "./run-tool.ts";

/**
 * Mistakes found in published rules, and others that these rules could have. Each mistake must make a test case fail.
 */
const MISTAKES = [
  { name: "a slow minute as an incident", subject: "audit", from: "for: 2m", to: "for: 0m" },
  { name: "waiting too long", subject: "audit", from: "for: 2m", to: "for: 30m" },
  {
    name: "one replica's network as an incident",
    subject: "audit",
    from: "min by (vault_cluster)",
    to: "max by (vault_cluster)",
  },
  {
    name: "one alert a replica",
    subject: "audit",
    from: "min by (vault_cluster) (sealwatch_audit_suspected)",
    to: "sealwatch_audit_suspected",
  },
  { name: "clusters that hide each other", subject: "audit", from: "min by (vault_cluster)", to: "min" },
  {
    name: "Vault's own counter",
    subject: "audit",
    from: "min by (vault_cluster) (sealwatch_audit_suspected) == 1",
    to: 'label_replace(sum(vault_audit_log_request_failure) > 0, "vault_cluster", "prod", "", "")',
  },
  { name: "what waits taken for the cause", subject: "part", from: "starting|failed", to: "starting|waiting|failed" },
  {
    name: "one alert a replica",
    subject: "part",
    from: "max by (part) (sealwatch_part_state",
    to: "(sealwatch_part_state",
  },
  { name: "a fail-over as an incident", subject: "part", from: "for: 5m", to: "for: 1m" },
  { name: "a short outage of Slack as an incident", subject: "slack", from: "for: 5m", to: "for: 1m" },
  { name: "a busy outbox as one that is behind", subject: "slack", from: "> 60", to: "> 0" },
  { name: "a replica that does not send hiding the one that does", subject: "slack", from: "- min(", to: "- max(" },
  { name: "one alert a replica", subject: "slack", from: "- min(", to: "- (" },
  { name: "a page for ever on old knowledge", subject: "seal", from: "[1h]", to: "[1y]" },
  { name: "a page for ever on old knowledge", subject: "quorum", from: "[1h]", to: "[1y]" },
  { name: "a page for ever on old knowledge", subject: "problems", from: "[1h]", to: "[1y]" },
  { name: "a page for what was only pending", subject: "problems", from: 'alertstate="firing"', to: 'alertstate!=""' },
  {
    name: "a page for a node that was removed",
    subject: "seal",
    from: "sealwatch_raft_peer_voter",
    to: "absent_series",
  },
  { name: "a rolling upgrade as flapping", subject: "leader", from: "round(max", to: "(max" },
  { name: "many writes as a lag", subject: "followers", from: "healthy) == 0", to: "healthy) >= 0" },
  { name: "no waiting", subject: "seal", from: "for: 1m", to: "for: 0m" },
  { name: "waiting too long", subject: "seal", from: "for: 1m", to: "for: 30m" },
  {
    name: "Vault's own gauge",
    subject: "seal",
    from: '(sealwatch_node_sealed{vault_node!="client-address"}) == 1',
    to: "(vault_core_unsealed) == 0",
  },
  {
    name: "an end when the node does not answer",
    subject: "seal",
    from: 'alertstate="firing"}',
    to: 'alertstate="never"}',
  },
  {
    name: "down taken for sealed",
    subject: "seal",
    from: '\n            and on (vault_cluster, vault_node) ALERTS{alertname="VaultNodeSealed", alertstate="firing"}',
    to: "",
  },
  {
    name: "another cluster's node taken for a silent one",
    subject: "seal",
    from: '\n            unless on (vault_cluster, vault_node) sealwatch_node_failure_info{reason="wrong-cluster"}',
    to: "",
  },
  {
    name: "one alert a replica",
    subject: "seal",
    from: 'max by (vault_cluster, vault_node) (sealwatch_node_sealed{vault_node!="client-address"})',
    to: "sealwatch_node_sealed",
  },
  {
    name: "one alert for all clusters",
    subject: "seal",
    from: 'max by (vault_cluster, vault_node) (sealwatch_node_sealed{vault_node!="client-address"})',
    to: "max by (vault_node) (sealwatch_node_sealed)",
  },
  {
    name: "no escape in the link",
    subject: "backup",
    from: "{{ $labels.destination | urlquery }}",
    to: "{{ $labels.destination }}",
  },
  {
    name: "silence when the count is gone",
    subject: "leader",
    from: "max by (vault_cluster) (sealwatch_cluster_expected_nodes)\n            unless on (vault_cluster) max by (vault_cluster) (sealwatch_cluster_active_nodes) >= 1",
    to: "max by (vault_cluster) (sealwatch_cluster_active_nodes) == 0",
  },
  {
    name: "clusters that hide each other",
    subject: "leader",
    from: "unless on (vault_cluster) max by (vault_cluster)",
    to: "unless on () max",
  },
  {
    name: "Vault's own gauge",
    subject: "leader",
    from: "max by (vault_cluster) (sealwatch_cluster_active_nodes) >= 1",
    to: 'label_replace(max(vault_core_active), "vault_cluster", "prod", "", "") >= 1',
  },
  { name: "one scrape of a restart as an incident", subject: "leader", from: "for: 20s", to: "for: 15s" },
  { name: "a late page for a sealed cluster", subject: "leader", from: "for: 20s", to: "for: 25s" },
  { name: "two actives as an incident", subject: "leader", from: ">= 1", to: "== 1" },
  { name: "an election as an incident", subject: "leader", from: "for: 1m", to: "for: 0m" },
  {
    name: "a healthy cluster of three",
    subject: "quorum",
    from: "(sealwatch_raft_margin) <= 0",
    to: "(sealwatch_raft_margin) <= 1",
  },
  {
    name: "clusters of one and of two",
    subject: "quorum",
    from: "(sealwatch_raft_expected_margin) > 0",
    to: "(sealwatch_raft_expected_margin) >= 0",
  },
  {
    name: "our own network as an incident",
    subject: "quorum",
    from: "(sealwatch_raft_autopilot_healthy) == 1",
    to: "(sealwatch_raft_autopilot_healthy) == 2",
  },
  {
    name: "silence without autopilot",
    subject: "quorum",
    from: "unless on (vault_cluster) max by (vault_cluster) (sealwatch_raft_autopilot_healthy) == 1",
    to: "and on (vault_cluster) max by (vault_cluster) (sealwatch_raft_autopilot_healthy) == 0",
  },
  {
    name: "a page for standbys that only lag",
    subject: "quorum",
    from: 'sealwatch_problem_judged{problem="quorum-at-risk"} == 1',
    to: 'sealwatch_problem_judged{problem="quorum-at-risk"} == 2',
  },
  {
    name: "no name of the lost voter",
    subject: "quorum",
    from: "(sealwatch_raft_peer_healthy) == 0",
    to: "(sealwatch_raft_peer_healthy) == 2",
  },
  { name: "both parts for the same cluster", subject: "quorum", from: "or on (vault_cluster)", to: "or" },
  { name: "a restart as an incident", subject: "quorum", from: "for: 2m", to: "for: 0m" },
  { name: "one missed backup as an incident", subject: "backup", from: "<= 2 * max", to: "<= 1 * max" },
  { name: "three missed backups as none", subject: "backup", from: "<= 2 * max", to: "<= 9 * max" },
  {
    name: "silence when the time is missing",
    subject: "backup",
    from: "max by (vault_cluster, destination) (sealwatch_backup_interval_seconds)\n            unless on (vault_cluster, destination) (",
    to: "max by (vault_cluster, destination) (sealwatch_backup_interval_seconds and sealwatch_backup_last_scheduled_timestamp_seconds)\n            unless on (vault_cluster, destination) (",
  },
  { name: "a hiccup as an incident", subject: "backup", from: "for: 15m", to: "for: 0m" },
  {
    name: "destinations that hide each other",
    subject: "backup",
    from: "unless on (vault_cluster, destination) (",
    to: "unless on (vault_cluster) (",
  },
  { name: "a restart as an incident", subject: "node", from: "for: 5m", to: "for: 3m" },
  { name: "waiting too long", subject: "node", from: "for: 5m", to: "for: 30m" },
  {
    name: "one alert a replica",
    subject: "node",
    from: 'max by (vault_cluster, vault_node) (sealwatch_node_up{vault_node!="client-address"})',
    to: "sealwatch_node_up",
  },
  { name: "one replica that is cut off as an incident", subject: "node", from: "max by", to: "min by" },
  {
    name: "one alert for all clusters",
    subject: "node",
    from: 'max by (vault_cluster, vault_node) (sealwatch_node_up{vault_node!="client-address"})',
    to: "max by (vault_node) (sealwatch_node_up)",
  },
  {
    name: "Vault's own gauge",
    subject: "node",
    from: 'max by (vault_cluster, vault_node) (sealwatch_node_up{vault_node!="client-address"})',
    to: 'label_replace(vault_core_active, "vault_node", "vault-0", "", "")',
  },
  {
    name: "no escape in the link",
    subject: "node",
    from: "{{ $labels.vault_node | urlquery }}",
    to: "{{ $labels.vault_node }}",
  },
  { name: "one bad look as an incident", subject: "kms", from: "for: 2m", to: "for: 0m" },
  { name: "waiting too long", subject: "kms", from: "for: 2m", to: "for: 30m" },
  {
    name: "Vault's own gauge",
    subject: "kms",
    from: "max by (vault_cluster) (sealwatch_kms_healthy or last_over_time(sealwatch_kms_healthy[90s])) == 0\n",
    to: 'label_replace(vault_seal_unreachable_time, "vault_cluster", "prod", "", "") > 0\n',
  },
  {
    name: "an end when another node becomes active",
    subject: "kms",
    from: 'alertstate="firing"}',
    to: 'alertstate="never"}',
  },
  {
    name: "no end when it works again",
    subject: "kms",
    from: "\n            unless on (vault_cluster) max by (vault_cluster) (sealwatch_kms_healthy) == 1",
    to: "",
  },
  {
    name: "no end when there is no key service any more",
    subject: "kms",
    from: "(sealwatch_node_seal_recovery) == 1",
    to: "(sealwatch_node_seal_recovery) >= 0",
  },
  {
    name: "a silent collector as an incident",
    subject: "kms",
    from: '\n            and on (vault_cluster) ALERTS{alertname="VaultKmsUnavailable", alertstate="firing"}',
    to: "",
  },
  {
    name: "one alert a replica",
    subject: "kms",
    from: "max by (vault_cluster) (sealwatch_kms_healthy or",
    to: "(sealwatch_kms_healthy or",
  },
  {
    name: "a page for ever when the good check is never seen",
    subject: "kms",
    from: "healthy[15m]",
    to: "healthy[1y]",
  },
  { name: "silence when each failure is forgotten", subject: "kms", from: "[90s]", to: "[1s]" },
  {
    name: "clusters that hide each other",
    subject: "kms",
    from: "unless on (vault_cluster) max by (vault_cluster)",
    to: "unless on () max",
  },
  { name: "an election as an incident", subject: "collector", from: "for: 15m", to: "for: 10m" },
  { name: "waiting too long", subject: "collector", from: "for: 15m", to: "for: 45m" },
  {
    name: "collectors that hide each other",
    subject: "collector",
    from: "max by (vault_cluster, collector)",
    to: "max by (vault_cluster)",
  },
  {
    name: "clusters that hide each other",
    subject: "collector",
    from: "max by (vault_cluster, collector)",
    to: "max by (collector)",
  },
  {
    name: "one alert a replica",
    subject: "collector",
    from: "max by (vault_cluster, collector) (",
    to: "(",
  },
  {
    name: "a node that is down as a failure to read it",
    subject: "collector",
    from: ") > 1",
    to: ") > 1 or sealwatch_node_up == 0",
  },
  { name: "one alert for each collector of a token", subject: "collector", from: ") > 1", to: ") > 99" },
  { name: "an election that restarts the wait", subject: "collector", from: "[2m]", to: "[1s]" },
  { name: "telemetry told twice", subject: "collector", from: '"VaultTelemetryOff"', to: '"None"' },
  { name: "a half-written file as an incident", subject: "misconfigured", from: "for: 5m", to: "for: 1m" },
  { name: "waiting too long", subject: "misconfigured", from: "for: 5m", to: "for: 30m" },
  {
    name: "one alert a replica",
    subject: "misconfigured",
    from: "max by (part) (sealwatch_misconfigured)",
    to: "sealwatch_misconfigured",
  },
  { name: "parts that hide each other", subject: "misconfigured", from: "max by (part)", to: "max" },
];

describeWith(["promtool"], "the alert rules", () => {
  it.each(MISTAKES)("of $subject have a case against $name", async ({ subject, from, to }) => {
    await using directory = await temporaryDirectory();
    const rules = await readFile(`${ALERTS}${subject}.rules.yaml`, "utf8");
    expect(rules).toContain(from);
    await writeFile(path.join(directory.path, `${subject}.rules.yaml`), rules.replaceAll(from, to));
    await cp(`${ALERTS}tests/${subject}.test.yaml`, path.join(directory.path, "tests", `${subject}.test.yaml`));

    const check = await runTool("promtool", "check", "rules", path.join(directory.path, `${subject}.rules.yaml`));
    const { code, said } = await runTool(
      "promtool",
      "test",
      "rules",
      path.join(directory.path, "tests", `${subject}.test.yaml`),
    );

    expect(check).toMatchObject({ code: 0 });
    expect([code, said]).toEqual([1, expect.stringMatching(/\bexp:|Annotations/u)]);
  });
});
