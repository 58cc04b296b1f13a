import { describe, expect, it } from "@jest/globals";
import { extendMaintenance } from "../../../src/runs/engine/decide-extend.ts";
import { replay } from "../../../src/runs/engine/evolve.ts";
import { newGuard } from "../../../src/runs/engine/guard.ts";
import { EXTENSION_MS, MAINTENANCE_MS, maintenanceOfRun } from "../../../src/runs/engine/maintenance.ts";
import { maintenanceNotice } from "../../../src/runs/screen/maintenance.ts";
import { started, T0 } from "../../slack/timeline.ts";

const MINUTE = 60_000;
const BOB = { id: "bob", name: "bob", role: "responder", groups: [] };
const WORK = { id: "work", manual: "Do it." };

const book = (id: string, procedure?: string, steps = [WORK]) => ({
  id,
  title: id,
  inputs: {},
  steps,
  ...(procedure && { inCharge: { procedure } }),
});
const INCLUDED = {
  "recover-cluster": book("recover-cluster"),
  helper: book("helper"),
  planned: book("planned", "rolling"),
};
const STEPS = [WORK, ...Object.keys(INCLUDED).map((id) => ({ id: id.replace("-", "_"), include: id }))];

const start = (procedure = "rolling", more = {}) => ({
  ...started("run-1"),
  runbook: book("patch", procedure, STEPS),
  included: INCLUDED,
  ...more,
});
const include = (step: string) => ({ type: "IncludeBegun", at: T0, step, inputs: {} });
const guardOf = (kind: string, nodes: string[], outage = false) => newGuard({ kind, nodes, outage }, "Do it");

function task(kind: string, nodes: string[], { minute = 0, step = "work", outage = false, state = "shown" } = {}) {
  const [at, guard] = [T0 + minute * MINUTE, guardOf(kind, nodes, outage)];
  return [
    { type: "CheckRequested", at, step, call: {}, guard },
    { type: "ManualBegun", at, step, text: "", commands: [], guard: { ...guard, state, wasShown: state === "shown" } },
  ];
}

const call = (danger: string, input: object) => ({
  type: "StepAttempted",
  at: T0,
  step: "work",
  plan: { call: { name: "call.restart", with: input }, danger },
  attempt: { at: T0 },
});
const wait = { type: "WaitBegun", at: T0, step: "work", call: { name: "vault.upgrade-order", with: {} } };
const OWNED = { site: { placement: { nodes: [], kubernetes: { owner: "vault/prod" } } } };
const RESTART = task("restart", ["vault-1"]);

const after = (...events) => maintenanceOfRun(replay(events.flat()));

describe("a run's maintenance", () => {
  it.each([
    ["a restart by hand", [start(), RESTART]],
    ["a stop during an upgrade", [start("upgrade"), task("stop", ["vault-1"])]],
    ["a wipe during a rollback", [start("rollback"), task("wipe", ["vault-1"])]],
    ["a disruptive call", [start(), call("disruptive", { node: "vault-1" })]],
    ["a task of an included runbook", [start(), include("helper"), task("stop", ["vault-1"], { step: "helper.work" })]],
    ["an included procedure", [start(""), include("planned"), task("stop", ["vault-1"], { step: "planned.work" })]],
    ["a drill", [start("rolling", { drill: true }), RESTART]],
  ])("begins with %s", (_name, events) => {
    expect(after(...events)).toMatchObject({ nodes: ["vault-1"], since: T0, until: T0 + MAINTENANCE_MS });
  });

  it.each([
    ["a runbook that declares no procedure", [start(""), RESTART]],
    ["an emergency seal", [start("sealing"), RESTART]],
    ["a reopening", [start("reopening"), RESTART]],
    ["a dry run", [start("rolling", { dryRun: true }), RESTART]],
    ["a task that was never shown", [start(), task("restart", ["vault-1"], { state: "withdrawn" })]],
    ["a task that takes the cluster down", [start(), task("stop", ["vault-1"], { outage: true })]],
    ["the unsealing of a node that it did not stop", [start(), task("unseal", ["vault-1"])]],
    ["a reversible call", [start(), call("reversible", { node: "vault-1" })]],
    ["a call without a node", [start(), call("disruptive", {})]],
    ["a wait on hosts", [start("upgrade"), wait]],
    [
      "a restart within a recovery",
      [start(), include("recover_cluster"), task("restart", ["vault-1"], { step: "recover_cluster.work" })],
    ],
  ])("does not begin with %s", (_name, events) => {
    expect(after(...events)).toBeUndefined();
  });

  it.each([
    ["a recovery", include("recover_cluster")],
    ["a task that takes the cluster down", task("stop", [], { outage: true })],
    ["an abort", { type: "CancelBegun", at: T0, by: BOB }],
    ["the run", { type: "RunFinished", at: T0, result: "resolved" }],
  ])("ends with %s", (_name, event) => {
    expect(after(start(), RESTART, event)).toBeUndefined();
  });

  it("gets new time with each task for its node, and moves on to the next node", () => {
    const unsealing = [start(), RESTART, task("unseal", ["vault-1"], { minute: 20 })];

    expect(after(...unsealing)).toMatchObject({ requestedAt: T0, until: T0 + 20 * MINUTE + MAINTENANCE_MS });
    expect(after(...unsealing, task("stop", ["vault-2"], { minute: 21 }))).toMatchObject({
      nodes: ["vault-2"],
      since: T0 + 21 * MINUTE,
    });
  });

  it("gets no time from an instruction that comes back after it was withdrawn", () => {
    const [, shown] = RESTART;
    const withdrawn = { ...shown, guard: { ...shown.guard, state: "withdrawn" } };

    expect(after(start(), RESTART, withdrawn, { ...shown, at: T0 + MINUTE })?.until).toBe(T0 + MAINTENANCE_MS);
  });

  it("names no node while an operator replaces the pods", () => {
    expect(after(start("upgrade", OWNED), wait, task("unseal", ["vault-1"], { minute: 5 }))).toMatchObject({
      nodes: [],
      until: T0 + 5 * MINUTE + MAINTENANCE_MS,
    });
  });
});

describe("an extension", () => {
  const events = [start(), ...RESTART];
  const extend = (before, at: number, by = BOB) => extendMaintenance({ type: "extend", at, by }, replay(before));

  it("counts from the request, also after the time limit, and a double click adds nothing", () => {
    const at = T0 + MAINTENANCE_MS + MINUTE;
    const extended = [...events, ...extend(events, at).events];

    expect(maintenanceNotice(replay(events), at)).toMatchObject({ isExpired: true });
    expect(maintenanceNotice(replay(extended), at)).toMatchObject({ isExpired: false, until: at + EXTENSION_MS });
    expect(extend(extended, at + 1000).events).toEqual([]);
  });

  it("is not shortened by the node's next task", () => {
    const later = task("unseal", ["vault-1"], { minute: 1 });

    expect(after(events, extend(events, T0).events, later)?.until).toBe(T0 + EXTENSION_MS);
  });

  it("is refused to a viewer, and without a node in maintenance", () => {
    expect(extend(events, T0, { ...BOB, role: "viewer" })).toMatchObject({ code: "role" });
    expect(extend([start()], T0)).toMatchObject({ code: "not-now" });
  });
});
