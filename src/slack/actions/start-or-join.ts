import type { types } from "@slack/bolt";
import { alertId } from "../../alerting/records/read-alerts.ts";
import { withDefaults } from "../../runbook/request/defaults.ts";
import { findSameWork } from "../../runs/engine/same-work.ts";
import type { RunResponse, StartRequest } from "../../runs/runner/ports.ts";
import type { Bot } from "../bot.ts";
import { ACTIONS } from "../ids.ts";
import { buttons, section, type Button, type Content } from "../render/content.ts";
import { joinButton, openRunText } from "../render/joining.ts";
import { code, escape } from "../render/mrkdwn.ts";
import { readPrefill, writePrefill } from "../render/start-button.ts";
import type { ButtonHandler } from "./button.ts";
import { noticeModal } from "./form.ts";
import { chosenClusters, START_TITLE, startRunModal, type StartRunForm } from "./start-form.ts";

const MAX_RUNS = 200;

/** Every start in Slack passes here. `reply` names the new run, says why not, or offers to join the open one. */
export async function startOrJoin(
  bot: Bot,
  request: StartRequest,
): Promise<RunResponse & { readonly reply: Content | string }> {
  const response = await bot.runs.start({ ...request, unlessOpen: true });
  if (response.ok) return { ...response, reply: describeStartedRun(bot, request, response.runId) };
  const open = response.alreadyOpen && (await bot.runs.get(response.alreadyOpen.runId))?.run;
  if (open === undefined) return { ...response, reply: escape(response.why) };
  if (open.status !== "open") return await startOrJoin(bot, request);
  const text = openRunText(open);
  const row = buttons(joinButton(open), await startAnotherButton(request, open.id));
  return { ...response, reply: { text, blocks: [section(text), row] } };
}

function describeStartedRun(bot: Bot, { runbook, inputs, dryRun, drill }: StartRequest, runId: string): string {
  const found = bot.catalog().get(runbook);
  const channel = bot.channelOf(found && chosenClusters(found.runbook, inputs)[0]);
  return `Started ${dryRun ? "dry run" : drill ? "drill" : "run"} ${code(runId)}: its card is in <#${channel}>.`;
}

async function startAnotherButton(
  { runbook: id, inputs, origin, drill = false }: StartRequest,
  besides: string,
): Promise<Button> {
  const prefill = writePrefill({ id, inputs, how: { dryRun: false, drill } });
  // Inputs that do not fit into a button are asked for again.
  if (Object.keys(readPrefill(prefill).inputs).length === 0)
    return { action: ACTIONS.pickRunbook, text: "Start another…", value: prefill };
  const alert = origin.alertGroup === undefined ? "" : await alertId(origin.alertGroup);
  return { action: ACTIONS.startAnother, text: "Start another", value: [besides, alert, prefill].join(":") };
}

export const startAnother: ButtonHandler = async (bot, { value, identify, form }) => {
  const [besides, alert = "", prefill = ""] = value.split(":");
  const { id: runbook, inputs, how } = readPrefill(prefill);
  const by = await identify();
  const { reply } = await startOrJoin(bot, {
    runbook,
    inputs,
    ...how,
    by,
    origin: await originOf(bot, alert),
    besides,
  });
  if (form === undefined) return reply;
  await bot.outgoing.updateView({ id: form.id, hash: "" }, replyModal(reply));
  return undefined;
};

export function replyModal(reply: Content | string): types.ModalView {
  return noticeModal(START_TITLE, typeof reply === "string" ? [section(reply)] : reply.blocks);
}

export async function originOf(bot: Bot, alert: string): Promise<{ surface: "slack"; alertGroup?: string }> {
  const group = alert === "" ? undefined : await bot.alerts.find(alert.replace(/^alert:/u, ""));
  return group === undefined ? { surface: "slack" } : { surface: "slack", alertGroup: group.key };
}

/** The start form, which names an open run before anything is filled in. */
export async function renderStartForm(bot: Bot, form: StartRunForm): Promise<types.ModalView> {
  const inputs = withDefaults(form.runbook, { ...form.filled, ...form.inputs }, bot.clusters);
  const [cluster] = chosenClusters(form.runbook, inputs);
  // The submission reports a store that fails.
  const runs =
    cluster === undefined ? [] : await bot.runs.list({ open: true, cluster, limit: MAX_RUNS }).catch(() => []);
  return startRunModal({
    ...form,
    open: findSameWork(runs, { runbook: form.runbook.id, cluster, inputs, ...form.how }),
  });
}
