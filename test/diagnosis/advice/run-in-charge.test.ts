import { describe, expect, it } from "@jest/globals";
import type { ActionContext } from "../../../src/actions/action.ts";
import { clusterNextStep } from "../../../src/actions/checks/cluster-next-step.ts";
import { clusterProblems } from "../../../src/actions/checks/cluster-problems.ts";
import { clusterRemedy } from "../../../src/actions/checks/cluster-remedy.ts";
import { reportProblems } from "../../../src/cli/doctor/rule.ts";
import type { Evaluation } from "../../../src/diagnosis/evaluation/evaluate.ts";
import { EXPLAINED_BY_OUTAGES, EXPLAINED_BY_RESTARTS } from "../../../src/diagnosis/evaluation/explained-problems.ts";
import type { Operations } from "../../../src/diagnosis/facts/operations.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import type { RunInCharge } from "../../../src/diagnosis/advice/recorded-run.ts";
import { buildStatusView } from "../../../src/diagnosis/views/status-view.ts";
import { readShipped } from "../../support/shipped-runbook.ts";
import { recoveryTitle } from "../../support/shipped-wording.ts";
import { pattern } from "../../support/text-matchers.ts";
import { certificate, evaluateSketch, member, NOW, type Sketch } from "../cluster-state.ts";
import { pages, surfaces, where } from "../surfaces.ts";

const SEALED = { state: "sealed" } as const;
const DOWN = { "vault-1": "closed", "vault-2": "closed" } as const;
const EMPTY: Sketch = { nodes: { "vault-0": { state: "uninitialized" }, ...DOWN } };
const TEMPORARY: Sketch = { nodes: { "vault-0": { view: { membership: "stranger" } }, ...DOWN } };
const ONE_STOPPED: Sketch = {
  nodes: { "vault-2": "closed" },
  facts: { members: [0, 1, 2].map((n) => member(`vault-${n}`)) },
};
const HALF_SEALED: Sketch = { nodes: { "vault-0": SEALED, "vault-2": SEALED }, leaderStatus: { by: "nobody" } };
const SEALS = [{ run: "run-7", by: "alice", at: NOW - 1000, until: NOW }];

function during(sketch: Sketch, differs: Partial<RunInCharge> = {}, more: Partial<Operations> = {}): Evaluation {
  const inCharge: RunInCharge = {
    run: "run-7",
    procedure: "outage",
    explains: [],
    since: NOW,
    title: "A procedure",
    leader: "carol",
    task: "Turn the key",
    status: "open",
    activeAt: NOW,
    ...differs,
  };
  const operations = { seals: [], lifted: [], readAt: NOW, inCharge, ...more };
  return evaluateSketch({ ...sketch, facts: { ...sketch.facts, operations } });
}

function contextOf(run: string, evaluation: Evaluation): ActionContext {
  const cluster = { name: "prod", expectedNodes: 3 };
  const { signal } = new AbortController();
  return { run, cluster, signal, services: { diagnose: async () => evaluation } } as unknown as ActionContext;
}

const CONTRADICTION =
  /systemctl|operator unseal|Do not initialize|clusterId|recover-cluster|reopen-after-seal|lost-peer|no-leader"\}/u;

