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
const shop = read("shop");

/** A minute for each list of calls. */
function trafficOf(...minutes: readonly (readonly Call[])[]) {
  const traffic = createTraffic();
  for (const calls of minutes) traffic.repeat(20, calls, 3000);
  return traffic;
}

/** `ofMetrics` supplies the findings from the metrics. Without it, the metrics count as unreadable. */
function evaluate(audit: AuditEvidence, ofMetrics?: Record<string, Finding[]>) {
  const problems = PROBLEMS.filter(({ name }) => CLIENT_PROBLEMS.includes(name)).map((problem) =>
    ofMetrics ? { ...problem, needs: [], find: () => ofMetrics[problem.name] ?? [] } : problem,
  );
  const state = { ...buildClusterState({ at: NOW + 130_000 }), logs: { nodes: new Map(), hints: [] }, audit };
  return evaluateCluster(problems, state, undefined).evaluation;
}

const namesOf = (all: readonly { name: string }[]) => all.map(({ name }) => name).toSorted();

describe("the recovery of many callers (P14)", () => {
  it.each([
    { callers: 25, atFirst: 25 },
    { callers: 320, atFirst: 320 },
    { callers: 5, atFirst: 4 },
  ])("waits for the last of $callers, of which $atFirst failed when the run began", async ({ callers, atFirst }) => {
    const calls = Array.from({ length: callers }, (_, index) => read(`app-${index}`, "secret/data/shared"));
    const failing = (from: number, to: number) =>
      calls.map((each, index) => (index >= from && index < to ? denied(each) : each));
    const traffic = trafficOf(calls, failing(0, atFirst));
    const ids = [...(traffic.failures()[0]?.ids ?? [])];
    const context = {
      signal: new AbortController().signal,
      services: { diagnose: () => ({ audit: traffic.evidence() }) },
    };

    traffic.repeat(15, failing(callers - 1, callers), 3000);
    expect(await clusterClientRecovery.read(context as never, { ids })).toMatchObject({ state: "failing" });
    traffic.repeat(10, calls, 3000);
    expect(await clusterClientRecovery.read(context as never, { ids })).toMatchObject({ state: "recovered" });
  });
});

describe("unreadable metrics", () => {
  it("leave refusals unknown, since a quota's are not in the log", () => {
    expect(namesOf(evaluate(trafficOf([shop], [shop]).evidence()).unknown)).toEqual(["clients-refused"]);
  });

  it("leave all unknown while the log has no past", () => {
    const traffic = trafficOf([], []);
    traffic.add(shop);
    expect(namesOf(evaluate(traffic.evidence()).unknown)).toEqual(CLIENT_PROBLEMS);
  });
});

describe.each([{ mount: "secret/" }, {}])("a warning of the metrics about %j", (where) => {
  const warning = { ...where, since: NOW + 61_000, failedRequests: 20, detail: "of the metrics" };
  const stands = (audit: AuditEvidence, finding: Finding = warning) =>
    evaluate(audit, { "mount-degraded": [finding] }).problems.some(({ detail }) => detail === warning.detail);

  it.each([
    ["begins after the failures", [], [denied(shop)]],
    ["lacks the failing path", [shop], [shop]],
    ["lacks that path's successes", [shop], [shop, denied(read("billing"))]],
  ])("stands if the log %s", (_case, before, during) => {
    expect(stands(trafficOf(before, during).evidence())).toBe(true);
  });

  it("gives way to the log's own finding", () => {
    expect(stands(trafficOf([shop], [denied(shop)]).evidence())).toBe(false);
  });

  it("is dropped if a current log shows that those requests always failed", () => {
    const audit = trafficOf([denied(shop)], [denied(shop)]).evidence();
    expect(stands(audit)).toBe(false);
    expect(stands({ ...audit, isCurrent: false })).toBe(true);
    expect(stands(audit, { ...warning, isUnaudited: true })).toBe(true);
  });
});

it("keeps the metrics' page beside the log's warning, and names the caller on it", () => {
  const ledger = read("ledger", "database/creds/ledger");
  const audit = trafficOf([ledger], [denied(ledger)]).evidence();
  const evaluation = evaluate(audit, { "mount-failing": [{ mount: "database/", since: NOW + 61_000 }] });

  expect(evaluation.problems[0]).toMatchObject({ severity: "critical", helps: audit.failures[0]?.advice });
  expect(buildStatusView(evaluation).next?.logQuotes?.[0]?.caption).toContain("ledger");
});

describe("a leader's log that stops", () => {
  const monitor = read("sealwatch", "sys/metrics");

  it.each([
    ["clients", 30, 1, shop],
    ["clients", 50, 0, shop],
    ["only sealwatch", 120, 1, monitor],
    ["only sealwatch", 160, 0, monitor],
  ])("with %s in it, is after %i s current: %i, and otherwise unknown", (_who, seconds, value, last) => {
    const traffic = trafficOf([shop], [last]);
    const audit = findAuditEvidence(traffic.audit(), { at: traffic.now() + seconds * 1000, leader: "vault-0" });

    expect(namesOf(evaluate(audit, {}).unknown)).toEqual(value === 1 ? [] : CLIENT_PROBLEMS);
    expect(auditLogFamilies(audit).find(({ name }) => name.endsWith("_current"))?.samples).toMatchObject([{ value }]);
  });
});
