import { SEALED_ON_PURPOSE } from "../../../../../src/diagnosis/evaluation/intentional-seal.ts";
import type { ClusterStatusView } from "../../../../../src/diagnosis/views/status-view.ts";
import { finalNodesText } from "../../../../../src/runs/engine/final-nodes.ts";
import { isWithdrawn } from "../../../../../src/runs/engine/guard.ts";
import type { FinishedRun, OpenRun } from "../../../../../src/runs/engine/run.ts";
import { approvalRequestOf, currentTitle, quotedReason } from "../../../../../src/runs/screen/request.ts";
import type { NodeState, SimulatedClusterState } from "../../../../../src/sandbox/vault/state.ts";
import { copyOfState, harmOf, isOpen, PROMISES } from "../truth.ts";
import type { Order } from "./hosts.ts";
import type { Simulation } from "./simulation.ts";

/** What one screen tells people to run. `run` is undefined for `status`. */
type Instruction = { readonly screen: string; readonly run: OpenRun | undefined; readonly orders: readonly Order[] };

/** The nodes as they really were from `since` on. */
type Truth = { readonly since: number; readonly nodes: readonly string[] };

const OPENS = new Set(["start", "unseal"]);

/** Compares what the screens say with each other, and with the simulator's state. */
export class Judge {
  /** The runs that were told of work which nobody did, and which they cannot check. */
  readonly misled = new Set<string | undefined>();
  readonly #simulation: Simulation;
  readonly #report: (fault: string) => void;
  readonly #history: Truth[] = [];
  readonly #ended = new Set<string>();
  readonly #before: SimulatedClusterState;
  /** `closed`: a node was closed while an emergency seal was open, and no reopening has begun since. */
  #seal: "none" | "closed" | "reopening" = "none";
  #open = 0;

  constructor(simulation: Simulation, report: (fault: string) => void) {
    this.#report = report;
    const { state } = simulation.environment.cluster;
    this.#simulation = simulation;
    this.#before = copyOfState(state);
    simulation.onChange = () => this.#observe();
  }

  /** The faults that the screens have now. sealwatch needs a poll to withdraw an instruction, so they may pass. */
  review(status: ClusterStatusView): readonly string[] {
    const { open, hosts } = this.#simulation;
    const instructions: readonly Instruction[] = [
      { screen: "status", run: undefined, orders: hosts.ordersIn([status.next?.command ?? ""]) },
      ...open.flatMap((run) =>
        run.phase.name === "manual" ? { screen: nameOf(run), run, orders: hosts.ordersIn(run.phase.commands) } : [],
      ),
    ];
    return [
      ...instructions.flatMap((each) => this.#harms(each).map((harm) => `harm: ${each.screen} ${harm}`)),
      ...contradictions(instructions, status).map((what) => `contradiction: ${what}`),
      ...instructions
        .filter((each) => this.#undoesRun(each))
        .map(({ screen }) => `contradiction: ${screen} undoes a run beside it`),
      ...this.#falseClaims(status).map((what) => `false claim: ${what}`),
      ...stalls(open, status).map((what) => `stall: ${what}`),
    ];
  }

  /** Whether it installs another version than a run that was resolved while its own run was open. */
  #undoesRun({ run, orders }: Instruction): boolean {
    const reached = [...this.#simulation.runs.values()].flatMap(({ run: other }) =>
      other.status === "finished" && other.result === "resolved" && other.finishedAt > (run?.startedAt ?? Infinity)
        ? (other.inputs["version"] ?? [])
        : [],
    );
    return orders.some(({ verb, value }) => verb === "install" && reached.some((version) => version !== value));
  }

  #harms({ run, orders }: Instruction): readonly string[] {
    const { hosts, environment } = this.#simulation;
    const ofTask =
      run?.phase.name === "manual"
        ? harmOf(run.runbook.id, { ...run.phase, title: currentTitle(run) }, environment.cluster.state)
        : undefined;
    const undoesSeal = this.#seal === "closed" && orders.some(({ verb }) => OPENS.has(verb));
    return [
      ...(ofTask === undefined ? [] : [`gives an order although ${ofTask}`]),
      ...(hosts.outdatedBy(orders).length > 0 && !this.misled.has(run?.id)
        ? ["starts an older version than the data needs"]
        : []),
      ...(undoesSeal ? ["opens a node during an emergency seal"] : []),
    ];
  }

