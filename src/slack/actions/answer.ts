import type { types } from "@slack/bolt";
import { findSecret } from "../../lib/secret.ts";
import { optionsOf } from "../../runbook/input-value.ts";
import { requiredPhrase } from "../../runs/engine/guard.ts";
import { stepTarget } from "../../runs/engine/prompt.ts";
import type { AskingPhase, OpenRun } from "../../runs/engine/run.ts";
import { describeValidAnswers } from "../../runs/engine/view.ts";
import { answerOptions } from "../../runs/screen/request.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import { context, section } from "../render/content.ts";
import { line } from "../render/mrkdwn.ts";
import { stepTitle } from "../render/run-status.ts";
import { runText } from "../render/runbook-text.ts";
import { BLOCKS, readTarget, readValue, VIEWS, writeTarget, writeValue } from "../ids.ts";
import type { MessageLocation } from "../outgoing.ts";
import { inputValue } from "../payloads.ts";
import { secretRefusal } from "../secrets.ts";
import { findChoice, refusalOf, type ButtonHandler } from "./button.ts";
import { chooser } from "./fields.ts";
import { CLOSED, field, metadataOf, modal, NO_METADATA, openForm, type ModalHandler } from "./form.ts";

export const answerStep: ButtonHandler = async (bot, { value, triggerId, location }) =>
  await openForm(bot, { triggerId, title: "Answer" }, async () => {
    const run = await findChoice(bot, value, "answer");
    if (typeof run === "string") return `This question has already been answered, or the run has moved on. ${run}`;
    if (run.phase.name !== "asking") return "This question has already been answered.";
    return answerModal({ run, phase: run.phase, clusters: bot.clusters, location });
  });

type AnswerForm = {
  readonly run: OpenRun;
  readonly phase: AskingPhase;
  readonly clusters: readonly VaultCluster[];
  readonly location: MessageLocation;
};

/** Shows a list if the possible answers are known, otherwise a text field. */
export function answerModal({ run, phase, clusters, location }: AnswerForm): types.ModalView {
  const metadata = { ...NO_METADATA, runId: run.id, what: writeTarget(stepTarget(run)), ...metadataOf(location) };
  const question = section(`*${line(stepTitle(run, phase.step))}*\n${runText(run, phase.text, phase.step)}`);
  const phrase = requiredPhrase(run);
  if (phrase !== undefined)
    return modal(VIEWS.answer, { title: "Point of no return", submit: "Continue" }, metadata, [
      question,
      field(BLOCKS.answer, `Type the cluster's name, ${phrase}`),
    ]);
  const label = "Your answer";
  const typed = field(BLOCKS.answer, label, { hint: `Answer with ${describeValidAnswers(phase.answer)}.` });
  return modal(VIEWS.answer, { title: "Answer", submit: "Answer" }, metadata, [
    question,
    context("never enter a token or a key share: sealwatch does not ask for them"),
    chooser(BLOCKS.answer, label, listedAnswers(run, phase, clusters)) ?? typed,
  ]);
}

function listedAnswers(run: OpenRun, { answer }: AskingPhase, clusters: readonly VaultCluster[]): readonly string[] {
  if (answer.type !== "node") return optionsOf(answer);
  const cluster = clusters.find(({ name }) => name === run.cluster);
  return (cluster?.nodes ?? []).map(({ name }) => name);
}

/**
 * The form stays open if the run service refuses. `submitForm` checks only typed text for secrets, not a chosen option.
 */
export const submitAnswer: ModalHandler = async (bot, { actor, body, metadata }) => {
  const value = inputValue(body, BLOCKS.answer) ?? "";
  const secret = findSecret(value);
  if (secret !== undefined) return { errors: { [BLOCKS.answer]: secretRefusal(secret) } };
  const { runId, what } = metadata;
  const result = await bot.runs.request({ type: "answer", runId, ...readTarget(what), by: actor, value });
  return result.ok ? CLOSED : { errors: { [BLOCKS.answer]: result.why } };
};

export const chooseAnswer: ButtonHandler = async (bot, click) => {
  const by = await click.identify();
  const { runId, what } = readValue(click.value);
  const [target = "", index] = what.split(":");
  const value = writeValue(runId, target);
  const run = await findChoice(bot, value, "answer");
  if (typeof run === "string") return run;
  const chosen = answerOptions(run)[Number(index)]?.value;
  if (chosen === undefined) return "This question has no such answer.";
  return refusalOf(await bot.runs.request({ type: "answer", runId, ...readTarget(target), by, value: chosen }));
};

export const changeLastAnswer: ButtonHandler = async (bot, { identify, value }) => {
  const { runId, what } = readValue(value);
  return refusalOf(await bot.runs.request({ type: "change-answer", runId, ...readTarget(what), by: await identify() }));
};
