import type { types } from "@slack/bolt";
import { covers, type Actor } from "../../people/access/person.ts";
import { searchRunbooks, usualFirst } from "../../runbook/request/search.ts";
import type { Bot } from "../bot.ts";
import { ACTIONS, VIEWS } from "../ids.ts";
import { SuggestBody } from "../payloads.ts";
import { within } from "../timing.ts";
import { MAX_OPTIONS, optionOf } from "./fields.ts";
import { readMetadata } from "./form.ts";
import { filledIn, inputNameOf, nodeGroups, readStartForm } from "./start-form.ts";

export type Suggestions = { readonly options: types.PlainTextOption[] };

/** Time limit for identifying the person, which may call Slack. Slack waits three seconds for the suggestions. */
const IDENTIFY_MS = 1500;

const LONGEST_ID = 75;

/**
 * Suggests runbooks, clusters or nodes while a person types in a search field (`block_suggestion`). Suggests nothing if
 * the person has no role or cannot be identified in time, or if this version does not know the field.
 */
export async function handleSuggestion(bot: Bot, body: unknown): Promise<Suggestions> {
  const read = SuggestBody.safeParse(body);
  if (!read.success || !(await maySee(bot, read.data.user.id))) return { options: [] };
  return { options: optionsFor(bot, read.data).slice(0, MAX_OPTIONS) };
}

async function maySee(bot: Bot, slackId: string): Promise<boolean> {
  const identify = async (): Promise<Actor> => await bot.identify(slackId);
  const actor = identify().catch(() => undefined);
  const inTime = await within(IDENTIFY_MS, actor);
  const isSeen = inTime && covers((await actor)?.role, "viewer");
  if (!isSeen) bot.observer.refused("role");
  return isSeen;
}

function optionsFor(bot: Bot, body: SuggestBody): types.PlainTextOption[] {
  if (body.action_id === ACTIONS.pickRunbook) return runbookOptions(bot, body.value);
  if (body.view?.callback_id !== VIEWS.startRun) return [];
  return namesFor(bot, body.view, body.block_id, body.value).slice(0, MAX_OPTIONS).map(optionOf);
}

/** The option's value is the runbook's id, so a runbook whose id is too long for a value is left out. */
function runbookOptions(bot: Bot, typed: string): types.PlainTextOption[] {
  const runbooks = [...bot.catalog().values()].map(({ runbook }) => runbook);
  // The last word may be unfinished, so a part of a name counts too.
  const containing = usualFirst(runbooks).filter(({ id, title, alerts }) =>
    wordsOf(typed).every((word) => [id, title, ...alerts].join(" ").toLowerCase().includes(word)),
  );
  return [...new Set([...searchRunbooks(runbooks, typed).hits, ...containing])]
    .filter(({ id }) => id.length <= LONGEST_ID)
    .map(({ id, title }) => ({ ...optionOf(`${id}: ${title}`), value: id }));
}

function namesFor(bot: Bot, form: NonNullable<SuggestBody["view"]>, blockId: string, typed: string): readonly string[] {
  const metadata = readMetadata(form.private_metadata);
  const runbook = metadata === undefined ? undefined : bot.catalog().get(metadata.runbook)?.runbook;
  const name = inputNameOf(blockId);
  const input = name === undefined ? undefined : runbook?.inputs[name];
  if (metadata === undefined || runbook === undefined || input === undefined) return [];
  const inputs = { ...metadata.inputs, ...filledIn(readStartForm(runbook, { view: form }, bot.clusters)) };
  const all =
    input.type === "cluster"
      ? bot.clusters.map((cluster) => cluster.name)
      : input.type === "node"
        ? nodeGroups(runbook, inputs, bot.clusters).flatMap(({ names }) => names)
        : [];
  return matchingNames([...new Set(all)], wordsOf(typed));
}

/** The names that contain every word; those that begin with the first word come first. */
function matchingNames(names: readonly string[], words: readonly string[]): readonly string[] {
  const fits = names.filter((name) => name.trim() !== "" && words.every((word) => name.toLowerCase().includes(word)));
  const begins = (name: string): boolean => name.toLowerCase().startsWith(words[0] ?? "");
  return [...fits.filter(begins), ...fits.filter((name) => !begins(name))];
}

function wordsOf(typed: string): readonly string[] {
  return typed
    .toLowerCase()
    .split(/\s+/u)
    .filter((word) => word !== "");
}
