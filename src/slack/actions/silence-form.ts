import type { types } from "@slack/bolt";
import { SILENCING_ROLE, type Silencer } from "../../alerting/records/silences.ts";
import { describeDifference } from "../../alerting/records/silence-scope.ts";
import { formatDuration } from "../../lib/duration.ts";
import { covers, explainDenial, type Actor } from "../../people/access/person.ts";
import type { Bot } from "../bot.ts";
import { context, section, type Block } from "../render/content.ts";
import { code, escape, line } from "../render/mrkdwn.ts";
import { ACTIONS, BLOCKS, VIEWS } from "../ids.ts";
import type { MessageLocation } from "../outgoing.ts";
import {
  choicesForGroup,
  choicesForCommand,
  slackOption,
  type Choices,
  type Field,
  type Option,
} from "../silences/choices.ts";
import type { ButtonHandler } from "./button.ts";
import { field, metadataOf, modal, NO_METADATA, openForm, type FormMetadata } from "./form.ts";
import type { FormRequester } from "./start-run.ts";

export const NOT_CONFIGURED =
  "sealwatch does not know where Alertmanager is, so it can neither list nor make silences. Set `alertmanager.api.urls` in its configuration and restart it; `sealwatch config check` says if that section is wrong.";

/** Counts the refusal and says why (plain text); undefined if the person may. */
export function silenceRefusal({ observer }: Pick<Bot, "observer">, actor: Actor, verb: string): string | undefined {
  if (!covers(actor.role, SILENCING_ROLE)) observer.refused("role");
  return explainDenial(actor, { verb, role: SILENCING_ROLE });
}

/** The form's origin: a card (`alert:<short id>`), or the arguments of a command. */
type SilenceFormOrigin = {
  readonly location: MessageLocation;
  readonly alert?: string;
  readonly words?: readonly string[];
};

/** On a card, the button's value names the alert group. In the list of silences, the value is `new`. */
export const openSilence: ButtonHandler = async (bot, click) =>
  await openSilenceForm(bot, click, {
    location: click.location,
    alert: click.value.startsWith("alert:") ? click.value : "",
  });

export async function openSilenceForm(
  bot: Bot,
  { triggerId, slackId }: FormRequester,
  { location, alert = "", words = [] }: SilenceFormOrigin,
): Promise<string | undefined> {
  const { silencer } = bot;
  if (silencer === undefined) return NOT_CONFIGURED;
  return await openForm(bot, { triggerId, title: TITLE }, async () => {
    const refusal = silenceRefusal(bot, await bot.identify(slackId), "silence alerts");
    if (refusal !== undefined) return escape(refusal);
    const inputs = Object.fromEntries(words.entries());
    const metadata = { ...NO_METADATA, alert, inputs, ...metadataOf(location) };
    const choices = await readChoices({ ...bot, silencer }, metadata);
    return typeof choices === "string" ? choices : silenceModal(choices, metadata, silencer.maxMs);
  });
}

/** Read again on submission, so that only an option that is really offered can be chosen. */
export async function readChoices(
  bot: Bot & { readonly silencer: Silencer },
  { alert, inputs }: FormMetadata,
): Promise<Choices | string> {
  const { maxMs } = bot.silencer;
  if (alert === "") return await choicesForCommand(bot, Object.values(inputs), maxMs);
  const group = await bot.alerts.find(alert.slice("alert:".length));
  if (group !== undefined) return choicesForGroup(group, maxMs);
  bot.observer.refused("unknown_action");
  return "This alert can no longer be found. `/vault silence` can silence it by its name.";
}

const TITLE = "Silence alerts";

function silenceModal(choices: Choices, metadata: FormMetadata, maxMs: number): types.ModalView {
  const { alert, scope, duration, firing } = choices;
  return modal(VIEWS.silence, { title: TITLE, submit: "Silence" }, metadata, [
    section(":no_bell: Alertmanager will send these alerts nowhere, *not even to the pager*."),
    select(BLOCKS.silenceAlert, "Which alerts", alert),
    ...(firing.length === 0 ? [] : [context(describeFiring(firing))]),
    select(BLOCKS.silencePlace, "Where", scope),
    select(BLOCKS.silenceDuration, `For how long (at most ${formatDuration(maxMs)})`, duration),
    field(BLOCKS.reason, "Why", { hint: "The channel and Alertmanager show it with your name." }),
  ]);
}

const SHOWN_ALERTS = 5;

function describeFiring(firing: Choices["firing"]): string {
  const shown = firing.slice(0, SHOWN_ALERTS).map((labels) => {
    const { alertname = "", vault_cluster: cluster = "" } = labels;
    const where = describeDifference(labels, [{ alertname, vault_cluster: cluster }]);
    return `• ${line(alertname, 80)} ${where && code(where, 300)}`;
  });
  const more = firing.length > SHOWN_ALERTS ? [`and ${firing.length - SHOWN_ALERTS} more`] : [];
  const reach = "With _Only…_, an alert with other labels or another severity still notifies.";
  return ["Firing now:", ...shown, ...more, reach].join("\n");
}

function select(blockId: string, label: string, { options, first }: Field<Option>): Block {
  return {
    type: "input",
    block_id: blockId,
    label: { type: "plain_text", text: label },
    element: {
      type: "static_select",
      action_id: ACTIONS.input,
      options: options.map(slackOption),
      ...(first === undefined ? {} : { initial_option: slackOption(first) }),
    },
  };
}
