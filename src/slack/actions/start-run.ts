import { suggestion } from "../../lib/nearest.ts";
import { findSecret } from "../../lib/secret.ts";
import { covers, type Actor } from "../../people/access/person.ts";
import { readInputText } from "../../runbook/input-value.ts";
import { missingInputs } from "../../runbook/request/defaults.ts";
import type { Runbook } from "../../runbook/schema.ts";
import type { RunResponse } from "../../runs/runner/ports.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import type { Bot } from "../bot.ts";
import { currentFixes } from "../current-fixes.ts";
import { describeMissingRunbook } from "../render/broken-runbooks.ts";
import { section } from "../render/content.ts";
import { code } from "../render/mrkdwn.ts";
import { readPrefill } from "../render/start-button.ts";
import { BLOCKS, readValue } from "../ids.ts";
import { secretRefusal } from "../secrets.ts";
import { needsRole, type ButtonHandler } from "./button.ts";
import { openForm, locationOf, readMetadata, type ModalHandler, type FormMetadata, type Outcome } from "./form.ts";
import { readChoices, type Inputs } from "./inputs.ts";
import {
  chosenClusters,
  filledIn,
  nodeGroups,
  readDigest,
  readRunMode,
  readStartForm,
  START_TITLE,
  startRunModal,
  type FormInput,
  type StartRunForm,
} from "./start-form.ts";
import { originOf, renderStartForm, startOrJoin } from "./start-or-join.ts";

/** Opens the form of a chosen runbook. It never starts the run directly, because the choice may be a slip. */
export const pickRunbook: ButtonHandler = async (bot, { value, triggerId, slackId, location }) => {
  const { id, inputs: filled, how } = readPrefill(value);
  const found = bot.catalog().get(id);
  if (found === undefined) {
    const why = describeMissingRunbook(id, bot.files);
    if (why !== undefined) return why;
    return `The runbook ${code(id, 80)} is gone. \`/vault runbook\` lists what can be started.`;
  }
  const { runbook, digest } = found;
  const form = { runbook, digest, inputs: {}, filled, how, clusters: bot.clusters, location, alertGroup: undefined };
  return await openStartForm(bot, { triggerId, slackId }, form);
};

/** Starts the runbook that a run offers, as a dry run or drill if that was one. */
export const startFollowUp: ButtonHandler = async (bot, { value, identify }) => {
  const { runId, what } = readValue(value);
  const { id: runbook, inputs } = readPrefill(what);
  const by = await identify();
  if (!covers(by.role, "viewer")) return needsRole("responder", "start a runbook");
  const from = (await bot.runs.get(runId))?.run;
  if (from === undefined) return "This run can no longer be found.";
  const how = { dryRun: from.dryRun, drill: from.drill };
  return (await startOrJoin(bot, { runbook, inputs, by, origin: { surface: "slack" }, ...how })).reply;
};

/** No check for a duplicate delivery is needed: a trigger works only once. */
export type FormRequester = { readonly triggerId: string; readonly slackId: string };

/** Opens a runbook's form, or shows in the modal why the person may not. Returns a message if Slack shows nothing. */
export async function openStartForm(
  bot: Bot,
  { triggerId, slackId }: FormRequester,
  form: StartRunForm,
): Promise<string | undefined> {
  return await openForm(bot, { triggerId, title: START_TITLE }, async () => {
    const actor = await bot.identify(slackId);
    return await viewFor(bot, actor, covers(actor.role, "viewer") ? await withAffectedNode(bot, form) : form);
  });
}

/** Preselects the node if exactly one has the problem that the runbook fixes. An alert's form has its own choices. */
async function withAffectedNode(bot: Bot, form: StartRunForm): Promise<StartRunForm> {
  const { runbook, alertGroup } = form;
  const known = { ...form.filled, ...form.inputs };
  const needsNode = missingInputs(runbook, known).some((name) => runbook.inputs[name]?.type === "node");
  if (!needsNode || alertGroup !== undefined) return form;
  const { fixes } = await currentFixes(bot, chosenClusters(runbook, known));
  const [only, other] = fixes.filter(({ id }) => id === runbook.id);
  return only === undefined || other !== undefined ? form : { ...form, filled: { ...only.inputs, ...form.filled } };
}

async function viewFor(
  bot: Bot,
  { role }: Actor,
  form: StartRunForm,
): Promise<ReturnType<typeof startRunModal> | string> {
  if (!covers(role, "viewer")) {
    bot.observer.refused("role");
    return needsRole("viewer", "start a runbook");
  }
  if (covers(role, "responder")) return await renderStartForm(bot, form);
  // A viewer may only start a dry run; the run service refuses anything else.
  const view = startRunModal({ ...form, how: { dryRun: true, drill: form.how?.drill ?? false } });
  return { ...view, blocks: [...view.blocks, section("With the role viewer you may start a *dry run*.")] };
}

