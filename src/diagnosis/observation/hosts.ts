import { toFailure, type Failure } from "../../lib/failure.ts";
import type { CallOptions } from "../../vault/call.ts";
import { sysHostInfo, type HostInfo } from "../../vault/endpoints/server.ts";
import type { VaultNode } from "../../vault/node.ts";
import { isUnsealed } from "./node-state.ts";
import type { NodeProbe } from "./probe-nodes.ts";

type Target = Pick<NodeProbe, "node" | "state"> & Partial<Pick<NodeProbe, "health" | "leader">>;

/** If `info` is missing, `why` gives the reason. `failure` is set if the request was made and failed. */
export type HostReading = {
  readonly node: VaultNode;
  readonly isActive: boolean;
  readonly info?: HostInfo;
  readonly why?: string;
  readonly failure?: Failure;
};

/** A machine's load in percent; undefined where the server does not report it. */
export type Host = {
  /** The share of CPU time spent working. `ioWaitPercent` is the share spent idle while waiting for a disk. */
  readonly busyPercent: number | undefined;
  readonly ioWaitPercent: number | undefined;
  readonly availableMemoryPercent: number | undefined;
  readonly usedSwapPercent: number | undefined;
  readonly fullestDisk: { readonly path: string; readonly usedPercent: number } | undefined;
};

/**
 * Reads the host information of each node. The caller must mask the nodes of other clusters first, or those nodes
 * receive the token. Never throws.
 */
export async function readHosts(targets: readonly Target[], call: CallOptions): Promise<readonly HostReading[]> {
  const readings = await Promise.all(targets.map(async (target) => await readHost(target, call)));
  const active = readings.find(({ isActive }) => isActive)?.info;
  // Standbys keep naming a lost leader for a while. If they forwarded the call, they would all report the same host, so
  // distinct host names show that each node responded for itself.
  const namesNoLeader = (index: number): boolean => targets[index]?.leader?.leaderAddress === "";
  const names = readings.filter((_, index) => !namesNoLeader(index)).flatMap(({ info }) => info?.hostname ?? []);
  const areDistinct = names.length > 1 && new Set(names).size === names.length;
  return readings.map((reading, index) => {
    const { node, isActive, info } = reading;
    if (isActive || info === undefined) return reading;
    // With `disable_standby_reads`, OpenBao forwards the call to the leader. Only the host name reveals that.
    const isOwn =
      active === undefined
        ? areDistinct || namesNoLeader(index)
        : info.hostname === undefined || info.hostname !== active.hostname;
    return isOwn ? reading : { node, isActive, why: "its answer may describe the leader's machine" };
  });
}

async function readHost({ node, state, health }: Target, call: CallOptions): Promise<HostReading> {
  const target = { node, isActive: state === "active" };
  if (!isUnsealed(state)) return { ...target, why: `its state is ${state}` };
  if (!target.isActive && health === undefined) return { ...target, why: "it did not answer sys/health" };
  if (!target.isActive && health?.performanceStandby === false)
    return { ...target, why: "a Vault standby does not report it" };
  try {
    return { ...target, info: await node.read(sysHostInfo, call) };
  } catch (error) {
    const failure = toFailure(error);
    return { ...target, why: failure.message, failure };
  }
}
