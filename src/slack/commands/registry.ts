import { isTypo } from "../../lib/nearest.ts";
import { findSecret } from "../../lib/secret.ts";
import { covers, type Actor } from "../../people/access/person.ts";
import { needsRole } from "../actions/button.ts";
import { openStartForm, type FormRequester } from "../actions/start-run.ts";
import type { Bot } from "../bot.ts";
import { textContent, section, type Content } from "../render/content.ts";
import { secretRefusal } from "../secrets.ts";
import { backup } from "./backup.ts";
import { changes } from "./changes.ts";
import { helpContent, whoami } from "./help.ts";
import { incidents } from "./incidents.ts";
import { leases } from "./leases.ts";
import { runs } from "./list-runs.ts";
import { readWords } from "./read-words.ts";
import { run } from "./run.ts";
import { guessedRunbook, requestOf, runbook } from "./runbook.ts";
import { silence } from "./silence.ts";
import { status } from "./status.ts";
import { didYouMean, quoteArgument, type Subcommand, type SubcommandRequest } from "./subcommand.ts";
import { why as whyCommand } from "./why.ts";

const help: Subcommand = {
  usage: "help",
  summary: "this list",
  open: true,
  handle: async (_bot, { actor }) => await Promise.resolve(helpContent(SUBCOMMANDS, actor)),
};

const SUBCOMMANDS: Readonly<Record<string, Subcommand>> = {
  status,
  why: whyCommand,
  incidents,
  changes,
  runbook,
  runs,
  run,
  backup,
  leases,
  silence,
  whoami,
  help,
};

/** Alternative names that people type, on a phone or out of habit. */
const ALIASES: Readonly<Record<string, string>> = {
  runbooks: "runbook",
  incident: "incidents",
  postmortem: "incidents",
  "post-mortem": "incidents",
  backups: "backup",
  lease: "leases",
  silences: "silence",
  "?": "help",
};

/** `identify` may call Slack, so open any form first. */
type SlashRequester = FormRequester & { readonly identify: () => Promise<Actor> };

/** Handles `/vault <text>`, after checking for secrets and for the role. Returns undefined if a form was opened. */
export async function handleSlashCommand(
  bot: Bot,
  text: string,
  requester: SlashRequester,
): Promise<Content | undefined> {
  const all = readWords(text);
  const secret = findSecret(text) ?? findSecret(all.join(" "));
  if (secret !== undefined) {
    bot.observer.refused("secret");
    return textContent(secretRefusal(secret));
  }
  const [typedName = "help", ...rest] = all;
  const guessed = runbookArguments(bot, typedName, rest);
  const found = guessed === undefined ? find(typedName) : guessedRunbook;
  const words = guessed ?? rest;
  if (found === undefined) return unknownSubcommand(typedName, await requester.identify());
  const form = found.formFor?.(bot, words);
  if (form !== undefined) {
    const why = await openStartForm(bot, requester, form);
    return why === undefined ? undefined : textContent(`${why} ${WITHOUT_FORM}`);
  }
  if (found.ownForm !== undefined && words.length > 0) {
    const why = await found.ownForm(bot, requester, words);
    return why === undefined ? undefined : textContent(why);
  }
  return await handleWithRoleCheck(bot, found, { actor: await requester.identify(), words });
}

async function handleWithRoleCheck(bot: Bot, found: Subcommand, { actor, words }: SubcommandRequest): Promise<Content> {
  if (found.open || covers(actor.role, "viewer")) return await found.handle(bot, { actor, words });
  bot.observer.refused("role");
  return textContent(needsRole("viewer", `use \`/vault ${found.usage.split(" ")[0] ?? ""}\``));
}

const WITHOUT_FORM =
  "A command that gives every input needs no form: `/vault runbook <id> [cluster] [node] [input=value …]`.";

function find(typedName: string): Subcommand | undefined {
  const lower = typedName.toLowerCase();
  const name = Object.hasOwn(ALIASES, lower) ? ALIASES[lower] : lower;
  return name !== undefined && Object.hasOwn(SUBCOMMANDS, name) ? SUBCOMMANDS[name] : undefined;
}

/** Recognises a question such as "why is prod so slow?", whose words are not the name of a caller. */
const QUESTION = /^(?:is|are|was|were|do|does|did|has|have|can|ca|wo|no)(?:n?['’]?t|not)? /iu;

/** The arguments that request a runbook in `seal prod`, `runbok upgrade`, `run sealed-node` or `lease explosion`. */
function runbookArguments(bot: Bot, name: string, rest: readonly string[]): readonly string[] | undefined {
  const found = find(name);
  const all = [name, ...rest];
  if (found === run) return isRunbook(bot, rest) ? rest : undefined;
  if (found === backup || found === leases || found === help) {
    const request = requestOf(bot, all);
    const isPhrase = request.kind === "one" && request.mistakes.length === 0;
    return isPhrase && request.searched.some((word) => word !== name) ? all : undefined;
  }
  const isQuestion = found === whyCommand && QUESTION.test(rest.join(" "));
  return found === undefined || isQuestion ? argumentsWithoutSubcommand(bot, name, rest) : undefined;
}

/**
 * A run's id may contain its runbook's id, but it also has a number or a prefix. Such a word must match a runbook
 * exactly.
 */
function isRunbook(bot: Bot, words: readonly string[]): boolean {
  const [first = ""] = words;
  if (words.length === 1 && /^run-|[\d/]/iu.test(first)) return bot.catalog().has(first);
  return requestOf(bot, words).kind === "one";
}

function argumentsWithoutSubcommand(bot: Bot, name: string, rest: readonly string[]): readonly string[] | undefined {
  const lower = name.toLowerCase();
  if (isTypo(lower, "runbook") || ["start", "playbook", "rb"].includes(lower)) return rest;
  if (Object.keys(SUBCOMMANDS).some((known) => known !== lower && isTypo(lower, known))) return undefined;
  const request = requestOf(bot, [name, ...rest]);
  return request.kind === "one" || request.hits.length > 0 ? [name, ...rest] : undefined;
}

function unknownSubcommand(name: string, actor: Actor): Content {
  const text = `There is no ${quoteArgument(name)}.${hint(name)}`;
  return { text, blocks: [section(text), ...helpContent(SUBCOMMANDS, actor).blocks] };
}

function hint(name: string): string {
  const known = Object.keys(SUBCOMMANDS);
  return didYouMean(name, known)
    .replaceAll("`", "")
    .replace(/mean (\S+)\?/u, "mean `/vault $1`?");
}
