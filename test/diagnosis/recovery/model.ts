/* A model of a cluster's true state, independent of sealwatch. Sets of nodes are bit masks. */

export type Setup = {
  readonly voters: number;
  readonly nonVoters?: number;
  readonly seal: "shamir" | "auto";
  readonly storage?: "raft" | "consul";
  readonly platform?: "hosts" | "kubernetes" | "balancer";
  /** The logs are connected, and nodes can break in a way that only their log names. */
  readonly hasLogs?: boolean;
};

export type ModelNode = {
  process: "stopped" | "sealed" | "unsealed" | "frozen";
  /**
   * `dead`: nobody can start the node, but its data is intact and it may return. `partial`: it joined, but received no
   * data.
   */
  disk: "intact" | "empty" | "dead" | "partial";
  isCutOff: boolean;
  /**
   * Until people fix the error, a stopped node exits at every start, a sealed node stays sealed, and any other node
   * takes no part in the cluster.
   */
  hasError?: boolean;
  /** The raft members according to this node's own data. `voters` is the subset that votes. */
  members: number;
  voters: number;
  /** Each `peers.json` begins a new raft cluster, whose nodes do not vote with the others. */
  lineage: number;
  /** The nodes listed in a `peers.json` that this node has not read yet. */
  file: number;
};

export type Model = {
  readonly setup: Setup;
  nodes: ModelNode[];
  /** `unnoticed` means that the KMS is failing, and that no leader has tested it since. */
  kms: "works" | "unnoticed" | "reported";
  /** -1 if there is none. */
  leader: number;
  /** For each acknowledged write, the nodes that have it. */
  writes: number[];
  /** The members that the last leader listed. An observer knows nothing else about the membership. */
  listed: { members: number; voters: number };
  recoveries: number;
  hasSnapshot: boolean;
};

export const bit = (index: number): number => 1 << index;
export const has = (mask: number, index: number): boolean => (mask & bit(index)) !== 0;
export const maskOf = (indexes: readonly number[]): number => indexes.reduce((mask, index) => mask | bit(index), 0);
export const nameOf = (index: number): string => `vault-${index}`;
export const indexOf = (name: string): number => Number(name.at(-1));
export const isRaft = ({ setup }: Model): boolean => setup.storage !== "consul";

export function where({ nodes }: Model, test: (node: ModelNode, index: number) => boolean): number[] {
  return nodes.map((_node, index) => index).filter((index) => test(nodes[index], index));
}

export function healthyModel(setup: Setup): Model {
  const length = setup.voters + (setup.nonVoters ?? 0);
  const listed = { members: bit(length) - 1, voters: bit(setup.voters) - 1 };
  const node = { process: "unsealed", disk: "intact", isCutOff: false, lineage: 0, file: 0, ...listed } as const;
  const nodes = Array.from({ length }, () => ({ ...node }));
  return { setup, nodes, kms: "works", leader: 0, writes: [listed.members], listed, recoveries: 0, hasSnapshot: true };
}

/**
 * Returns the cluster after a change. If it can elect a leader, it has done so, and that leader has replicated a write.
 */
export function changed(before: Model, change: (model: Model) => void): Model {
  const model = { ...before, nodes: before.nodes.map((node) => ({ ...node })) };
  change(model);
  const winners = where(model, (_node, index) => wouldWin(model, index));
  if (new Set(winners.map((index) => model.nodes[index].lineage)).size > 1) throw new Error("second leader");
  model.leader = winners.includes(model.leader) ? model.leader : (winners[0] ?? -1);
  if (model.leader !== -1 && isRaft(model)) replicate(model);
  return model;
}

const takesPart = (node: ModelNode): boolean => node.process === "unsealed" && !node.isCutOff && !node.hasError;

function wouldWin(model: Model, candidate: number): boolean {
  const own = model.nodes[candidate];
  if (!takesPart(own) || !isRaft(model)) return takesPart(own);
  const isAhead = (index: number): boolean => model.writes.some((mask) => has(mask, index) && !has(mask, candidate));
  const voters = where(model, (_node, index) => has(own.voters, index));
  const votes = voters.filter((index) => {
    const node = model.nodes[index];
    return takesPart(node) && node.lineage === own.lineage && !isAhead(index);
  });
  return voters.includes(candidate) && votes.length > voters.length / 2;
}

export function followers(model: Model): number[] {
  const leader = model.nodes[model.leader];
  return where(
    model,
    (node, index) => takesPart(node) && node.lineage === leader?.lineage && has(leader.members, index),
  );
}

