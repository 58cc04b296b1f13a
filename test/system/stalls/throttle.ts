import { readFileSync } from "node:fs";
import type { Child } from "../../support/program/child.ts";

/** Linux counts CPU time in these units in `/proc`. */
const JIFFY_MS = 10;

/** Like the kernel's own quota, a process saves up no more than its share of this period. */
const PERIOD_MS = 100;

/** Returns the CPU time of all the process's threads, and of its children that have exited. */
function cpuMs({ pid }: Child): number {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]?.split(" ") ?? [];
  return fields.slice(11, 15).reduce((sum, jiffies) => sum + Number(jiffies) * JIFFY_MS, 0);
}

/**
 * Holds a process to a share of one core, by stopping it whenever it has used more. Unlike a fixed duty cycle, that
 * gives it the same share however busy this machine is, and unlike a cgroup it needs no root.
 */
export function throttle(child: Child, cores: number): Disposable {
  let [creditMs, usedMs, at] = [0, 0, performance.now()];
  const timer = setInterval(() => {
    if (child.hasEnded()) return;
    const [used, now] = [cpuMs(child), performance.now()];
    creditMs = Math.min(cores * PERIOD_MS, creditMs + cores * (now - at) - (used - usedMs));
    [usedMs, at] = [used, now];
    child.signal(creditMs < 0 ? "SIGSTOP" : "SIGCONT");
  }, JIFFY_MS);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
