import type { DocumentPath } from "../../lib/document/positions.ts";
import type { Finding } from "../../lib/finding.ts";
import { nearest, suggestion } from "../../lib/nearest.ts";
import { CLOCK } from "../expression/built-ins.ts";
import { expandNames } from "../expression/expand-names.ts";
import { references } from "../expression/syntax-tree.ts";
import { RESERVED_NAMES } from "../expression/types.ts";
import type { Runbook, Step } from "../schema.ts";
import { MAX_STEPS } from "../steps.ts";
import { PART_SUFFIX, type Marks, untilId } from "./marks.ts";
import {
  bracketed,
  findingAt,
  joinConditions,
  type Condition,
  type Origin,
  type AssembledStep,
  type Source,
} from "./origins.ts";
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

export type RunbookFile = Source & { readonly written: WrittenRunbook };
export type ExtensionFile = Source & { readonly extension: Extension };

/** `get` gives undefined for a part that is missing or has findings. */
export type Parts = { readonly names: readonly string[]; readonly get: (name: string) => Runbook | undefined };

/** A runbook of plain steps. Do NOT use it if there are `mistakes`. */
export type AssembledRunbook = Source & {
  readonly runbook: Runbook;
  readonly assembledSteps: readonly AssembledStep[];
  readonly mistakes: readonly Finding[];
};

type Assembly = {
  readonly written: WrittenRunbook;
  readonly parts: Parts;
  readonly extensions: readonly ExtensionFile[];
  readonly points: Set<string>;
  readonly keepsPoints: boolean;
  readonly mistakes: Finding[];
  /** How many steps have come from parts. */
  readonly used: { count: number };
};

type Context = Assembly & Origin & { readonly conditions: readonly Condition[]; readonly marks: Marks };

const NO_PARTS: Parts = { names: [], get: () => undefined };

/**
 * Inlines the steps of blocks, parts and extensions. None of these shows in the path of a step, so a step that moves
 * into one keeps its name for people, tests and stored runs. With `keepsPoints`, a part has placeholders for its
 * points. Never throws.
 */
export function assemble(
  { written, ...source }: RunbookFile,
  parts: Parts = NO_PARTS,
  extensions: readonly ExtensionFile[] = [],
  keepsPoints = false,
): AssembledRunbook {
  const assembly: Assembly = {
    written,
    parts,
    extensions,
    keepsPoints,
    points: new Set(),
    mistakes: [],
    used: { count: 0 },
  };
  const assembledSteps = expandAll(written.steps, { ...assembly, source, at: ["steps"], conditions: [], marks: {} });
  const mistakes = [...assembly.mistakes, ...unknownPoints(assembly), ...clashes(assembledSteps)];
  return {
    ...source,
    runbook: { ...written, steps: assembledSteps.map(({ step }) => step) as Runbook["steps"] },
    assembledSteps,
    mistakes,
  };
}

function refuse(context: Context, rule: string, path: DocumentPath, message: string): readonly never[] {
  context.mistakes.push(findingAt(context, rule, { path, message }));
  return [];
}

function expandAll(entries: readonly Entry[], around: Context): readonly AssembledStep[] {
  return entries.flatMap((entry, index) => {
    const at = [...around.at, index];
    const own = entry.when === undefined ? [] : [{ source: around.source, at: [...at, "when"], text: entry.when }];
    const context = { ...around, at, conditions: [...around.conditions, ...own] };
    if ("forEach" in entry) return [expandLoop(entry, context)];
    if (!("steps" in entry || "use" in entry || "point" in entry)) return [expandStep(entry, context)];
    refuseClock(entry.when, context);
    if ("point" in entry) return expandPoint(entry, context);
    return inPhase("use" in entry ? expandPart(entry, context) : expandBlock(entry, context), entry.phase);
  });
}

function inPhase(expanded: readonly AssembledStep[], phase: string | undefined): readonly AssembledStep[] {
  return expanded.map((each, index) =>
    index > 0 || phase === undefined ? each : { ...each, step: { ...each.step, phase } },
  );
}

