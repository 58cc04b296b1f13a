import { hash } from "node:crypto";
import type { Evaluation } from "../../../src/diagnosis/evaluation/evaluate.ts";
import { objectToInstruction } from "../../../src/diagnosis/guards/instructions.ts";
import { advanceRecovery, type Outcome } from "../../../src/diagnosis/recovery/advance.ts";
import { inheritHistory, NO_HISTORY, type History, type Intent } from "../../../src/diagnosis/recovery/history.ts";
import { progressOf } from "../../../src/diagnosis/recovery/progress.ts";
import { recoveryStateOf, type RecoveryState } from "../../../src/diagnosis/recovery/state.ts";
import type { RecoveryStep, StepKind } from "../../../src/diagnosis/recovery/step.ts";
import {
  changed,
  followers,
  has,
  healthyModel,
  indexOf,
  isRaft,
  LOGGED_FAULTS,
  nameOf,
  NODE_FAULTS,
  type Model,
  type Setup,
} from "./model.ts";
import { diagnose, observe } from "./observe.ts";
import { obey } from "./operator.ts";

export type Search = Setup & {
  /** How many more faults may happen. Each can happen at any moment of the recovery. */
  readonly faults: number;
  readonly intent?: Intent;
  /** Observes the model through the real diagnosis, whose guards must allow every step. */
  readonly diagnosed?: boolean;
  /** People report a node that they know to be lost, instead of trying to start it. */
  readonly knowsLosses?: boolean;
  /** Selects the states from which the search starts. */
  readonly from?: (model: Model) => boolean;
  /** Replaces a step, to show that the search finds bad advice. */
  readonly plant?: (step: RecoveryStep) => readonly RecoveryStep[];
};

/** A model and the values that depend only on it. Many positions share a model, so these values are computed once. */
type KnownModel = {
  readonly model: Model;
  readonly state: RecoveryState;
  readonly evaluation: Evaluation | undefined;
  /**
   * For each history's id, with how many faults left this model was explored. One Map for all models would not do,
   * because a Map holds at most 2^24 entries.
   */
  readonly explored: Map<number, number>;
  /** The distinct models that one more fault leads to, each with the name of such a fault. */
  afterFault?: ReadonlyMap<KnownModel, string>;
};
type Position = { readonly known: KnownModel; readonly history: History };
type Fault = readonly [name: string, change: (model: Model) => void];

const MAX_STEPS = 80;

/**
 * Follows the steps from every state. Throws, with the way there, at a lost write, a second leader, a loop, or an end
 * that is not the best possible.
 */
