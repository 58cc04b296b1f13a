import { z } from "zod";
import { CheckStep, Expression, ForEachStep, IncludeStep, Interval, Runbook, Step } from "../schema.ts";
import { Text } from "../text.ts";

const StepId = CheckStep.shape.id;
const Id = Runbook.shape.id;

export const Stop = z.strictObject({
  title: CheckStep.shape.title,
  check: CheckStep.shape.check.describe("The check to poll."),
  with: CheckStep.shape.with,
  when: Expression.describe("It stops as soon as this is true of `result`."),
  say: Text.optional().describe("Why it stopped, and what to do now. Required unless it ends only the block."),
  ends: z
    .enum(["run", "block"])
    .default("run")
    .describe("With `block`, the rest of the block is skipped and the run goes on; `steps.<id>_stop.stopped` tells."),
  offer: CheckStep.shape.offer,
  every: Interval.prefault("5s").describe("Time between two polls."),
});

const stop = Stop.optional().describe(
  "Stops the run or the block, also while one of the steps waits. It is a check step named `<id>_stop`.",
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
  when: Expression.optional().describe("All its steps are skipped unless this is true."),
  stop,
  repeat: Repeat.optional().describe("Repeats its steps. `steps.<id>.round` counts from 1."),
  get steps(): z.ZodType<Entry[], unknown> {
    return z.array(Entry).min(1).max(100).describe("What is done, in order.");
  },
});

export const Loop = z.strictObject({
  ...ForEachStep.shape,
  stop,
  get steps(): z.ZodType<Entry[], unknown> {
    return z.array(Entry).min(1).max(50).describe("What is done for each item, in order.");
  },
});

export const Use = z.strictObject({
  use: Id.describe("Name of the part; its file is `<name>.part.yaml`."),
  phase,
  when: Expression.optional().describe("All its steps are skipped unless this is true."),
  with: IncludeStep.shape.with.describe("Its inputs, by name."),
  ids: z.record(StepId, StepId).optional().describe("Other ids for some of its steps: `{ unseal: key_shares }`."),
  prefix: StepId.optional().describe("Put before the ids of its other steps, so that a runbook can use it twice."),
});

export const Point = z.strictObject({
  point: Id.describe("Name of a position at which a team can add steps."),
  when: Expression.optional().describe("The added steps are skipped unless this is true."),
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

export const Extension = z.strictObject({
  extends: Id.describe("Id of the runbook that gets more steps; the file is named after it."),
  explicit: Runbook.shape.explicit,
  add: z.record(Id, Entries).describe("The steps to add, by the name of the point."),
});

export type Stop = z.infer<typeof Stop>;
export type Repeat = z.infer<typeof Repeat>;
export type Use = z.infer<typeof Use>;
export type Point = z.infer<typeof Point>;
export type Block = {
  readonly id: string;
  readonly phase?: string | undefined;
  readonly when?: string | undefined;
  readonly stop?: Stop | undefined;
  readonly repeat?: Repeat | undefined;
  readonly steps: readonly Entry[];
};
export type Loop = Omit<ForEachStep, "steps"> & Omit<Block, "repeat">;
export type Entry = Exclude<Step, ForEachStep> | Loop | Block | Use | Point;
export type WrittenRunbook = z.infer<typeof WrittenRunbook>;
export type Extension = z.infer<typeof Extension>;

/** With those inside blocks and loops. */
export function allEntries(entries: readonly Entry[]): readonly Entry[] {
  return entries.flatMap((entry) => [entry, ...("steps" in entry ? allEntries(entry.steps) : [])]);
}

/** A part is linted and tested as a runbook of its own, whose id is `<name>.part`. */
export function partAsRunbook(id: string, part: z.infer<typeof Part>): WrittenRunbook {
  const header = { id, title: id, alerts: [], meaning: "-", impact: "-", verify: "-", escalate: "-", rollback: "-" };
  return { ...header, ...part, inputs: { ...part.inputs, cluster: { type: "cluster" } } };
}
