import { findSecret } from "../../lib/secret.ts";
import { shellWord } from "../../lib/shell-word.ts";
import { readInputText } from "../../runbook/input-value.ts";
import { missingInputs, withDefaults } from "../../runbook/request/defaults.ts";
import { describeMistake } from "../../runbook/request/describe-mistake.ts";
import { readRequest, type Candidate, type AvailableRunbooks } from "../../runbook/request/read-request.ts";
import type { Input } from "../../runbook/input-schema.ts";
import { table, type Io } from "../io.ts";

type ChosenRun = { readonly runbook: string; readonly inputs: Readonly<Record<string, string>> };
type Refusal = { readonly why: string; readonly code: "inputs" | "no-such-runbook" };

/** `flags` are repeated in a suggested command, so that a dry run is never copied as a real one. */
type PromptContext = { readonly io: Io; readonly signal: AbortSignal; readonly flags: readonly string[] };

const MAX_MATCHES = 8;
const DECLINED: Refusal = { why: "nothing was started", code: "inputs" };

/**
 * Turns typed words into a run. A guess starts only after a yes, so never in a script. Without an `offer`, the words
 * are taken literally.
 */
export async function chooseRun(
  words: readonly string[],
  offer: AvailableRunbooks | undefined,
  context: PromptContext,
): Promise<ChosenRun | Refusal> {
  const literal = readLiterally(words);
  if (offer === undefined || words.some((word) => findSecret(word) !== undefined)) return literal;
  const request = readRequest(words, offer);
  if (request.kind === "hits") {
    if (request.hits.length === 0) return "why" in literal ? { runbook: words.join(" "), inputs: {} } : literal;
    const hit = await pick(request.hits.slice(0, MAX_MATCHES), request.searched.join(" "), context);
    return "why" in hit ? hit : await confirm(hit, offer, context);
  }
  const [mistake] = request.mistakes;
  if (request.isById && mistake !== undefined) {
    const why = describeMistake(mistake, { quote: (name) => `"${name}"`, escape: (text) => text });
    if ("why" in literal) return { why, code: "inputs" };
    // The run service names the mistake, which a missing cluster would hide.
    return {
      ...literal,
      inputs: withDefaults(request.runbook, { ...request.inputs, ...literal.inputs }, offer.clusters),
    };
  }
  if (request.isExact) return await complete(request, offer, context);
  const answer = await confirm(request, offer, context);
  return "why" in answer && !request.isById ? { ...answer, code: "no-such-runbook" } : answer;
}

function readLiterally([runbook = "", ...assignments]: readonly string[]): ChosenRun | Refusal {
  const inputs: Record<string, string> = {};
  for (const assignment of assignments) {
    const equals = assignment.indexOf("=");
    // A key in base64 ends in "=". Taken for a name, it would lose that, and with it the form by which it is redacted.
    const isKey = equals === assignment.length - 1 && findSecret(assignment) !== undefined;
    if (equals < 1 || isKey) return { why: `"${assignment}" is not name=value`, code: "inputs" };
    inputs[assignment.slice(0, equals)] = assignment.slice(equals + 1);
  }
  return { runbook, inputs };
}

async function pick(
  hits: readonly Candidate[],
  typed: string,
  { io, signal }: PromptContext,
): Promise<Candidate | Refusal> {
  if (!io.interactive) {
    const ids = hits.map(({ runbook }) => `"${runbook.id}"`).join(" or ");
    return { why: `there is no runbook "${typed}"; did you mean ${ids}?`, code: "no-such-runbook" };
  }
  for (const line of table(hits.map(({ runbook }, index) => [`  ${index + 1}`, runbook.id, runbook.title])))
    io.err(line);
  const answer = (await io.ask("Which number? ", signal))?.trim();
  return hits[Number(answer) - 1] ?? hits.find(({ runbook }) => runbook.id === answer) ?? DECLINED;
}

async function confirm(
  found: Candidate,
  offer: AvailableRunbooks,
  context: PromptContext,
): Promise<ChosenRun | Refusal> {
  const { io, signal, flags } = context;
  const ignored = found.mistakes.map((each) => ("word" in each ? `"${each.word}"` : `${each.input} (${each.why})`));
  if (ignored.length > 0) io.err(`Ignored: ${ignored.join(", ")}`);
  const chosen = await complete(found, offer, context);
  if ("why" in chosen) return chosen;
  const given = Object.entries(chosen.inputs).map(([name, value]) => `${name}=${shellWord(value)}`);
  const open = required(found, chosen.inputs).map((name) => `${name}=<${name}>`);
  const command = ["sealwatch run", chosen.runbook, ...given, ...open, ...flags.map(shellWord)].join(" ");
  if (!io.interactive) return { why: `nothing was started; did you mean \`${command}\`?`, code: "inputs" };
  io.err(`${found.runbook.title}:\n  ${command}`);
  return /^y(?:es)?$/iu.test((await io.ask("Start it? [y/N] ", signal))?.trim() ?? "") ? chosen : DECLINED;
}

function required({ runbook }: Candidate, inputs: ChosenRun["inputs"]): readonly string[] {
  return missingInputs(runbook, inputs).filter((name) => runbook.inputs[name]?.default === undefined);
}

/** Adds the only cluster, and asks a person for what is missing. In a script, the run service says what that is. */
async function complete(
  found: Candidate,
  { clusters }: AvailableRunbooks,
  context: PromptContext,
): Promise<ChosenRun | Refusal> {
  const { runbook } = found;
  const inputs = { ...found.inputs };
  const implied = new Map(Object.entries(withDefaults(runbook, inputs, clusters)));
  for (const name of required(found, inputs)) {
    const input = runbook.inputs[name];
    const chosen = clusters.filter((cluster) => Object.values(inputs).includes(cluster.name));
    const among =
      input?.type === "node" ? chosen.flatMap(({ nodes }) => nodes) : input?.type === "cluster" ? clusters : [];
    const value =
      implied.get(name) ??
      (input &&
        (await askFor(
          name,
          input,
          among.map((each) => each.name),
          context,
        )));
    if (value !== undefined) inputs[name] = value;
    else if (context.io.interactive) return { why: `input "${name}" is missing`, code: "inputs" };
  }
  return { runbook: runbook.id, inputs };
}

async function askFor(
  name: string,
  input: Input,
  names: readonly string[],
  { io, signal }: PromptContext,
): Promise<string | undefined> {
  if (!io.interactive) return undefined;
  const options = input.type === "enum" ? input.options : names;
  if (input.description !== undefined) io.err(input.description);
  for (;;) {
    const answer = (await io.ask(`${name}${options.length === 0 ? "" : ` (${options.join(", ")})`}: `, signal))?.trim();
    if (answer === undefined || answer === "") return undefined;
    const reading = readInputText(names.length === 0 ? input : { type: "enum", options: [...names] }, answer);
    if (reading.ok) return answer;
    io.err(`It ${reading.why}`);
  }
}
