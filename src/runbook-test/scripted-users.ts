import { whyNotApprove } from "../runs/engine/decide-vote.ts";
import { isWithdrawn } from "../runs/engine/guard.ts";
import type { FinishedRun, OpenRun } from "../runs/engine/run.ts";
import { watchedStops } from "../runs/engine/stops.ts";
import { getUser } from "./users.ts";
import { requestOf } from "./interaction-request.ts";
import { actorsOf, actionOf, canPerform, describeInteraction, isAboutGate } from "./interactions.ts";
import type { Instance } from "./environment/instance.ts";
import type { TestEnvironment } from "./environment/test-environment.ts";
import { ALERT, type PreparedTest, type Interaction } from "./test-file.ts";

/** `ended`: people aborted the run, because after the crash its call had an unknown or only partial effect. */
type InteractionResult =
  { readonly did: "nothing" | "something" | "ended" } | { readonly did: "problem"; readonly why: string };

/** The scripted users of a test. They perform the test's interactions in order, and do nothing else. */
export type UserDriver = {
  /** Performs the next interaction, if the run has reached it. */
  readonly act: (run: OpenRun, instance: Instance) => Promise<InteractionResult>;
  /** Describes the interactions that the run never reached. */
  readonly leftOver: (run: OpenRun | FinishedRun | undefined) => readonly string[];
};

/** An interaction is repeated at most this often after a crash has voided it. */
const MAX_REPEATS = 3;

export function createScriptedUsers({ test, users }: PreparedTest, environment: TestEnvironment): UserDriver {
  return new ScriptedUsers(test.people, { users, environment });
}

type UserContext = Pick<PreparedTest, "users"> & { readonly environment: TestEnvironment };

class ScriptedUsers implements UserDriver {
  readonly #interactions: readonly Interaction[];
  readonly #context: UserContext;
  readonly #repeats = new Map<Interaction, number>();
  /** Index of the current interaction. */
  #next = 0;
  /** Index of the next person in the current interaction. */
  #actor = 0;
  #due: number | undefined;
  #expiring: string | undefined;
  #idle: { readonly events: number; readonly since: number } | undefined;

  constructor(interactions: readonly Interaction[], context: UserContext) {
    this.#interactions = interactions;
    this.#context = context;
  }

  act = async (run: OpenRun, instance: Instance): Promise<InteractionResult> => {
    this.#noteExpiry(run);
    const interaction = this.#interactions[this.#next];
    const approval = this.#impliedApproval(run, interaction);
    if (approval !== undefined) return await this.#send(approval, actorsOf(approval)[0] ?? "", { run, instance });
    if (interaction !== undefined && canPerform(interaction, run)) {
      if (this.#isTooEarly(interaction)) return { did: "nothing" };
      return actionOf(interaction) === "expire"
        ? this.#letExpire(run)
        : await this.#perform(interaction, run, instance);
    }
    if (!waitsForHuman(run) || this.#context.environment.pendingChanges() > 0) return { did: "nothing" };
    return this.#context.environment.crashed() ? await this.#repeat(run, instance) : this.#miss(run);
  };

  /** The entry that passes a point of no return includes the second person, unless the next entry is about that gate. */
  #impliedApproval(run: OpenRun, next: Interaction | undefined): Interaction | undefined {
    const { phase } = run;
    if (phase.name !== "gate" || phase.gate.requestedBy === undefined) return undefined;
    if (next?.at === phase.step && isAboutGate(next)) return undefined;
    const { users, environment } = this.#context;
    const at = environment.time.clock.now();
    const by = users.values().find((user) => whyNotApprove(run, phase.gate, { by: user, at }) === undefined);
    return by && { at: phase.step, by: by.id, approve: run.cluster };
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
    return mayStop ? { did: "nothing" } : missingInteraction(run, this.#interactions[this.#next]);
  }

  leftOver = (run: OpenRun | FinishedRun | undefined): readonly string[] => {
    if (run !== undefined) this.#noteExpiry(run);
    if (this.#context.environment.crashed()) return [];
    return this.#interactions
      .slice(this.#next)
      .map((interaction) => `the run never came to where ${describeInteraction(interaction)}`);
  };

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
    const again = this.#interactions
      .slice(0, this.#next)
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
    this.#next++;
    this.#actor = 0;
    this.#due = undefined;
    return { did: "something" };
  }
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
