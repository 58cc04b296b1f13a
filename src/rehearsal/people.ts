import type { Actor } from "../people/access/person.ts";
import { CONTINUE, isWithdrawn } from "../runs/engine/guard.ts";
import type { Asking, FinishedRun, Manual, OpenRun, Phase } from "../runs/engine/run.ts";
import { watchedStops } from "../runs/engine/stops.ts";
import type { RunRequest } from "../runs/runner/ports.ts";
import { isInShipped, isShippedPrompt } from "./shipped-steps.ts";
import type { Instance } from "./stage/instance.ts";
import type { Stage } from "./stage/stage.ts";
import { ALERT, deedsOf, type Deed, type Rehearsed, type RunbookTestFile, type Scene } from "./test-file.ts";

/** `ended`: people aborted the run, because after the crash its call had an unknown or only partial effect. */
type Acted = { readonly did: "nothing" | "something" | "ended" } | { readonly did: "problem"; readonly why: string };

/** The scripted people of a test. They play its scenes in order, but follow an included shipped runbook's order. */
export type People = {
  /** Plays the next scene, if the run has reached it. */
  readonly act: (run: OpenRun, instance: Instance) => Promise<Acted>;
  /** Describes the scenes that the run never reached. */
  readonly leftOver: (run: OpenRun | FinishedRun | undefined) => readonly string[];
};

/** A scene is repeated at most this often after a crash has voided it. */
const MAX_REPEATS = 3;

export function createPeople({ test, cast, entry }: Rehearsed, stage: Stage): People {
  return new ScriptedPeople(test.people, { cast, stage, entry });
}

type Around = Pick<Rehearsed, "cast" | "entry"> & { readonly stage: Stage };

class ScriptedPeople implements People {
  readonly #scenes: readonly Scene[];
  readonly #around: Around;
  readonly #repeats = new Map<Scene, number>();
  readonly #played = new Set<Scene>();
  #current: Scene | undefined;
  /** Index of the next person in the current scene. */
  #actor = 0;
  #due: number | undefined;
  #expiring: string | undefined;
  #idle: { readonly events: number; readonly since: number } | undefined;

  constructor(scenes: readonly Scene[], around: Around) {
    this.#scenes = scenes;
    this.#around = around;
  }

  act = async (run: OpenRun, instance: Instance): Promise<Acted> => {
    this.#noteExpiry(run);
    const scene = this.#turnTo(run);
    const confirmation = unscriptedConfirmation(run, scene);
    if (confirmation !== undefined) return await this.#ask(confirmation, "starter", { run, instance });
    if (scene !== undefined && fits(scene, run)) {
      if (this.#isTooEarly(scene)) return { did: "nothing" };
      return deedOf(scene) === "expire" ? this.#letExpire(run) : await this.#play(scene, run, instance);
    }
    const standIn = this.#standIn(run);
    if (standIn !== undefined) return await this.#ask(standIn, actorsOf(standIn)[0] ?? "", { run, instance });
    if (!waitsForHuman(run) || this.#around.stage.pendingChanges() > 0) return { did: "nothing" };
    return this.#around.stage.crashed() ? await this.#repeat(run, instance) : this.#miss(run);
  };

  #isShipped(step: string): boolean {
    return isInShipped(this.#around.entry, step);
  }

  #unplayed(): readonly Scene[] {
    return this.#scenes.filter((scene) => !this.#played.has(scene));
  }

  /** A scene inside a shipped runbook is due whenever the run is at its step, and holds up no other. */
  #turnTo({ phase }: OpenRun): Scene | undefined {
    const step = phase.name === "between" ? "" : phase.step;
    const scene = this.#unplayed().find(({ at }) => (this.#isShipped(step) ? at === step : !this.#isShipped(at)));
    if (scene !== this.#current) {
      this.#current = scene;
      this.#actor = 0;
      this.#due = undefined;
    }
    return scene;
  }

