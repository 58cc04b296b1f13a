import type { z } from "zod";
import type { Clock, Timestamp } from "../lib/clock.ts";
import type { Danger } from "../vocabulary/danger.ts";
import { FailureError, refusal, type Failure } from "../lib/failure.ts";
import type { Json } from "../lib/json.ts";
import type { KubernetesNeed } from "../vocabulary/kubernetes-role.ts";
import type { ForbiddableRemedy } from "../vocabulary/remedy.ts";
import type { PolicyRule } from "../vocabulary/vault-policy.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import type { ActionServices } from "./services.ts";

/** The dependencies of a check or an action. `signal` aborts at the step's timeout, or when the run is aborted. */
export type ActionContext = {
  readonly cluster: VaultCluster;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Everything besides the cluster. A service that is not configured is absent; see `requiredService`. */
  readonly services: ActionServices;
  /** For a check or preconditions: the id of the run that reads it. */
  readonly run?: string;
  /** A schedule started the run. */
  readonly isScheduled?: boolean;
  /** Set by `tolerateSlowAudit`: each request with a token gets a minute. */
  readonly isAuditSlow?: boolean;
  /** For `perform` and `manualCommand`: the preconditions as they were approved. See `requireApproved`. */
  readonly approved?: readonly Precondition[] | undefined;
  /** For `perform`: reports the progress of a long call. It is throttled, so it may be called for every chunk. */
  readonly progress?: (text: string) => void;
};

/** The input or output of a step. Only declared outputs are ever stored or shown. */
export type Values = { readonly [key: string]: Json };

/**
 * A check only reads, so it runs without approval: at its step, again at approval, after a crash, and in a dry run.
 * Runbook expressions are type-checked against `output`.
 */
export type Check<N extends string = string, I extends z.ZodObject = z.ZodObject> = {
  readonly kind: "check";
  readonly name: N;
  readonly summary: string;
  readonly input: I;
  readonly output: z.ZodObject;
  /** The rules that the read token needs. Empty if the check needs no token; it then also works on a sealed cluster. */
  readonly policy: readonly PolicyRule[];
  /** The Kubernetes permissions that it needs; absent if it does not use Kubernetes. */
  readonly kubernetes?: readonly KubernetesNeed[];
  /** Time limit; the default is 10 s. */
  readonly readWithinMs?: number;
  readonly read: (context: ActionContext, input: Values) => Promise<Values>;
  /** Adds `DIAGNOSIS_POLICY` to a feature's check. A feature cannot import it, because its own facts are part of it. */
  readonly usesDiagnosis?: true;
  /** Summarises a result for a step that has no text of its own. Without it, every output is shown. */
  readonly sentence?: (result: Values, input: Values) => string;
};

/**
 * One fact that must hold before a call. Approvers approve `name`, `ok` and `value`, and ANY CHANGE OF THEM VOIDS THE
 * APPROVAL: a value must be stable, so it holds no times and no lags.
 */
export type Precondition = {
  readonly name: string;
  readonly ok: boolean;
  readonly value: Json;
  /** For the approver, with the arithmetic: "3 voters, 2 healthy; after removal 2 voters need 2". */
  readonly text: string;
  /** The precondition holds, but approvers must read it, so it is shown on the first screen. */
  readonly warning?: true;
};

/**
 * Whether an attempt took effect. With `under-way`, `evidence` describes the server's progress, and the run keeps
 * waiting as long as that text changes.
 */
export type Probe = { readonly verdict: "done" | "under-way" | "not-done" | "unknown"; readonly evidence: string };

/** `at` is when the attempt was recorded, just before the call. */
export type ProbedAttempt = {
  readonly at: Timestamp;
  /** The call returned successfully: it did not fail, and sealwatch was not interrupted. */
  readonly isAnswered?: boolean;
  /** The preconditions as they were read before the call. */
  readonly facts?: readonly Precondition[];
};

/** For an action whose token gets one of several policies, depending on the input. */
export type MintedPolicies = {
  /** Each entry's `name` takes the place of the action's name in the name of the Vault policy. */
  readonly policies: readonly { readonly name: string; readonly rules: readonly PolicyRule[] }[];
  readonly nameFor: (input: Values) => string;
  /** The token works for one request. */
  readonly isSingleUse: boolean;
};

/**
 * An action changes something. The engine reads the preconditions before it asks for approval and again after it, and
 * probes after the call and after a crash. It NEVER repeats an `effect: "once"` by itself; it may retry an `idempotent`
 * one while the approval stands.
 */
