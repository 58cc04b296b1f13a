import { appliesTo, type ClusterSetup, type SetupTrait } from "../../vocabulary/cluster-setup.ts";
import { shellWord } from "../../lib/shell-word.ts";
import { needsKeyHolders, PACKAGES, type Site } from "../../vocabulary/site.ts";
import { marksOf, RECOVERY } from "../../runbook/assembly/marks.ts";
import { mayBeIrreversible } from "../../runbook/remedy.ts";
import type { Outline, OutlineLine } from "../../runbook/assembly/outline.ts";
import type { Chain } from "../../runbook/expression/describe-expression.ts";
import { previewTemplate } from "../../runbook/expression/preview-template.ts";
import type { Step } from "../../runbook/schema.ts";
import { calledBy } from "../../runbook/scope.ts";
import { allSteps, type RunbookWithIncludes } from "../../runbook/steps.ts";
import { sentencesOf } from "../../runbook/text.ts";
import type { Summaries } from "../engine/flow-text.ts";
import { approvalsFor, describeChanges, hostCallsIn, type Changes } from "./changes.ts";

/** A runbook as an engineer would write it down. Its strings have the formatting of a runbook's texts. */
export type Procedure = {
  readonly steps: readonly ProcedureStep[];
  /** The runbooks that recover the cluster if it fails on the way. */
  readonly onFault: readonly string[];
  readonly changes: Changes;
};

export type ProcedureStep = {
  readonly text: string;
  /** Who does it, such as "you" or "sealwatch after 1 approval". Empty for a step that only reads. */
  readonly who: string;
  /** The runbooks that have its details. */
  readonly runbooks: readonly string[];
  /** `label` says to which clusters a group applies, such as "On Kubernetes". */
  readonly commands: readonly { readonly label?: string; readonly lines: readonly string[] }[];
  readonly steps: readonly ProcedureStep[];
};

/** What is known about the cluster that the reader has in mind. */
export type Known = {
  readonly inputs?: Readonly<Record<string, string>>;
  readonly setup?: ClusterSetup | undefined;
  readonly site?: Site | undefined;
};

type Book = RunbookWithIncludes & { readonly outline: Outline };

type Context = Known & { readonly book: Book; readonly summaries: Summaries; readonly steps: readonly PathStep[] };

/** `isRecovery`: the step belongs to the shared recovery, or to the runbook of an `onFault`. */
export type PathStep = { readonly path: string; readonly step: Step; readonly isRecovery: boolean };

export function procedureOf(book: Book, summaries: Summaries, known: Known = {}): Procedure {
  const steps = withRecoveryMarked(book);
  const context = { ...known, book, summaries, steps };
  return {
    steps: describeLines(book.outline.lines, context),
    onFault: [...new Set(Object.values(book.outline.recoveries))],
    changes: describeChanges(steps, { ...summaries, hostCalls: known.site?.calls }),
  };
}

function withRecoveryMarked(book: Book): readonly PathStep[] {
  const recoveries: string[] = [];
  return allSteps(book).map(({ path, step }) => {
    const isShared = marksOf(step).part === RECOVERY.part || ("include" in step && step.include === RECOVERY.runbook);
    const isOwn = book.runbook.id === RECOVERY.runbook || marksOf(step).addedAt !== undefined;
    if ((isShared && !isOwn) || Object.hasOwn(book.outline.recoveries, step.id)) recoveries.push(path);
    return { path, step, isRecovery: recoveries.some((each) => path === each || path.startsWith(`${each}.`)) };
  });
}

const LABELS: Readonly<Record<SetupTrait, string>> = {
  shamir: "With a Shamir seal",
  "auto-unseal": "With auto-unseal",
  hosts: "On hosts",
  kubernetes: "On Kubernetes",
  vault: "On HashiCorp Vault",
  openbao: "On OpenBao",
};

const FOR_ALL = "In any case";

/** A block without a `summary` gets no line of its own if lines inside it have summaries. */
function describeLines(lines: readonly OutlineLine[], context: Context): readonly ProcedureStep[] {
  return lines.flatMap((line) =>
    line.isGroup && line.summary === undefined && line.lines.some(({ summary }) => summary !== undefined)
      ? describeLines(line.lines, context)
      : [describeLine(line, context)],
  );
}

function describeLine(line: OutlineLine, context: Context): ProcedureStep {
  const { recoveries } = context.book.outline;
  const own = context.steps.filter(
    ({ path, step }) => line.steps.includes(path) && !Object.hasOwn(recoveries, step.id),
  );
  const work = own.flatMap((each) => [each, ...includedBy(each, context)]).filter(({ step }) => isWork(step));
  const commands = commandsOf(line, context);
  const hasKeyHolders = needsKeyHolders(commands.flatMap(({ lines }) => lines));
  return {
    text: line.summary ?? derivedText(line, own, context),
    who: whoDoes(work, hasKeyHolders, context),
    runbooks: [...new Set(own.flatMap((each) => linkOf(each, context)))],
    commands,
    steps: describeLines(line.lines, context),
  };
}

function includedBy({ path, step }: PathStep, { steps }: Context): readonly PathStep[] {
  return "include" in step ? steps.filter((each) => each.path.startsWith(`${path}.`)) : [];
}