  /** What happens at a shipped runbook's question or task that the test does not script. */
  #standIn(run: OpenRun): Scene | undefined {
    const { phase } = run;
    if (phase.name !== "asking" && phase.name !== "manual") return undefined;
    if (!this.#isShipped(phase.step) || !waitsForHuman(run) || this.#scenes.some((scene) => fits(scene, run)))
      return undefined;
    const next = this.#unplayed().find(
      ({ at, abort }) => abort !== undefined || !isShippedPrompt(this.#around.entry, at),
    );
    // The step at which the test aborts may not be asked any more, and the run would go on to a gate.
    const aborts =
      next?.abort !== undefined && next.refused === undefined && isShippedPrompt(this.#around.entry, next.at);
    return aborts ? { ...next, at: phase.step } : defaultScene(phase);
  }

  /** Nobody is missed until each stop condition has been polled again, also by an instance that first takes over. */
  #miss(run: OpenRun): Acted {
    const { time, events } = this.#around.stage;
    const now = time.clock.now();
    if (this.#idle?.events !== events.length) this.#idle = { events: events.length, since: now };
    const waited = now - this.#idle.since;
    const mayStop = watchedStops(run).some(({ everyMs }) => waited < everyMs + 60_000);
    return mayStop ? { did: "nothing" } : nobody(run, this.#current ?? this.#unplayed()[0]);
  }

  leftOver = (run: OpenRun | FinishedRun | undefined): readonly string[] => {
    if (run !== undefined) this.#noteExpiry(run);
    if (this.#around.stage.crashed()) return [];
    return this.#unplayed()
      .filter(({ at }) => !this.#isShipped(at))
      .map((scene) => `the run never came to where ${sceneWords(scene)}`);
  };

  /** An `expire` scene ends when its gate closes. */
  #noteExpiry(run: OpenRun | FinishedRun): void {
    const record = run.gates.find(({ gate }) => gate.id === this.#expiring);
    if (record === undefined || record.outcome === "open") return;
    this.#expiring = undefined;
    this.#toNext();
  }

  #letExpire({ phase }: OpenRun): Acted {
    if (phase.name === "gate") this.#expiring = phase.gate.id;
    return { did: "nothing" };
  }

  #isTooEarly({ after }: Scene): boolean {
    const { clock, timers } = this.#around.stage.time;
    if (after === undefined || this.#actor > 0) return false;
    if (this.#due === undefined) {
      this.#due = clock.now() + after;
      timers.after(after, () => {});
    }
    return clock.now() < this.#due;
  }

  async #play(scene: Scene, run: OpenRun, instance: Instance): Promise<Acted> {
    if (scene.alert !== undefined) {
      await Promise.race([instance.service.noteAlert(ALERT, scene.alert), instance.died]);
      return this.#toNext();
    }
    const names = actorsOf(scene);
    const name = names[this.#actor] ?? "";
    this.#actor++;
    if (this.#actor >= names.length) this.#toNext();
    return await this.#ask(scene, name, { run, instance });
  }

  async #ask(scene: Scene, name: string, { run, instance }: Asked): Promise<Acted> {
    const { cast, stage } = this.#around;
    const request = requestOf(scene, personNamed(cast, name), { run, cast });
    // If the program dies during the request, the request still counts: the crash comes after the append.
    const answer = await Promise.race([instance.service.ask(request), instance.died]);
    if (answer === undefined || stage.crashed()) return { did: "something" };
    const got = answer.ok ? undefined : answer.code;
    if (got === scene.refused) return { did: "something" };
    const wanted = scene.refused === undefined ? "" : `; "${scene.refused}" was expected`;
    const why = answer.ok ? "was not refused" : `was refused: ${answer.why} (${answer.code})`;
    return { did: "problem", why: `${name} wanted to ${deedOf(scene)} at "${scene.at}" and ${why}${wanted}` };
  }

  /** Repeats an earlier scene, because the crash voided it or the program asks again. */
  async #repeat(run: OpenRun, instance: Instance): Promise<Acted> {
    // People who retried a call that failed would not retry one that the crash left in doubt.
    const isInDoubt = run.phase.name === "unknown" && isLeftToPeople(run, this.#around.stage);
    const again = [...this.#played]
      .filter((scene) => !isInDoubt || scene.retry === undefined)
      .findLast((scene) => scene.refused === undefined && fits(scene, run) && hasMoreToSay(scene, run));
    const times = again === undefined ? 0 : (this.#repeats.get(again) ?? 0);
    if (again !== undefined && times < MAX_REPEATS) {
      this.#repeats.set(again, times + 1);
      for (const name of actorsOf(again)) await this.#ask(again, name, { run, instance });
      return { did: "something" };
    }
    if (!isLeftToPeople(run, this.#around.stage)) return this.#miss(run);
    const by = personNamed(this.#around.cast, "admin");
    await instance.service.ask({ type: "abort", runId: run.id, by, reason: "the crash left it to people" });
    return { did: "ended" };
  }

  #toNext(): Acted {
    if (this.#current !== undefined) this.#played.add(this.#current);
    return { did: "something" };
  }
}

/** A test need not script the confirmation of a point of no return, which an included runbook may gain at any time. */
function unscriptedConfirmation({ phase }: OpenRun, next: Scene | undefined): Scene | undefined {
  if (phase.name !== "asking" || phase.guard === undefined) return undefined;
  const isScripted = next?.at === phase.step && next.answer !== undefined;
  return isScripted ? undefined : { at: phase.step, by: "starter", answer: CONTINUE };
}

function defaultScene(phase: Asking | Manual): Scene {
  const here = { at: phase.step, by: "starter" };
  if (phase.name === "manual") return { ...here, confirm: true };
  const answer = "default" in phase.answer ? phase.answer.default : undefined;
  return answer === undefined ? { ...here, skip: "the test has no answer" } : { ...here, answer };
}

/** Whether the program died during a call, and that same step is now unknown or stuck. */
function isLeftToPeople({ phase }: OpenRun, stage: Stage): boolean {
  return (phase.name === "unknown" || phase.name === "stuck") && phase.step === stage.diedInCallOf();
}

/** Whether one of the scene's people has not yet voted at the open gate. */
function hasMoreToSay(scene: Scene, { phase }: OpenRun): boolean {
  const votes = phase.name === "gate" ? phase.gate.votes.map(({ by }) => by.id) : [];
  return actorsOf(scene).some((name) => !votes.includes(name));
}

type Asked = { readonly run: OpenRun; readonly instance: Instance };

function nobody(run: OpenRun, scene: Scene | undefined): Acted {
  const next = scene === undefined ? "`people` has nobody left" : `next in \`people\` ${sceneWords(scene)}`;
  const cause = run.phase.name === "stuck" ? `. The step failed: ${run.phase.failure.message}` : "";
  return { did: "problem", why: `${standing(run)} and waits for a human, but ${next}${cause}` };
}

function sceneWords(scene: Scene): string {
  return `${actorsOf(scene).join(" and ") || "nobody"} does "${deedOf(scene)}" at "${scene.at}"`;
}

/** The people that every test has. */
const DEFAULT_PEOPLE: RunbookTestFile["people"] = {
  starter: { role: "responder", groups: [] },
  approver: { role: "approver", groups: [] },
  second: { role: "approver", groups: [] },
  admin: { role: "admin", groups: [] },
  viewer: { role: "viewer", groups: [] },
};

export function castOf(people: RunbookTestFile["people"]): ReadonlyMap<string, Actor> {
  return new Map(
    Object.entries({ ...DEFAULT_PEOPLE, ...people }).map(([name, { role, groups }]) => [
      name,
      { id: name, name: `the ${name}`, role, groups: [...groups] },
    ]),
  );
}

function deedOf(scene: Scene): Deed {
  const [deed] = deedsOf(scene);
  if (deed === undefined) throw new Error("a scene without a deed was let pass by its schema");
  return deed;
}

/** Empty for what the clock or Alertmanager does. */
function actorsOf(scene: Scene): readonly string[] {
  const deed = deedOf(scene);
  if (deed === "expire" || deed === "alert") return [];
  return typeof scene.by === "string" ? [scene.by] : scene.by;
}

/** The phases in which a run waits, for people or for the cluster. */
const STANDS: readonly Phase["name"][] = ["gate", "asking", "manual", "waiting", "locking", "held", "stuck", "unknown"];

/**
 * The phases in which each deed is possible. Other deeds are possible whenever the run waits, or any time with `after`.
 */
const PHASES: Partial<Record<Deed, readonly Phase["name"][]>> = {
  approve: ["gate"],
  reject: ["gate"],
  expire: ["gate"],
  breakGlass: ["gate"],
  confirm: ["manual"],
  answer: ["asking"],
  retry: ["stuck", "unknown"],
  reopen: ["held"],
  skip: ["stuck", "waiting", "manual", "asking", "locking", "held"],
  markDone: ["unknown"],
};

/**
 * Whether the scene can be played now. A scene that expects a refusal can be played in any waiting phase of its step.
 */
function fits(scene: Scene, run: OpenRun): boolean {
  const { phase } = run;
  if (phase.name === "between" || phase.step !== scene.at) return false;
  if (scene.refused !== undefined) return STANDS.includes(phase.name);
  if (scene.confirm !== undefined && isWithdrawn(phase)) return false;
  const possible = PHASES[deedOf(scene)] ?? STANDS;
  return possible.includes(phase.name) || (possible === STANDS && scene.after !== undefined);
}

function waitsForHuman({ phase }: OpenRun): boolean {
  if (phase.name === "manual") return phase.watch === undefined && !isWithdrawn(phase);
  return ["gate", "held", "asking", "stuck", "unknown"].includes(phase.name);
}

// oxlint-disable-next-line complexity -- one case a deed
function requestOf(scene: Scene, by: Actor, { run, cast }: Standing): RunRequest {
  const { id: runId, phase, cluster } = run;
  const { at: step } = scene;
  const gateId = phase.name === "gate" ? phase.gate.id : (run.gates.at(-1)?.gate.id ?? "none");
  const common = { runId, by };
  const deed = deedOf(scene);
  const words = String(scene[deed]);
  switch (deed) {
    case "approve":
      return {
        ...common,
        type: "approve",
        gateId,
        ...seen(phase),
        ...(scene.approve === true ? {} : { phrase: words }),
      };
    case "breakGlass":
      return { ...common, type: "approve", gateId, phrase: cluster, breakGlass: { reason: words } };
    case "reject":
      return { ...common, type: "reject", gateId, reason: words };
    case "confirm":
      return { ...common, type: "confirm-manual", step };
    case "answer":
      return { ...common, type: "answer", step, value: words };
    case "retry":
      return { ...common, type: "retry", step, ...(scene.retry === true ? {} : { reason: words }) };
    case "reopen":
      return { ...common, type: "reopen", step };
    case "skip":
      return { ...common, type: "skip", step, reason: words };
    case "markDone":
      return { ...common, type: "mark-done", step, reason: words };
    case "note":
      return { ...common, type: "note", text: words };
    case "assign":
      return { ...common, type: "assign", to: personNamed(cast, words) };
    case "breakLock":
      return { ...common, type: "break-lock", reason: words };
    default:
      return { ...common, type: "abort", reason: words };
  }
}

type Standing = { readonly run: OpenRun; readonly cast: ReadonlyMap<string, Actor> };

/** Throws for an unknown name, which `readTestFile` has ruled out. */
export function personNamed(cast: ReadonlyMap<string, Actor>, name: string): Actor {
  const person = cast.get(name);
  if (person === undefined) throw new Error(`nobody is called ${name}`);
  return person;
}

function seen(phase: Phase): { readonly planHash?: string } {
  return phase.name === "gate" ? { planHash: phase.gate.planHash } : {};
}

export function standing({ phase }: OpenRun): string {
  return phase.name === "between" ? "the run stands nowhere" : `the run stands at "${phase.step}" (${phase.name})`;
}
