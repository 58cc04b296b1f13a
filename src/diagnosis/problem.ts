import type { Timestamp } from "../lib/clock.ts";
import type { Dated, Told } from "./fact.ts";
import type { FactName, Facts } from "./facts/index.ts";
import type { Lead } from "./lead.ts";
import type { Look } from "./picture.ts";

/** What people, or a runbook's step, may do to a node, and what a problem may forbid. */
export const REMEDIES = ["step-down", "restart", "remove", "peers.json", "sighup", "unseal"] as const;

/** One of `REMEDIES`. */
export type Remedy = (typeof REMEDIES)[number];

/** How each remedy is called in a sentence such as "no restart now". */
export const REMEDY_WORDS: Readonly<Record<Remedy, string>> = {
  "step-down": "step-down",
  restart: "restart",
  remove: "removal from raft",
  "peers.json": "`peers.json`",
  sighup: "SIGHUP",
  unseal: "unsealing",
};

/** Seen is what a problem is judged by. `facts` tells also why one is not told, `last` what each was when it last was, and when. */
export type Seen = Look & {
  readonly lead: Lead;
  readonly facts: { readonly [F in FactName]: Told<Facts[F]> };
  readonly last: { readonly [F in FactName]?: Dated<Facts[F]> };
};

/** Finding is one place where a problem is. */
export type Finding = {
  /** Undefined: the whole cluster. */
  readonly node?: string;
  /** What this look adds to the sentence: numbers, names. */
  readonly detail?: string;
  /** The runbook for this place, where the problem's own cannot be started. */
  readonly runbook?: string;
  /** Since when, where the servers tell it; default: since it was first seen. */
  readonly since?: Timestamp | undefined;
};

/**
 * Problem is something that is wrong with a cluster. Everything that speaks of clusters speaks from it: `status`, `doctor`, the metrics, the
 * alerts, Slack, the web and the runbooks.
 */
export type Problem = {
  /** Stands in metrics, alerts and runbooks; never changes. */
  readonly name: string;
  /** Critical wakes somebody. */
  readonly severity: "critical" | "warning";
  /** One sentence for a tired person. It may hold `{node}` and `{cluster}`, and nothing that only one look knows: alerts say it too. */
  readonly says: string;
  /** What to do, in one to three sentences. */
  readonly helps: string;
  /** What would do harm while it is there, each with the reason. */
  readonly forbids?: { readonly [R in Remedy]?: string };
  /** At which nodes: where the problem is (default), at all others, or at every node. */
  readonly forbidsAt?: "node" | "others" | "every-node";
  /** Names of problems that are only its consequence: they are not told beside it. */
  readonly explains?: readonly string[];
  /** The id of the runbook that leads out. */
  readonly runbook?: string;
  /** The alert that tells it; absent for what needs no one today. */
  readonly alert?: string;
  /** How long a healthy cluster may look like this, as in an election. */
  readonly settlesMs: number;
  /** Facts without which nothing can be said: where one is not told, the problem is unknown, and `find` is not called. */
  readonly needs: readonly FactName[];
  readonly find: (seen: Seen & Facts) => readonly Finding[];
};

/** Declares a problem; `find` gets the facts that it needs, and no others. */
export function defineProblem<const N extends FactName = never>(
  problem: Omit<Problem, "needs" | "find"> & {
    readonly needs?: readonly N[];
    readonly find: (seen: Seen & Pick<Facts, N>) => readonly Finding[];
  },
): Problem {
  return { needs: [], ...problem };
}

/** Puts the names into a sentence of a problem. */
export function fill(
  text: string,
  { cluster, node }: { readonly cluster: string; readonly node?: string | undefined },
): string {
  return text.replaceAll("{cluster}", cluster).replaceAll("{node}", node ?? cluster);
}
