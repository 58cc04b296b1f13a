import { expect, it } from "@jest/globals";
import { rulesOf, shippedRuleFiles } from "../../../src/alerting/rule-files.ts";
import { openStore } from "../../../src/app/open-store.ts";
import { isAlertOfProblem } from "../../../src/diagnosis/evaluation/firing.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { AUDIT_EVENT_ALERTS, isAuditEventAlert } from "../../../src/vocabulary/audit-events.ts";
import { silentLogger as logger } from "../../../src/lib/logger.ts";
import { call } from "../../cli/captured-io.ts";
import { startClusterFiles, type ClusterFiles } from "../../cli/cluster-files.ts";

const rules = (await shippedRuleFiles()).flatMap(rulesOf);
const WEBHOOK = { alertmanager: { token: { env: "WEBHOOK" } } };

async function statusWith(files: ClusterFiles, firing: readonly Record<string, string>[]): Promise<string> {
  const store = await openStore({ path: files.store }, { env: {}, logger });
  const times = { status: "firing", startsAt: Date.now() } as const;
  const alerts = firing.map((labels, index) => ({ ...times, labels, annotations: {}, fingerprint: String(index) }));
  await store.alerts.put({ ...times, key: "all", receivedAt: Date.now(), alerts });
  await store.close();
  return (await call(["status", "--config", files.config], { WEBHOOK: "a-token-for-the-webhook" })).out;
}

it("has a problem behind every page about Vault's health", () => {
  const pages = rules.filter(
    ({ alert, labels }) => alert.startsWith("Vault") && !isAuditEventAlert(alert) && labels.severity === "critical",
  );
  expect(pages.filter(({ alert }) => !PROBLEMS.some((problem) => isAlertOfProblem(alert, problem)))).toEqual([]);
});

it("shows every rule that fires, although the cluster looks healthy", async () => {
  await using files = await startClusterFiles(WEBHOOK);
  const out = await statusWith(
    files,
    rules.map(({ alert, expr }) => ({
      alertname: alert,
      ...(expr.includes("vault_cluster") && { vault_cluster: "prod" }),
    })),
  );

  expect(out.match(/(?<=FIRING +)\w+/gu)).toEqual(rules.map(({ alert }) => alert));
  expect(out).not.toContain("prod: Healthy");
});

it("shows the audit log's events without calling the cluster Degraded", async () => {
  await using files = await startClusterFiles(WEBHOOK);
  const names = Object.values(AUDIT_EVENT_ALERTS);
  const out = await statusWith(
    files,
    names.map((alertname) => ({ alertname, vault_cluster: "prod", severity: "critical" })),
  );

  expect(out.match(/(?<=FIRING +)\w+/gu)).toEqual(names);
  expect(out).not.toMatch(/Degraded|warning/u);
});

it("repeats no problem as an alert, and shows no other cluster's", async () => {
  await using files = await startClusterFiles(WEBHOOK);
  files.cluster.seal("vault-2");
  const sealed = { alertname: "VaultNodeSealed", vault_cluster: "prod" };
  const out = await statusWith(files, [
    { ...sealed, vault_node: "vault-2" },
    { ...sealed, vault_node: "vault-1" },
    { alertname: "VaultLeaderFlapping", vault_cluster: "staging" },
  ]);

  expect(out.match(/FIRING.*/gu)).toEqual(["FIRING   VaultNodeSealed on vault-1 (may have ended)"]);
});
