import { writeAuthor } from "../../alerting/records/silences.ts";
import type { Matcher, Silence } from "../../alerting/silence.ts";
import { toFailure } from "../../lib/failure.ts";
import { silenceStart } from "../../lib/silence-start.ts";
import { claimDelivery } from "../admission.ts";
import type { Bot } from "../bot.ts";
import { escape, time } from "../render/mrkdwn.ts";
import { formatMatchers, describeExpiry } from "../render/silences.ts";
import { BLOCKS } from "../ids.ts";
import { inputValue, type SubmitBody } from "../payloads.ts";
import type { Choices, Field } from "../silences/choices.ts";
import { announce, withSilenceLock, ourSilences, storeSilences, type SilencingBot } from "../silences/watch.ts";
import type { ButtonHandler } from "./button.ts";
import { optionOf } from "./fields.ts";
import { CLOSED, type ModalHandler, type Outcome } from "./form.ts";
import { NOT_CONFIGURED, readChoices, silenceRefusal } from "./silence-form.ts";

type SilenceRequest = Pick<Silence, "matchers" | "createdBy" | "comment"> & { readonly milliseconds: number };

export const submitSilence: ModalHandler = async (bot, { actor, slackId, body, metadata }) => {
  const { silencer } = bot;
  if (silencer === undefined) return { say: NOT_CONFIGURED };
  const refusal = silenceRefusal(bot, actor, "silence alerts");
  if (refusal !== undefined) return { errors: { [BLOCKS.reason]: refusal } };
  const silencing = { ...bot, silencer };
  const choices = await readChoices(silencing, metadata);
  if (typeof choices === "string") return { say: `Nothing was silenced. ${choices}` };
  const filled = readForm(body, choices);
  if ("errors" in filled) return filled;
  const request = { ...filled, createdBy: writeAuthor(actor.name, slackId) };
  return await withSilenceLock(silencing, async () => await makeSilence(silencing, request, body.view.id));
};

const CHANGED = "This is no longer offered, because the alerts have changed. Close the form and open it again.";

function readForm(
  body: SubmitBody,
  choices: Choices,
): Omit<SilenceRequest, "createdBy"> | Extract<Outcome, { errors: object }> {
  const chosen = <T extends { readonly label: string }>(blockId: string, { options }: Field<T>): T | undefined =>
    options.find(({ label }) => optionOf(label).value === inputValue(body, blockId));
  const alert = chosen(BLOCKS.silenceAlert, choices.alert);
  if (alert === undefined) return { errors: { [BLOCKS.silenceAlert]: CHANGED } };
  const scope = chosen(BLOCKS.silencePlace, choices.scope);
  if (scope === undefined) return { errors: { [BLOCKS.silencePlace]: CHANGED } };
  const duration = chosen(BLOCKS.silenceDuration, choices.duration);
  if (duration === undefined) return { errors: { [BLOCKS.silenceDuration]: "This is longer than is allowed now." } };
  const comment = inputValue(body, BLOCKS.reason);
  if (comment === undefined) return { errors: { [BLOCKS.reason]: "Give a reason: others will ask." } };
  return { matchers: [...alert.matchers, ...scope.matchers], milliseconds: duration.milliseconds, comment };
}

/** A silence with the same matchers that covers this much of the wanted time makes a second one needless. */
const MIN_COVERAGE = 0.9;