export type Action<N extends string = string, I extends z.ZodObject = z.ZodObject> = {
  readonly kind: "action";
  readonly name: N;
  readonly summary: string;
  readonly danger: Exclude<Danger, "observe">;
  readonly effect: "idempotent" | "once";
  /** The administrator has declared that it only tells another service about the run, so it has no gate. */
  readonly isNotification?: true;
  /** What the action does to nodes. The web UI hides a runbook's outline while the diagnosis forbids this remedy. */
  readonly remedy?: ForbiddableRemedy;
  /**
   * Interrupting the call does no harm, so its signal aborts when the run is aborted or taken over, or sealwatch stops.
   * Any other call runs to completion.
   */
  readonly isInterruptible?: boolean;
  readonly input: I;
  readonly output: z.ZodObject;
  /** The rules that the read token needs for the preconditions and the probe. */
  readonly policy: readonly PolicyRule[];
  /**
   * The policy of the token that an approval mints: exactly what the call needs. A path that depends on the input ends
   * in `*`. Empty if the action does not call Vault.
   */
  readonly grants: readonly PolicyRule[];
  readonly minting?: MintedPolicies;
  /** The texts of the gate: the call, what it costs, and what proves success. A configured call needs `context`. */
  readonly explain: (
    input: Values,
    context?: ActionContext,
  ) => { readonly call: string; readonly cost: string; readonly proof: string };
  readonly preconditions: (context: ActionContext, input: Values) => Promise<readonly Precondition[]>;
  readonly perform: (context: ActionContext, input: Values) => Promise<Values>;
  /** The shell command with which a person makes the approved call if sealwatch cannot. Must only read. */
  readonly manualCommand?: (context: ActionContext, input: Values) => Promise<string>;
  /** Only the response shows the effect, so a person who runs `manualCommand` confirms it. */
  readonly needsConfirmation?: true;
  /** Checks whether the effect is there. Must only read. */
  readonly probe: (context: ActionContext, input: Values, attempt: ProbedAttempt) => Promise<Probe>;
  /**
   * Declares that this call's effect cannot be verified, so `probe` is never called. With `answer-suffices`, a
   * successful response completes the step. With `people-decide`, people decide even after a successful response.
   * Without a clear response, people always decide.
   */
  readonly withoutProof?: (context: ActionContext, input: Values) => "answer-suffices" | "people-decide" | undefined;
  /** Describes a successful call from its outputs. Shown above the proof, or instead of it. */
  readonly describeResponse?: (output: Values) => CallResultSummary;
  /** Time limit for reading the preconditions; the default is 10 s. */
  readonly readWithinMs?: number;
  /** How long the effect may take to show after a successful response. */
  readonly verifyWithinMs: number;
  /** Time limit for the call, and the lifetime of its token. */
  readonly performWithinMs: number;
  /** Time limit for one probe, and the pause before the next. */
  readonly probeTimeoutMs: number;
  readonly probeEveryMs: number;
  /** The Kubernetes permissions for the preconditions, the call and the probe; absent if it does not use Kubernetes. */
  readonly kubernetes?: readonly KubernetesNeed[];
};

/** The redacted tail of a program's output. `cut`: earlier output was dropped. */
type ProgramOutput = { readonly text: string; readonly cut: boolean };

/** `perform` throws this when a program fails, so that its output is shown. */
export class ProgramFailure extends FailureError {
  readonly printed: ProgramOutput;

  constructor(failure: Failure, printed: ProgramOutput) {
    super(failure);
    this.printed = printed;
  }
}

type CallResultSummary = {
  /** How the call ended, such as "answered 204" or "ended with code 0". */
  readonly text: string;
  readonly printed?: ProgramOutput;
};

type CheckDefinition<N extends string, I extends z.ZodObject, O extends z.ZodObject> = Omit<
  Check<N, I>,
  "kind" | "output" | "read" | "sentence"
> & {
  readonly output: O;
  readonly sentence?: (result: z.infer<O>, input: z.infer<I>) => string;
  readonly read: (context: ActionContext, input: z.infer<I>) => Promise<z.infer<O>>;
};

const DEFAULT_LIMITS = { performWithinMs: 30_000, probeTimeoutMs: 10_000, probeEveryMs: 1000 } as const;

type ActionDefinition<N extends string, I extends z.ZodObject, O extends z.ZodObject> = Omit<
  Action<N, I>,
  "kind" | "output" | "explain" | "preconditions" | "perform" | "probe" | "manualCommand" | keyof typeof DEFAULT_LIMITS
