import { covers } from "../../people/access/person.ts";
import type { BrokenRunbook } from "../../runbook/broken-runbook.ts";
import { missingInputs } from "../../runbook/request/defaults.ts";
import type { Runbook } from "../../runbook/schema.ts";
import { REOPEN_RUNBOOK } from "../../runs/engine/sealed-outcome.ts";
import type { AlertGroup } from "../../runs/runner/ports.ts";
import type { Bot } from "../bot.ts";
import type { AlertCard } from "../render/alert-card.ts";
import { describeBrokenRunbook } from "../render/broken-runbooks.ts";
import type { ButtonHandler, Click } from "./button.ts";
import { openForm } from "./form.ts";
import { readChoices, settledInputs, type Choices, type Inputs } from "./inputs.ts";
import { START_TITLE, type StartRunForm } from "./start-form.ts";
import { renderStartForm, replyModal, startOrJoin } from "./start-or-join.ts";
import { openStartForm } from "./start-run.ts";

/** Starts an alert's runbook with inputs from its labels. Opens the form if any are missing or the alerts disagree. */
export const openRunbook: ButtonHandler = async (bot, click) => {
  const offer = await findOffer(bot, click.value);
  if (typeof offer === "string") return offer;
  // The message was posted before `openRunbookForm` had its own id, or the runbook has changed since.
  if (missingInputs(offer.runbook, offer.inputs).length > 0)
    return await openStartForm(bot, click, formOf(bot, click, offer));
  const outcome = await start(bot, click, offer);
  return outcome.ok ? undefined : outcome.reply;
};

/** For a runbook that needed more inputs when the card was rendered: opens the form before anything is read. */
export const openRunbookForm: ButtonHandler = async (bot, click) =>
  await openForm(bot, { triggerId: click.triggerId, title: START_TITLE }, async () => {
    const offer = await findOffer(bot, click.value);
    if (typeof offer === "string") return offer;
    // No check for a duplicate delivery: a trigger opens one form, so only one delivery gets this far.
    const mine: Click = { ...click, identify: async () => await bot.identify(click.slackId) };
    const { role } = await mine.identify();
    if (!covers(role, "responder")) {
      bot.observer.refused("role");
      return `You need the role responder to start a runbook; you have ${role ?? "none"}. \`/vault whoami\` shows who you are here.`;
    }
    // An open reopening lifts "Do not unseal", so one tap must not start it.
    if (offer.runbook.id === REOPEN_RUNBOOK || missingInputs(offer.runbook, offer.inputs).length > 0)
      return await renderStartForm(bot, formOf(bot, click, offer));
    return replyModal((await start(bot, mine, offer)).reply);
  });

type Offer = {
  readonly group: AlertGroup;
  readonly runbook: Runbook;
  readonly digest: string | undefined;
  readonly inputs: Inputs;
  readonly choices: Choices;
};

/**
 * Reads a button's value, `alert:<group>` or `alert:<group>:<runbook>`. Returns the reason (mrkdwn) if nothing can
 * start.
 */
async function findOffer(bot: Bot, value: string): Promise<Offer | string> {
  const [, groupId = "", other] = value.split(":");
  const group = await bot.alerts.find(groupId);
  if (group?.status !== "firing") bot.observer.refused(group === undefined ? "unknown_action" : "stale");
  if (group === undefined) return "This alert can no longer be found. `/vault runbook` lists what can be started.";
  if (group.status === "resolved") return "This alert is resolved. To start a runbook anyway, use `/vault runbook`.";
  const matched = bot.match(group, other);
  const found = bot.catalog().get(other ?? matched?.runbook ?? "");
  if (found === undefined) return whyNone(bot, group);
  const { runbook } = found;
  const inputs = settledInputs(runbook, matched, bot.clusters);
  const choices = await readChoices(bot, group, runbook.id);
  return { group, runbook, digest: found.digest, inputs, choices };
}

function whyNone(bot: Bot, group: AlertGroup): string {
  const { broken } = offeredRunbooks(bot, group);
  return broken ?? "No runbook matches this alert. `/vault runbook` lists what can be started.";
}

function formOf(
  { clusters }: Bot,
  { value, location }: Click,
  { runbook, digest, inputs, choices }: Offer,
): StartRunForm {
  const alertGroup = value.split(":").slice(0, 2).join(":");
  return { runbook, inputs, choices, clusters, location, alertGroup, digest };
}

async function start(bot: Bot, { identify }: Click, { group, runbook, inputs }: Offer): ReturnType<typeof startOrJoin> {
  const origin = { surface: "slack", alertGroup: group.key } as const;
  return await startOrJoin(bot, { runbook: runbook.id, inputs, by: await identify(), origin });
}

type OfferedRunbooks = Required<Pick<AlertCard, "runbook" | "others" | "broken">>;

/**
 * The runbooks for an alert's card: the one that matches, whether it needs more inputs, and others that match or list
 * one of the alerts. `broken` says why a runbook that should match cannot be used.
 */
export function offeredRunbooks(
  { catalog, clusters, match, files }: Pick<Bot, "catalog" | "clusters" | "match" | "files">,
  group: AlertGroup,
): OfferedRunbooks {
  const runbooks = catalog();
  const matched = match(group);
  const matchedRunbook = matched === undefined ? undefined : runbooks.get(matched.runbook)?.runbook;
  if (matchedRunbook === undefined && files?.isLoaded() === false)
    return { runbook: undefined, others: [], broken: "The runbooks are not loaded yet." };
  const broken = findBrokenMatch(
    group,
    matchedRunbook?.id,
    (files?.broken() ?? []).filter(({ id }) => !runbooks.has(id ?? "")),
  );
  if (matched === undefined || matchedRunbook === undefined) return { runbook: undefined, others: [], broken };
  const names = new Set(group.alerts.map(({ labels }) => labels["alertname"]));
  const otherMatches = new Set(matched.others);
  const others = [...runbooks.values()]
    .map(({ runbook }) => runbook)
    .filter(
      ({ id, alerts }) => id !== matchedRunbook.id && (otherMatches.has(id) || alerts.some((name) => names.has(name))),
    );
  const needsInputs = missingInputs(matchedRunbook, settledInputs(matchedRunbook, matched, clusters)).length > 0;
  return {
    runbook: { id: matchedRunbook.id, title: matchedRunbook.title, needsInputs },
    others: others.map(({ id, title }) => ({ id, title })),
    broken,
  };
}

/**
 * Finds the broken runbook that an alert's label names. Also one that lists the alert, or an unreadable folder (no
 * `id`), which might contain it: if no working runbook matches, or if it is the team's own and would have won.
 */
function findBrokenMatch(
  { alerts }: AlertGroup,
  matchedId: string | undefined,
  broken: readonly BrokenRunbook[],
): string | undefined {
  const named = new Set(alerts.map(({ labels }) => labels["runbook"]));
  const names = new Set(alerts.map(({ labels }) => labels["alertname"]));
  const found =
    broken.find(({ id }) => id !== undefined && named.has(id)) ??
    broken
      .filter(({ layer }) => matchedId === undefined || layer !== undefined)
      .find((each) => each.id === undefined || each.alerts.some((name) => names.has(name)));
  return found === undefined ? undefined : describeBrokenRunbook(found, () => new Map());
}