/** Re-renders the form with the nodes of the newly chosen cluster, and keeps what is filled in. */
export const changeCluster: ButtonHandler = async (bot, { form }) => {
  const metadata = form === undefined ? undefined : readMetadata(form.private_metadata);
  const found = metadata === undefined ? undefined : bot.catalog().get(metadata.runbook);
  if (form === undefined || metadata === undefined || found === undefined) return undefined;
  const filled = filledIn(readStartForm(found.runbook, { view: form }, bot.clusters));
  const group = metadata.alert === "" ? undefined : await bot.alerts.find(metadata.alert.replace(/^alert:/u, ""));
  const view = await renderStartForm(bot, {
    runbook: found.runbook,
    inputs: metadata.inputs,
    filled,
    choices: group === undefined ? undefined : await readChoices(bot, group, metadata.runbook),
    clusters: bot.clusters,
    location: locationOf(metadata),
    alertGroup: metadata.alert === "" ? undefined : metadata.alert,
    how: readRunMode({ view: form }, metadata),
    digest: readDigest(metadata),
  });
  // Without the hash, or Slack would refuse the update for the second of two quick choices.
  await bot.outgoing.updateView({ id: form.id, hash: "" }, view);
  return undefined;
};

export const submitStartRun: ModalHandler = async (bot, { actor, body, metadata }) => {
  const found = bot.catalog().get(metadata.runbook);
  const formInputs = readStartForm(found?.runbook ?? { inputs: {} }, body, bot.clusters);
  const at = firstField(body.view.blocks);
  if (at === undefined) return { say: "This form is out of date; ask again with `/vault runbook`." };
  if (found === undefined) return wrong(at, "This runbook is gone. `/vault runbook` lists what can be started.");
  if (hasChanged(metadata, found.digest)) return wrong(at, CHANGED);
  const inputs = { ...metadata.inputs, ...filledIn(formInputs) };
  const errors = formInputs.flatMap((one) => fieldErrors(bot, { runbook: found.runbook, inputs }, one));
  if (errors.length > 0) return { errors: Object.fromEntries(errors) };
  const how = readRunMode(body, metadata);
  const outcome = await startOrJoin(bot, {
    runbook: found.runbook.id,
    inputs,
    by: actor,
    origin: await originOf(bot, metadata.alert),
    besides: metadata.runId || undefined,
    ...(how.dryRun && { dryRun: true }),
    ...(how.drill && { drill: true }),
  });
  if (outcome.ok || outcome.alreadyOpen) return { say: outcome.reply };
  return wrong(blockIdForRefusal(outcome, formInputs, at), outcome.why);
};

const CHANGED =
  "The runbook changed since this form was opened. Close the form, open it again and review what the runbook does now.";

function hasChanged(metadata: FormMetadata, digest: string | undefined): boolean {
  const seen = readDigest(metadata);
  return seen !== undefined && digest !== undefined && seen !== digest;
}

function wrong(blockId: string, text: string): Outcome {
  return { errors: { [blockId]: text } };
}

/** Slack shows errors only below inputs. */
function firstField(blocks: readonly { readonly type: string; readonly block_id?: string | undefined }[]) {
  return blocks.find(({ type, block_id: id }) => type === "input" && id !== undefined)?.block_id;
}

/** A person who lacks the role may still start a dry run, so that error is shown at the checkboxes. */
function blockIdForRefusal(
  refused: RunResponse & { ok: false },
  formInputs: readonly FormInput[],
  first: string,
): string {
  return refused.code === "role" ? BLOCKS.runHow : (formInputs[0]?.blockId ?? first);
}

type RunbookWithInputs = { readonly runbook: Runbook; readonly inputs: Inputs };
type FieldError = readonly [blockId: string, text: string];

/** Checks one field. Whatever needs more than the inputs is checked by the run service. */
function fieldErrors(
  bot: Bot,
  { runbook, inputs }: RunbookWithInputs,
  { blockId, name, value }: FormInput,
): readonly FieldError[] {
  const input = runbook.inputs[name];
  if (value === undefined || input === undefined) return [];
  const secret = findSecret(value);
  if (secret !== undefined) {
    bot.observer.refused("secret");
    return [[blockId, secretRefusal(secret)]];
  }
  const reading = readInputText(input, value);
  if (!reading.ok) return [[blockId, `It ${reading.why}.`]];
  const known = namesFor(input.type, { runbook, inputs }, bot.clusters);
  return known.length === 0 || known.includes(value)
    ? []
    : [[blockId, `There is no such ${input.type} here${suggestion(value, known.slice(0, 20))}.`]];
}

function namesFor(
  type: string,
  { runbook, inputs }: RunbookWithInputs,
  clusters: readonly VaultCluster[],
): readonly string[] {
  if (type === "cluster") return clusters.map(({ name }) => name);
  return type === "node" ? nodeGroups(runbook, inputs, clusters).flatMap(({ names }) => names) : [];
}
