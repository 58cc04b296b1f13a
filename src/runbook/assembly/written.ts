import { z } from "zod";
import { CheckStep, Expression, ForEachStep, IncludeStep, Interval, Runbook, Step } from "../schema.ts";
import { plainConditionKeys, type PlainConditions } from "../plain-conditions.ts";
import { summaryKeys, type Summarized } from "../summary-schema.ts";
import { Template, Text } from "../text.ts";

const StepId = CheckStep.shape.id;
const Id = Runbook.shape.id;

export const Stop = z.strictObject({
  title: CheckStep.shape.title,
  check: CheckStep.shape.check
    .optional()
    .describe(
      "The check to poll. Inside a block with `onFault`, the default is `cluster.next-step`, with `ends: fault`.",
    ),
  with: CheckStep.shape.with,
  when: Expression.describe("It stops as soon as this is true of `result`."),
  say: Text.optional().describe("Why it stopped, and what to do now. Required unless it ends only the block."),
  ends: z
    .enum(["run", "block", "fault"])
    .optional()
    .describe(
      "Default: `run`. `block` skips the rest of this block, and `fault` the rest of the enclosing block with `onFault`.",
    ),
  offer: CheckStep.shape.offer,
  every: Interval.prefault("5s").describe("Time between two polls."),
});

const NamedStop = Stop.extend({ id: StepId.describe("In a list of stops, its name; its check step is `<id>_stop`.") });

export const Stops = z.union([Stop, z.array(NamedStop).min(1).max(5)]);

const stop = Stops.optional().describe(
  "Stops the run or the block, also while one of the steps waits. It is a check step named `<id>_stop`. In a list of stops, each has its own `id`.",
);

export const OnFault = z.strictObject({
  include: Id.describe("The runbook that recovers the cluster, usually `recover-cluster`."),
  spare: Template.optional().describe("A node that the steps take down. It must be healthy again when they end."),
  // oxlint-disable-next-line no-thenable -- a key of the language; its value is never a function
  then: z
    .enum(["repeat", "continue"])
    .default("repeat")
    .describe("Whether steps that a fault has interrupted begin again after the recovery, or the run goes on."),
  say: Text.optional().describe("What people are told at a fault; default: the state of the cluster."),
  watch: z
    .union([z.literal(false), Expression], "false or a condition")
    .optional()
    .describe(
      "What counts as a fault in the `result` of `cluster.next-step`. With `false`, only inner stops report one.",
    ),
  first: z.boolean().optional().describe("The cluster is checked and recovered before the steps, and not after them."),
  when: Expression.optional().describe("The cluster is checked and recovered only if this is true."),
  id: StepId.optional().describe("Name of the step that includes the recovery; default: `<id>_recovery`."),
});

const onFault = OnFault.optional().describe(
  "If the cluster fails during these steps, the run recovers it and goes on.",
);

const phase = z.string().min(1).max(30).optional().describe("Given to its first step.");

export const Repeat = z.strictObject({
  until: Expression.describe("Evaluated after each round, on its results. Unless it is true, another round begins."),
  max: z.int().min(1).max(100).describe("The loop fails after this many rounds; a retry allows as many again."),
  remember: Runbook.shape.names.describe(
    "Texts to evaluate after a round. The next reads them as steps.<id>.<name>; in the first they are empty.",
  ),
});

export const Block = z.strictObject({
  id: StepId.describe("Name of the block. It is no part of the names of its steps."),
  phase,
  ...summaryKeys,
  when: Expression.optional().describe("All its steps are skipped unless this is true."),
  ...plainConditionKeys,
  stop,
  onFault,
  repeat: Repeat.optional().describe("Repeats its steps. `steps.<id>.round` counts from 1."),
  get steps(): z.ZodType<Entry[], unknown> {
    return z.array(Entry).min(1).max(100).describe("What is done, in order.");
  },
});

export const Loop = z.strictObject({
  ...ForEachStep.shape,
  stop,
  onFault,
  get steps(): z.ZodType<Entry[], unknown> {
    return z.array(Entry).min(1).max(50).describe("What is done for each item, in order.");
  },
});

