import { READING_TOOLS } from "../../src/features/assistant/reading-tools.ts";
import type { AssistantContext } from "../../src/features/assistant/tool.ts";
import { summaryLines } from "../../src/cli/subcommands/doctor.ts";
import { renderStatus } from "../../src/cli/subcommands/status.ts";
import { toReport } from "../../src/diagnosis/reports/status-report.ts";
import { alertActionSelector } from "../../src/diagnosis/advice/alert-action.ts";
import type { Evaluation } from "../../src/diagnosis/evaluation/evaluate.ts";
import { buildStatusView } from "../../src/diagnosis/views/status-view.ts";
import type { Actor } from "../../src/people/access/person.ts";
import { renderHome } from "../../src/slack/home/render-home.ts";
import { withoutLogs } from "../../src/diagnosis/logs/without-logs.ts";
import { createAlertActionReader } from "../../src/slack/publish/alert-actions.ts";
import { alertCard } from "../../src/slack/render/alert-card.ts";
import { clusterBrief } from "../../src/web/pages/cluster-brief.ts";
import { clusterPanel } from "../../src/web/pages/cluster-panel.ts";
import { fakeBot, type } from "../slack/fake-bot.ts";
import { alertGroup } from "../slack/timeline.ts";
import { NOW } from "./cluster-state.ts";

export function pages(evaluation: Evaluation, mayRead: boolean): Record<string, string> {
  const data = { view: buildStatusView(evaluation), measures: undefined };
  return {
    overview: clusterPanel(data, { now: NOW, mayRead }).text,
    alertPage: clusterBrief([data], { now: NOW, mayRead }, { runbook: "lost-peer", node: "vault-2" }).state.text,
  };
}

export async function card(evaluation: Evaluation, runbook = "lost-peer"): Promise<string> {
  const group = alertGroup();
  const read = createAlertActionReader(
    { cluster: async () => buildStatusView(evaluation), alertActionSelector, withoutLogs },
    () => ({ runbook, inputs: {} }),
    { now: () => NOW },
  );
  const common = { group, id: "a", runs: [], externalUrl: "https://sealwatch.example" };
  return JSON.stringify(alertCard({ ...common, runbook: { id: runbook, title: runbook }, ...(await read(group)) }));
}

/** The text of each surface, by its name. */
export async function surfaces(evaluation: Evaluation): Promise<Record<string, string>> {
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

export function where(texts: Record<string, string>, matches: (text: string) => boolean): readonly string[] {
  return Object.entries(texts).flatMap(([name, text]) => (matches(text) ? name : []));
}
