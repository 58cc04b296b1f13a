import { describe, expect, it } from "@jest/globals";
import { clusterClientRecovery } from "../../../src/actions/checks/cluster-client-recovery.ts";
import type { AuditEvidence } from "../../../src/diagnosis/audit/audit-evidence.ts";
import { findAuditEvidence } from "../../../src/diagnosis/audit/find-evidence.ts";
import { evaluateCluster } from "../../../src/diagnosis/evaluation/evaluate.ts";
import type { Finding } from "../../../src/diagnosis/evaluation/problem.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { buildStatusView } from "../../../src/diagnosis/views/status-view.ts";
import { auditLogFamilies } from "../../../src/exporter/audit-log-families.ts";
import { buildClusterState, NOW } from "../cluster-state.ts";
import { createTraffic, denied, read, type Call } from "./audit-traffic.ts";

const CLIENT_PROBLEMS = ["client-errors", "clients-refused", "mount-degraded", "mount-failing"];
const shopRead = read("shop");

/** Simulates one minute of traffic for each list of calls. */
function trafficOf(...minutes: readonly (readonly Call[])[]) {
  const traffic = createTraffic();
  for (const calls of minutes) traffic.repeat(20, calls, 3000);
  return traffic;
}

/** `metricFindings` supplies the findings from the metrics. Without it, the metrics count as unreadable. */
function evaluate(audit: AuditEvidence, metricFindings?: Record<string, Finding[]>) {
  const problems = PROBLEMS.filter(({ name }) => CLIENT_PROBLEMS.includes(name)).map((problem) =>
    metricFindings ? { ...problem, needs: [], find: () => metricFindings[problem.name] ?? [] } : problem,
  );
  const state = { ...buildClusterState({ at: NOW + 130_000 }), logs: { nodes: new Map(), hints: [] }, audit };
  return evaluateCluster(problems, state, undefined).evaluation;
}

const namesOf = (all: readonly { name: string }[]) => all.map(({ name }) => name).toSorted();

describe("the recovery of many callers (P14)", () => {
  it.each([
    { callers: 25, failingAtStart: 25 },
    { callers: 320, failingAtStart: 320 },
    { callers: 5, failingAtStart: 4 },
  ])(
    "is complete only when all $callers callers succeed, if $failingAtStart failed when the run began",
    async ({ callers, failingAtStart }) => {
      const calls = Array.from({ length: callers }, (_, index) => read(`app-${index}`, "secret/data/shared"));
      const failing = (from: number, to: number) =>
        calls.map((each, index) => (index >= from && index < to ? denied(each) : each));
      const traffic = trafficOf(calls, failing(0, failingAtStart));
      const ids = [...(traffic.failures()[0]?.ids ?? [])];
      const context = {
        signal: new AbortController().signal,
        services: { diagnose: () => ({ audit: traffic.evidence() }) },
      };

      traffic.repeat(15, failing(callers - 1, callers), 3000);
      expect(await clusterClientRecovery.read(context as never, { ids })).toMatchObject({ state: "failing" });
      traffic.repeat(10, calls, 3000);
      expect(await clusterClientRecovery.read(context as never, { ids })).toMatchObject({ state: "recovered" });
    },
  );
});

describe("if the metrics cannot be read", () => {
  it("only clients-refused is unknown, because the audit log does not show rate limiting", () => {
    expect(namesOf(evaluate(trafficOf([shopRead], [shopRead]).evidence()).unknown)).toEqual(["clients-refused"]);
  });

  it("every client problem is unknown until the audit log has enough history", () => {
    const traffic = trafficOf([], []);
    traffic.add(shopRead);
    expect(namesOf(evaluate(traffic.evidence()).unknown)).toEqual(CLIENT_PROBLEMS);
  });
});

describe.each([{ mount: "secret/" }, {}])("a mount-degraded warning from the metrics, with the scope %j", (scope) => {
  const warning = { ...scope, since: NOW + 61_000, failedRequests: 20, detail: "from the metrics" };
  const isReported = (audit: AuditEvidence, finding: Finding = warning) =>
    evaluate(audit, { "mount-degraded": [finding] }).problems.some(({ detail }) => detail === warning.detail);

  it.each([
    ["begins after the failures", [], [denied(shopRead)]],
    ["has no record of the failing path", [shopRead], [shopRead]],
    ["has no earlier success on the failing path", [shopRead], [shopRead, denied(read("billing"))]],
  ])("is reported if the audit log %s", (_case, before, during) => {
    expect(isReported(trafficOf(before, during).evidence())).toBe(true);
  });

  it("is replaced by the audit log's finding about the same failures", () => {
    expect(isReported(trafficOf([shopRead], [denied(shopRead)]).evidence())).toBe(false);
  });

  it("is dropped only if an up-to-date audit log shows that those requests always failed", () => {
    const audit = trafficOf([denied(shopRead)], [denied(shopRead)]).evidence();
    expect(isReported(audit)).toBe(false);
    expect(isReported({ ...audit, isCurrent: false })).toBe(true);
    expect(isReported(audit, { ...warning, isUnaudited: true })).toBe(true);
  });
});

it("keeps a critical finding from the metrics critical, and adds the caller and advice from the audit log", () => {
  const ledger = read("ledger", "database/creds/ledger");
  const audit = trafficOf([ledger], [denied(ledger)]).evidence();
  const evaluation = evaluate(audit, { "mount-failing": [{ mount: "database/", since: NOW + 61_000 }] });

  expect(evaluation.problems[0]).toMatchObject({ severity: "critical", helps: audit.failures[0]?.advice });
  expect(buildStatusView(evaluation).next?.logQuotes?.[0]?.caption).toContain("ledger");
});

describe("when the leader's audit log has no new records", () => {
  const sealwatchRead = read("sealwatch", "sys/metrics");

  it.each([
    { caller: "a client", lastCall: shopRead, seconds: 30, state: "up to date" },
    { caller: "a client", lastCall: shopRead, seconds: 50, state: "stale" },
    { caller: "sealwatch", lastCall: sealwatchRead, seconds: 120, state: "up to date" },
    { caller: "sealwatch", lastCall: sealwatchRead, seconds: 160, state: "stale" },
  ])("it is $state $seconds s after the last request of $caller", ({ lastCall, seconds, state }) => {
    const traffic = trafficOf([shopRead], [lastCall]);
    const audit = findAuditEvidence(traffic.audit(), { at: traffic.now() + seconds * 1000, leader: "vault-0" });

    expect(namesOf(evaluate(audit, {}).unknown)).toEqual(state === "stale" ? CLIENT_PROBLEMS : []);
    expect(auditLogFamilies(audit).find(({ name }) => name.endsWith("_current"))?.samples).toMatchObject([
      { value: state === "stale" ? 0 : 1 },
    ]);
  });
});