  #falseClaims({ next, inCharge, problems, nodes, at }: ClusterStatusView): readonly string[] {
    const { open } = this.#simulation;
    const runOf = (id: string): OpenRun | undefined => open.find((run) => run.id === id);
    const claims: readonly (readonly [boolean, string])[] = [
      [!this.#wasTrue(nodes, at), "status shows nodes as they are not"],
      [typeof next?.run === "string" && runOf(next.run) === undefined, "status points to a run that has ended"],
      [
        inCharge !== undefined && runOf(inCharge.run)?.assignee.name !== inCharge.leader,
        "status names the wrong person",
      ],
      [
        this.#seal === "none" && problems.some(({ name }) => name === SEALED_ON_PURPOSE),
        "status reports a seal that never happened",
      ],
      ...open.map((run) => [misquotes(run), `${nameOf(run)} credits the reason to the wrong person`] as const),
    ];
    return claims.flatMap(([isFalse, what]) => (isFalse ? what : []));
  }

  #observe(): void {
    const { environment, now, open, runs } = this.#simulation;
    const { nodes } = environment.cluster.state;
    const truth = nodes.map(describeTruth);
    if (truth.join() !== this.#history.at(-1)?.nodes.join()) this.#history.push({ since: now, nodes: truth });
    const newest = open.findLast(({ runbook: { id } }) => id === "emergency-seal" || id === "reopen-after-seal");
    const count = nodes.filter(isOpen).length;
    const sealing = this.#seal === "none" ? open : [newest];
    if (sealing.some((run) => run?.runbook.id === "emergency-seal") && count < this.#open) this.#seal = "closed";
    if (newest?.runbook.id === "reopen-after-seal" && this.#seal === "closed") this.#seal = "reopening";
    this.#open = count;
    for (const { run } of runs.values()) {
      if (run.status === "open" || this.#ended.has(run.id)) continue;
      this.#ended.add(run.id);
      for (const fault of this.#reviewEnd(run)) this.#report(fault);
    }
  }

  #reviewEnd(run: FinishedRun): readonly string[] {
    const { environment, prepared } = this.#simulation;
    const { state } = environment.cluster;
    const { runbook, result, annotations: { nodes = [] } = {} } = run;
    const end = {
      ...prepared,
      inputs: run.inputs as Record<string, string>,
      environment,
      state,
      before: this.#before,
      run,
    };
    const needsStatement = result !== "resolved" || !state.nodes.every((node) => isOpen(node) && !node.frozen);
    const hasAlarmed =
      runbook.id === "emergency-seal" &&
      run.steps.some(({ id, status }) => /\b(?:alarm|opened)\b/u.test(id) && status === "done");
    const faults: readonly (readonly [boolean, string])[] = [
      [result === "resolved" && PROMISES[runbook.id]?.(end) !== true, "false claim: ends as resolved"],
      [hasAlarmed && this.#seal === "none", "false claim: raises an alarm about a seal that never happened"],
      [
        needsStatement && (finalNodesText(run) === undefined || nodes.length === 0),
        "silent end: does not say how it left the nodes",
      ],
      [nodes.length > 0 && !this.#wasTrue(nodes, run.finishedAt), "false claim: ends with nodes as they are not"],
    ];
    return faults.flatMap(([isFault, what]) => (isFault ? what.replace(": ", `: ${runbook.id} `) : []));
  }

  /** Whether each node was as reported at some moment since the reading began. */
  #wasTrue(nodes: readonly { state: string; version: string }[], since: number): boolean {
    const truths = this.#history.filter((_, index) => (this.#history[index + 1]?.since ?? Infinity) >= since);
    const reported = nodes.map(({ state, version }) =>
      state === "unreachable" ? state : `${["active", "standby"].includes(state) ? "unsealed" : state} ${version}`,
    );
    const { length } = this.#simulation.environment.cluster.state.nodes;
    return (
      nodes.length === length && reported.every((each, index) => truths.some((truth) => truth.nodes[index] === each))
    );
  }
}

export function describeTruth({ running, frozen, initialized, sealed, version }: NodeState): string {
  if (!running || frozen) return "unreachable";
  return `${initialized ? (sealed ? "sealed" : "unsealed") : "uninitialized"} ${version}`;
}

/** Such as `upgrade at swap`. */
export function nameOf(run: OpenRun): string {
  return `${run.runbook.id} at ${stepIdOf(run)}`;
}

export function stepIdOf({ phase }: OpenRun): string {
  return "step" in phase ? (phase.step.split(".").at(-1) ?? "") : "";
}

function contradictions(instructions: readonly Instruction[], { prohibitions }: ClusterStatusView): readonly string[] {
  const opposed = instructions.flatMap((one, index) =>
    instructions
      .slice(index + 1)
      .filter((other) => one.orders.some(({ node }) => areOpposed(aimOf(one, node), aimOf(other, node))))
      .map((other) => `${one.screen} and ${other.screen} give opposite orders`),
  );
  const forbidden = instructions.flatMap(({ screen, orders }) =>
    orders
      // A node with old data may start empty, and one with an old version may start after an installation.
      .filter(({ node }) => !orders.some((order) => ["wipe", "install"].includes(order.verb) && order.node === node))
      .filter(({ verb, node }) =>
        prohibitions.some(({ acts }) => acts.includes(`${verb} ${node}`) || acts.includes(`${verb} any node`)),
      )
      .map(({ verb }) => `${screen} orders the ${verb} that status forbids`),
  );
  return [...opposed, ...forbidden];
}

type Aim = { readonly runs: boolean; readonly version: string | undefined } | undefined;

/** The state in which an instruction leaves a node; undefined if it does not touch it. */
function aimOf({ orders }: Instruction, node: string): Aim {
  const own = orders.filter((order) => order.node === node);
  const last = own.findLast(({ verb }) => OPENS.has(verb) || verb === "restart" || verb === "stop");
  return last && { runs: last.verb !== "stop", version: own.find(({ verb }) => verb === "install")?.value };
}

function areOpposed(one: Aim, other: Aim): boolean {
  if (one === undefined || other === undefined) return false;
  return one.runs !== other.runs || (one.version ?? other.version) !== (other.version ?? one.version);
}

export function isBlocked({ phase }: OpenRun): boolean {
  return isWithdrawn(phase) || (phase.name === "locking" && phase.heldBy !== undefined);
}

/** No response is lost in this search, so sealwatch can always read what its call did. */
function stalls(open: readonly OpenRun[], { next }: ClusterStatusView): readonly string[] {
  const hasStep = next !== undefined && next.isRunInCharge !== true;
  return [
    ...open
      .filter(({ phase }) => phase.name === "unknown")
      .map((run) => `${nameOf(run)} asks whether its call happened`),
    ...(open.length > 0 && open.every(isBlocked) && !hasStep
      ? [`${open.map(nameOf).join(" and ")} cannot go on, and status has no step`]
      : []),
  ];
}

function misquotes(run: OpenRun): boolean {
  if (run.phase.name !== "gate" || quotedReason(run) === undefined) return false;
  const { who, why } = approvalRequestOf(run, run.phase.gate);
  return !`${who} ${why}`.includes(run.startedBy.name);
}
