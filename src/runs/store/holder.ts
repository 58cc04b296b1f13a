import { hostname } from "node:os";
import type { Timestamp } from "../../lib/clock.ts";

/** An instance without a heartbeat for this long is dead. */
const HOLDER_TTL_MS = 30_000;

const HOLDER = /^(?<host>.+):(?<pid>[1-9]\d*):[^:]+$/u;

export type Machine = { readonly host: string; readonly processExists: (pid: number) => boolean };

export const thisMachine: Machine = { host: hostname(), processExists };

/**
 * A holder (`host:pid:random`) is alive if it sent a heartbeat in the last 30 s and its process is not known to be
 * gone. That can be known only on this host, so `host` MUST name one space of process ids. A pod's name does; a node's
 * name that several containers share does not.
 */
export function isHolderAlive(
  holder: string,
  seen: { beatAt: Timestamp | undefined; at: Timestamp },
  machine: Machine,
): boolean {
  if (seen.beatAt === undefined || seen.at - seen.beatAt > HOLDER_TTL_MS) return false;
  const parts = HOLDER.exec(holder)?.groups;
  if (parts?.["host"] !== machine.host) return true;
  return machine.processExists(Number(parts["pid"]));
}

function processExists(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    // Only ESRCH proves that it is gone; EPERM means that it belongs to another user.
    return !(Error.isError(error) && "code" in error && error.code === "ESRCH");
  }
}