function replicate(model: Model): void {
  if (model.writes.some((mask) => !has(mask, model.leader))) throw new Error("lost write");
  const { members, voters } = model.nodes[model.leader];
  const following = followers(model);
  for (const index of following) Object.assign(model.nodes[index], { members, voters });
  const holders = maskOf(following);
  model.writes = [...new Set([...model.writes.map((mask) => mask | holders), holders])].toSorted((a, b) => a - b);
  model.listed = { members, voters };
}

export function start(model: Model, index: number): void {
  const node = model.nodes[index];
  const isAuto = model.setup.seal === "auto";
  if (node.process !== "stopped" || node.disk === "dead" || node.hasError || (isAuto && model.kms !== "works")) return;
  if (node.file !== 0) {
    Object.assign(node, { members: node.file, voters: node.file, file: 0, lineage: model.recoveries });
    model.hasSnapshot = false;
  }
  node.process = isAuto && node.disk === "intact" ? "unsealed" : "sealed";
}

export function stop(model: Model, index: number): void {
  model.nodes[index].process = "stopped";
}

export function unseal(model: Model, index: number): void {
  const node = model.nodes[index];
  if (node.process === "sealed" && node.disk === "intact" && model.setup.seal === "shamir" && !node.hasError)
    node.process = "unsealed";
}

export function wipe(model: Model, index: number): void {
  Object.assign(model.nodes[index], { process: "stopped", disk: "empty", members: 0, voters: 0, lineage: 0, file: 0 });
  delete model.nodes[index].hasError;
  model.writes = model.writes.map((mask) => mask & ~bit(index));
}

export function join(model: Model, index: number): void {
  const [node, leader] = [model.nodes[index], model.nodes[model.leader]];
  if (leader === undefined || node.process !== "sealed" || node.disk !== "empty") return;
  leader.members |= bit(index);
  if (node.isCutOff) {
    node.disk = "partial";
    return;
  }
  if (index < model.setup.voters) leader.voters |= bit(index);
  Object.assign(node, { process: "unsealed", disk: "intact", lineage: leader.lineage });
}

export function remove(model: Model, index: number): void {
  for (const follower of followers(model)) {
    model.nodes[follower].members &= ~bit(index);
    model.nodes[follower].voters &= ~bit(index);
  }
}

const breaks =
  (process: ModelNode["process"]) =>
  ({ nodes }: Model, index: number): void => {
    if (nodes[index].process === "unsealed") Object.assign(nodes[index], { process, hasError: true });
  };

export const LOGGED_FAULTS: typeof NODE_FAULTS = {
  "exits with an error": breaks("stopped"),
  "seals itself with an error": breaks("sealed"),
  "keeps logging an error": breaks("unsealed"),
};

/** A fault that cannot happen to the node in its current state leaves the model unchanged. */
export const NODE_FAULTS: Readonly<Record<string, (model: Model, index: number) => void>> = {
  crashes: stop,
  "is sealed": ({ nodes }, index) => {
    if (nodes[index].process === "unsealed") nodes[index].process = "sealed";
  },
  freezes: ({ nodes }, index) => {
    if (nodes[index].process === "unsealed") nodes[index].process = "frozen";
  },
  "is cut off": ({ nodes }, index) => {
    if (nodes.length > 1 && nodes[index].process === "unsealed") nodes[index].isCutOff = true;
  },
  dies: ({ nodes }, index) => {
    if (nodes[index].disk === "intact") Object.assign(nodes[index], { process: "stopped", disk: "dead" });
  },
  "loses its disk": (model, index) => {
    if (!isRaft(model)) return;
    wipe(model, index);
    start(model, index);
  },
  "is removed": (model, index) => {
    if (!isRaft(model) || model.leader === -1 || index === model.leader) return;
    if (changed(model, (copy) => remove(copy, index)).leader !== -1) remove(model, index);
  },
  "is removed just before the leader dies": (model, index) => {
    const { leader } = model;
    if (!isRaft(model) || leader === -1 || index === leader || !has(model.nodes[leader].members, index)) return;
    if (changed(model, (copy) => remove(copy, index)).leader !== leader) return;
    remove(model, index);
    Object.assign(model.nodes[leader], { process: "stopped", disk: "dead" });
  },
  returns: (model, index) => {
    const node = model.nodes[index];
    // An old node does not return if it would form a quorum of old nodes by itself, because no advice could prevent
    // that in time.
    const hasPeer = model.nodes.some(({ lineage, process }) => lineage === node.lineage && process === "unsealed");
    if (node.disk !== "dead" || (node.lineage < model.recoveries && (hasPeer || node.voters === bit(index)))) return;
    node.disk = "intact";
    start(model, index);
  },
};
