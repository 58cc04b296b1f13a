import { isWithdrawn } from "../runs/engine/guard.ts";
import { latestRecord } from "../runs/engine/rounds.ts";
import type { FinishedRun, OpenRun } from "../runs/engine/run.ts";
import { watchedStops } from "../runs/engine/stops.ts";
import { getUser } from "./users.ts";
import { requestOf } from "./interaction-request.ts";
import {
  actorsOf,
  actionOf,
  defaultInteraction,
  canPerform,
  describeInteraction,
  unscriptedConfirmation,
} from "./interactions.ts";
import {
  isExcused,
  isInShipped,
  isShippedPrompt,
  isShippedRecovery,
  isUnknownRecovery,
  isUnscriptedJoin,
  isUnscriptedKmsTest,
  isOwnWatchedTask,
  precedesLossQuestion,
} from "./shipped-steps.ts";
import type { Instance } from "./environment/instance.ts";
import type { TestEnvironment } from "./environment/test-environment.ts";
import { ALERT, type PreparedTest, type Interaction } from "./test-file.ts";

/** `ended`: people aborted the run, because after the crash its call had an unknown or only partial effect. */
type InteractionResult =
  { readonly did: "nothing" | "something" | "ended" } | { readonly did: "problem"; readonly why: string };

/**
 * The scripted users of a test. They perform the test's interactions in order, except that inside an included shipped
 * runbook they follow that runbook's order.
 */
export type UserDriver = {
  /** Performs the next interaction, if the run has reached it. */
  readonly act: (run: OpenRun, instance: Instance) => Promise<InteractionResult>;
  /** Describes the interactions that the run never reached. */
  readonly leftOver: (run: OpenRun | FinishedRun | undefined) => readonly string[];
  /**
   * Describes the expected refusals that were not tried. In a passing test, this means that the run no longer prompts
   * at their steps.
   */
  readonly unchecked?: () => readonly string[];
};

/** An interaction is repeated at most this often after a crash has voided it. */
const MAX_REPEATS = 3;

/** How long the cluster gets to change before the scripted users decline an unscripted step of the recovery loop. */
const SETTLE_MS = 60_000;
/**
 * The same wait for a runbook's own watched task, which a test may expect to end by time alone, as with a slow
 * election.
 */
const OWN_TASK_MS = 600_000;

export function createScriptedUsers({ test, users, entry }: PreparedTest, environment: TestEnvironment): UserDriver {
  return new ScriptedUsers(test.people, { users, environment, entry, test });
}

type UserContext = Pick<PreparedTest, "users" | "entry" | "test"> & { readonly environment: TestEnvironment };

class ScriptedUsers implements UserDriver {
  readonly #interactions: readonly Interaction[];
  readonly #context: UserContext;
  readonly #repeats = new Map<Interaction, number>();
  readonly #played = new Set<Interaction>();
  #current: Interaction | undefined;
  /** Index of the next person in the current interaction. */
  #actor = 0;
  #due: number | undefined;
  #changedAt = 0;
  #expiring: string | undefined;
  #idle: { readonly events: number; readonly since: number } | undefined;

  constructor(interactions: readonly Interaction[], context: UserContext) {
    this.#interactions = interactions;
    this.#context = context;
  }

  act = async (run: OpenRun, instance: Instance): Promise<InteractionResult> => {
    this.#noteExpiry(run);
    const interaction = this.#turnTo(run);
    const confirmation = unscriptedConfirmation(run, interaction);
    if (confirmation !== undefined) return await this.#send(confirmation, "starter", { run, instance });
    if (interaction !== undefined && canPerform(interaction, run)) {
      if (this.#isTooEarly(interaction)) return { did: "nothing" };
      return actionOf(interaction) === "expire"
        ? this.#letExpire(run)
        : await this.#perform(interaction, run, instance);
    }
    const standIn = this.#passNewStep(run) ?? this.#leaveRecovery(run) ?? this.#standIn(run);
    if (standIn !== undefined) return await this.#send(standIn, actorsOf(standIn)[0] ?? "", { run, instance });
    if (!waitsForHuman(run) || this.#context.environment.pendingChanges() > 0) return { did: "nothing" };
    return this.#context.environment.crashed() ? await this.#repeat(run, instance) : this.#miss(run);
  };

  #isShipped(step: string): boolean {
    return isInShipped(this.#context.entry, step);
  }

  #unplayed(): readonly Interaction[] {
    return this.#interactions.filter((interaction) => !this.#played.has(interaction));
  }

  /** An interaction inside a shipped runbook is due whenever the run is at its step, and blocks no other. */
  #turnTo({ phase }: OpenRun): Interaction | undefined {
    const step = phase.name === "between" ? "" : phase.step;
    const interaction = this.#unplayed().find(({ at }) => (this.#isShipped(step) ? at === step : !this.#isShipped(at)));
    if (interaction !== this.#current) {
      this.#current = interaction;
      this.#actor = 0;
      this.#due = undefined;
    }
    return interaction;
  }

