import { expect, it } from "@jest/globals";
import { declarations } from "../../src/app/core.ts";
import { adviceAction } from "../../src/diagnosis/advice/next-action.ts";
import { PROBLEMS } from "../../src/diagnosis/problems/index.ts";
import { buildStatusView } from "../../src/diagnosis/views/status-view.ts";
import { builtinRunbooks } from "../../src/runbook/catalog/layout.ts";
import { FORBIDDABLE_REMEDIES, type ForbiddableRemedy } from "../../src/vocabulary/remedy.ts";
import { loadWithShipped } from "../../src/app/load-settings.ts";
import { Runbook } from "../../src/runbook/schema.ts";
import { flowOf } from "../../src/runs/engine/flow.ts";
import { clusterBrief } from "../../src/web/pages/cluster-brief.ts";
import { shortProcedure } from "../../src/web/pages/short-procedure.ts";
import type { Start } from "../../src/web/pages/start-form.ts";
import { evaluateSketch, NOW } from "../diagnosis/cluster-state.ts";

type Entry = Start["entry"];

const shipped = [...(await loadWithShipped({ directory: builtinRunbooks, declarations })).runbooks.values()];

function own(fields: object): Entry {
  const header = { id: "own", title: "-", meaning: "-", impact: "-", verify: "-", escalate: "-" };
  const body = { inputs: { host: { type: "string" } }, steps: [{ id: "work", manual: "-" }] };
  return { runbook: Runbook.parse({ ...header, ...body, ...fields }), included: {} };
}

/** The remedies whose prohibition withholds the procedure. */
function withheldBy(entry: Entry, inputs: Readonly<Record<string, string>> = {}): readonly ForbiddableRemedy[] {
  const flow = flowOf(entry, declarations, inputs);
  const start = { entry, prepared: { inputs } } as Start;
  return FORBIDDABLE_REMEDIES.filter((remedy) => !shortProcedure(start, flow, [remedy]).text.includes("<li>"));
}

it.each([
  [{ say: "Reboot the node", remedy: "restart" }, ["restart"]],
  [{ say: "Open it again", remedy: ["unseal", "start"] }, ["unseal", "start"]],
  [{ say: "Restart your browser" }, []],
  ["Restart the node", ["restart"]],
  ["Reboot the node", ["restart"]],
  ["Do not restart it. Send SIGHUP.", ["sighup"]],
  ["Ping <host>", []],
])("withholds the line %j while %j is forbidden", (line, remedies) => {
  expect(withheldBy(own({ byHand: [line] }), { host: "restart" })).toEqual(remedies);
});

it.each([
  [{ title: "Reboot it", manual: "-", remedy: { kind: "restart", node: "vault-0" } }, ["restart", "unseal"]],
  [{ title: "Hand over", do: "vault.step-down" }, ["step-down"]],
  [{ title: "Patch it", manual: "-", commands: ["systemctl restart vault"] }, ["restart"]],
  [{ title: '${"Unseal " + inputs.host}', manual: "-" }, ["unseal"]],
  [{ title: "Ping ${inputs.host}", manual: "-", commands: ["ping ${inputs.host}"] }, []],
])("withholds the outline of %j while %j is forbidden", (step, remedies) => {
  expect(withheldBy(own({ steps: [{ id: "work", ...step }] }), { host: "restart" })).toEqual(remedies);
});

it("guards the shipped procedures by their declarations, whatever their wording", () => {
  const guards = (wording?: string) =>
    shipped.map((entry) => {
      const reword = (key: string, value: unknown) => (key === "say" || key === "title" ? (wording ?? value) : value);
      return [entry.runbook.id, withheldBy(JSON.parse(JSON.stringify(entry), reword) as Entry)] as const;
    });
  const asWritten = guards();

  expect(shipped.flatMap(({ runbook }) => runbook.byHand ?? []).filter((line) => typeof line === "string")).toEqual([]);
  expect(Object.fromEntries(asWritten)).toMatchObject({
    "certificate-expiry": ["sighup"],
    "emergency-seal": [],
    "lost-member": ["remove"],
    "lost-peer": ["start"],
    "move-leader": ["step-down"],
    "no-leader": ["unseal", "start"],
    "restart-standbys": ["restart", "unseal"],
    "sealed-node": ["unseal"],
    upgrade: ["restart", "unseal"],
  });
  expect(guards("Proceed")).toEqual(asWritten);
  expect(guards("Restart/unseal/remove/SIGHUP")).toEqual(asWritten);
});

it("does not take a node's name for a forbidden remedy", () => {
  const clusters = PROBLEMS.slice(0, 1).map((base) => {
    const problem = { ...base, needs: [], find: () => [{ node: "unseal-1", forbids: { restart: "-" } }] };
    return { view: buildStatusView(evaluateSketch({}, { problem })), measures: undefined };
  });
  const { forbidden } = clusterBrief(clusters, { now: NOW, mayRead: true }, { runbook: "own", node: undefined });
  expect(forbidden).toEqual(["restart"]);
});

it("forbids the same remedies to a visitor who sees only the summary", () => {
  const view = buildStatusView(evaluateSketch({}));
  const wait = adviceAction(view, { name: "-", helps: "-" });
  const clusters = [
    { view: { ...view, next: { ...wait, run: "run-1", isRunInCharge: true as const } }, measures: undefined },
  ];
  const forbidden = (mayRead: boolean) =>
    clusterBrief(clusters, { now: NOW, mayRead }, { runbook: "own", node: undefined }).forbidden;

  expect(forbidden(true)).toContain("unseal");
  expect(forbidden(false)).toEqual(forbidden(true));
});

it.each([
  [{ seal: "shamir", platform: "hosts", product: "openbao" }, /KMS|auto-unseal|\bpods?\b|<code>vault /iu],
  [{ seal: "auto-unseal" }, /key share|shamir|operator unseal/iu],
] as const)("leaves out of the shipped procedures what does not fit %j", (setup, foreign) => {
  const render = (known: object): string =>
    shipped
      .filter(({ runbook }) => runbook.byHand !== undefined)
      .map(
        (entry) =>
          shortProcedure({ entry, prepared: { inputs: {} } } as Start, flowOf(entry, declarations, {}), [], known).text,
      )
      .join("\n");

  expect(render({})).toMatch(foreign);
  expect(render(setup)).not.toMatch(foreign);
});

it("starts each problem's runbook with exactly the targets that it takes", () => {
  for (const { runbook } of shipped.filter((each) => PROBLEMS.some((problem) => problem.runbook === each.runbook.id))) {
    const problem = { name: "-", helps: "-", node: "vault-1", mount: "kv/", runbook: runbook.id };
    const { inputs = {} } = adviceAction({ cluster: "prod", prohibitions: [] }, problem).runbook ?? {};
    const targets = ["cluster", "node", "mount"].filter(
      (name) => runbook.inputs[name] && runbook.inputs[name].label !== "mount_accessor",
    );
    expect([runbook.id, Object.keys(inputs)]).toEqual([runbook.id, targets]);
  }
});
