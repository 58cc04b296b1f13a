import type { Timestamp } from "../../lib/clock.ts";
import type { Failure } from "../../lib/failure.ts";
import type { Site } from "../../vocabulary/site.ts";
import type { Actor, Person, Role } from "../../people/access/person.ts";
import type { Team } from "../../people/access/team.ts";
import type { Runbook } from "../../runbook/schema.ts";
import type { FallbackInstruction, LockHolder, Origin, Plan, PreconditionValue, ProgramOutput, Values } from "./run.ts";

/** Every command that a run accepts. Commands are never stored; only the events that they lead to are. */
export type RunCommand = { readonly at: Timestamp } & (StartCommand | (PersonCommand & BreakGlassRule) | RunnerCommand);

export type Command<T extends RunCommand["type"]> = Extract<RunCommand, { type: T }>;

type StartCommand = WithTeam & {
  readonly type: "start";
  readonly runId: string;
  readonly runbook: Runbook;
  readonly runbookText: string;
  readonly runbookDigest: string;
  readonly included: { readonly [id: string]: Runbook };
  readonly dryRun: boolean;
  readonly drill: boolean;
  readonly cluster: string;
  readonly product?: string;
  readonly site?: Site;
  readonly inputs: Values;
  readonly by: Actor;
  readonly origin: Origin;
  readonly driver: string;
};

/** The step that a request is about, and the id of the prompt that the person saw there (prompt.ts). */
export type StepTarget = { readonly step: string; readonly prompt?: string };

type StepCommand =
  | { readonly type: "confirm-manual" }
  | { readonly type: "answer"; readonly value: string }
  | { readonly type: "change-answer" }
  /** `reason` is required when the outcome of the step's call is unknown. */
  | { readonly type: "retry"; readonly reason?: string }
  /** Lets the run make its calls although its alert is resolved. */
  | { readonly type: "reopen" }
  | { readonly type: "skip"; readonly reason: string }
  | { readonly type: "mark-done"; readonly reason: string };

/** A person's request to a run, in Slack or in a terminal. */
export type PersonCommand = { readonly by: Actor } & (
  | {
      readonly type: "approve";
      readonly gateId: string;
      readonly phrase?: string;
      /** The hash of the plan that the approver saw. The approval is refused if the gate has a different plan. */
      readonly planHash?: string;
      /** Passes the gate alone in an emergency, if the configuration allows it. */
      readonly breakGlass?: { readonly reason: string };
    }
  | { readonly type: "reject"; readonly gateId: string; readonly reason: string }
  | (StepTarget & StepCommand)
  | { readonly type: "abort"; readonly reason: string }
  | {
      readonly type: "assign";
      readonly to: Person;
      /** For interactive use: refuses with a warning if the assignment would leave a gate with too few approvers. */
      readonly unlessTooFewApprovers?: boolean;
    }
  | { readonly type: "join" }
  /** Gives the node in maintenance more time before its alerts page. */
  | { readonly type: "extend" }
  /** With `escalates`, the call for help also goes to `slack.escalateTo`. */
  | {
      readonly type: "call-help";
      readonly to: readonly Person[];
      readonly escalates: boolean;
      readonly reason?: string;
    }
  | { readonly type: "note"; readonly text: string }
  | {
      readonly type: "attach";
      readonly name: string;
      readonly sha256: string;
      readonly bytes: number;
      readonly text: string | undefined;
    }
  /** Takes the cluster's lock away from the run, which must acquire it again before its next call. */
  | { readonly type: "break-lock"; readonly reason: string }
);

/**
 * The role that break-glass requires; undefined if it is turned off. Comes from the configuration, NEVER the caller.
 */
type BreakGlassRule = WithTeam & { readonly breakGlassRole?: Role | undefined };

/** From the configuration, and never stored. Absent in a runbook test. */
type WithTeam = { readonly team?: Team | undefined };