function expandStep(step: Step & Marks, { source, at, conditions, marks }: Context): AssembledStep {
  const when = joinConditions(conditions);
  return { source, at, conditions, inner: [], step: { ...step, ...marks, ...(when !== undefined && { when }) } };
}

/** Each step evaluates the condition again, so one that reads the clock could end a block halfway. */
function refuseClock(when: string | undefined, context: Context): void {
  const read = references(expandNames(when ?? "", context.written.names ?? {}).text);
  if (!read.some(({ path: [root] }) => root === "now" || root === CLOCK)) return;
  const message = "a condition of several steps cannot read the clock; use an age that a check has read";
  refuse(context, "block-condition", ["when"], message);
}

function expandLoop(loop: Loop, context: Context): AssembledStep {
  const { stop: _stop, ...step } = loop;
  const inner = expandBlock(loop, { ...context, conditions: [] });
  return { ...expandStep({ ...step, steps: inner.map((each) => each.step) }, context), inner };
}

function marker(id: string, marks: Marks): Step & Marks {
  return { id, say: "-", onFailure: "ask", ...marks };
}

function expandRepeat({ id, repeat, steps }: Block, context: Context): readonly AssembledStep[] {
  const inside = { ...context, at: [...context.at, "steps"] };
  if (repeat === undefined) return expandAll(steps, inside);
  const marks: Marks = { ...context.marks, repeated: true };
  const remembers = Object.keys(repeat.remember ?? {});
  for (const name of remembers.filter((each) => each === "round" || RESERVED_NAMES.has(each)))
    refuse(context, "reserved-name", ["repeat", "remember", name], `"${name}" is reserved; choose another name`);
  const last = marker(untilId(id), { repeat: { ...repeat, block: id } });
  return [
    expandStep(marker(id, { remembers }), { ...context, marks }),
    ...expandAll(steps, { ...inside, marks }),
    expandStep({ ...last, title: "Repeat until done" }, { ...context, marks }),
  ];
}

function expandBlock(block: Block, context: Context): readonly AssembledStep[] {
  const { id, stop } = block;
  const expanded = expandRepeat(block, context);
  if (stop === undefined) return expanded;
  const { when, say, offer, every, ends, title = STOP_TITLES[ends], ...call } = stop;
  if (ends === "run" && say === undefined)
    return refuse(context, "missing-key", ["stop"], 'a stop that ends the run needs "say": why, and what to do now');
  const check: Step & Marks = {
    ...call,
    id: `${id}_stop`,
    title,
    onFailure: "ask",
    expect: `!${bracketed(when)}`,
    ...(say !== undefined && {
      otherwise: { ...(ends === "run" && { finish: "stopped" }), say, ...(offer !== undefined && { offer }) },
    }),
    stops: { steps: expanded.map(({ step }) => step.id), every, ...(ends === "block" && { endsBlock: true }) },
  };
  return [expandStep(check, { ...context, at: [...context.at, "stop"] }), ...expanded];
}

const STOP_TITLES = { run: "Is it safe to go on?", block: "Is this still needed?" };

function expandPart(use: Use, context: Context): readonly AssembledStep[] {
  const { parts, written, used } = context;
  const name = use.use;
  if (!parts.names.includes(name))
    return refuse(context, "unknown-part", ["use"], `there is no part "${name}"${suggestion(name, parts.names)}`);
  const part = parts.get(name);
  if (part === undefined)
    return refuse(
      context,
      "broken-part",
      ["use"],
      `${name}${PART_SUFFIX}.yaml has findings, or uses itself; correct it first`,
    );
  // Parts multiply, so they are counted before they are copied.
  used.count += allEntries(part.steps).length;
  if (used.count > MAX_STEPS)
    return refuse(context, "too-many-steps", ["use"], `the parts have more than ${MAX_STEPS} steps`);
  const cluster = Object.entries(written.inputs).find(([, { type }]) => type === "cluster")?.[0] ?? "cluster";
  const { steps, problems } = usePart(use, part, cluster);
  context.mistakes.push(...problems.map((problem) => findingAt(context, "part-inputs", problem)));
  // A part is explicit only if its own file says so.
  const { explicit: _explicit, ...marks } = context.marks;
  return expandUsed(steps, { ...context, marks }, use.prefix === undefined && marks.addedAt === undefined);
}