describe.each<[string, Evaluation]>([
  ["a rebuild on an empty node", during(EMPTY, { procedure: "reopening" })],
  ["a rebuild on the temporary cluster", during(TEMPORARY, { procedure: "reopening" })],
  ["a seal with a node left open", during(HALF_SEALED, {}, { seals: SEALS })],
  ["a reopening that leaves a node sealed", during({ nodes: { "vault-2": SEALED } }, { procedure: "reopening" })],
  ["a rollback", during(ONE_STOPPED, { procedure: "rollback" })],
  ["an upgrade", during(ONE_STOPPED, { procedure: "upgrade", nodes: ["vault-2"] })],
  ["a rolling restart that names no node", during(ONE_STOPPED, { procedure: "rolling" })],
])("during %s", (_name, evaluation) => {
  it("every surface names the run, its leader and its task, and gives no other step", async () => {
    const rules = ["reachable", "sealed", "identity", "leader", "members", "problems"] as const;
    const texts = await surfaces(evaluation);
    const rows = JSON.stringify(rules.flatMap((rule) => reportProblems({ evaluation }, rule)));
    const { says, helps, forbidden, on_purpose } = await clusterProblems.read(contextOf("run-8", evaluation), {});
    const check = JSON.stringify([says, helps, forbidden, on_purpose]);

    expect(where(texts, (text) => !["run-7", "carol", "Turn the key"].every((part) => text.includes(part)))).toEqual(
      [],
    );
    expect(where({ ...texts, rows, check }, (text) => CONTRADICTION.test(text))).toEqual([]);
    expect(where(pages(evaluation, false), (text) => /carol|Turn the key/u.test(text))).toEqual([]);
  });

  it("another run's recovery ends, and its open task is withdrawn", async () => {
    const own = await clusterNextStep.read(contextOf("run-7", evaluation), {});
    const other = contextOf("run-8", evaluation);
    const givesWay = { is_final: true, progress: "superseded", in_charge: expect.stringContaining("run-7") };

    expect(own).toMatchObject({ in_charge: "" });
    expect(await clusterNextStep.read(other, {})).toMatchObject(givesWay);
    expect(await clusterNextStep.read(other, { session: own["session"] ?? "" })).toMatchObject(givesWay);
    expect(await clusterRemedy.read(other, { kind: "unseal", nodes: ["vault-2"] })).toMatchObject({
      objection: expect.stringContaining("run-7"),
    });
  });
});

it("keeps the guards of the run in charge", async () => {
  const objection = async (evaluation: Evaluation, kind: string) =>
    (await clusterRemedy.read(contextOf("run-7", evaluation), { kind, nodes: ["vault-1"] }))["objection"];

  expect(await objection(during(HALF_SEALED, {}, { seals: SEALS }), "unseal")).toContain("on purpose");
  expect(await objection(during(ONE_STOPPED), "restart")).toContain("quorum");
  expect(await objection(during({}), "restart")).toBe("");
});

it("shows an unrelated problem with its own advice, unless the runbook explains it", async () => {
  const nodes = { "vault-0": { view: { certificate: certificate({ notAfter: NOW + 1000 }) } }, "vault-2": SEALED };
  const adviceIn = (evaluation: Evaluation) =>
    buildStatusView(evaluation).problems.find(({ name }) => name === "certificate-ends-soon")?.advice;
  const usual = String(adviceIn(evaluateSketch({ nodes })));

  expect((await surfaces(during({ nodes })))["status"]).toContain(usual);
  expect(adviceIn(during({ nodes }, { explains: ["certificate-ends-soon"] }))).toContain("run-7");
});

it.each<Partial<RunInCharge>>([
  { procedure: "rolling", nodes: ["vault-1"] },
  { procedure: "rolling", nodes: [] },
  { procedure: "online" },
])("gives the usual step for a node that the run has not taken down: %j", async (differs) => {
  const evaluation = during(ONE_STOPPED, differs);
  const step = { kind: "start", nodes: ["vault-2"] };
  const { status = "" } = await surfaces(evaluation);

  expect(status).toMatch(pattern`Turn the key[^]*${recoveryTitle("start", { nodes: ["vault-2"] })}`);
  expect(await clusterNextStep.read(contextOf("run-8", evaluation), {})).toMatchObject(step);
});

it("names the run on a healthy cluster, which has no next step", async () => {
  expect(buildStatusView(during({})).next).toBeUndefined();
  expect(where(await surfaces(during({})), (text) => !text.includes("Turn the key"))).toEqual(["doctor", "card"]);
});

it.each<Partial<RunInCharge>>([{ activeAt: NOW - 86_400_000 }, { status: "failed" }])(
  "still gives no step, and names the way out, for a run with %j",
  (differs) => {
    expect(buildStatusView(during(EMPTY, differs)).next).toMatchObject({
      run: "run-7",
      command: "",
      advice: expect.stringContaining("abort"),
    });
    expect(buildStatusView(during(EMPTY)).next?.advice).not.toContain("abort");
  },
);

it("explains only problems that exist", () => {
  const declared = ["emergency-seal", "seal-migration", "replication-dr", "break-glass-root"].flatMap((id) => {
    const { inCharge } = readShipped(id).runbook;
    return typeof inCharge === "object" ? (inCharge.explains ?? []) : [];
  });
  const named = [...EXPLAINED_BY_RESTARTS, ...EXPLAINED_BY_OUTAGES, ...declared];

  expect(named.filter((name) => PROBLEMS.every((problem) => problem.name !== name))).toEqual([]);
});