> &
  Partial<Pick<Action, keyof typeof DEFAULT_LIMITS>> & {
    readonly output: O;
    readonly explain: (input: z.infer<I>, context?: ActionContext) => ReturnType<Action["explain"]>;
    readonly preconditions: (context: ActionContext, input: z.infer<I>) => Promise<readonly Precondition[]>;
    readonly perform: (context: ActionContext, input: z.infer<I>) => Promise<z.infer<O>>;
    readonly manualCommand?: (context: ActionContext, input: z.infer<I>) => Promise<string>;
    readonly probe: (context: ActionContext, input: z.infer<I>, attempt: ProbedAttempt) => Promise<Probe>;
  };

/** Declares a check. Its input and output are validated, and it does not start if the signal has aborted. */
export function defineCheck<N extends string, I extends z.ZodObject, O extends z.ZodObject>(
  check: CheckDefinition<N, I, O>,
): Check<N, I> {
  const { sentence, ...declared } = check;
  const { name } = check;
  return {
    ...declared,
    ...(sentence && {
      sentence: (result: Values, input: Values) => sentence(result as z.infer<O>, parseInput(name, check.input, input)),
    }),
    kind: "check",
    read: async (context, input) => {
      throwIfAborted(context, name);
      return parseOutput(name, check.output, await check.read(context, parseInput(name, check.input, input)));
    },
  };
}

/** Declares an action. Its input and output are validated, and it does not start if the signal has aborted. */
export function defineAction<N extends string, I extends z.ZodObject, O extends z.ZodObject>(
  action: ActionDefinition<N, I, O>,
): Action<N, I> {
  const { manualCommand, ...declared } = action;
  const { name } = action;
  return {
    ...DEFAULT_LIMITS,
    ...declared,
    ...(manualCommand && {
      manualCommand: async (context: ActionContext, input: Values) =>
        await manualCommand(context, parseInput(name, action.input, input)),
    }),
    kind: "action",
    explain: (input, context) => action.explain(parseInput(name, action.input, input), context),
    preconditions: async (context, input) => {
      throwIfAborted(context, name);
      return await action.preconditions(context, parseInput(name, action.input, input));
    },
    perform: async (context, input) => {
      throwIfAborted(context, name);
      return parseOutput(name, action.output, await action.perform(context, parseInput(name, action.input, input)));
    },
    probe: async (context, input, attempt) => {
      throwIfAborted(context, name);
      return await action.probe(context, parseInput(name, action.input, input), attempt);
    },
  };
}

function throwIfAborted({ cluster, signal }: ActionContext, name: string): void {
  if (!signal.aborted) return;
  throw new FailureError({
    reason: "aborted",
    retryable: true,
    message: `cannot start ${name} on ${cluster.name}: the step timed out or the run was aborted; try again`,
  });
}

function parseInput<I extends z.ZodObject>(name: string, schema: I, input: Values): z.infer<I> {
  const parsed = schema.safeParse(input);
  if (parsed.success) return parsed.data;
  throw refusal(`cannot start ${name}: its input is wrong, ${firstIssue(parsed.error)}; correct the step's \`with\``);
}

function parseOutput(name: string, schema: z.ZodObject, output: unknown): Values {
  const parsed = schema.safeParse(output);
  if (parsed.success) return parsed.data as Values;
  throw new FailureError({
    reason: "invalid-answer",
    retryable: false,
    message: `cannot use what ${name} read: ${firstIssue(parsed.error)}; check that the address is a Vault or OpenBao server`,
  });
}

function firstIssue({ issues: [issue] }: z.ZodError): string {
  if (issue === undefined) return "reason unknown";
  return issue.path.length === 0 ? issue.message : `"${issue.path.join(".")}": ${issue.message}`;
}

/**
 * A list that a step passes as text, because `with` takes only strings, numbers and booleans. `check` and `input` name
 * it in errors.
 */
type TextList = {
  readonly check: string;
  readonly input: string;
  readonly text: string;
  readonly most: number;
};

/** Splits at commas and white space, and drops duplicates. Throws `refused` for no items or more than `most`. */
export function readTextList({ check, input, text, most }: TextList): readonly string[] {
  const items = [...new Set(text.split(/[\s,]+/u).filter((item) => item !== ""))];
  if (items.length > 0 && items.length <= most) return items;
  throw refusal(
    `cannot start ${check}: "${input}" has ${items.length} items, but needs 1 to ${most}; separate them with commas`,
  );
}