/** Replaces the placeholders of a part's points with the steps that are added there. */
function expandUsed(steps: readonly (Step & Marks)[], around: Context, hasPoints: boolean): readonly AssembledStep[] {
  const expanded = steps.map((step) => {
    const { when, placeholderFor: point, repeated } = step;
    const own = when === undefined ? [] : [{ source: around.source, at: around.at, text: when }];
    const context = { ...around, conditions: [...around.conditions, ...own] };
    if (point !== undefined)
      return hasPoints
        ? expandPoint({ point }, { ...context, marks: { ...around.marks, ...(repeated && { repeated }) } })
        : [];
    if (!("forEach" in step)) return [expandStep(step, context)];
    const inner = expandUsed(step.steps, { ...around, conditions: [] }, hasPoints);
    return [{ ...expandStep({ ...step, steps: inner.map((each) => each.step) }, context), inner }];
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

function expandPoint({ point }: Point, context: Context): readonly AssembledStep[] {
  if (context.marks.addedAt !== undefined)
    return refuse(context, "misplaced-point", ["point"], "only a runbook or a part has points, not an extension");
  if (context.points.has(point))
    return refuse(context, "misplaced-point", ["point"], `the point "${point}" is there already`);
  context.points.add(point);
  const steps = context.extensions.flatMap(({ extension: { add, explicit }, ...source }) => {
    const added = (Object.hasOwn(add, point) ? add[point] : undefined) ?? [];
    return expandAll(added, {
      ...context,
      source,
      at: ["add", point],
      marks: { ...context.marks, addedAt: point, ...(explicit && { explicit }) },
    });
  });
  return context.keepsPoints ? [...steps, expandStep(marker(`$${point}`, { placeholderFor: point }), context)] : steps;
}

function unknownPoints({ written: { id }, extensions, points }: Assembly): readonly Finding[] {
  const known =
    points.size === 0 ? "it has none, so include it in a runbook of your own" : `it has ${[...points].join(", ")}`;
  return extensions.flatMap((source) =>
    Object.keys(source.extension.add)
      .filter((point) => !points.has(point))
      .map((point) => {
        const meant = nearest(point, points);
        const message = `cannot add steps to ${id}: there is no point "${point}"; ${known}${meant === undefined ? "" : `; did you mean "${meant}"?`}`;
        return findingAt({ source, at: ["add", point] }, "unknown-point", { path: [], on: "key", message });
      }),
  );
}

/** The rule duplicate-step-id blames the later step, which may be in a file that the author cannot change. */
function clashes(expanded: readonly AssembledStep[]): readonly Finding[] {
  const all = flatten(expanded);
  return all.flatMap((each, index) => {
    const { id, part } = each.step;
    const isTaken = (other: AssembledStep, at: number): boolean =>
      other.step.id === id && (rankOf(other) - rankOf(each) || at - index) < 0;
    if (rankOf(each) === 0 || !all.some(isTaken)) return [];
    const advice = part === undefined ? "choose another" : 'rename the step of the part with "ids" or "prefix"';
    const message = `another step has the id "${id}" already; ${advice}`;
    return [findingAt(each, "duplicate-step-id", { path: ["id"], message })];
  });
}

/** Of two steps with one id, the one of higher rank must give way. */
function rankOf({ step: { part, addedAt } }: AssembledStep): number {
  return (addedAt === undefined ? 0 : 2) + (part === undefined ? 0 : 1);
}

function flatten(expanded: readonly AssembledStep[]): readonly AssembledStep[] {
  return expanded.flatMap((each) => [each, ...flatten(each.inner)]);
}
