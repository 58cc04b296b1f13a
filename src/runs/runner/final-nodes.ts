import type { ActionServices } from "../../actions/services.ts";
import type { Timers } from "../../lib/clock.ts";
import { withDeadline } from "../../lib/deadline.ts";
import type { FinalNode } from "../../vocabulary/final-node.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import type { RunEvent } from "../engine/events.ts";
import type { Run } from "../engine/run.ts";

/** Empty if the cluster could not be read. */
export type ReadFinalNodes = (cluster: string) => Promise<readonly FinalNode[]>;

type FinalNodesDeps = {
  readonly services: Pick<ActionServices, "readNodes">;
  readonly clusters: ReadonlyMap<string, VaultCluster>;
  readonly timers: Timers;
};

/** A poll takes up to 3.6 s beside a node that hangs. After this time, the run ends without the reading. */
const TIMEOUT_MS = 5000;

/** Undefined where nothing diagnoses. The reader never throws, because nothing may keep a run from ending. */
export function createFinalNodesReader({ services, clusters, timers }: FinalNodesDeps): ReadFinalNodes | undefined {
  const { readNodes } = services;
  if (readNodes === undefined) return undefined;
  return async (name) => {
    const cluster = clusters.get(name);
    if (cluster === undefined) return [];
    const abort = new AbortController();
    const reading = readNodes(cluster, { signal: abort.signal }).catch(() => []);
    return await withDeadline(reading, { timers, timeoutMs: TIMEOUT_MS }, () => {
      abort.abort();
      return [];
    });
  };
}

/** If the events end the run, adds a new reading of the nodes to its last message. A dry run has touched no node. */
export async function withFinalNodes(
  events: readonly RunEvent[],
  run: Run,
  read: ReadFinalNodes | undefined,
): Promise<readonly RunEvent[]> {
  const end = events.at(-1);
  if (read === undefined || end?.type !== "RunFinished" || run.status !== "open" || run.dryRun) return events;
  // SAFETY: another process may be about to make the approved call, so this abort is stored without delay.
  const isUrgent = run.phase.name === "rechecking" && end.result === "aborted";
  const nodes = isUrgent ? [] : await read(run.cluster);
  return events.with(events.length - 1, { ...end, annotations: { ...end.annotations, nodes } });
}