export function explore(search: Search): { readonly states: number; readonly kinds: ReadonlySet<StepKind> } {
  const { intent = {} } = search;
  const historyIds = new Map<string, number>();
  const kinds = new Set<StepKind>();
  const models = new Map<string, KnownModel>();
  const path: string[] = [];

  const know = (model: Model): KnownModel => {
    const key = hash("sha1", JSON.stringify(model), "base64");
    if (!models.has(key)) {
      const evaluation = search.diagnosed ? diagnose(model) : undefined;
      const state = evaluation ? recoveryStateOf(evaluation) : observe(model);
      models.set(key, { model, state, evaluation, explored: new Map() });
    }
    return models.get(key);
  };
  const idOf = (history: History): number => {
    const key = hash("sha1", JSON.stringify(history), "base64");
    if (!historyIds.has(key)) historyIds.set(key, historyIds.size);
    return historyIds.get(key);
  };
  const afterFault = (known: KnownModel): ReadonlyMap<KnownModel, string> =>
    (known.afterFault ??= new Map(
      everyFault(known.model).map(([name, fault]) => {
        path.push(name);
        const after = know(changed(known.model, fault));
        path.pop();
        return [after, name];
      }),
    ));
  /** Advances the run after the cluster has changed. `otherwise` is the outcome to use if the step is still pending. */
  const react = ({ known, history }: Position, answer?: Outcome, otherwise?: Outcome): Position => {
    const { state } = known;
    const outcome = answer ?? (progressOf(state, intent, history) === "pending" ? otherwise : "withdrawn");
    return { known, history: outcome ? advanceRecovery(state, intent, history, outcome).history : history };
  };
  const visit = (event: string, reach: () => Position, faultsLeft: number): void => {
    if (path.push(event) > MAX_STEPS) throw new Error("loop");
    const position = reach();
    const { explored } = position.known;
    const key = idOf(position.history);
    if ((explored.get(key) ?? -1) < faultsLeft) {
      expand(position, faultsLeft);
      explored.set(key, faultsLeft);
    }
    path.pop();
  };
  const expand = ({ known, history }: Position, faultsLeft: number): void => {
    const { model, evaluation } = known;
    const step = history.pending;
    kinds.add(step.kind);
    if (isEnd(model, step, path.includes("new run"))) return;
    if (progressOf(known.state, intent, history) !== "pending") throw new Error("over at once");
    checkCauseFirst(model, step, history);
    if (evaluation) checkGuard(model, evaluation, step);
    const work = (): Position => {
      if (search.knowsLosses && startsLostNode(model, step)) return react({ known, history }, "no");
      let answer: Outcome | undefined;
      const after = changed(model, (copy) => {
        for (const each of search.plant?.(step) ?? [step]) answer = obey(copy, each);
      });
      return react({ known: know(after), history }, answer, "skipped");
    };
    visit(`${step.kind} ${step.nodes.join(",")}`, work, faultsLeft);
    if (faultsLeft === 0) return;
    for (const [after, name] of afterFault(known)) visit(name, () => react({ known: after, history }), faultsLeft - 1);
    visit("new run", () => react({ known, history: inheritHistory(history) }), faultsLeft - 1);
  };

  try {
    for (const [name, model] of everyState(search).filter(([, each]) => search.from?.(each) ?? true))
      visit(name, () => react({ known: know(model), history: NO_HISTORY }), search.faults);
  } catch (error) {
    throw new Error(`${error.message}: ${path.slice(0, 40).join(" → ")}`, { cause: error });
  }
  return { states: models.values().reduce((sum, { explored }) => sum + explored.size, 0), kinds };
}

function startsLostNode(model: Model, { kind, subject, nodes }: RecoveryStep): boolean {
  const isLost = (name: string): boolean => model.nodes[indexOf(name)].disk !== "intact";
  return kind === "start" && subject !== "quorum" && nodes.some(isLost);
}

function kmsFaults({ seal }: Setup): readonly Fault[] {
  const states = seal === "auto" ? (["unnoticed", "reported"] as const) : [];
  return states.map((kms) => [`KMS fails, ${kms}`, (model) => Object.assign(model, { kms })]);
}

function nodeFaults({ hasLogs }: Setup, index: number): readonly Fault[] {
  return Object.entries({ ...(hasLogs && LOGGED_FAULTS), ...NODE_FAULTS }).map(([name, fault]) => [
    `${nameOf(index)} ${name}`,
    (model) => fault(model, index),
  ]);
}

/**
 * Lists the faults that can happen next. Of several standbys with the same state and data, only the first gets faults.
 */
function everyFault({ setup, nodes, leader, writes }: Model): readonly Fault[] {
  const keys = nodes.map((node, index) =>
    JSON.stringify([node, index === leader, [node.members, node.voters, ...writes].map((mask) => has(mask, index))]),
  );
  return [
    ...keys.flatMap((key, index) => (keys.indexOf(key) === index ? nodeFaults(setup, index) : [])),
    ...kmsFaults(setup),
  ];
}

/**
 * Lists the start states. Each node gets at most one fault, with writes in between so that the nodes' data differ. With
 * more than three nodes, each combination is tried in only one order. Removals come first, because they need a leader.
 */
