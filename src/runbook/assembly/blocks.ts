import { RESERVED_NAMES } from "../expression/types.ts";
import type { Step } from "../schema.ts";
import { marker, placeStep, refuse, type Context } from "./context.ts";
import { untilId, type Marks } from "./marks.ts";
import { bracketed, type AssembledStep } from "./origins.ts";
import { lowerTexts } from "./plain-conditions.ts";
import type { Block, Repeat, Stop } from "./written.ts";

/** Expands the steps inside a block. */
export type Body = (context: Context) => readonly AssembledStep[];

/** The check that reports a fault, and whether a recovery is needed. */
export const FAULT_CHECK = "cluster.next-step";

export function expandRepeat(
  id: string,
  repeat: Repeat | undefined,
  body: Body,
  context: Context,
): readonly AssembledStep[] {
  if (repeat === undefined) return body(context);
  const inside = { ...context, marks: { ...context.marks, repeated: true as const } };
  const remembers = Object.keys(repeat.remember ?? {});
  for (const name of remembers.filter((each) => each === "round" || RESERVED_NAMES.has(each)))
    refuse(context, "reserved-name", ["repeat", "remember", name], `"${name}" is reserved; choose another name`);
  const last = marker(untilId(id), { repeat: { ...repeat, block: id } });
  return [
    placeStep(marker(id, { remembers }), inside),
    ...body(inside),
    placeStep({ ...last, title: "Repeat until done" }, inside),
  ];
}

const STOP_TITLES = {
  run: "Is it safe to go on?",
  block: "Is this still needed?",
  fault: "Has a fault appeared?",
};

/** Puts the check of a `stop` before the steps that the stop covers. `context` is the context of the `stop`. */
export function expandStop(
  id: string,
  stop: Stop,
  body: () => readonly AssembledStep[],
  context: Context,
): readonly AssembledStep[] {
  const check = stopCheck(id, lowerTexts(stop, context), context);
  const expanded = body();
  if (check === undefined) return [];
  const stops = { steps: expanded.map(({ step }) => step.id), ...check.stops };
  return [placeStep({ ...check, stops }, context), ...expanded];
}

type StopCheck = Step & Omit<Marks, "stops"> & { readonly stops: Omit<NonNullable<Marks["stops"]>, "steps"> };

function stopCheck(id: string, stop: Stop, context: Context): StopCheck | undefined {
  const isOfFault = stop.check === undefined;
  const ends = stop.ends ?? (isOfFault ? "fault" : "run");
  const { when, offer, every, title = STOP_TITLES[ends], say = isOfFault ? context.faultText : undefined } = stop;
  const mistake = missingKey(stop, context);
  if (mistake !== undefined) return refuse(context, "missing-key", [], mistake)[0];
  return {
    check: stop.check ?? FAULT_CHECK,
    with: stop.with,
    id,
    title,
    onFailure: "ask",
    expect: `!${bracketed(when)}`,
    ...(say !== undefined && {
      otherwise: { ...(ends === "run" && { finish: "stopped" }), say, ...(offer !== undefined && { offer }) },
    }),
    stops: { every, ...(ends !== "run" && { endsBlock: true }) },
    ...(ends === "fault" && { reportsFault: true }),
  };
}

function missingKey({ check, ends = "run", say }: Stop, { faultText }: Context): string | undefined {
  if (check === undefined)
    return faultText === undefined ? 'a stop needs "check", unless it is inside a block with "onFault"' : undefined;
  return ends === "run" && say === undefined
    ? 'a stop that ends the run needs "say": why, and what to do now'
    : undefined;
}

/** If a block has several stops, each stop also covers the checks of the later stops. */
export function withStops({ id, stop }: Block, body: Body, context: Context): readonly AssembledStep[] {
  const all = Array.isArray(stop)
    ? stop.map((each, index) => ({ each, id: each.id, at: [...context.at, "stop", index] }))
    : [{ each: stop, id, at: [...context.at, "stop"] }];
  const expand = ([first, ...rest]: typeof all): readonly AssembledStep[] =>
    first?.each === undefined
      ? body(context)
      : expandStop(`${first.id}_stop`, first.each, () => expand(rest), { ...context, at: first.at });
  return expand(all);
}
