import { ProgramFailure, type Action, type ActionContext, type Check } from "../../actions/action.ts";
import { requireCurrentData } from "../../actions/shared/current-data.ts";
import { readReplicationPreconditions } from "../../actions/shared/replication.ts";
import { exhaustive } from "../../lib/exhaustive.ts";
import { FailureError, isTimeout, serverMessageOf, statusCodeOf, toFailure, type Failure } from "../../lib/failure.ts";
import { canonicalJson } from "../../lib/json.ts";
import type { Person } from "../../people/access/person.ts";
import type { Team } from "../../people/access/team.ts";
import type { OperatorSession } from "../../vault/cluster.ts";
import { REMEDY_CHECK } from "../../vocabulary/manual-remedy.ts";
import type { Command, Outcome, Rights, RunCommand, StopReading } from "../engine/commands.ts";
import type { Effect } from "../engine/effects.ts";
import { summarizeFailure, withFullStop } from "../engine/failure-summary.ts";
import type { OpenRun, ResolvedCall, StopWatch } from "../engine/run.ts";
import { guardCluster } from "./guarded-cluster.ts";
import type { ClusterLocks } from "./ports.ts";
import { sendNotification } from "./send-notification.ts";

export type ReadRights = (people: readonly Person[]) => Promise<Rights>;

export type EffectDeps = {
  readonly team?: (() => Team) | undefined;
  /** Looks up the approvers' rights again before a call. If it is absent, rights are assumed never to change. */
  readonly readRights?: ReadRights | undefined;
  readonly checks: ReadonlyMap<string, Check>;
  readonly actions: ReadonlyMap<string, Action>;
  readonly context: ActionContext;
  readonly holder: string;
  readonly run: OpenRun;
  readonly locks: Pick<ClusterLocks, "acquire">;
  /** Called right before any change is sent; throws if it must not be sent. */
  readonly authorizeCall: () => Promise<void>;
};

/** Executes an effect and returns its result as the next command. Never throws: a failure is a result too. */
export async function executeEffect(effect: Effect, deps: EffectDeps): Promise<RunCommand> {
  const { clock } = deps.context;
  switch (effect.type) {
    case "read": {
      const reading = { ...(await readCheck(effect, deps)), ...(await readPeople(effect, deps)) };
      return { type: "record-check", step: effect.step, ...reading, at: clock.now() };
    }
    case "poll":
      return {
        type: "record-poll",
        step: effect.step,
        ...(await poll(effect, deps)),
        at: clock.now(),
      };
    case "preconditions": {
      const [outcome, stops] = await Promise.all([
        outcomeOf(() => readPreconditions(effect, deps)),
        readStops(effect.stops, deps),
      ]);
      return {
        type: "record-preconditions",
        step: effect.step,
        holder: deps.holder,
        outcome,
        ...stops,
        at: clock.now(),
      };
    }
    case "notify": {
      const outcome = await outcomeOf(() => sendNotification(effect.call, deps));
      return { type: "record-notification", id: effect.id, outcome, at: clock.now() };
    }
    case "lock": {
      const { id, cluster } = deps.run;
      const outcome = await outcomeOf(async () => await deps.locks.acquire(cluster, id, clock.now()));
      return { type: "record-lock", step: effect.step, outcome, at: clock.now() };
    }
    case "perform": {
      const performed = await perform(effect, deps);
      const { id: attempt, epoch } = effect.attempt;
      return { type: "record-performed", attempt, epoch, ...performed, at: clock.now() };
    }
    case "fallback": {
      // The probe comes last, because the effect itself changes the preconditions.
      const outcome = await outcomeOf(() => readManualCommand(effect, deps));
      return {
        ...(await probe({ ...effect, type: "probe" }, deps)),
        type: "record-fallback",
        outcome,
        at: clock.now(),
      };
    }
    case "probe":
      return { ...(await probe(effect, deps)), at: clock.now() };
    default:
      return exhaustive(effect);
  }
}

/**
 * If the diagnosis objects to a task, this also reads the task's watch, because finished work must not be withdrawn.
 */
async function readCheck(
  { call, watch, isGoal = false }: Extract<Effect, { type: "read" }>,
  deps: EffectDeps,
): Promise<Pick<Command<"record-check">, "outcome" | "watched">> {
  const outcome = await outcomeOf(async () => {
    const result = await read(call, deps);
    if (isGoal) await requireCurrentData(deps.context);
    return result;
  });
  if (watch === undefined || !outcome.ok || outcome.value["objection"] === "") return { outcome };
  return { outcome, watched: await outcomeOf(() => read(watch, deps)) };
}