function everyState({
  voters,
  nonVoters,
  seal,
  storage,
  platform,
  hasLogs,
}: Setup): readonly (readonly [string, Model])[] {
  const healthy = healthyModel({ voters, nonVoters, seal, storage, platform, hasLogs });
  let states = [{ name: "", model: healthy, from: 0 }];
  for (const index of [...healthy.nodes.keys()].toReversed())
    states = states.flatMap(({ name, model, from }) =>
      nodeFaults(model.setup, index)
        .toReversed()
        .map(([fault, change], at) => ({ name: `${name}${fault}; `, model: changed(model, change), from: at }))
        .slice(voters > 3 ? from : 0),
    );
  return states.flatMap(({ name, model }) => [
    [name, model] as const,
    ...kmsFaults(model.setup).map(([fault, change]) => [name + fault, changed(model, change)] as const),
  ]);
}

/**
 * Checks that the recovery may end at this step. A new run is excused for a missing snapshot, because it cannot know
 * that the previous run had yet to take one.
 */
function isEnd(model: Model, { kind, subject, nodes }: RecoveryStep, isNewRun: boolean): boolean {
  const isHidden = model.setup.platform === "balancer";
  const members = model.nodes.filter((_node, index) => has(model.listed.members, index));
  if (kind === "done") {
    if (followers(model).length < (isHidden ? members : model.nodes).length) throw new Error("not at full strength");
    if (!model.hasSnapshot && !isNewRun) throw new Error("no snapshot");
  }
  const isUsable = ({ disk, lineage }): boolean => disk === "intact" && lineage === model.recoveries;
  if (kind === "restore" && members.some(isUsable)) throw new Error("needless restore");
  // Only a person can replace a machine that has no raft data, or look behind a load balancer.
  const isForPeople = isHidden ? subject === "retry" || nodes.length === 0 : subject === "retry" && !isRaft(model);
  return kind === "done" || kind === "restore" || (kind === "ask-continue" && isForPeople);
}

/** These steps cannot help a node until its error is fixed. */
const FUTILE: readonly StepKind[] = ["wait", "start", "unseal", "restart", "test-kms", "ask-lost"];

function checkCauseFirst({ nodes }: Model, step: RecoveryStep, { errors }: History): void {
  if (step.following === "restart" && step.nodes.some((name) => nodes[indexOf(name)].process === "frozen"))
    throw new Error("promises an unchecked restart");
  const stands = (name: string): boolean =>
    nodes[indexOf(name)].hasError === true &&
    nodes[indexOf(name)].disk === "intact" &&
    errors.every(({ node }) => node !== name);
  // A KMS test is futile only if all of its nodes are stopped and have an error. Any other node may still need the
  // test.
  const isIgnored =
    step.kind === "test-kms"
      ? step.nodes.length > 0 && step.nodes.every((name) => stands(name) && nodes[indexOf(name)].process === "stopped")
      : step.nodes.some(stands);
  if (FUTILE.includes(step.kind) && step.subject !== "exit" && isIgnored)
    throw new Error(`${step.kind} ${step.nodes.join(",")} ignores an error`);
}

/** The remedies that the tasks of the part recovery-loop declare. */
const REMEDIES = {
  start: "unseal",
  unseal: "unseal",
  restart: "restart",
  stop: "stop",
  rejoin: "wipe",
  "stop-survivors": "peers.json",
  "peers-json": "peers.json",
};

function checkGuard(model: Model, evaluation: Evaluation, { kind, nodes }: RecoveryStep): void {
  if (!(kind in REMEDIES)) return;
  const outage = kind === "stop" || (kind === "restart" && model.leader === -1);
  const objection = objectToInstruction(evaluation, {
    kind: REMEDIES[kind],
    nodes,
    outage,
    despite: ["no-leader"],
    begun: false,
  });
  if (objection !== undefined) throw new Error(`${kind} ${nodes.join(",")} is withdrawn (${objection})`);
}
