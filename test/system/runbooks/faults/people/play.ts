import type { ClusterStatusView } from "../../../../../src/diagnosis/views/status-view.ts";
import { definitionPath } from "../../../../../src/runbook/steps.ts";
import type { Change } from "../../../../../src/runbook-test/change.ts";
import type { TestEnvironment } from "../../../../../src/runbook-test/environment/test-environment.ts";
import { withoutLimits } from "../../../../../src/runbook-test/environment/without-limits.ts";
import { getUser } from "../../../../../src/runbook-test/users.ts";
import { finalNodesText } from "../../../../../src/runs/engine/final-nodes.ts";
import { stepTarget } from "../../../../../src/runs/engine/prompt.ts";
import type { OpenRun } from "../../../../../src/runs/engine/run.ts";
import { viewRun } from "../../../../../src/runs/engine/view.ts";
import { latestRemarks } from "../../../../../src/runs/screen/remarks.ts";
import { currentTitle } from "../../../../../src/runs/screen/request.ts";
import type { RunRenderOptions } from "../../../../../src/slack/publish/render-run.ts";
import { isOpen } from "../truth.ts";
import { describeTruth, isBlocked, Judge, nameOf } from "./judge.ts";
import { Operator, REASON } from "./operator.ts";
import { RELATED, type BaseScenario } from "./scenarios.ts";
import { Simulation, USERS, type Shipped } from "./simulation.ts";

/** `refuse all` rejects or skips this prompt and every later one of its run. `done` does none of the work. */
export type Deviation =
  "abort" | "reject" | "expire" | "skip" | "refuse all" | "hand over" | "done" | `start ${string}`;

/** One variation of a scenario. People leave the usual path at their `at`-th prompt, counted from 0. */
export type Play = {
  readonly scenario: BaseScenario;
  /** What has happened to a node just before the first run starts. */
  readonly fault?: Change | undefined;
  readonly at?: number;
  readonly deviation?: Deviation;
};

/** `key` is the same for the same step in the same state of the nodes. */
export type Prompt = { readonly name: string; readonly key: string; readonly deviations: readonly Deviation[] };

export type Result = {
  readonly faults: readonly string[];
  readonly prompts: readonly Prompt[];
  /** What people saw and did. */
  readonly transcript: readonly string[];
};

/** The product under test. `prepare` and `rendering` let a test undo a fix. */
export type Product = Shipped & {
  readonly prepare?: (environment: TestEnvironment) => void;
  readonly rendering?: Partial<RunRenderOptions>;
};

/** The time for the next poll, with the timeouts of a node that hangs. */
const GRACE_MS = 15_000;
/** People skip a task that has had no effect for this long. */
const PATIENCE_MS = 20_000;
const MAX_TURNS = 150;
const MAX_STATUS_STEPS = 10;

/** After a deviation that leaves no trace in the run's results, people go on for this many prompts. */
const MAX_PROMPTS_AFTER = 2;

/** `followed` has the situations from which earlier plays have followed `status`. A play ends at one of them. */
export async function play(given: Play, product: Product, followed = new Set<string>()): Promise<Result> {
  return await withoutLimits(async () => {
    const simulation = await Simulation.open(given.scenario, product);
    try {
      product.prepare?.(simulation.environment);
      return await new Player(given, simulation, product).play(followed);
    } finally {
      simulation.close();
    }
  });
}

class Player {
  readonly #play: Play;
  readonly #simulation: Simulation;
  readonly #judge: Judge;
  readonly #operator: Operator;
  readonly #prompts: Prompt[] = [];
  readonly #transcript: string[] = [];
  readonly #faults = new Set<string>();
  readonly #handled = new Set<string>();
  readonly #refusing = new Set<string>();
  #turns = 0;
  #lastPrompt = Infinity;

  constructor(given: Play, simulation: Simulation, { rendering = {} }: Product) {
    this.#play = given;
    this.#simulation = simulation;
    this.#judge = new Judge(simulation, (fault) => this.#report(fault));
    this.#operator = new Operator(simulation, given.scenario, rendering, (fault) => this.#report(fault));
  }

