/** The remedies that a problem can forbid. Runbooks and JSON name them. `start` keeps the node's data. */
export const FORBIDDABLE_REMEDIES = [
  "step-down",
  "restart",
  "remove",
  "peers.json",
  "sighup",
  "unseal",
  "start",
] as const;

export type ForbiddableRemedy = (typeof FORBIDDABLE_REMEDIES)[number];

/** What a person or a runbook may do to nodes. `join` starts an empty node. `discard` gives up data, and touches no node. */
export type Remedy = ForbiddableRemedy | "stop" | "wipe" | "join" | "discard";

type RemedyTraits = {
  /** Words the remedy as a phrase that can follow "Do not". */
  readonly act: (target: string) => string;
  /** The remedy is withheld while a problem forbids any of these. */
  readonly blockedBy: readonly ForbiddableRemedy[];
  /** `keeps` if the remedy brings a node back with its existing data, and `loses` if it gives up data. */
  readonly data?: "keeps" | "loses";
};

export const REMEDIES: Readonly<Record<Remedy, RemedyTraits>> = {
  // With auto-unseal, a start unseals.
  start: { act: (target) => `start ${target}`, blockedBy: ["unseal"], data: "keeps" },
  restart: { act: (target) => `restart ${target}`, blockedBy: ["restart", "unseal"], data: "keeps" },
  unseal: { act: (target) => `unseal ${target}`, blockedBy: ["unseal"], data: "keeps" },
  stop: { act: (target) => `stop ${target}`, blockedBy: ["restart"] },
  join: { act: (target) => `join ${target}`, blockedBy: ["unseal"] },
  remove: { act: (target) => `remove ${target} from raft`, blockedBy: ["remove"] },
  wipe: { act: (target) => `wipe ${target}`, blockedBy: ["restart", "remove", "unseal"], data: "loses" },
  "peers.json": { act: () => "use `peers.json`", blockedBy: ["peers.json"], data: "loses" },
  discard: { act: () => "discard data", blockedBy: [], data: "loses" },
  "step-down": { act: () => "force a step-down", blockedBy: ["step-down"] },
  sighup: { act: (target) => `send SIGHUP to ${target}`, blockedBy: ["sighup"] },
};

export function keepsData(remedy: Remedy): boolean {
  return REMEDIES[remedy].data === "keeps";
}

export function losesData(remedy: Remedy): boolean {
  return REMEDIES[remedy].data === "loses";
}