async function readPeople(
  { call, people }: Extract<Effect, { type: "read" }>,
  { team, readRights }: EffectDeps,
): Promise<Pick<Command<"record-check">, "team" | "rights">> {
  if (call.name !== REMEDY_CHECK) return {};
  return { team: team?.(), ...(people && readRights && { rights: await outcomeOf(() => readRights(people)) }) };
}

async function poll(
  { call, watch }: Extract<Effect, { type: "poll" }>,
  deps: EffectDeps,
): Promise<Pick<Command<"record-poll">, "outcome" | "watched">> {
  const outcome = await outcomeOf(() => read(call, deps));
  if (watch === undefined) return { outcome };
  const isSame = canonicalJson(call) === canonicalJson(watch.call);
  return { outcome, watched: isSame ? { step: watch.step, outcome } : await readStep(watch, deps) };
}

async function read(call: ResolvedCall, deps: EffectDeps): ReturnType<Check["read"]> {
  const check = deps.checks.get(call.name);
  if (check === undefined) throw unknownName("check", call.name);
  return await check.read({ ...deps.context, run: deps.run.id }, call.with);
}

async function readStep({ step, call }: Pick<StopWatch, "step" | "call">, deps: EffectDeps): Promise<StopReading> {
  return { step, outcome: await outcomeOf(() => read(call, deps)) };
}

async function readStops(
  stops: OpenRun["stops"],
  deps: EffectDeps,
): Promise<Pick<Command<"record-preconditions">, "stops">> {
  const readings = stops?.map(async (stop) => await readStep(stop, deps));
  return readings === undefined ? {} : { stops: await Promise.all(readings) };
}

async function readPreconditions({ call, people }: Extract<Effect, { type: "preconditions" }>, deps: EffectDeps) {
  const action = actionNamed(deps, call.name);
  const identity = await deps.context.cluster.identity({ signal: deps.context.signal });
  const facts = await Promise.all([
    action.preconditions({ ...deps.context, run: deps.run.id }, call.with),
    readReplicationPreconditions(deps.context, action.grants),
  ]);
  const withoutProof = action.withoutProof?.(deps.context, call.with);
  return {
    clusterId: identity?.clusterId,
    preconditions: facts.flat(),
    explain: action.explain(call.with, deps.context),
    withoutProof,
    team: deps.team?.(),
    // Read the rights last, because reading the preconditions may take a minute.
    ...(people && deps.readRights && { rights: await deps.readRights(people) }),
  };
}

async function readManualCommand(effect: Extract<Effect, { type: "fallback" }>, deps: EffectDeps) {
  const { call, preconditions: approved } = effect.plan;
  const { manualCommand, needsConfirmation } = actionNamed(deps, call.name);
  const reading = await readPreconditions({ ...effect, type: "preconditions", call }, deps);
  const command = await outcomeOf(async () => await manualCommand?.({ ...deps.context, approved }, call.with));
  return { ...reading, command: (command.ok && command.value) || "", ...(needsConfirmation && { needsConfirmation }) };
}

type PerformResult = Pick<
  Command<"record-performed">,
  "outcome" | "answered" | "printed" | "showsFailure" | "credential" | "isRevoked" | "isUnsent" | "isByHand"
>;

/** The credential is obtained for this one call, after its approval, and released right after it. */
async function perform(effect: Extract<Effect, { type: "perform" }>, deps: EffectDeps): Promise<PerformResult> {
  const { context, run, authorizeCall } = deps;
  const { call } = effect.plan;
  const action = actionNamed(deps, call.name);
  const { minting } = action;
  const scope = minting && { action: minting.nameFor(call.with), isSingleUse: minting.isSingleUse };
  const credentialRequest = { action: call.name, run: run.id, step: effect.step, ttlMs: effect.withinMs, ...scope };
  // Check before a token is minted, and also for actions that change something other than Vault.
  const allowed = await outcomeOf(authorizeCall);
  if (!allowed.ok)
    return { outcome: { ok: false, failure: { ...allowed.failure, reason: "refused" } }, credential: undefined };
  const session = await outcomeOf(async () =>
    action.grants.length === 0
      ? withoutCredential(context)
      : await context.cluster.operator.open(credentialRequest, { signal: context.signal }),
  );
  // Without a credential no call was made, whatever the failure was.
  if (!session.ok) return { ...withoutSession(context, session.failure), credential: undefined };
  // Only a built-in Vault action is known to send all its changes through this guard. For any other action, assume that
  // the call may have been sent.
  let mayBeSent = action.grants.length === 0 || action.manualCommand === undefined;
  const cluster = guardCluster(session.value.cluster, async () => {
    mayBeSent = true;
    await authorizeCall();
  });
  const made = await performAction(action, { ...context, cluster, approved: effect.plan.preconditions }, call);
  const result =
    !made.outcome.ok && !mayBeSent && isTimeout(made.outcome.failure) ? unsent(made.outcome.failure) : made;
  // A failure to revoke the token must not lose the call's result.
  const revocation = await outcomeOf(async () => await session.value.end());
  if (!revocation.ok)
    return { ...result, credential: `the token of this call was not revoked: ${revocation.failure.message}` };
  const { revoked, text } = revocation.value;
  return {
    ...result,
    credential: revoked === "not-needed" ? undefined : text,
    ...(revoked === "verified" && { isRevoked: true }),
  };
}

