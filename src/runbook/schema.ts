import { z } from "zod";
import { annotationKeys } from "./annotations.ts";
import { atLeast, Duration, Interval } from "./duration-schema.ts";
import { Gate } from "./gate-schema.ts";
import { InCharge } from "./in-charge.ts";
import {
  askDisplayKeys,
  doDisplayKeys,
  Label,
  manualDisplayKeys,
  runbookDisplayKeys,
  stepDisplayKeys,
} from "./presentation.ts";
import { plainConditionKeys } from "./plain-conditions.ts";
import { ByHandLine, Remedy } from "./remedy-schema.ts";
import { summaryKeys } from "./summary-schema.ts";
import { CauseSentence, Command, MAX_COMMANDS, MAX_SENTENCES, Sentences, Template, Text } from "./text.ts";
import { Input, AnswerSpec } from "./input-schema.ts";

const Id = z.string().regex(/^[a-z][a-z0-9]*(?:-[a-z0-9]+)*$/u, "a lower-case name with dashes, like lost-peer");
/** Step ids and input names are read by expressions (`steps.seal.type`), so they are identifiers. */
const Name = z
  .string()
  .max(63)
  .regex(/^[a-z][a-z0-9_]*$/u, "a lower-case name with underscores, like raft_peers");
const ActionName = z
  .string()
  .regex(/^(?:[a-z]+[.][a-z]+(?:-[a-z]+)*|[a-z][a-z0-9]*(?:-[a-z0-9]+)*)$/u, "a name like vault.seal-status");
export const Expression = z.string().min(1);

export { Duration, Gate, Interval };

const With = z
  .record(z.string(), z.union([Template, z.number(), z.boolean()]))
  .refine((values) => Object.keys(values).length <= 40, "at most 40 values")
  .default({})
  .describe("Its inputs, by name.");

const Finish = z.enum(["resolved", "stopped"]);

/** What happens if a check's expectation does not hold: the run ends, or says something and continues. */
const Otherwise = z.strictObject({
  finish: Finish.optional().describe("How the run ends; without it, the run continues."),
  say: Text.describe("The message for people."),
  offer: annotationKeys.offer,
});

/** A check's result in a sentence: one text for the expected outcome, one for each outcome, or one for both. */
export const Shows = z.union([
  Template,
  Sentences,
  z.strictObject({
    yes: Text.describe("Shown when the expectation holds."),
    no: Text.describe("Shown when it does not hold."),
  }),
  z.strictObject({ both: Text.describe("Shown whether the expectation holds or not.") }),
]);

const common = {
  id: Name.describe("Name of the step; later steps read its result as steps.<id>."),
  title: Template.optional().describe("What people see instead of the id."),
  ...stepDisplayKeys,
  ...summaryKeys,
  when: Expression.optional().describe("The step is skipped unless this is true."),
  ...plainConditionKeys,
  onFailure: z
    .enum(["ask", "stop", "continue"])
    .default("ask")
    .describe("What happens to the run if the step fails; ask lets people retry, skip or abort."),
};

export const CheckStep = z.strictObject({
  ...common,
  check: ActionName.describe("The check to run."),
  with: With,
  expect: Expression.optional().describe("What should be true of `result`."),
  shows: Shows.optional().describe(
    "The result in a sentence for people; default: the check's own sentence. With `expect`, give `yes` and `no`, or `both`: a single text describes the expected outcome.",
  ),
  otherwise: Otherwise.optional().describe("What happens when the expectation does not hold."),
});

export const WaitStep = z.strictObject({
  ...common,
  wait: ActionName.describe("The check to poll."),
  with: With,
  until: Expression.describe("What must become true of `result`."),
  progress: Text.optional().describe(
    "The result in a sentence, shown while waiting; default: the check's own sentence.",
  ),
  every: Interval.prefault("5s").describe("Time between two polls."),
  timeout: Interval.prefault("10m").describe("The step fails after this time."),
});

export const DoStep = z.strictObject({
  ...common,
  do: ActionName.describe("The action to carry out."),
  ...doDisplayKeys,
  with: With,
  gate: Gate.optional().describe("Stricter approval rules than the action's danger requires."),
  shows: Text.optional().describe("The result in a sentence, shown before the proof once the call has taken effect."),
});