function isWork(step: Step): boolean {
  return "manual" in step || "ask" in step || "do" in step;
}

/** An included runbook that only reads needs no link. */
function linkOf(each: PathStep, context: Context): readonly string[] {
  const { step, isRecovery } = each;
  if (!("include" in step)) return isRecovery ? [RECOVERY.runbook] : [];
  return includedBy(each, context).some((inner) => isWork(inner.step)) ? [step.include] : [];
}

function whoDoes(work: readonly PathStep[], hasKeyHolders: boolean, { summaries, site }: Context): string {
  const sources = { ...summaries, hostCalls: site?.calls };
  const isCall = (step: Step): boolean => "do" in step || ("manual" in step && hostCallsIn(step, sources).length > 0);
  const own = work.filter(({ isRecovery }) => !isRecovery);
  const approvals = approvalsFor(own, sources);
  const people = [
    ...(work.some(({ step }) => !isCall(step)) ? ["you"] : []),
    ...(own.some(({ step }) => !isCall(step) && isPointOfNoReturn(step)) ? ["a second person"] : []),
    ...(hasKeyHolders ? ["the key holders"] : []),
  ];
  const parties = [new Intl.ListFormat("en-GB").format(people), approvals && `sealwatch after ${approvals}`];
  return parties.filter((party) => party !== "").join(", and ");
}

/** A loss that is only an expression is empty in most runs, so it does not count. */
function isPointOfNoReturn(step: Step): boolean {
  const remedy = "manual" in step ? step.remedy : undefined;
  return remedy !== undefined && mayBeIrreversible(remedy) && !/^\$\{[^}]*\}$/u.test(remedy.irreversible || "");
}

/**
 * The line of a step without a `summary`: its condition, as far as that can be described, its title and its
 * instruction.
 */
function derivedText(line: OutlineLine, own: readonly PathStep[], context: Context): string {
  const { only, isConditional, isGroup, repeats } = line;
  const where = only === undefined ? "" : LABELS[only];
  const condition = isConditional ? `${where && `${where}, `}${where ? "only" : "Only"} in some cases` : where;
  const [first] = own;
  const isRecovery = isGroup && first?.isRecovery === true;
  const what = isRecovery ? "Recover the cluster." : repeats ? "Repeat until it is done:" : "";
  const text = isGroup || first === undefined ? what : describeStep(first.step, context);
  return [condition && `${condition}:`, text].join(" ").trim();
}

function describeStep(step: Step, context: Context): string {
  const said = "manual" in step ? step.manual : "ask" in step ? step.ask : "say" in step ? step.say : [];
  const sentences = sentencesOf(said).flatMap(({ keyword, template }) => (keyword === undefined ? [template] : []));
  const title = step.title ?? (sentences.length > 0 ? "" : defaultTitle(step, context));
  return preview([title.replace(/(?<=[^.?!:])$/u, "."), ...sentences].join(" "), context)
    .replaceAll(/\s+/gu, " ")
    .trim();
}

function defaultTitle(step: Step, { book, summaries: { checks, actions } }: Context): string {
  if ("include" in step) return book.included[step.include]?.title ?? step.include;
  if ("forEach" in step) return `For each ${step.as}:`;
  const name = calledBy(step)?.name ?? "";
  const summary = (checks.get(name) ?? actions.get(name))?.summary.trim() ?? step.id.replaceAll("_", " ");
  return "wait" in step ? `Wait until this check passes: ${summary}` : summary;
}

/** Commands for another kind of cluster are left out, and those for this kind need no label. */
function commandsOf({ commands }: OutlineLine, context: Context): ProcedureStep["commands"] {
  const { setup = {}, inputs = {} } = context;
  const quoted = Object.fromEntries(Object.entries(inputs).map(([name, value]) => [name, shellWord(value)]));
  const groups: { label?: string; lines: string[] }[] = [];
  for (const { only, run } of commands.filter((command) => appliesTo(setup, command.only))) {
    const isForAll = only === undefined || Object.values(setup).includes(only);
    const label = isForAll ? groups.find((group) => group.label !== undefined) && FOR_ALL : LABELS[only];
    const lines = preview(run, { ...context, inputs: quoted }, placeholderOf)
      .trim()
      .split("\n");
    const last = groups.at(-1);
    if (last !== undefined && last.label === label) last.lines.push(...lines);
    else groups.push({ ...(label !== undefined && { label }), lines });
  }
  return groups;
}

/** Unknown values in a command are shown in capitals, as in the commands that a run prints. */
function placeholderOf(chain: Chain): string | undefined {
  return chain.at(chain.at(-1) === "answer" ? -2 : -1)?.toUpperCase();
}

function preview(template: string, { inputs = {}, setup, site }: Context, unknown?: typeof placeholderOf): string {
  const product = setup?.product ?? "vault";
  const builtIn = new Map<string, string>([
    ["program", PACKAGES[product].binary],
    ["service", PACKAGES[product].service],
  ]);
  return previewTemplate(template, {
    known: (chain) => {
      const [root = "", name = ""] = chain;
      return (root === "inputs" && Object.hasOwn(inputs, name) ? inputs[name] : builtIn.get(root)) ?? unknown?.(chain);
    },
    commands: { product, site },
  });
}