function withoutSession({ cluster }: ActionContext, failure: Failure): Omit<PerformResult, "credential"> {
  if (cluster.operator.kind !== "read-only") return unsent(failure);
  const summary = `Approved. sealwatch only watches ${cluster.name}, so you make this call.`;
  return {
    outcome: { ok: false, failure: { ...failure, reason: "refused", summary } },
    isUnsent: true,
    isByHand: true,
  };
}

function unsent(failure: Failure): Omit<PerformResult, "credential"> {
  const summary = `sealwatch did not make the call, because ${isTimeout(failure) ? "the cluster responded too slowly" : "it could not get access"}.`;
  return { outcome: { ok: false, failure: { ...failure, reason: "refused", summary } }, isUnsent: true };
}

async function performAction(
  action: Action,
  context: ActionContext,
  call: ResolvedCall,
): Promise<Omit<PerformResult, "credential">> {
  try {
    const value = await action.perform(context, call.with);
    const described = action.describeResponse?.(value);
    return { outcome: { ok: true, value }, answered: described?.text, printed: described?.printed };
  } catch (error) {
    const printed = error instanceof ProgramFailure ? error.printed : undefined;
    return {
      outcome: { ok: false, failure: failureOf(error) },
      printed,
      ...(action.describeResponse && { showsFailure: true }),
    };
  }
}

function withoutCredential({ cluster }: ActionContext): OperatorSession {
  return { cluster, end: async () => ({ text: "no token was needed", revoked: "not-needed" }) };
}

type ProbeCommand = Omit<Command<"record-probe">, "at">;

async function probe(effect: Extract<Effect, { type: "probe" }>, deps: EffectDeps): Promise<ProbeCommand> {
  const { call, withoutProof } = effect.plan;
  const result = { type: "record-probe", attempt: effect.attempt.id } as const;
  // A call without a proof gets here only after an interruption.
  if (withoutProof !== undefined)
    return {
      ...result,
      verdict: "unknown",
      evidence: "sealwatch was interrupted before the answer came, and nothing verifies its effect",
    };
  const outcome = await outcomeOf(
    async () =>
      await actionNamed(deps, call.name).probe(deps.context, call.with, {
        at: effect.attempt.at,
        isAnswered: effect.isAnswered === true,
        facts: effect.plan.preconditions,
      }),
  );
  if (outcome.ok) return { ...result, ...outcome.value };
  return { ...result, verdict: "unknown", evidence: outcome.failure.message };
}

function actionNamed(deps: EffectDeps, name: string): Action {
  const action = deps.actions.get(name);
  if (action === undefined) throw unknownName("action", name);
  return action;
}

function unknownName(kind: string, name: string): FailureError {
  const why = name.includes(".")
    ? "this version of sealwatch does not have it; run the version that started the run"
    : `the configuration declares no such ${kind} under \`calls\`; restore it and restart sealwatch, or abort the run`;
  return new FailureError({
    reason: "not-found",
    retryable: false,
    message: `cannot use ${kind} "${name}": ${why}`,
  });
}

async function outcomeOf<T>(task: () => Promise<T>): Promise<Outcome<T>> {
  try {
    return { ok: true, value: await task() };
  } catch (error) {
    return { ok: false, failure: failureOf(error) };
  }
}

/** The message of an error response has its path and status code, so the first screen gets only the server's reason. */
function failureOf(error: unknown): Failure {
  const failure = toFailure(error);
  if (statusCodeOf(error) === undefined || summarizeFailure(failure) !== undefined) return failure;
  const why = serverMessageOf(error) || (failure.reason === "not-found" ? "not found" : "it gave no reason");
  return { ...failure, summary: withFullStop(`The server returned an error: ${why}`) };
}