/** The runner's reports: the results of effects, and what happened outside the run. */
type RunnerCommand =
  | {
      readonly type: "record-check";
      readonly step: string;
      readonly outcome: Outcome<Values>;
      /** The result of the open task's watch, which is read after the diagnosis has objected to the task. */
      readonly watched?: Outcome<Values>;
      /** Read with the diagnosis of a task: the team for its gate, and the people's rights after its approval. */
      readonly team?: Team | undefined;
      readonly rights?: Outcome<Rights>;
    }
  | {
      readonly type: "record-poll";
      readonly step: string;
      readonly outcome: Outcome<Values>;
      /** The result of the waiting step's own check, which is read after the stop condition of its block. */
      readonly watched?: StopReading;
    }
  | {
      readonly type: "record-preconditions";
      readonly step: string;
      readonly holder: string;
      readonly outcome: Outcome<PreconditionReading>;
      readonly stops?: readonly StopReading[];
    }
  | { readonly type: "record-notification"; readonly id: number; readonly outcome: Outcome<unknown> }
  | { readonly type: "record-lock"; readonly step: string; readonly outcome: Outcome<LockHolder> }
  | {
      readonly type: "record-performed";
      readonly attempt: string;
      /** The epoch in which the call began. The response is ignored if another instance has taken the run over since. */
      readonly epoch: number;
      readonly outcome: Outcome<Values>;
      /** A description of a successful response, if the action has one. */
      readonly answered?: string | undefined;
      readonly printed?: ProgramOutput | undefined;
      /** The action describes its responses, so a failed response is shown even if the probe then finds the effect. */
      readonly showsFailure?: boolean;
      /** What became of the call's token, in a sentence. */
      readonly credential: string | undefined;
      /** The server has confirmed that the token is gone. */
      readonly isRevoked?: true;
      /** The call was never sent: it got no credential, or it timed out first. */
      readonly isUnsent?: true;
      /** The call was not sent, because the cluster is read-only. */
      readonly isByHand?: true;
    }
  | { readonly type: "quote-logs"; readonly lines: readonly string[] }
  | { readonly type: "record-progress"; readonly attempt: string; readonly text: string }
  | (ProbeReading & { readonly type: "record-probe" })
  | (ProbeReading & {
      readonly type: "record-fallback";
      readonly outcome: Outcome<PreconditionReading & Pick<FallbackInstruction, "command" | "needsConfirmation">>;
    })
  /** The instance `from` is dead. `driver` takes its run over, unless another instance was faster. */
  | { readonly type: "take-over"; readonly driver: string; readonly from?: string }
  /** The run's runbook needs something that this version or its configuration lacks. */
  | { readonly type: "note-unusable"; readonly text: string }
  | { readonly type: "note-alert"; readonly status: "firing" | "resolved" }
  /** Time has passed: deadlines and expiry times are compared with `at`. */
  | { readonly type: "tick" };

type ProbeReading = {
  readonly attempt: string;
  readonly verdict: "done" | "under-way" | "not-done" | "unknown";
  readonly evidence: string;
};

export type Outcome<T> = { readonly ok: true; readonly value: T } | { readonly ok: false; readonly failure: Failure };

/** The result of a stop condition's check. */
export type StopReading = { readonly step: string; readonly outcome: Outcome<Values> };

/** Read before a gate opens, and again after it is approved. */
export type PreconditionReading = WithTeam & {
  readonly clusterId: string | undefined;
  readonly preconditions: readonly PreconditionValue[];
  readonly explain: Plan["explain"];
  readonly withoutProof?: Plan["withoutProof"];
  /** The people's rights, read again after the approval. Absent where rights cannot change, as in a runbook test. */
  readonly rights?: Rights;
};

/** The current roles and groups of the people that `peopleToRecheck` returns. */
export type Rights = BreakGlassRule & { readonly people: readonly Actor[] };

/** The reasons for refusing a command. They are label values of a metric, and runbook tests name them. */
export const REFUSALS = [
  "no-such-run",
  "ended",
  "not-now",
  "role",
  "group",
  "self-approval",
  "voted-already",
  "closed",
  "expired",
  "changed",
  "phrase",
  "break-glass",
  "reason-missing",
  "answer",
] as const;

export type RefusalCode = (typeof REFUSALS)[number];
