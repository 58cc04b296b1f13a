import type { Timestamp } from "../../lib/clock.ts";
import type { Failure } from "../../lib/failure.ts";
import type { Json } from "../../lib/json.ts";
import type { Site } from "../../vocabulary/site.ts";
import type { Person } from "../../people/access/person.ts";
import type { Annotated } from "../../runbook/annotations.ts";
import type { Runbook } from "../../runbook/schema.ts";
import type { AnswerSpec } from "../../runbook/input-schema.ts";
import type { Asides } from "./briefing.ts";
import type { NoteKind } from "./note-kind.ts";
import type { OutboxChange, RunEnding } from "./outbox.ts";
import type {
  Attempt,
  Evidence,
  FallbackInstruction,
  Gate,
  GoalReading,
  Guard,
  HostWork,
  LockHolder,
  ManualWatch,
  Origin,
  Plan,
  ProgramOutput,
  ProbeCause,
  ReadOnlyStarter,
  ResolvedCall,
  RunResult,
  Stall,
  Values,
} from "./run.ts";

/** What happened in a run. Events are stored and hashed: their names and fields must NEVER change. */
export type RunEvent = { readonly at: Timestamp } & Annotated &
  (
    | {
        readonly type: "RunStarted";
        readonly runId: string;
        readonly runbook: Runbook;
        readonly runbookText: string;
        readonly runbookDigest: string;
        readonly cluster: string;
        readonly inputs: Values;
        readonly by: Person;
        readonly origin: Origin;
        readonly driver: string;
        /** Absent in what version 0.1 wrote. */
        readonly included?: { readonly [id: string]: Runbook };
        readonly dryRun?: boolean;
        readonly drill?: boolean;
        readonly product?: string;
        /** Its calls will need the cluster's lock. Earlier versions did not record this. */
        readonly needsLock?: true;
        /** Its texts come with their annotations, and its notes with their kinds. Absent before 1.2.0. */
        readonly annotated?: true;
        readonly site?: Site;
        readonly readOnly?: ReadOnlyStarter;
      }
    | ({ readonly type: "StepStarted"; readonly step: string; readonly title: string } & Asides)
    | {
        readonly type: "CheckRequested";
        readonly step: string;
        readonly call: ResolvedCall;
        readonly guard?: Guard;
        readonly goal?: GoalReading;
      }
    | {
        readonly type: "WaitBegun";
        readonly step: string;
        readonly call: ResolvedCall;
        readonly everyMs: number;
        readonly deadline: Timestamp;
      }
    | {
        readonly type: "ManualBegun";
        readonly step: string;
        readonly text: string;
        readonly commands: readonly string[];
        readonly watch: ManualWatch | undefined;
        /** With it, the event is repeated whenever the instruction is withdrawn or comes back. */
        readonly guard?: Guard;
      }
    | {
        readonly type: "AskBegun";
        readonly step: string;
        readonly text: string;
        readonly answer: AnswerSpec;
        readonly guard?: Guard;
      }
    | { readonly type: "LoopBegun"; readonly step: string; readonly items: readonly Json[] }
    | { readonly type: "IncludeBegun"; readonly step: string; readonly inputs: Values }
    | {
        readonly type: "Polled";
        readonly step: string;
        readonly progress: string;
        readonly stall?: Stall | undefined;
        readonly fallback?: Omit<FallbackInstruction, "text">;
      }
    | {
        readonly type: "StepSucceeded";
        readonly step: string;
        readonly result: Values;
        readonly text: string;
        readonly by: Person | undefined;
        /** The check's expectation did not hold. Earlier versions did not record this. */
        readonly unexpected?: true;
        /** The step ends a round of a `repeat`, and the next begins with these values. */
        readonly nextRound?: Values;
      }
    | { readonly type: "StepFailed"; readonly step: string; readonly failure: Failure }
    | {
        readonly type: "StepSkipped";
        readonly step: string;
        readonly text: string;
        readonly by: Person | undefined;
        /** The `stop` of its block ended it. */
        readonly withdrawn?: true;
        /** Replaces a title that would still read as an order. */
        readonly title?: string;
      }
    | { readonly type: "StepStuck"; readonly step: string; readonly failure: Failure }
    /** Ends a step that a dry run leaves out. */
    | {
        readonly type: "StepPlanned";
        readonly step: string;
        readonly text: string;
        readonly plan: Plan | undefined;
        /** Its `when` reads a value that only a real run has. */
        readonly mayBeSkipped?: true;
      }
    | { readonly type: "LockRequested"; readonly step: string; readonly call: ResolvedCall }
    | { readonly type: "LockAwaited"; readonly step: string; readonly heldBy: LockHolder }
    | { readonly type: "LockTaken"; readonly step: string; readonly since: Timestamp }
    | { readonly type: "LockLost"; readonly by: Person; readonly reason: string }
    | { readonly type: "PlanRequested"; readonly step: string; readonly call: ResolvedCall }
    /** With `guard`, the gate is that of an irreversible task. */
    | { readonly type: "GateOpened"; readonly gate: Gate; readonly guard?: Guard }
    | { readonly type: "GateVoted"; readonly gate: string; readonly by: Person }
    | { readonly type: "GateRejected"; readonly gate: string; readonly by: Person; readonly reason: string }
    | { readonly type: "GateExpired"; readonly gate: string }
    | { readonly type: "GateAgreed"; readonly gate: string }
    | { readonly type: "GateBroken"; readonly gate: string; readonly by: Person; readonly reason: string }
    | { readonly type: "GateVoided"; readonly gate: string; readonly differences: readonly string[] }
    /** The call had no effect and its approval is still valid: its preconditions are read again before it is repeated. */
    | { readonly type: "RecheckBegun"; readonly step: string; readonly gate: Gate }
    | { readonly type: "StepAttempted"; readonly step: string; readonly plan: Plan; readonly attempt: Attempt }
    | {
        readonly type: "ProbeBegun";
        readonly step: string;
        readonly cause: ProbeCause;
        readonly output: Values;
        readonly deadline: Timestamp;
        readonly why: string | undefined;
        /** A description of a successful response. Earlier versions recorded none of these three. */
        readonly answered?: string;
        readonly printed?: ProgramOutput;
        /** Nothing can show the effect, so no probe follows. */
        readonly withoutProof?: true;
      }
    | { readonly type: "DriverChanged"; readonly driver: string }
    | { readonly type: "OutcomeUnknown"; readonly step: string; readonly evidence: string }
    | {
        readonly type: "Said";
        readonly kind?: NoteKind;
        readonly text: string;
        readonly by: Person | undefined;
        /** Who is called for help, and whether `slack.escalateTo` is. */
        readonly to?: readonly Person[];
        readonly escalates?: true;
        /** The run goes back to this question. */
        readonly backTo?: string;
        /** The open gate loses the votes that have expired by now. */
        readonly votesExpired?: true;
        /** The store was restored from a backup. */
        readonly restored?: true;
        readonly queued?: OutboxChange["queued"];
        readonly delivery?: OutboxChange["delivery"];
        readonly ending?: RunEnding;
        /** What has changed about the calls of the current task. */
        readonly hostWork?: Partial<HostWork>;
      }
    | { readonly type: "EvidenceAttached"; readonly evidence: Evidence }
    | { readonly type: "Assigned"; readonly to: Person; readonly by: Person }
    | {
        readonly type: "CancelBegun";
        readonly by: Person;
        readonly reason: string;
        readonly deadline: Timestamp;
        readonly underWay: string | undefined;
        readonly caution: string | undefined;
      }
    | { readonly type: "AlertNoted"; readonly status: "firing" | "resolved" }
    /** A disruptive or destructive call waits because the alert is resolved. */
    | { readonly type: "StepHeld"; readonly step: string; readonly call: ResolvedCall }
    | { readonly type: "RunReopened"; readonly by: Person }
    | {
        readonly type: "RunFinished";
        readonly result: RunResult;
        readonly text: string;
        readonly by: Person | undefined;
      }
  );