async function makeSilence(bot: Bot & SilencingBot, request: SilenceRequest, formId: string): Promise<Outcome> {
  const { silencer, clock, logger } = bot;
  const { milliseconds, ...wanted } = request;
  const now = clock.now();
  const isEnough = ({ state, matchers, endsAt }: Silence): boolean =>
    state === "active" && isSame(matchers, wanted.matchers) && endsAt >= now + milliseconds * MIN_COVERAGE;
  const before = await readSilences(bot);
  if (typeof before === "string") return { errors: { [BLOCKS.reason]: `Nothing was silenced: ${before}` } };
  const existing = before.find(isEnough);
  if (existing !== undefined)
    return {
      say: `${formatMatchers(existing)} is already silenced ${describeExpiry(existing)}, so no second silence was made.`,
    };
  // The form closes from here on, so its second submission is a double click, perhaps on another replica.
  if (!(await claimDelivery(bot, [`silence:${formId}`]))) return CLOSED;
  const endsAt = now + milliseconds;
  const created = await silencer.create({ ...wanted, startsAt: silenceStart(now), endsAt });
  if (created.outcome !== "made") logger.warn("cannot make a silence", { outcome: created.outcome, why: created.why });
  if (created.outcome === "not-made") return { say: `Nothing was silenced: ${escape(created.why)}` };
  const after = await readSilences(bot);
  const found = typeof after === "string" ? undefined : after.find(isEnough);
  if (created.outcome !== "made" && found === undefined)
    return {
      say: `It is not known whether the silence was made; \`/vault silence\` shows it if so. The cause: ${escape(created.why)}`,
    };
  const id = created.outcome === "made" ? created.id : "";
  const silence = found ?? { ...wanted, id, state: "active", startsAt: now, endsAt };
  logger.info("made a silence", { silence: silence.id, by: wanted.createdBy });
  await show(bot, { silence }, after);
  return { say: `Silenced ${formatMatchers(silence)} until ${time(silence.endsAt)}.` };
}

function isSame(left: readonly Matcher[], right: readonly Matcher[]): boolean {
  const [one, other] = [left, right].map((matchers) =>
    JSON.stringify(matchers.map(({ name, operator, value }) => `${name}${operator}"${value}"`).toSorted()),
  );
  return one === other;
}

export const removeSilence: ButtonHandler = async (bot, { identify, value }) => {
  const { silencer } = bot;
  if (silencer === undefined) return NOT_CONFIGURED;
  const actor = await identify();
  const refusal = silenceRefusal(bot, actor, "remove a silence");
  if (refusal !== undefined) return escape(refusal);
  const silencing = { ...bot, silencer };
  return await withSilenceLock(silencing, async () => await expireSilence(silencing, value, actor.name));
};

async function expireSilence(bot: Bot & SilencingBot, id: string, removedBy: string): Promise<string> {
  const before = await readSilences(bot);
  if (typeof before === "string") return `The silence was not removed: ${escape(before)}`;
  const silence = (await ourSilences(bot, before)).find((each) => each.id === id);
  if (silence === undefined) {
    bot.observer.refused("stale");
    await storeSilences(bot, before);
    return "This silence has already expired. `/vault silence` lists the others.";
  }
  const why = await bot.silencer.expire(id).then(
    () => undefined,
    (error: unknown) => toFailure(error).message,
  );
  const after = await readSilences(bot);
  const isGone =
    typeof after === "string" ? why === undefined : !after.some((each) => each.id === id && each.state !== "expired");
  if (!isGone)
    return `The silence may still hold; \`/vault silence\` shows it if so. The cause: ${escape(why ?? "Alertmanager still lists it")}`;
  bot.logger.info("removed a silence", { silence: id, by: removedBy });
  await show(bot, { silence, removedBy }, after);
  return `Removed the silence of ${formatMatchers(silence)}.`;
}

/** A string says why Alertmanager gave no list. */
export async function readSilences({ silencer }: SilencingBot): Promise<readonly Silence[] | string> {
  return await silencer.list().catch((error: unknown) => toFailure(error).message);
}

/** The change has happened, so a failing store must not make the person think otherwise. */
async function show(
  bot: SilencingBot,
  notice: Parameters<typeof announce>[1],
  listed: readonly Silence[] | string,
): Promise<void> {
  try {
    await announce(bot, notice);
    if (typeof listed !== "string") await storeSilences(bot, listed);
  } catch (error) {
    bot.logger.error("cannot store a silence for slack", { silence: notice.silence.id, why: toFailure(error).message });
  }
}