export const Use = z.strictObject({
  use: z
    .string()
    .regex(
      /^[a-z][a-z0-9]*(?:-[a-z0-9]+)*(?:[.][a-z0-9]+(?:-[a-z0-9]+)*)?$/u,
      "a lower-case name with dashes, like hand-over",
    )
    .describe("Name of the part or section; its file is `<name>.part.yaml`."),
  phase,
  ...summaryKeys,
  when: Expression.optional().describe("All its steps are skipped unless this is true."),
  ...plainConditionKeys,
  with: IncludeStep.shape.with.describe("Its inputs, by name."),
  ids: z.record(StepId, StepId).optional().describe("Other ids for some of its steps: `{ unseal: key_shares }`."),
  prefix: StepId.optional().describe("Put before the ids of its other steps, so that a runbook can use it twice."),
});

export const Point = z.strictObject({
  point: Id.describe("Name of a position at which a team can add steps."),
  when: Expression.optional().describe("The added steps are skipped unless this is true."),
  ...plainConditionKeys,
});

type Single = Exclude<(typeof Step.options)[number], typeof ForEachStep>;
const SINGLE = Step.options.filter((option): option is Single => option !== ForEachStep);

/** An item of `steps` in a file. Assembling turns these into plain steps, which are all that a run knows. */
export const Entry = z.union([...SINGLE, Loop, Block, Use, Point]);

const Entries = z.array(Entry).min(1).max(100).describe("What is done, in order.");

export const WrittenRunbook = Runbook.extend({ steps: Entries });

export const Part = z.strictObject({
  explicit: Runbook.shape.explicit,
  inputs: Runbook.shape.inputs.default({}).describe("What `with` gives it. `inputs.cluster` is always there."),
  names: Runbook.shape.names,
  steps: Entries,
});

/** A part that belongs to one runbook, and reads that runbook's inputs, steps and names. */
export const Section = z.strictObject({ steps: Entries, goal: Runbook.shape.goal, names: Runbook.shape.names });

export const Extension = z.strictObject({
  extends: Id.describe("Id of the runbook that gets more steps; the file is named after it."),
  explicit: Runbook.shape.explicit,
  add: z.record(Id, Entries).default({}).describe("The steps to add, by the name of the point."),
  onEnd: Runbook.shape.onEnd,
});

export type Stop = z.infer<typeof Stop>;
export type Repeat = z.infer<typeof Repeat>;
export type Use = z.infer<typeof Use>;
export type Point = z.infer<typeof Point>;
export type OnFault = z.infer<typeof OnFault>;
export type Block = Summarized &
  PlainConditions & {
    readonly id: string;
    readonly phase?: string | undefined;
    readonly when?: string | undefined;
    readonly stop?: z.infer<typeof Stops> | undefined;
    readonly onFault?: OnFault | undefined;
    readonly repeat?: Repeat | undefined;
    readonly steps: readonly Entry[];
  };
export type Loop = Omit<ForEachStep, "steps"> & Omit<Block, "repeat">;
export type Entry = Exclude<Step, ForEachStep> | Loop | Block | Use | Point;
export type WrittenRunbook = z.infer<typeof WrittenRunbook>;
export type Extension = z.infer<typeof Extension>;

/** All entries, including those inside blocks and loops. */
export function allEntries(entries: readonly Entry[]): readonly Entry[] {
  return entries.flatMap((entry) => [entry, ...("steps" in entry ? allEntries(entry.steps) : [])]);
}

/** A part is linted and tested as a runbook of its own, whose id is `<name>.part`. */
export function partAsRunbook(id: string, part: z.infer<typeof Part> | z.infer<typeof Section>): WrittenRunbook {
  const header = { id, title: id, alerts: [], meaning: "-", impact: "-", verify: "-", escalate: "-", rollback: "-" };
  return { ...header, ...part, inputs: { ...("inputs" in part && part.inputs), cluster: { type: "cluster" } } };
}
