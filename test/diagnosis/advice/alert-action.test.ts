import { expect, it } from "@jest/globals";
import { alertActionSelector } from "../../../src/diagnosis/advice/alert-action.ts";
import { withoutLogs } from "../../../src/diagnosis/logs/without-logs.ts";
import { buildStatusView } from "../../../src/diagnosis/views/status-view.ts";
import { createAlertActionReader } from "../../../src/slack/publish/alert-actions.ts";
import { alertCard } from "../../../src/slack/render/alert-card.ts";
import { alertGroup } from "../../slack/timeline.ts";
import { evaluateSketch, NOW } from "../cluster-state.ts";

const SEALED = { state: "sealed" } as const;
const view = buildStatusView(evaluateSketch({ nodes: { "vault-0": SEALED, "vault-1": SEALED, "vault-2": SEALED } }));
const cause = view.problems.find(({ name }) => name === "majority-sealed")?.says ?? "no such problem";

async function cardOf(alertname: string, summary: string): Promise<string> {
  const base = alertGroup();
  const labels = { alertname, vault_cluster: "prod" };
  const group = { ...base, alerts: base.alerts.map((alert) => ({ ...alert, labels, annotations: { summary } })) };
  const read = createAlertActionReader(
    { cluster: async () => view, alertActionSelector, withoutLogs },
    () => ({ runbook: "no-leader", inputs: {} }),
    { now: () => NOW },
  );
  const card = { group, id: "a", runs: [], externalUrl: "https://sealwatch.example", runbook: undefined };
  return JSON.stringify(alertCard({ ...card, ...(await read(group)) }).blocks);
}

it.each([
  ["states only the symptom", "sealwatch finds no active node in prod."],
  ["states the cause itself", cause],
])("names the cause once on the card of an alert that %s", async (_, summary) => {
  expect((await cardOf("VaultNoActiveNode", summary)).split(cause)).toHaveLength(2);
});