export const ManualWatch = z.strictObject({
  check: ActionName.describe("The check to poll."),
  with: With,
  until: Expression.describe("What must become true of `result`."),
  /** For instance "`${result.progress}` of `${result.threshold}` key shares". */
  progress: Text.optional().describe("The result in a sentence, shown while waiting."),
  every: Interval.prefault("5s").describe("Time between two polls."),
});

/** With `watch`, the step ends by itself once the effect is seen. */
export const ManualStep = z.strictObject({
  ...common,
  manual: Text.describe("What a person has to do."),
  ...manualDisplayKeys,
  commands: z
    .array(Command)
    .max(MAX_COMMANDS)
    .default([])
    .describe("Commands to copy; values are quoted for the shell."),
  upcoming: z
    .array(Command)
    .max(MAX_COMMANDS)
    .optional()
    .describe(
      "The commands that the next tasks will give, node by node. Where the cluster's `calls` replace the commands, this task's approval covers those too.",
    ),
  remedy: Remedy.optional().describe("What the work does to nodes, so that it is withdrawn while it is unsafe."),
  watch: ManualWatch.optional().describe("A check that detects when the work is done."),
  instead: z
    .record(Name, Label)
    .optional()
    .describe("What people may answer instead of doing the work, with labels. Later steps read `steps.ID.answer`."),
});

export const AskStep = z.strictObject({
  ...common,
  ask: Text.describe("The question."),
  answer: AnswerSpec.describe("The type and limits of the answer."),
  ...askDisplayKeys,
});

export const SayStep = z.strictObject({
  ...common,
  say: Text.describe("The message for people."),
  finish: Finish.optional().describe("Ends the run with this message; without it, the run continues."),
  loud: z
    .boolean()
    .optional()
    .describe("Post to the whole channel, not only to the run's thread; for messages that must not be missed."),
});

/** The rows become a list, because a map loses its order when a run stores it. */
const CauseRows = z
  .record(z.string().min(1).max(60), z.array(CauseSentence).min(1).max(MAX_SENTENCES))
  .refine((rows) => Object.keys(rows).length > 0 && Object.keys(rows).length <= 20, "a table of 1 to 20 rows")
  .transform((rows) => Object.entries(rows).map(([subject, sentences]) => ({ subject, sentences })));

export const CausesStep = z.strictObject({
  ...common,
  causes: CauseRows.describe("A row of sentences for each subject; a sentence under `cause` marks a likely cause."),
  none: Text.describe("Said below the table if no row is a likely cause."),
});

/** Later steps can read `steps.<id>.result`, and what the other runbook `gives`. */
export const IncludeStep = z.strictObject({
  ...common,
  include: Id.describe("Id of the other runbook."),
  with: With.describe("Its inputs; its cluster input is always this run's cluster."),
});

export const ForEachStep = z.strictObject({
  ...common,
  forEach: Expression.describe("The list."),
  as: Name.default("item").describe("Name of the item in the loop's expressions."),
  get steps(): z.ZodType<Step[], unknown> {
    return z.array(Step).min(1).max(50).describe("What is done for each item, in order.");
  },
});

/** The kind of a step is the key that it has (`STEP_KINDS`). */
export const Step = z.union([
  CheckStep,
  WaitStep,
  DoStep,
  AskStep,
  ManualStep,
  SayStep,
  CausesStep,
  IncludeStep,
  ForEachStep,
]);

/** After an abort a run may only check, report and notify: nothing that needs approval, and no waiting. */
export const CancelStep = z.union([CheckStep, SayStep, DoStep]);

const OnCancel = z.strictObject({
  timeout: Interval.prefault("2m").describe("The run ends after this time even if steps are left; at most 2m."),
  steps: z
    .array(CancelStep)
    .min(1)
    .max(20)
    .describe("Checks, messages and notifications: in what state the cluster was left, and what people must undo."),
});

/** One thing that must be true for a run to end as resolved. */
export const GoalCheck = CheckStep.pick({ check: true, with: true }).extend({
  when: Expression.optional().describe("This part of the goal applies only if this is true."),
  ...plainConditionKeys,
  expect: Expression.describe("What must be true of `result`."),
  timeout: Interval.optional().describe(
    "How long to keep reading while it does not hold; default: one reading decides.",
  ),
  shows: z
    .strictObject({
      yes: Text.describe("What was reached."),
      no: Text.describe('What is still wrong; it follows "Not fixed:".'),
    })
    .describe("The result in a sentence, under `yes` and `no`."),
  unverified: Text.optional().describe(
    'Conditional sentences on what the reading does not prove. If one applies, the run stops as "Not verified". Default: the check\'s `blind_spot`.',
  ),
});