  /**
   * Returns an interaction that gets past a step that is new in a shipped runbook, so that the run reaches the step
   * that the test expects.
   */
  #passNewStep(run: OpenRun): Interaction | undefined {
    const { phase } = run;
    if (phase.name === "asking" && isUnscriptedKmsTest(this.#context, phase.step))
      return { at: phase.step, by: "starter", answer: "yes" };
    if (phase.name !== "manual" || latestRecord(run, phase.step)?.attempts !== 1) return undefined;
    if (isUnscriptedJoin(this.#context, phase.step)) return { at: phase.step, by: "starter", skip: "it does not join" };
    return precedesLossQuestion(this.#context, phase.step)
      ? { at: phase.step, by: "starter", answer: "gone" }
      : undefined;
  }

  /** Declines a step of a shipped runbook's recovery that the test does not script, once nothing else can happen. */
  #leaveRecovery(run: OpenRun): Interaction | undefined {
    const { phase } = run;
    const { entry, environment } = this.#context;
    const now = environment.time.clock.now();
    if (environment.pendingChanges() > 0) this.#changedAt = now;
    if (phase.name === "between" || this.#current !== undefined || !isShippedRecovery(entry, phase.step))
      return undefined;
    const since = Math.max(this.#changedAt, latestRecord(run, phase.step)?.startedAt ?? 0);
    if (now < since + OWN_TASK_MS && isOwnWatchedTask(entry, phase.step)) return undefined;
    if (now < since + SETTLE_MS && watchedStops(run).length > 0) return undefined;
    return declineAt(phase, isUnknownRecovery(this.#context, phase.step));
  }

  /**
   * Whether to wait instead of giving a default answer in the recovery loop. The same default in every round would
   * never end the loop, and a pending change to the cluster may withdraw the step.
   */
  #awaitsCluster(run: OpenRun, step: string): boolean {
    const { entry, environment } = this.#context;
    const mayChange = run.phase.name === "asking" && environment.pendingChanges() > 0;
    return isShippedRecovery(entry, step) && (mayChange || latestRecord(run, step)?.attempts !== 1);
  }

  /** The default interaction for a shipped runbook's question or task that the test does not script. */
  #standIn(run: OpenRun): Interaction | undefined {
    const { phase } = run;
    if (phase.name !== "asking" && phase.name !== "manual") return undefined;
    if (
      !this.#isShipped(phase.step) ||
      !waitsForHuman(run) ||
      this.#interactions.some((interaction) => canPerform(interaction, run))
    )
      return undefined;
    if (this.#awaitsCluster(run, phase.step)) return undefined;
    const next = this.#unplayed().find(
      ({ at, abort }) => abort !== undefined || !isShippedPrompt(this.#context.entry, at),
    );
    // The run may no longer prompt at the step where the test aborts. Abort here, or the run would continue to a gate.
    const aborts =
      next?.abort !== undefined && next.refused === undefined && isShippedPrompt(this.#context.entry, next.at);
    return aborts ? { ...next, at: phase.step } : defaultInteraction(phase);
  }

  /**
   * Reports a missing interaction, but only after each stop condition has been polled again. The wait leaves time for a
   * new instance to take the run over first.
   */
  #miss(run: OpenRun): InteractionResult {
    const { time, events } = this.#context.environment;
    const now = time.clock.now();
    if (this.#idle?.events !== events.length) this.#idle = { events: events.length, since: now };
    const waited = now - this.#idle.since;
    const mayStop = watchedStops(run).some(({ everyMs }) => waited < everyMs + 60_000);
    return mayStop ? { did: "nothing" } : missingInteraction(run, this.#current ?? this.#unplayed()[0]);
  }

  leftOver = (run: OpenRun | FinishedRun | undefined): readonly string[] => {
    if (run !== undefined) this.#noteExpiry(run);
    if (this.#context.environment.crashed()) return [];
    const { entry } = this.#context;
    const history = {
      played: [...this.#played],
      wasAborted: run?.status === "finished" && run.result === "aborted",
    };
    return this.#unplayed()
      .filter((interaction) => !isExcused(entry, interaction, history))
      .map((interaction) => `the run never came to where ${describeInteraction(interaction)}`);
  };

  unchecked = (): readonly string[] =>
    this.#unplayed()
      .filter(({ refused }) => refused !== undefined)
      .map(describeInteraction);

  /** An `expire` interaction ends when its gate closes. */
  #noteExpiry(run: OpenRun | FinishedRun): void {
    const record = run.gates.find(({ gate }) => gate.id === this.#expiring);
    if (record === undefined || record.outcome === "open") return;
    this.#expiring = undefined;
    this.#toNext();
  }

  #letExpire({ phase }: OpenRun): InteractionResult {
    if (phase.name === "gate") this.#expiring = phase.gate.id;
    return { did: "nothing" };
  }

  #isTooEarly({ after }: Interaction): boolean {
    const { clock, timers } = this.#context.environment.time;
    if (after === undefined || this.#actor > 0) return false;
    if (this.#due === undefined) {
      this.#due = clock.now() + after;
      timers.after(after, () => {});
    }
    return clock.now() < this.#due;
  }

  async #perform(interaction: Interaction, run: OpenRun, instance: Instance): Promise<InteractionResult> {
    if (interaction.alert !== undefined) {
      await Promise.race([instance.service.noteAlert(ALERT, interaction.alert), instance.died]);
      return this.#toNext();
    }
    const names = actorsOf(interaction);
    const name = names[this.#actor] ?? "";
    this.#actor++;
    if (this.#actor >= names.length) this.#toNext();
    return await this.#send(interaction, name, { run, instance });
  }

  async #send(interaction: Interaction, name: string, { run, instance }: RequestTarget): Promise<InteractionResult> {
    const { users, environment } = this.#context;
    const request = requestOf(interaction, getUser(users, name), { run, users });
    // If the process dies during the request, the request still counts: the crash comes after the append.
    const result = await Promise.race([instance.service.request(request), instance.died]);
    if (result === undefined || environment.crashed()) return { did: "something" };
    const got = result.ok ? undefined : result.code;
    if (got === interaction.refused) return { did: "something" };
    const wanted = interaction.refused === undefined ? "" : `; "${interaction.refused}" was expected`;
    const why = result.ok ? "was not refused" : `was refused: ${result.why} (${result.code})`;
    return {
      did: "problem",
      why: `${name} wanted to ${actionOf(interaction)} at "${interaction.at}" and ${why}${wanted}`,
    };
  }

  /** Repeats an earlier interaction, because the crash voided it or the run asks again. */
  async #repeat(run: OpenRun, instance: Instance): Promise<InteractionResult> {
    // People who retried a call that failed would not retry one that the crash left in doubt.
    const isInDoubt = run.phase.name === "unknown" && isLeftToPeople(run, this.#context.environment);
    const again = [...this.#played]
      .filter((interaction) => !isInDoubt || interaction.retry === undefined)
      .findLast(
        (interaction) =>
          interaction.refused === undefined && canPerform(interaction, run) && hasPendingVoter(interaction, run),
      );
    const times = again === undefined ? 0 : (this.#repeats.get(again) ?? 0);
    if (again !== undefined && times < MAX_REPEATS) {
      this.#repeats.set(again, times + 1);
      for (const name of actorsOf(again)) await this.#send(again, name, { run, instance });
      return { did: "something" };
    }
    if (!isLeftToPeople(run, this.#context.environment)) return this.#miss(run);
    const by = getUser(this.#context.users, "admin");
    await instance.service.request({ type: "abort", runId: run.id, by, reason: "the crash left it to people" });
    return { did: "ended" };
  }

  #toNext(): InteractionResult {
    if (this.#current !== undefined) this.#played.add(this.#current);
    return { did: "something" };
  }
}

/** Rejects or skips the current step. A gate or a failure is declined only if the test does not mention its step. */
function declineAt(
  { name, step: at }: Exclude<OpenRun["phase"], { name: "between" }>,
  isUnknown: boolean,
): Interaction | undefined {
  const reason = "the test does not go this far";
  if (name === "gate") return isUnknown ? { at, by: "admin", reject: reason } : undefined;
  const maySkip = name === "manual" || name === "asking" || (isUnknown && ["stuck", "held", "locking"].includes(name));
  return maySkip ? { at, by: "starter", skip: reason } : undefined;
}

/** Whether the process died during a call, and that same step is now unknown or stuck. */
function isLeftToPeople({ phase }: OpenRun, environment: TestEnvironment): boolean {
  return (phase.name === "unknown" || phase.name === "stuck") && phase.step === environment.diedInCallOf();
}

/** Whether one of the interaction's users has not yet voted at the open gate. */
function hasPendingVoter(interaction: Interaction, { phase }: OpenRun): boolean {
  const votes = phase.name === "gate" ? phase.gate.votes.map(({ by }) => by.id) : [];
  return actorsOf(interaction).some((name) => !votes.includes(name));
}

type RequestTarget = { readonly run: OpenRun; readonly instance: Instance };

function missingInteraction(run: OpenRun, interaction: Interaction | undefined): InteractionResult {
  const next =
    interaction === undefined ? "`people` has nobody left" : `next in \`people\` ${describeInteraction(interaction)}`;
  const cause = run.phase.name === "stuck" ? `. The step failed: ${run.phase.failure.message}` : "";
  return { did: "problem", why: `${describeRunState(run)} and waits for a human, but ${next}${cause}` };
}

function waitsForHuman({ phase }: OpenRun): boolean {
  if (phase.name === "manual") return phase.watch === undefined && !isWithdrawn(phase);
  return ["gate", "held", "asking", "stuck", "unknown"].includes(phase.name);
}

export function describeRunState({ phase }: OpenRun): string {
  return phase.name === "between" ? "the run is not at any step" : `the run is at "${phase.step}" (${phase.name})`;
}
