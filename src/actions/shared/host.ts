import { readHosts, type Host, type HostReading } from "../../diagnosis/observation/hosts.ts";
import { maskForeignNodes } from "../../diagnosis/observation/observation.ts";
import { FailureError } from "../../lib/failure.ts";
import type { HostInfo } from "../../vault/endpoints/server.ts";
import type { ActionContext } from "../action.ts";
import { nodeRead } from "./calls.ts";
import { readLeaderReports } from "./nodes.ts";

/**
 * Reads the nodes' states once, and returns a function that reads the nodes' host information in the configured order.
 */
export async function openHosts(context: ActionContext): Promise<() => Promise<readonly HostReading[]>> {
  const probes = maskForeignNodes(context.cluster, await readLeaderReports(context));
  return async () => {
    const hosts = await readHosts(probes, nodeRead(context));
    const failure = hosts.find((host) => host.failure !== undefined)?.failure;
    if (context.signal.aborted && failure !== undefined) throw new FailureError(failure);
    return hosts;
  };
}

/** The load between two readings; undefined if both failed. */
export function hostBetween(before: HostInfo | undefined, after: HostInfo | undefined): Host | undefined {
  const last = after ?? before;
  if (last === undefined) return undefined;
  const { memory } = last;
  return {
    ...cpuBetween(before?.cpu, after?.cpu),
    availableMemoryPercent: memory === undefined ? undefined : percent(memory.availableBytes, memory.totalBytes),
    usedSwapPercent:
      memory === undefined ? undefined : percent(memory.swapTotalBytes - memory.swapFreeBytes, memory.swapTotalBytes),
    fullestDisk: [...last.disks].sort((left, right) => right.usedPercent - left.usedPercent)[0],
  };
}

function cpuBetween(before: HostInfo["cpu"], after: HostInfo["cpu"]): Pick<Host, "busyPercent" | "ioWaitPercent"> {
  const total = (after?.totalSeconds ?? 0) - (before?.totalSeconds ?? 0);
  if (before === undefined || after === undefined || total <= 0)
    return { busyPercent: undefined, ioWaitPercent: undefined };
  const idle = after.idleSeconds - before.idleSeconds;
  const ioWait = after.ioWaitSeconds - before.ioWaitSeconds;
  return { busyPercent: percent(total - idle - ioWait, total), ioWaitPercent: percent(ioWait, total) };
}

function percent(part: number, whole: number): number {
  return whole <= 0 ? 0 : Math.min(100, Math.max(0, (part / whole) * 100));
}
