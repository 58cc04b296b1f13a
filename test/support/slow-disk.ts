import { spawn } from "node:child_process";
import { once } from "node:events";
import { startOwnedProcess } from "../../src/demo/openbao/owned-process.ts";
import { requireBinary } from "./binaries.ts";

/** A process whose disk is worse than before, until it is fixed. */
export type SlowDisk = AsyncDisposable & { readonly mend: () => Promise<void> };

/** Makes the disk of a process slow, as a worn or busy one is: every write to these files takes longer, or without them every fdatasync. */
export function slowDownDisk(pid: number, milliseconds: number, files: readonly string[] = []): SlowDisk {
  const child = spawn(requireBinary("strace"), delaying(pid, milliseconds, files), { stdio: "ignore" });
  const exited = once(child, "exit");
  const mend = async (): Promise<void> => {
    // After SIGTERM, strace waits for each thread to stop. A thread in vfork never stops while strace holds its child.
    child.kill("SIGKILL");
    await exited;
  };
  return { mend, [Symbol.asyncDispose]: mend };
}

/**
 * Makes the disk of a process hang: no write to these files ends, or without them no fdatasync. The process can be
 * killed, and is gone when the disk is fixed.
 */
export async function hangDisk(pid: number, files: readonly string[] = []): Promise<SlowDisk> {
  const strace = await startOwnedProcess({
    name: "strace",
    command: requireBinary("strace"),
    args: delaying(pid, 3_600_000, files),
    logFile: "/dev/null",
    directory: "/",
  });
  // It heeds no other signal while it holds a call back.
  const mend = async (): Promise<void> => await strace.kill("SIGKILL");
  return { mend, [Symbol.asyncDispose]: mend };
}

/** Arguments with which `strace` delays the calls by which a process waits for its disk, and nothing else. */
function delaying(pid: number, milliseconds: number, files: readonly string[] = []): readonly string[] {
  const calls = files.length === 0 ? "fsync,fdatasync" : "write,fsync,fdatasync";
  const only = files.flatMap((file) => ["-P", file]);
  const inject = `inject=${calls}:delay_enter=${milliseconds * 1000}`;
  return ["-f", "-qq", "-o", "/dev/null", "-e", `trace=${calls}`, "-e", inject, ...only, "-p", String(pid)];
}
