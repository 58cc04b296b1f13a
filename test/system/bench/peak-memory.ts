import { readFileSync } from "node:fs";

/** The most memory that this process has had. `process.resourceUsage().maxRSS` would begin at that of its parent. */
export function peakRssMb(): number {
  return Number(/^VmHWM:\s+(\d+) kB$/mu.exec(readFileSync("/proc/self/status", "utf8"))?.[1]) / 1000;
}
