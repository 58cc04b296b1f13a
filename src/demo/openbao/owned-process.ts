import { spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { closeSync, existsSync, openSync } from "node:fs";
import { once } from "node:events";
import process from "node:process";
import { FailureError } from "../../lib/failure.ts";

/** The output is appended to `logFile`. */
export type ProcessOptions = {
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
  readonly logFile: string;
  readonly directory: string;
  readonly env?: Readonly<Record<string, string>>;
};

/** A child process that does not outlive us. */
export type OwnedProcess = {
  readonly pid: number;
  readonly running: () => boolean;
  /** Resolves with how the process exited: `code 1` or `SIGKILL`. */
  readonly exited: Promise<string>;
  /** Sends a signal and waits for the process to exit. */
  readonly kill: (signal?: NodeJS.Signals) => Promise<void>;
  /** Sends a signal and does not wait. */
  readonly signal: (signal: NodeJS.Signals) => void;
};

/*
 * With `setpriv` (util-linux), the kernel kills the child however we die: it sets PR_SET_PDEATHSIG and then executes
 * the program, so the pid is the server's own. Without it, only the exit hook below does that.
 */
const SETPRIV = ["/usr/bin/setpriv", "/bin/setpriv"].find((path) => existsSync(path));

const runningProcesses = new Set<ChildProcess>();

function killAll(): void {
  for (const child of runningProcesses) child.kill("SIGKILL");
}

/** Throws `unreachable` if the binary cannot be run. */
export async function startOwnedProcess(options: ProcessOptions): Promise<OwnedProcess> {
  const child = spawnLogged(options);
  // Must run first: other exit listeners remove the directories that these processes write to.
  if (runningProcesses.size === 0) process.prependOnceListener("exit", killAll);
  runningProcesses.add(child);
  const exited = waitForExit(child);
  const running = (): boolean => runningProcesses.has(child);
  return {
    pid: await pidOf(child, options),
    running,
    exited,
    signal: (signal) => void child.kill(signal),
    kill: async (signal = "SIGKILL") => {
      if (running()) child.kill(signal);
      await exited;
    },
  };
}

function spawnLogged({ command, args, logFile, directory, env }: ProcessOptions): ChildProcess {
  const log = openSync(logFile, "a", 0o600);
  try {
    const [file, ...rest] = SETPRIV === undefined ? [command] : [SETPRIV, "--pdeathsig", "KILL", "--", command];
    // Our environment is not inherited: the developer's VAULT_ADDR or proxy must not reach the server.
    return spawn(file ?? command, [...rest, ...args], {
      stdio: ["ignore", log, log],
      cwd: directory,
      env: { ...env },
    });
  } finally {
    closeSync(log);
  }
}

async function waitForExit(child: ChildProcess): Promise<string> {
  const how = await new Promise<string>((resolve) => {
    child.once("exit", (code, signal) => resolve(signal ?? `code ${code}`));
    child.once("error", () => resolve("never started"));
  });
  runningProcesses.delete(child);
  if (runningProcesses.size === 0) process.off("exit", killAll);
  return how;
}

async function pidOf(child: ChildProcess, { name, command }: ProcessOptions): Promise<number> {
  if (child.pid !== undefined) return child.pid;
  const [error] = (await once(child, "error")) as [Error];
  throw new FailureError(
    {
      reason: "unreachable",
      retryable: false,
      message: `cannot start ${name} from "${command}": ${error.message}; check the path and that it may be executed`,
    },
    { cause: error },
  );
}
