import type { ClusterStatusView } from "../../../../../src/diagnosis/views/status-view.ts";
import { requiredPhrase } from "../../../../../src/runs/engine/guard.ts";
import { stepTarget } from "../../../../../src/runs/engine/prompt.ts";
import type { OpenRun } from "../../../../../src/runs/engine/run.ts";
import { viewRun } from "../../../../../src/runs/engine/view.ts";
import { currentTitle } from "../../../../../src/runs/screen/request.ts";
import type { LoadedRun } from "../../../../../src/runs/runner/ports.ts";
import type { RunRenderOptions } from "../../../../../src/slack/publish/render-run.ts";
import { nameOf, stepIdOf } from "./judge.ts";
import { ANSWERS, type BaseScenario } from "./scenarios.ts";
import type { Simulation } from "./simulation.ts";
import { promptMessage, toldBy } from "./told.ts";

export const REASON = "it is late";

/** These refusals mean that the run needs another person. */
const WRONG_PERSON = new Set(["role", "group", "self-approval", "voted-already"]);

/** The people who do what a screen says. Only those act whom the run's message in Slack has told. */
export class Operator {
  readonly #simulation: Simulation;
  readonly #scenario: BaseScenario;
  readonly #rendering: Partial<RunRenderOptions>;
  readonly #report: (fault: string) => void;
  readonly #lost: Set<string>;
  readonly #tried = new Set<string>();

  constructor(
    simulation: Simulation,
    scenario: BaseScenario,
    rendering: Partial<RunRenderOptions>,
    report: (fault: string) => void,
  ) {
    this.#simulation = simulation;
    this.#scenario = scenario;
    this.#rendering = rendering;
    this.#report = report;
    this.#lost = new Set(scenario.lost);
  }

  async obey(run: OpenRun): Promise<void> {
    const { phase, cluster } = run;
    const { gate, choices } = viewRun(run);
    const work = this.#scenario.work?.[stepIdOf(run)];
    if (gate !== undefined && choices.includes("approve"))
      await this.send(
        run,
        { type: "approve", gateId: gate.id, phrase: cluster },
        gate.approvals - gate.approvedBy.length,
      );
    if (work !== undefined) await this.#simulation.environment.cluster.change(work);
    if (phase.name === "asking") await this.send(run, { type: "answer", value: this.#answerTo(run) });
    if (phase.name === "stuck")
      await this.send(run, { type: this.#isNew(`${run.id} ${phase.step}`) ? "retry" : "skip" });
    if (phase.name === "unknown") await this.send(run, { type: "mark-done" });
    if (phase.name !== "manual") return;
    await this.#runCommands(phase.commands);
    // On Kubernetes no command starts a node. People fix what keeps its pod from running.
    if (stepIdOf(run) === "start_node" && this.#scenario.cluster?.kubernetes !== undefined)
      for (const node of currentTitle(run).match(/vault-\d/gu) ?? [])
        await this.#simulation.hosts.carryOut({ verb: "start", node, value: "" });
    // No node is gone for good, or the investigation of an emergency seal is over.
    if ((stepIdOf(run) === "gone" && this.#lost.size === 0) || stepIdOf(run) === "guard")
      await this.send(run, { type: "skip" });
    else if (choices.includes("confirm-manual")) await this.send(run, { type: "confirm-manual" });
  }

  /** Does the next step of `status`: its command, or the second time its runbook. False if it offers neither. */
  async follow({ next }: ClusterStatusView): Promise<boolean> {
    const { command = "", runbook = null } = next ?? {};
    if (this.#simulation.hosts.ordersIn([command]).length > 0 && this.#isNew(command))
      await this.#runCommands([command]);
    else if (runbook === null) return false;
    else await this.#simulation.start(runbook.id, "starter", runbook.inputs);
    return true;
  }

  /** Sends a request about the prompt, from as many of the people who were told as it needs. */
  async send(run: OpenRun, request: object, needed = 1): Promise<void> {
    const { runs, now } = this.#simulation;
    const message = await promptMessage({ ...(runs.get(run.id) as LoadedRun), run }, now, this.#rendering);
    // A wait has no message. Its buttons are on the card.
    const told = run.phase.name === "waiting" ? [run.assignee.id] : toldBy(message);
    let missing = needed;
    for (const person of told) {
      const response = await this.#simulation.request(run.id, person, {
        ...stepTarget(run),
        reason: REASON,
        ...request,
      });
      if (!response.ok && response.code === "answer")
        throw new Error(`${nameOf(run)} needs an answer: ${response.why}`);
      if ((response.ok || !WRONG_PERSON.has(response.code)) && --missing === 0) return;
    }
    this.#report(`untold: ${nameOf(run)} waits for someone who was not told`);
  }

  #answerTo(run: OpenRun): string {
    if (run.phase.name === "asking" && run.phase.guard !== undefined) return requiredPhrase(run) ?? "continue";
    return { ...ANSWERS, ...this.#scenario.answers }[stepIdOf(run)] ?? "yes";
  }

  async #runCommands(commands: readonly string[]): Promise<void> {
    const { hosts } = this.#simulation;
    for (const order of hosts.ordersIn(commands)) {
      if (order.verb === "wipe") this.#lost.delete(order.node);
      if (!this.#lost.has(order.node)) await hosts.carryOut(order);
      // A lost node that hangs can still be stopped.
      else if (order.verb === "stop" || order.verb === "restart") await hosts.carryOut({ ...order, verb: "stop" });
      await this.#simulation.wait(order.verb === "stop" ? 2000 : 0);
    }
  }

  #isNew(what: string): boolean {
    return this.#tried.size < this.#tried.add(what).size;
  }
}
