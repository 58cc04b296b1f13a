import type { Names } from "../expression/expand-names.ts";
import { expandRepeat, expandStop, FAULT_CHECK, type Body } from "./blocks.ts";
import { below, placeStep, refuse, type Context } from "./context.ts";
import { bracketed, joinConditions, type AssembledStep, type Condition } from "./origins.ts";
import { lowerTexts } from "./plain-conditions.ts";
import type { OnFault, Repeat } from "./written.ts";

/** A node that is still starting or catching up is no fault. */
const IS_FAULT = 'result.leader == "" || !(result.kind in ["done", "wait"])';

const FAULT_TEXT = "${result.summary} The run continues when the cluster has recovered.";

const WATCH_EVERY_MS = 5000;
const MAX_ROUNDS = 20;

/**
 * `id` is the block's id, `marker` is the id of its `repeat`, and `watchId` is the id of the `stop` that watches it.
 */
type Handler = {
  readonly id: string;
  readonly marker: string;
  readonly watchId: string;
  readonly onFault: OnFault;
  readonly repeat: Repeat | undefined;
};

/**
 * Expands a block with `onFault` into steps that the engine knows: a `repeat` around a `stop` that ends the block, a
 * check of the cluster, and the recovery. Adds the name `<id>_interrupted` to `generated`.
 */
export function expandOnFault(
  { id, marker, watchId, onFault, repeat }: Handler,
  body: Body,
  context: Context,
  generated: Record<string, string>,
): readonly AssembledStep[] {
  const { say = context.faultText ?? FAULT_TEXT } = lowerTexts(onFault, below(context, "onFault"));
  const round: Body = (around) => {
    const recover = (): readonly AssembledStep[] => recovery(id, onFault, below(around, "onFault"));
    const before = onFault.first === true ? recover() : [];
    const steps = watched(watchId, onFault, body, { ...around, faultText: say });
    const stops = steps.filter(({ step }) => step.reportsFault);
    generated[interruptedName(id)] = stops.map(({ step }) => hasStopped(step.id)).join(" || ") || "false";
    if (stops.length === 0) refuseUnwatched(around);
    return [...before, ...skipAfterFaults(steps), ...(onFault.first === true ? [] : recover())];
  };
  return expandRepeat(marker, onFault.then === "repeat" ? untilUninterrupted(id, repeat) : repeat, round, context);
}

function refuseUnwatched(context: Context): void {
  const message = 'with "watch: false", no fault is noticed; give a block inside it a "stop" with "ends: fault"';
  refuse(context, "on-fault", ["onFault", "watch"], message);
}

function untilUninterrupted(id: string, repeat: Repeat | undefined): Repeat {
  const until = `!${interruptedName(id)}`;
  return repeat === undefined
    ? { until, max: MAX_ROUNDS }
    : { ...repeat, until: `${bracketed(repeat.until)} && ${until}` };
}

function watched(
  id: string,
  { watch = IS_FAULT, spare }: OnFault,
  body: Body,
  context: Context,
): readonly AssembledStep[] {
  if (watch === false) return body(context);
  const stop = { when: watch, with: spare === undefined ? {} : { spare }, every: WATCH_EVERY_MS };
  return expandStop(id, stop, () => body(context), below(context, "onFault"));
}

/**
 * The check and the include that recover the cluster. The check excludes no node, so a node that the block's steps have
 * left down is recovered too.
 */
function recovery(block: string, { id, include, when }: OnFault, context: Context): readonly AssembledStep[] {
  const { source, at } = context;
  const own = when === undefined ? [] : [{ source, at: [...at, "when"], text: when }];
  const health = `${block}_health`;
  const isNeeded = { source, at, text: `steps.?${health}.?is_unfinished.orValue(false)` };
  const common = { with: {}, onFailure: "ask" } as const;
  return [
    placeStep(
      { ...common, id: health, title: "Is a recovery needed?", check: FAULT_CHECK },
      { ...context, conditions: [...context.conditions, ...own], earlier: [] },
    ),
    placeStep(
      { ...common, id: id ?? `${block}_recovery`, title: "Recover the cluster", include },
      { ...context, conditions: [...context.conditions, isNeeded] },
    ),
  ];
}

/** A stop covers only its own block. So each step after that block gets a condition that skips it after a fault. */
function skipAfterFaults(steps: readonly AssembledStep[]): readonly AssembledStep[] {
  const stops: AssembledStep[] = [];
  return steps.map((each) => {
    const { reportsFault, ...step } = each.step;
    const passed = stops.filter((stop) => stop.step.stops?.steps.includes(step.id) === false);
    if (reportsFault) stops.push(each);
    const guards = passed.map(({ source, at, step: stop }): Condition => ({
      source,
      at,
      text: `!${hasStopped(stop.id)}`,
    }));
    const conditions = [...guards, ...each.conditions];
    const when = joinConditions(conditions);
    return { ...each, conditions, step: { ...step, ...(when !== undefined && { when }) } };
  });
}

function interruptedName(block: string): string {
  return `${block}_interrupted`;
}

function hasStopped(stop: string): string {
  return `steps.?${stop}.?stopped.orValue(false)`;
}

/** `<id>_interrupted` for each block whose `stop` ends less than the run. */
export function interruptedNames(steps: readonly AssembledStep[]): Names {
  const stops = steps.filter(({ step }) => step.stops?.endsBlock && step.id.endsWith("_stop"));
  return Object.fromEntries(
    stops.map(({ step: { id } }) => [interruptedName(id.slice(0, -"_stop".length)), hasStopped(id)]),
  );
}
