import { suggestion } from "../../lib/nearest.ts";
import { CLOCK } from "../expression/built-ins.ts";
import { expandNames } from "../expression/expand-names.ts";
import { references } from "../expression/syntax-tree.ts";
import type { Runbook, Step } from "../schema.ts";
import { MAX_STEPS } from "../steps.ts";
import { expandRepeat, withStops, type Body } from "./blocks.ts";
import { below, marker, placeStep, refuse, type Context } from "./context.ts";
import { ownerOf, PART_SUFFIX, RECOVERY, type Marks } from "./marks.ts";
import { expandOnFault } from "./on-fault.ts";
import { findingAt, type AssembledStep, type Source } from "./origins.ts";
import { checkByHand, enter, lineOf, partLines } from "./outline.ts";
import { conditionsOf, lowerTexts } from "./plain-conditions.ts";
import type { RunbookFile } from "./sections.ts";
import { usePart } from "./use-part.ts";
import {
  allEntries,
  type Block,
  type Entry,
  type Extension,
  type Loop,
  type Point,
  type Use,
  type WrittenRunbook,
} from "./written.ts";

export type ExtensionFile = Source & { readonly extension: Extension };

/** A part, with placeholders for its points. */
export type AssembledPart = { readonly runbook: Runbook; readonly assembledSteps: readonly AssembledStep[] };

/** `get` and `section` give undefined for a file that is missing or has findings. */
export type Parts = {
  readonly names: readonly string[];
  readonly get: (name: string) => AssembledPart | undefined;
  readonly section: (name: string) => RunbookFile | undefined;
};

/** What all entries of one runbook share. Expanding them fills the sets and records. */
export type Assembly = {
  readonly written: WrittenRunbook;
  readonly parts: Parts;
  readonly extensions: readonly ExtensionFile[];
  readonly keepsPoints: boolean;
  readonly points: Set<string>;
  readonly sections: Set<string>;
  /** The names that blocks with `onFault` provide. */
  readonly generated: Record<string, string>;
  /** How many steps have come from parts. */
  readonly used: { count: number };
};

export function expandAll(entries: readonly Entry[], around: Context, assembly: Assembly): readonly AssembledStep[] {
  return entries.flatMap((entry, index) => {
    const position = { ...around, at: [...around.at, index] };
    const context = { ...position, conditions: [...around.conditions, ...conditionsOf(entry, position)] };
    if ("point" in entry || "use" in entry || ("steps" in entry && !("forEach" in entry))) refuseClock(entry, context);
    if ("point" in entry) return expandPoint(entry.point, context, assembly);
    const mistake = checkByHand(entry);
    if (mistake !== undefined) refuse(context, "by-hand", ["byHand"], mistake);
    const page = enter(around.level, lineOf(entry), isSharedRecovery(entry, assembly));
    return expandEntry(entry, { ...context, ...page }, assembly);
  });
}

/**
 * Whether the entry uses the shared recovery loop. Every runbook's page shows that loop as one line, except the page of
 * the recovery runbook itself.
 */
function isSharedRecovery(entry: Entry, { written }: Assembly): boolean {
  return "use" in entry && entry.use === RECOVERY.part && written.id !== RECOVERY.runbook;
}

function expandEntry(entry: Exclude<Entry, Point>, context: Context, assembly: Assembly): readonly AssembledStep[] {
  if ("forEach" in entry) return [expandLoop(entry, context, assembly)];
  if ("steps" in entry) return inPhase(expandBlock(entry, entry.id, context, assembly), entry.phase);
  if ("use" in entry) return inPhase(expandUse(entry, context, assembly), entry.phase);
  return [placeStep(plainStep(entry, context), context)];
}

/** A step without the keys that only its file has. Its conditions are in `context`. */
export function plainStep<T extends Step>(step: T, context: Context): T {
  const { summary: _summary, byHand: _byHand, only: _only, needs: _needs, unless: _unless, ...rest } = step;
  return lowerTexts(rest as T, context);
}

function inPhase(expanded: readonly AssembledStep[], phase: string | undefined): readonly AssembledStep[] {
  return expanded.map((each, index) =>
    index > 0 || phase === undefined ? each : { ...each, step: { ...each.step, phase } },
  );
}

/** Each step evaluates the condition again, so one that reads the clock could end a block halfway. */
function refuseClock({ when = "" }: Entry, context: Context): void {
  const read = references(expandNames(when, context.names).text);
  if (!read.some(({ path: [root] }) => root === "now" || root === CLOCK)) return;
  const message = "a condition of several steps cannot read the clock; use an age that a check has read";
  refuse(context, "block-condition", ["when"], message);
}

function expandLoop(loop: Loop, context: Context, assembly: Assembly): AssembledStep {
  const { stop: _stop, onFault: _onFault, ...step } = loop;
  const inside = { ...context, conditions: [], earlier: [...context.earlier] };
  const inner = expandBlock(loop, `${loop.id}_attempt`, inside, assembly);
  return { ...placeStep(plainStep({ ...step, steps: inner.map((each) => each.step) }, context), context), inner };
}

/**
 * `markerId` is the id of the block's `repeat` marker. In a loop it differs from the block's id, because the loop's own
 * step has that id.
 */
function expandBlock(block: Block, markerId: string, context: Context, assembly: Assembly): readonly AssembledStep[] {
  const { id, repeat, onFault } = block;
  const watchId = `${id}_${block.stop === undefined ? "stop" : "fault"}`;
  const steps: Body = (around) => expandAll(block.steps, below(around, "steps"), assembly);
  const rounds: Body = (around) =>
    onFault === undefined
      ? expandRepeat(markerId, repeat, steps, around)
      : expandOnFault({ id, marker: markerId, watchId, onFault, repeat }, steps, around, assembly.generated);
  return withStops(block, rounds, context);
}