const Expressions = z
  .record(Name, Expression)
  .refine((named) => Object.keys(named).length <= 100, "at most 100 names")
  .optional();

/** One runbook file: text for people and steps for the engine. */
export const Runbook = z.strictObject({
  id: Id.describe("Name of the runbook and of its file."),
  aliases: z
    .array(z.string().min(1).max(60))
    .max(30)
    .optional()
    .describe("Other words that people type to find it, such as `leader loss`."),
  title: z.string().min(1).describe("The title that people see."),
  alerts: z.array(z.string()).max(50).default([]).describe("Alerts that this runbook answers."),
  /** The four questions of a person who has just been woken up. */
  meaning: z.string().min(1).describe("What the alert means."),
  impact: z.string().min(1).describe("What it does to users."),
  verify: z.string().min(1).describe("How to confirm the problem, and how to see that it is over."),
  byHand: z
    .array(ByHandLine)
    .min(1)
    .max(6)
    .optional()
    .describe("The short manual procedure on the alert's page. `<address>` and inputs such as `<node>` are filled in."),
  escalate: z.string().min(1).describe("Whom to call, and when."),
  departs: z.string().optional().describe("Where this runbook departs from the usual advice, and why."),
  rollback: z.string().min(1).optional().describe("How to go back, or why there is no way back."),
  owner: z.string().min(1).optional().describe("Who maintains it: a team or a channel."),
  reviewed: z.iso
    .date("a date like 2026-01-31")
    .optional()
    .describe("When it was last checked against the real system."),
  drillEvery: atLeast(86_400_000, "1d").optional().describe("How often it should be run as a drill, for instance 90d."),
  ...runbookDisplayKeys,
  lock: z
    .enum(["exclusive", "none"])
    .optional()
    .describe(
      "Whether a run has the cluster to itself from its first action on; default: exclusive when an action is disruptive or destructive.",
    ),
  inCharge: InCharge.optional().describe(
    "Its run is in charge of the cluster: status, cards, pages and other runs point to it instead of advising against it.",
  ),
  inputs: z
    .record(Name, Input)
    .refine((inputs) => Object.keys(inputs).length <= 40, "at most 40 inputs")
    .describe("What a run is started with."),
  names: Expressions.describe("Short names for expressions; each stands for its expression wherever it is used."),
  gives: Expressions.describe("Values for a runbook that includes this one; it reads them as steps.<id>.<name>."),
  goal: z
    .array(GoalCheck)
    .min(1)
    .max(10)
    .optional()
    .describe("Checks that are run again before a run ends as resolved. Unless all hold, it ends as stopped."),
  steps: z.array(Step).min(1).max(100).describe("What is done, in order."),
  onCancel: OnCancel.optional().describe("What is checked and reported when a run is aborted."),
  onEnd: z
    .array(DoStep.pick({ id: true, title: true, when: true, onFailure: true, do: true, with: true }))
    .min(1)
    .max(5)
    .optional()
    .describe(
      "Notifications that are sent however a run ends. They can read `outcome`: resolved, stopped, failed or aborted.",
    ),
});

export type CheckStep = z.infer<typeof CheckStep>;
export type WaitStep = z.infer<typeof WaitStep>;
export type DoStep = z.infer<typeof DoStep>;
export type ManualStep = z.infer<typeof ManualStep>;
export type AskStep = z.infer<typeof AskStep>;
export type SayStep = z.infer<typeof SayStep>;
export type CausesStep = z.infer<typeof CausesStep>;
export type IncludeStep = z.infer<typeof IncludeStep>;
/** Written by hand, because a recursive type cannot be inferred. */
export type ForEachStep = Pick<SayStep, keyof typeof common> & {
  readonly forEach: string;
  readonly as: string;
  readonly steps: readonly Step[];
};
export type Step =
  CheckStep | WaitStep | DoStep | AskStep | ManualStep | SayStep | CausesStep | IncludeStep | ForEachStep;
export type Runbook = z.infer<typeof Runbook>;

/** The keys that determine the kind of a step. */
export const STEP_KINDS = ["check", "wait", "do", "ask", "manual", "say", "causes", "include", "forEach"] as const;
export type StepKind = (typeof STEP_KINDS)[number];

export function stepKind(step: Step): StepKind {
  return STEP_KINDS.find((kind) => kind in step) ?? "say";
}
