import type { AlertThresholds } from "../../vocabulary/alert-thresholds.ts";
import type { HostInfo } from "../../vault/endpoints/server.ts";
import { MACHINE } from "../latency/causes.ts";
import type { Host } from "../observation/hosts.ts";

type Disk = HostInfo["disks"][number];
type Memory = NonNullable<HostInfo["memory"]>;

/** A machine's report, and its load since an earlier report. */
export type MachineLoad = Host & Pick<HostInfo, "disks" | "memory">;

/** As in the alerts, this is computed from the bytes if the server reports them. */
export function diskPercent({ used, free, usedPercent }: Disk): number {
  return used === undefined || free === undefined ? usedPercent : (100 * used) / (used + free);
}

export function isDiskLow(disk: Disk, { diskLowPercent }: AlertThresholds): boolean {
  return diskPercent(disk) > diskLowPercent;
}

export function isDiskFull(disk: Disk, { diskFullPercent, diskFullFreeGibibytes }: AlertThresholds): boolean {
  return diskPercent(disk) > diskFullPercent && (disk.free ?? 0) < diskFullFreeGibibytes * 2 ** 30;
}

export function memoryPercent({ availableBytes, totalBytes }: Memory): number {
  return 100 - (100 * availableBytes) / totalBytes;
}

export function isMemoryLow(memory: Memory, { memoryUsedPercent }: AlertThresholds): boolean {
  return memoryPercent(memory) > memoryUsedPercent;
}

export type Shortages = Readonly<Record<"disk" | "memory" | "cpu" | "ioWait", boolean>>;

/** The resources that a machine has run out of. A resource that it does not report is not among them. */
export function findShortages(load: MachineLoad, thresholds: AlertThresholds): Shortages {
  const { disks, memory, busyPercent = 0, ioWaitPercent = 0 } = load;
  return {
    disk: disks.some((disk) => isDiskFull(disk, thresholds)),
    memory: memory !== undefined && isMemoryLow(memory, thresholds),
    cpu: busyPercent >= MACHINE.busy,
    ioWait: ioWaitPercent >= MACHINE.ioWait,
  };
}

const NEAR = 2 / 3;

/** True if the machine uses two thirds of any limit, so that it may not cope with more work either. */
export function isNearShortage(load: MachineLoad, { diskFullPercent, memoryUsedPercent }: AlertThresholds): boolean {
  const { disks, memory, busyPercent = 0, ioWaitPercent = 0 } = load;
  return (
    disks.some((disk) => diskPercent(disk) >= NEAR * diskFullPercent) ||
    (memory !== undefined && memoryPercent(memory) >= NEAR * memoryUsedPercent) ||
    busyPercent >= NEAR * MACHINE.busy ||
    ioWaitPercent >= NEAR * MACHINE.ioWait
  );
}