function expandUse(use: Use, context: Context, assembly: Assembly): readonly AssembledStep[] {
  const { parts, used } = assembly;
  const name = use.use;
  if (!parts.names.includes(name))
    return refuse(context, "unknown-part", ["use"], `there is no part "${name}"${suggestion(name, parts.names)}`);
  const part = ownerOf(name) === undefined ? parts.get(name) : parts.section(name);
  if (part === undefined) {
    const message = `${name}${PART_SUFFIX}.yaml has findings, or uses itself; correct it first`;
    return refuse(context, "broken-part", ["use"], message);
  }
  // Nested parts multiply the number of steps, so count the steps before copying them.
  used.count += allEntries(("written" in part ? part.written : part.runbook).steps).length;
  if (used.count > MAX_STEPS)
    return refuse(context, "too-many-steps", ["use"], `the parts have more than ${MAX_STEPS} steps`);
  return "written" in part ? expandSection(use, part, context, assembly) : expandPart(use, part, context, assembly);
}

/** The steps of a section count as written in place of its `use`. */
function expandSection(use: Use, source: RunbookFile, context: Context, assembly: Assembly): readonly AssembledStep[] {
  if (Object.keys(use.with).length > 0 || use.ids !== undefined || use.prefix !== undefined)
    return refuse(
      context,
      "part-inputs",
      ["use"],
      'a section reads its runbook, so it takes no "with", "ids" or "prefix"',
    );
  if (assembly.sections.has(use.use) || context.marks.addedAt !== undefined)
    return refuse(context, "broken-part", ["use"], `only its runbook can use the section "${use.use}", and only once`);
  assembly.sections.add(use.use);
  return expandAll(source.written.steps, { ...context, source, at: ["steps"] }, assembly);
}

function expandPart(use: Use, part: AssembledPart, context: Context, assembly: Assembly): readonly AssembledStep[] {
  const { inputs } = assembly.written;
  const cluster = Object.entries(inputs).find(([, { type }]) => type === "cluster")?.[0] ?? "cluster";
  const { steps, problems } = usePart(use, part.runbook, cluster);
  context.mistakes.push(...problems.map((problem) => findingAt(context, "part-inputs", problem)));
  // A part is explicit only if its own file says so.
  const { explicit: _explicit, ...marks } = context.marks;
  const isFolded = use.summary !== undefined || isSharedRecovery(use, assembly);
  const usage = {
    hasPoints: use.prefix === undefined && marks.addedAt === undefined,
    linesOf: partLines(context, isFolded),
  };
  return expandUsed(steps, part.assembledSteps, { ...context, marks }, { ...assembly, ...usage });
}

type Usage = Assembly & { readonly hasPoints: boolean; readonly linesOf: ReturnType<typeof partLines> };

/** Replaces the placeholders of a part's points with the steps that are added there. */
function expandUsed(
  steps: readonly (Step & Marks)[],
  originals: readonly AssembledStep[],
  around: Context,
  usage: Usage,
): readonly AssembledStep[] {
  const expanded = steps.map((step, index) => {
    const { when, placeholderFor: point, repeated } = step;
    const original = originals[index];
    const own = when === undefined ? [] : [{ source: around.source, at: around.at, text: when }];
    const lines = original === undefined ? around.lines : usage.linesOf(original.lines, step.addedAt !== undefined);
    const context = { ...around, conditions: [...around.conditions, ...own], lines };
    if (point !== undefined)
      return usage.hasPoints
        ? expandPoint(point, { ...context, marks: { ...around.marks, ...(repeated && { repeated }) } }, usage)
        : [];
    if (!("forEach" in step)) return [placeStep(step, context)];
    const inside = { ...around, conditions: [], earlier: [...around.earlier] };
    const inner = expandUsed(step.steps, original?.inner ?? [], inside, usage);
    return [{ ...placeStep({ ...step, steps: inner.map((each) => each.step) }, context), inner }];
  });
  const ids = new Map(steps.map(({ id }, index) => [id, expanded[index]?.map(({ step }) => step.id)]));
  return expanded.flat().map((each) => {
    const { stops } = each.step;
    if (stops === undefined) return each;
    return {
      ...each,
      step: { ...each.step, stops: { ...stops, steps: stops.steps.flatMap((id) => ids.get(id) ?? id) } },
    };
  });
}

function expandPoint(point: string, context: Context, assembly: Assembly): readonly AssembledStep[] {
  if (context.marks.addedAt !== undefined)
    return refuse(context, "misplaced-point", ["point"], "only a runbook or a part has points, not an extension");
  if (assembly.points.has(point))
    return refuse(context, "misplaced-point", ["point"], `the point "${point}" is there already`);
  assembly.points.add(point);
  const steps = assembly.extensions.flatMap(({ extension: { add, explicit }, ...source }) => {
    const added = (Object.hasOwn(add, point) ? add[point] : undefined) ?? [];
    const marks = { ...context.marks, addedAt: point, ...(explicit && { explicit }) };
    const level = { parents: context.level.parents, isSummarized: false };
    return expandAll(added, { ...context, source, at: ["add", point], marks, level }, assembly);
  });
  return assembly.keepsPoints ? [...steps, placeStep(marker(`$${point}`, { placeholderFor: point }), context)] : steps;
}
