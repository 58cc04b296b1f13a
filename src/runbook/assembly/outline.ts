import { oppositeOf, type SetupTrait } from "../../vocabulary/cluster-setup.ts";
import { isCommandCall } from "../expression/server-commands.ts";
import { splitTemplate } from "../expression/split-template.ts";
import { parseTree, readChain } from "../expression/syntax-tree.ts";
import type { ManualStep } from "../schema.ts";
import type { Summarized } from "../summary-schema.ts";
import type { Entry, Point } from "./written.ts";

export type OutlineCommand = { readonly only?: SetupTrait; readonly run: string };

/** A numbered line of a runbook's page. */
export type Line = {
  /** What the author wrote. Without it, the line shows the title of its step. */
  readonly summary?: string;
  readonly only?: SetupTrait;
  /** The line has a condition that the page cannot describe in words. */
  readonly isConditional?: true;
  /** The line stands for a block or a part, which has no title. */
  readonly isGroup?: true;
  readonly repeats?: true;
  readonly commands: readonly OutlineCommand[];
};

/** `steps` has the paths of the steps that the line covers, except for the steps of its nested `lines`. */
export type OutlineLine = Line & { readonly steps: readonly string[]; readonly lines: readonly OutlineLine[] };

/** The procedure as its author has structured it. It is made at loading, and no run stores it. */
export type Outline = {
  readonly lines: readonly OutlineLine[];
  /** The runbooks that blocks with `onFault` include, by the id of the including step. */
  readonly recoveries: Readonly<Record<string, string>>;
};

export function lineOf(entry: Exclude<Entry, Point>): Line {
  const { summary, byHand, only, when = entry.needs ?? entry.unless } = entry;
  return {
    ...(summary !== undefined && { summary }),
    ...(only !== undefined && { only }),
    ...(summary === undefined && when !== undefined && { isConditional: true }),
    ...(("use" in entry || ("steps" in entry && !("forEach" in entry))) && { isGroup: true }),
    ...("repeat" in entry && { repeats: true }),
    commands: plainCommands(byHand ?? ("manual" in entry ? entry.commands : [])),
  };
}

/**
 * A command is never shown without its condition, and the page can show only the condition `only`. So if any command
 * has another condition, no command is shown.
 */
function plainCommands(commands: ManualStep["commands"]): readonly OutlineCommand[] {
  const plain = commands.map((command, index): OutlineCommand | undefined => {
    if (typeof command === "string") return { run: command };
    if ("else" in command) {
      const above = commands[index - 1];
      const only = typeof above === "object" && "only" in above ? above.only : undefined;
      return only && { only: oppositeOf(only), run: command.else };
    }
    const { run, ...condition } = command;
    const { only, ...others } = { only: undefined, ...condition };
    return Object.keys(others).length > 0 ? undefined : { ...(only !== undefined && { only }), run };
  });
  return plain.every((command) => command !== undefined) ? plain : [];
}

/** Says what is wrong with an entry's `byHand`, which is shown before a run and so cannot compute anything. */
export function checkByHand({ summary, byHand }: Summarized): string | undefined {
  if (byHand === undefined) return undefined;
  if (summary === undefined) return '"byHand" lists the commands below a "summary"; add one';
  const parts = byHand.flatMap((command) => splitTemplate(typeof command === "string" ? command : command.run));
  const isShown = parts.every((part) => {
    const tree = part.kind === "expression" ? parseTree(part.text) : undefined;
    return part.kind === "text" || (tree !== undefined && (isCommandCall(tree) || readChain(tree) !== undefined));
  });
  return isShown ? undefined : 'in "byHand", ${…} takes only a name, or a command such as stopCommand(node)';
}

/** One numbered list of the page, while its steps are expanded. */
type Level = {
  readonly parents: readonly Line[];
  /** One of the parents has a `summary`, so a step gets no line of its own. */
  readonly isSummarized: boolean;
  /** The latest line with a `summary`, which covers the steps up to the next one. */
  covering?: Line;
};

/** `lines` cover the position, the outermost first. Any line that begins there belongs to `level`. */
export type PagePosition = { readonly lines: readonly Line[]; readonly level: Level };

/** The position inside an entry. A block or part without a condition is shown by its steps, unless it `isFolded`. */
export function enter(level: Level, line: Line, isFolded: boolean): PagePosition {
  const { parents, covering, isSummarized } = level;
  const lines = [...parents, line];
  if (line.summary !== undefined) {
    level.covering = line;
    return { lines, level: { parents: lines, isSummarized: true } };
  }
  if (covering !== undefined) return { lines: [...parents, covering], level };
  const isListed = !line.isGroup || isFolded || (line.isConditional ?? line.repeats ?? line.only !== undefined);
  return isListed && !isSummarized ? { lines, level: { parents: lines, isSummarized } } : { lines: parents, level };
}

/**
 * Places the lines of a part's steps at its `use`. A folded part keeps only the lines of steps that a team has added.
 */
export function partLines(
  { lines: outer, level }: PagePosition,
  isFolded: boolean,
): (lines: readonly Line[], isAdded: boolean) => readonly Line[] {
  // A part may be used twice, and lines are told apart by identity.
  const copies = new Map<Line, Line>();
  const copy = (line: Line): Line => copies.get(line) ?? copies.set(line, { ...line }).get(line) ?? line;
  const isCovered = level.isSummarized || level.covering !== undefined;
  return (lines, isAdded) => {
    const written = lines.filter(({ summary }) => !isFolded && (summary !== undefined || !isCovered));
    const kept = isAdded && (isFolded || isCovered) ? lines.slice(-1) : written;
    return kept.length === 0 ? outer : [...level.parents, ...kept.map(copy)];
  };
}

type Covered = {
  readonly step: { readonly id: string };
  readonly lines: readonly Line[];
  readonly inner: readonly Covered[];
};

type Draft = Line & { readonly steps: string[]; readonly lines: Draft[] };

/** Arranges the lines that cover these steps as a tree. */
export function outlineLines(steps: readonly Covered[]): readonly OutlineLine[] {
  const top: Draft = { commands: [], steps: [], lines: [] };
  const drafts = new Map<Line, Draft>();
  const add = ({ step, lines, inner }: Covered, prefix: string): void => {
    let parent = top;
    for (const line of lines) {
      const draft = drafts.get(line) ?? { ...line, steps: [], lines: [] };
      if (!drafts.has(line)) parent.lines.push(draft);
      drafts.set(line, draft);
      parent = draft;
    }
    parent.steps.push(`${prefix}${step.id}`);
    for (const each of inner) add(each, `${prefix}${step.id}.`);
  };
  for (const step of steps) add(step, "");
  return top.lines;
}
