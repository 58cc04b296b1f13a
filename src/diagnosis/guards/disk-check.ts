import { DAY_MS } from "../../vocabulary/alert-thresholds.ts";
import type { Instruction } from "../../vocabulary/manual-remedy.ts";
import { NON_MEMBER } from "../../vocabulary/raft.ts";
import { shellWord } from "../../lib/shell-word.ts";
import { fillCommand } from "../../vocabulary/site.ts";
import type { Evaluation } from "../evaluation/evaluation.ts";
import { timeOf } from "../evaluation/intentional-seal.ts";
import { hasConfirmedLeader, viewOf } from "../observation/leader-status.ts";
import { isUnsealed } from "../observation/node-state.ts";
import { diskOf } from "../observation/raft-disks.ts";
import { objectToOldData } from "./old-data.ts";

/** What a person checks before nodes come back, because a sealed or stopped node does not say which disk it has. */
export type DiskCheck = {
  readonly nodes: readonly string[];
  /** Why the check is needed, in whole sentences. */
  readonly reason: string;
  /** What must hold, and what to do otherwise. */
  readonly advice: string;
  /** A line for each node, after a comment that names the node. Empty for pods, whose images may lack GNU `stat`. */
  readonly command: string;
};

/**
 * How long an old disk is expected to turn up. The cluster replaces raft's TLS key every day, and a node with an older
 * key can no longer reach the others. The rest is a margin for a rotation that a missing member delays.
 */
const OLD_DISK_MS = 7 * DAY_MS;

/** Undefined if none of these nodes could do harm on an earlier disk. */
export function diskCheckOf(evaluation: Evaluation, names: readonly string[]): DiskCheck | undefined {
  const { raftHistory, topology, leaderStatus, site, at } = evaluation;
  const isRecent = (time = -Infinity): boolean => at - time < OLD_DISK_MS;
  const isForked = isRecent(raftHistory?.fork?.at);
  const replaced = topology.members.flatMap(({ name }) => {
    const { replacedAfter, seenAt, index = 0 } = diskOf(raftHistory, name) ?? {};
    if (replacedAfter === undefined || seenAt === undefined || index === 0) return [];
    return isForked || isRecent(replacedAfter) ? { name, replacedAfter, seenAt } : [];
  });
  // After a restore, one old disk can win an election. Otherwise it takes a quorum of them.
  if (!isForked && (hasConfirmedLeader(leaderStatus) || replaced.length < topology.needed)) return undefined;
  const disks = replaced.filter(({ name }) => names.includes(name) && isHidden(evaluation, name));
  if (disks.length === 0) return undefined;
  const nodes = disks.map(({ name }) => name);
  const when = timeOf(Math.max(...disks.map(({ replacedAfter }) => replacedAfter)), at);
  const lines = evaluation.isOnKubernetes === true ? [] : disks.map((disk) => checkCommand(disk, site));
  const path = site?.raftPath === undefined ? ' RAFT_PATH is `path` in `storage "raft"`.' : "";
  const advice =
    lines.length === 0
      ? `First check that nobody has restored or reattached a volume of ${nodes.join(", ")} since then. A node on such a volume must stay stopped: treat its data as lost.`
      : `The command must print "same disk".${path} If it prints "OTHER DISK", stop that node, and treat its data as lost. If it prints "unknown", check that nobody has restored or reattached that disk.`;
  return {
    nodes,
    reason: `The data of ${nodes.join(", ")} was replaced after ${when}. A node that comes back on an older disk or VM snapshot can overwrite all newer writes.`,
    advice,
    command: lines.join("\n"),
  };
}

/**
 * The node's current raft log was created between these two times. An old disk has an older one, and a copy of any disk
 * has a newer one. A file system without creation times reports 0.
 */
function checkCommand(
  { name, replacedAfter, seenAt }: { readonly name: string; readonly replacedAfter: number; readonly seenAt: number },
  site: Evaluation["site"],
): string {
  const directory = site?.raftPath === undefined ? "RAFT_PATH" : shellWord(fillCommand([site.raftPath], [name], ""));
  const isCurrent = `$1 >= ${Math.floor(replacedAfter / 1000)} && $1 <= ${Math.ceil(seenAt / 1000)}`;
  return `# On ${shellWord(name)}:\nstat -c %W ${directory}/raft/raft.db | awk '{ print ($1 + 0 == 0 ? "unknown" : ${isCurrent} ? "same disk" : "OTHER DISK") }'`;
}

function isHidden(evaluation: Evaluation, name: string): boolean {
  const state = viewOf(evaluation.nodes, name)?.status?.state;
  return !isUnsealed(state) && state !== "uninitialized" && objectToOldData(evaluation, name) === undefined;
}

/** The nodes that an instruction brings back with the data that they have. Nodes that the run has emptied have none. */
export function nodesBroughtBack(
  evaluation: Evaluation,
  { kind, nodes, despite = [] }: Instruction,
): readonly string[] {
  if ((kind !== "unseal" && kind !== "restart") || despite.includes(NON_MEMBER)) return [];
  return nodes.length === 0 && kind === "unseal" ? evaluation.nodes.map(({ name }) => name) : nodes;
}
