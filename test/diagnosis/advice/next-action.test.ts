import { describe, expect, it } from "@jest/globals";
import { renderStatus } from "../../../src/cli/subcommands/status.ts";
import type { Evaluation } from "../../../src/diagnosis/evaluation/evaluate.ts";
import type { Operations } from "../../../src/diagnosis/facts/operations.ts";
import { buildStatusView } from "../../../src/diagnosis/views/status-view.ts";
import { siteOf, withOperator, type Site } from "../../../src/vocabulary/site.ts";
import { clusterBrief } from "../../../src/web/pages/cluster-brief.ts";
import { certificate, evaluateSketch, member, NOW, type Sketch } from "../cluster-state.ts";
import { card, pages, surfaces, where } from "../surfaces.ts";

const TEAM: Site = { commands: { start: ["ssh {node} up"] }, keyHolders: ["@keys"] };
const PODS = { namespace: "secrets", statefulSet: "vault", dataVolume: "data" };
const ONE_SEALED: Sketch = { nodes: { "vault-2": { state: "sealed" } } };
const TWO_STOPPED: Sketch = {
  nodes: { "vault-0": { state: "standby", leader: { leaderAddress: "" } }, "vault-1": "closed", "vault-2": "closed" },
};
const members = [member("vault-0"), member("vault-1"), member("vault-2", { healthy: false, lastContactMs: 60_000 })];
const operations = (differs: Partial<Operations>): Operations => ({ seals: [], lifted: [], readAt: NOW, ...differs });

function evaluate(sketch: Sketch, site: Site = {}, kubernetes?: typeof PODS): Evaluation {
  const evaluation = evaluateSketch(sketch);
  return { ...evaluation, site: siteOf(site, { nodes: evaluation.nodes, kubernetes }) };
}

describe("every surface", () => {
  it("names the sidecar that normally unseals the pod, as a run does", async () => {
    const evaluation = evaluate(ONE_SEALED, {}, PODS);
    const texts = await surfaces({ ...evaluation, site: withOperator(evaluation.site, { unsealer: "bank-vaults" }) });

    expect(where(texts, (text) => !text.includes("bank-vaults"))).toEqual([]);
  });

  it.each([
    ["unseal", "vault operator unseal -address=https://vault-2:8200", evaluate(ONE_SEALED)],
    [
      "unseal",
      "-n secrets vault-2 -- bao operator unseal",
      evaluate({ ...ONE_SEALED, facts: { product: "openbao" } }, {}, PODS),
    ],
    ["start", "systemctl start vault", evaluate(TWO_STOPPED)],
    ["start", "kubectl get pods -n secrets", evaluate(TWO_STOPPED, {}, PODS)],
    ["start", "ssh vault-2 up", evaluate({ nodes: { "vault-2": "closed" }, facts: { members } }, TEAM)],
    ["fix", "journalctl -u vault", evaluate({ nodes: { "vault-2": "silent" }, facts: { members } })],
    [
      "test-kms",
      "journalctl -u vault",
      evaluate({
        nodes: { "vault-0": { seal: { type: "transit" } }, "vault-2": { state: "sealed", seal: { type: "transit" } } },
      }),
    ],
  ])("gives the step %s with `%s`, and calls no node lost", async (step, command, evaluation) => {
    const { next } = buildStatusView(evaluation);
    const texts = await surfaces(evaluation);

    expect(next).toMatchObject({ step, runbook: { id: "recover-cluster", inputs: { cluster: "prod" } } });
    expect(where(texts, (text) => !text.includes(String(next?.title)) || !text.includes(command))).toEqual([]);
    expect(where(texts, (text) => /(?<!not |-)\blost\b(?!-)/u.test(text))).toEqual([]);
  });

  it.each(["open", "ended"] as const)(
    "starts no node after the stop for peers.json, with the run %s",
    async (status) => {
      const peers = { survivors: ["vault-0"], lost: ["vault-1", "vault-2"], stage: "stopped" };
      const pending = { kind: "peers-json", nodes: peers.survivors, members: 1, configured: peers.survivors };
      const recovery = { run: "run-7", status, session: JSON.stringify({ intent: {}, history: { peers, pending } }) };
      const evaluation = evaluate({
        nodes: { ...TWO_STOPPED.nodes, "vault-0": "closed" },
        facts: { operations: operations({ recovery }) },
      });
      const texts = await surfaces(evaluation);
      const pager = evaluation.problems.map(({ helps }) => helps).join(" ");

      expect(where(texts, (text) => !text.includes(status === "open" ? "run-7" : "peers.json?"))).toEqual([]);
      expect(where({ ...texts, pager }, (text) => /Start (?:it|the|vault)|systemctl|bring back/u.test(text))).toEqual(
        [],
      );
      expect(buildStatusView(evaluation).hasOldData).toBe(true);
    },
  );

  it("points to the upgrade instead of lost-peer, which only the released JSON fields still name", async () => {
    const facts = { members, operations: operations({ upgrade: { run: "run-7", by: "alice", at: NOW } }) };
    const texts = await surfaces(evaluate({ nodes: { "vault-2": "closed" }, facts }));

    expect(where(texts, (text) => !text.includes("run-7"))).toEqual([]);
    expect(where(texts, (text) => /lost-peer|recover-cluster/u.test(text))).toEqual(["json", "assistant"]);
  });
});

it("gives another problem's advice once the nodes are back, and keeps it beside the step until then", () => {
  const nodes = { "vault-0": { view: { certificate: certificate({ notAfter: NOW + 1000 }) } } };
  const { next } = buildStatusView(evaluate({ nodes }));
  const during = buildStatusView(evaluate({ nodes: { ...nodes, ...ONE_SEALED.nodes } }));

  expect(next).toMatchObject({ step: "advice", runbook: { id: "certificate-expiry" } });
  expect(during.next?.step).toBe("unseal");
  expect(renderStatus(during).join("\n")).toContain(next?.advice);
  expect(buildStatusView(evaluate({})).next).toBeUndefined();
});

it("shows a visitor who is signed out no command, address or key holder", () => {
  for (const evaluation of [evaluate(ONE_SEALED, TEAM), evaluate(TWO_STOPPED, TEAM)]) {
    const revealing = (mayRead: boolean) =>
      where(pages(evaluation, mayRead), (text) => /<pre|ssh|@keys|8200/u.test(text));
    expect([revealing(true), revealing(false)]).toEqual([["overview", "alertPage"], []]);
  }
});

it.each([
  ["diagnose", true],
  ["sealed-node", false],
  ["our-own", false],
])("offers the recovery in place of an alert's runbook %s: %s", async (runbook, isReplaced) => {
  expect((await card(evaluate(ONE_SEALED), runbook)).includes(":recover-cluster")).toBe(isReplaced);
});

it("keeps maintenance out of an incident's way", async () => {
  const evaluation = evaluate({ nodes: { "vault-2": "closed" }, facts: { members } });
  const [incident] = evaluation.problems;
  const chore = { ...incident, name: "chore", node: undefined, runbook: undefined, forbids: [] };
  const maintenance = { ...chore, says: "CHORE", helps: "ADVICE", traits: { impact: "maintenance" } };
  const both = { ...evaluation, problems: [maintenance, ...evaluation.problems] };
  const { home, slack } = await surfaces(both);
  const page = clusterBrief([{ view: buildStatusView(both) }], { mayRead: true }, { runbook: "recover-cluster" });

  for (const text of [home, page.state.text])
    expect([text.includes(incident.says), text.includes("CHORE")]).toEqual([true, false]);
  expect([slack.includes("CHORE"), slack.includes("ADVICE")]).toEqual([true, false]);
});
