import { describe, expect, it } from "@jest/globals";
import { READING_TOOLS } from "../../src/assistant/reading-tools.ts";
import type { AssistantContext } from "../../src/assistant/tool.ts";
import { summaryLines } from "../../src/cli/subcommands/doctor.ts";
import { renderStatus, toReport } from "../../src/cli/subcommands/status.ts";
import { alertActionSelector } from "../../src/diagnosis/alert-action.ts";
import type { Evaluation } from "../../src/diagnosis/evaluate.ts";
import type { Operations } from "../../src/diagnosis/facts/operations.ts";
import { buildStatusView } from "../../src/diagnosis/status-view.ts";
import { siteOf, type Site } from "../../src/lib/site.ts";
import type { Actor } from "../../src/people/access/person.ts";
import { renderHome } from "../../src/slack/home/render-home.ts";
import { createAlertActionReader } from "../../src/slack/publish/alert-actions.ts";
import { alertCard } from "../../src/slack/render/alert-card.ts";
import { clusterBrief } from "../../src/web/pages/cluster-brief.ts";
import { clusterPanel } from "../../src/web/pages/cluster-panel.ts";
import { fakeBot, type } from "../slack/fake-bot.ts";
import { alertGroup } from "../slack/timeline.ts";
import { certificate, evaluateSketch, member, NOW, type Sketch } from "./cluster-state.ts";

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

function pages(evaluation: Evaluation, mayRead: boolean): Record<string, string> {
  const data = { view: buildStatusView(evaluation), measures: undefined };
  return {
    overview: clusterPanel(data, { now: NOW, mayRead }).text,
    alertPage: clusterBrief([data], { now: NOW, mayRead }, { runbook: "lost-peer", node: "vault-2" }).state.text,
  };
}

async function card(evaluation: Evaluation, runbook = "lost-peer"): Promise<string> {
  const group = alertGroup();
  const read = createAlertActionReader(
    { cluster: async () => buildStatusView(evaluation), alertActionSelector },
    () => ({ runbook, inputs: {} }),
    { now: () => NOW },
  );
  const common = { group, id: "a", runs: [], externalUrl: "https://sealwatch.example" };
  return JSON.stringify(alertCard({ ...common, runbook: { id: runbook, title: runbook }, ...(await read(group)) }));
}

/** The text of each surface, by its name. */
async function surfaces(evaluation: Evaluation): Promise<Record<string, string>> {
  const view = buildStatusView(evaluation);
  const bot = fakeBot({ insight: { ...fakeBot().insight, cluster: async () => view } });
  const state = { clusters: [{ name: "prod", view }], open: [], waiting: [], backups: [], drills: [], refusals: [] };
  const context = { clusters: () => bot.clusters, poll: async () => view } as unknown as AssistantContext;
  return {
    status: renderStatus(view).join("\n"),
    json: JSON.stringify(toReport(evaluation, view)),
    doctor: summaryLines(view).join("\n"),
    slack: await type(bot, "status prod"),
    card: await card(evaluation),
    home: JSON.stringify(renderHome({ ...bot, state, actor: { role: "viewer" } as Actor, now: NOW })),
    assistant: JSON.stringify(await READING_TOOLS[0]?.handle(context, {})),
    ...pages(evaluation, true),
  };
}

function where(texts: Record<string, string>, matches: (text: string) => boolean): readonly string[] {
  return Object.entries(texts).flatMap(([name, text]) => (matches(text) ? name : []));
}

describe("every surface", () => {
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

it("gives no start command while a rollback has nodes stopped", () => {
  const facts = {
    members,
    operations: operations({ upgrade: { run: "run-7", by: "alice", at: NOW, isRollback: true } }),
  };

  expect(buildStatusView(evaluate({ nodes: { "vault-2": "closed" }, facts })).next).toMatchObject({
    command: "",
    run: "run-7",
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