  get #isOver(): boolean {
    return this.#faults.size > 0 || this.#prompts.length > this.#lastPrompt;
  }

  async play(followed: Set<string>): Promise<Result> {
    const { scenario, fault, at = Infinity } = this.#play;
    const simulation = this.#simulation;
    await simulation.status();
    for (const change of [...(scenario.faults ?? []), ...(fault ? [fault] : [])])
      await simulation.environment.cluster.change(change);
    await simulation.wait(15_000);
    await simulation.status();
    for (const runbook of scenario.runbooks) {
      if (this.#prompts.length > at || this.#isOver) break;
      await simulation.start(runbook, "starter");
      await this.#finishRuns();
    }
    const prompts = [...this.#prompts];
    if (!this.#isOver) await this.#followStatus(followed);
    return { faults: [...this.#faults], prompts, transcript: this.#transcript };
  }

  /** Doing what `status` says must end with every node unsealed on one version. After a rollback, it may end at a restore. */
  async #followStatus(followed: Set<string>): Promise<void> {
    const { state } = this.#simulation.environment.cluster;
    const isWhole = (): boolean =>
      state.leader !== undefined &&
      state.nodes.every((node) => isOpen(node) && !node.frozen && node.version === state.nodes[0]?.version);
    for (let steps = 0; steps < MAX_STATUS_STEPS && this.#turns < MAX_TURNS; steps++) {
      const status = await this.#look();
      if (this.#isOver || (isWhole() && status.serves)) return;
      const { next, problems } = status;
      // Only a person can choose between a restore and the data that was moved aside (P17).
      const isAtRestore = next?.step === "restore" || problems.some(({ name }) => name === "unfinished-restore");
      if (isAtRestore && this.#play.scenario.runbooks.includes("rollback-upgrade")) return;
      const situation = JSON.stringify([
        state.nodes.map(describeTruth),
        problems.map(({ name }) => name),
        next?.step,
        next?.command,
      ]);
      if (steps === 0 && followed.size === followed.add(situation).size) return;
      if (!(await this.#operator.follow(status))) await this.#simulation.wait(GRACE_MS);
      await this.#simulation.wait(3000);
      await this.#finishRuns();
    }
    this.#report("dead end: following status does not bring the cluster back");
  }

  async #finishRuns(): Promise<void> {
    const simulation = this.#simulation;
    const isNew = (run: OpenRun): boolean => deviationsAt(run).length > 0 && !this.#handled.has(promptKey(run));
    const isDue = (): boolean => simulation.open.length === 0 || simulation.open.some(isNew);
    while (simulation.open.length > 0 && !this.#isOver) {
      if (this.#turns++ >= MAX_TURNS) break;
      if (!(await simulation.wait(PATIENCE_MS, isDue))) await this.#giveUp();
      const waiting = simulation.open.findLast(isNew);
      if (waiting === undefined) continue;
      // The obedient play has reviewed the prompts before the deviation. A wait may be over in a second.
      if (this.#prompts.length >= (this.#play.at ?? 0) && waiting.phase.name !== "waiting") await this.#look();
      const run = simulation.run(waiting.id);
      if (run?.status === "open" && promptKey(run) === promptKey(waiting)) await this.#act(run);
    }
    this.#noteEnds();
  }

  /** Nothing has moved. People ask `status`, and then skip the newest task that waits for them. */
  async #giveUp(): Promise<void> {
    const status = await this.#look();
    const { open, now, environment } = this.#simulation;
    if (open.length === 0) return;
    // A wait of minutes is run down to its last seconds.
    const deadlines = open.map(({ phase }) => (phase.name === "waiting" ? phase.deadline : now));
    if (Math.min(...deadlines) - now > 60_000) environment.time.pass(Math.min(...deadlines) - now - 5000);
    const waiting = this.#simulation.open.filter((run) => viewRun(run).state === "waiting");
    const run = waiting.findLast((each) => !isBlocked(each)) ?? waiting.at(-1);
    if (run === undefined || (isBlocked(run) && (await this.#operator.follow(status)))) return;
    this.#transcript.push(`> nothing happens at ${nameOf(run)}`);
    await this.#operator.send(run, { type: isBlocked(run) || run.phase.name === "gate" ? "abort" : "skip" });
  }

  async #act(run: OpenRun): Promise<void> {
    const { phase } = run;
    const { nodes } = this.#simulation.environment.cluster.state;
    const { at, deviation } = this.#play;
    const path = "step" in phase ? definitionPath(phase.step) : "";
    const key = [
      run.runbook.id,
      path,
      phase.name,
      ...nodes.map((node) => describeTruth(node) + node.frozen).toSorted(),
    ].join(" ");
    this.#handled.add(promptKey(run));
    this.#noteEnds();
    this.#transcript.push(...remarksOf(run), `${run.id} ${nameOf(run)} (${phase.name}): ${currentTitle(run)}`);
    if ("text" in phase)
      this.#transcript.push(`    ${[phase.text, ...("commands" in phase ? phase.commands : [])].join("\n    $ ")}`);
    const isHere = this.#prompts.push({ name: nameOf(run), key, deviations: deviationsAt(run) }) - 1 === at;
    if (isHere && deviation !== undefined) await this.#deviate(run, deviation);
    else if (this.#refusing.has(run.id) && phase.name !== "waiting") await this.#refuse(run);
    else if (!isBlocked(run)) await this.#operator.obey(run);
  }

  async #deviate(run: OpenRun, deviation: Deviation): Promise<void> {
    const simulation = this.#simulation;
    this.#transcript.push(`> ${deviation}`);
    if (deviation === "refuse all") this.#refusing.add(run.id);
    const isBelieved = deviation === "done" && viewRun(run).choices.includes("confirm-manual");
    if (isBelieved) this.#judge.misled.add(run.id);
    // The work that people only claim is the same as the real one, unless it touches a node.
    const changesNothing =
      isBelieved && "commands" in run.phase && simulation.hosts.ordersIn(run.phase.commands).length === 0;
    if (deviation === "expire" || deviation === "hand over" || changesNothing || (deviation === "done" && !isBelieved))
      this.#lastPrompt = this.#prompts.length - 1 + MAX_PROMPTS_AFTER;
    if (deviation === "abort") await simulation.request(run.id, "starter", { type: "abort", reason: REASON });
    else if (deviation === "expire") await this.#expire(run);
    else if (deviation === "done") await this.#operator.send(run, { type: "confirm-manual" });
    else if (deviation === "hand over" || deviation.startsWith("start ")) {
      if (deviation === "hand over")
        await simulation.request(run.id, "starter", { type: "assign", to: getUser(USERS, "approver") });
      else await simulation.start(deviation.slice("start ".length), "second");
      await simulation.wait(3500);
      this.#handled.delete(promptKey(run));
    } else {
      await this.#refuse(run);
      const rejected = simulation.run(run.id);
      if (rejected?.status === "open" && rejected.phase.name === "stuck") await this.#refuse(rejected);
    }
  }

  async #refuse(run: OpenRun): Promise<void> {
    const { gate } = viewRun(run);
    await this.#operator.send(run, gate === undefined ? { type: "skip" } : { type: "reject", gateId: gate.id });
  }

  /** The clock jumps, because polling until then would take most of the search's time. */
  async #expire(run: OpenRun): Promise<void> {
    const { environment, now } = this.#simulation;
    environment.time.pass((viewRun(run).gate?.expiresAt ?? now) - now);
    await this.#simulation.wait(GRACE_MS, () => this.#simulation.open.every(({ phase }) => phase.name !== "gate"));
  }

  /** Reads `status`, and reports the faults that outlast the next poll. */
  async #look(): Promise<ClusterStatusView> {
    let status = await this.#simulation.status();
    const suspected = this.#judge.review(status);
    if (suspected.length > 0) {
      await this.#simulation.wait(GRACE_MS);
      status = await this.#simulation.status();
    }
    const { state, problems, next } = status;
    const lines = [
      state,
      problems[0]?.says,
      next?.title,
      next?.advice,
      next?.command,
      next?.warning,
      next?.runbook?.id,
    ];
    this.#transcript.push(`  status: ${lines.filter(Boolean).join(" | ")}`);
    if (suspected.length > 0)
      for (const fault of this.#judge.review(status)) if (suspected.includes(fault)) this.#report(fault);
    return status;
  }

  #report(fault: string): void {
    this.#faults.add(fault);
    this.#transcript.push(`! ${fault}`);
  }

  #noteEnds(): void {
    for (const { run } of this.#simulation.runs.values()) {
      if (run.status === "open" || this.#handled.has(run.id)) continue;
      this.#handled.add(run.id);
      this.#transcript.push(
        ...remarksOf(run),
        `${run.id} ${run.runbook.id} ${run.result}: ${run.text} ${finalNodesText(run) ?? ""}`,
      );
    }
  }
}

function remarksOf(run: Parameters<typeof latestRemarks>[0]): readonly string[] {
  return latestRemarks(run).map(({ title, text }) => `  (${title}: ${text})`);
}

function promptKey(run: OpenRun): string {
  return `${run.id} ${run.phase.name} ${stepTarget(run).prompt}`;
}

/** Empty while the run works, and asks nothing of people. */
function deviationsAt(run: OpenRun): readonly Deviation[] {
  const { choices, state } = viewRun(run);
  if (run.phase.name === "waiting" && choices.includes("skip")) return ["abort", "skip"];
  if (state !== "waiting") return [];
  return [
    "abort",
    ...(choices.includes("reject") ? (["reject", "expire"] as const) : []),
    ...(choices.includes("skip") ? (["skip"] as const) : []),
    "refuse all",
    "hand over",
    ...(run.phase.name === "manual" ? (["done"] as const) : []),
    ...(RELATED[run.runbook.id] ?? []).map((id) => `start ${id}` as const),
  ];
}
