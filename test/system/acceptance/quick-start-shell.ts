import { spawn } from "node:child_process";
import { once } from "node:events";

export type Account = { readonly cwd: string; readonly env: NodeJS.ProcessEnv; readonly uid?: number | undefined };

/** A command line that runs, in a process group of its own. Disposal kills all that it started. */
export type RunningCommand = AsyncDisposable & {
  readonly said: () => string;
  readonly ended: Promise<number | null>;
  readonly signal: (signal: NodeJS.Signals) => void;
};

export function startLine(line: string, { cwd, env, uid }: Account): RunningCommand {
  const child = spawn("bash", ["-c", line], {
    cwd,
    env,
    uid,
    gid: uid,
    detached: true,
    stdio: ["ignore", "pipe", "pipe"],
  });
  let said = "";
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding("utf8").on("data", (text) => (said += text));
  const ended = once(child, "close").then(([code]) => code as number | null);
  return {
    said: () => said,
    ended,
    signal: (signal) => void child.kill(signal),
    [Symbol.asyncDispose]: async () => {
      if (child.pid !== undefined && child.exitCode === null && child.signalCode === null)
        process.kill(-child.pid, "SIGKILL");
      await ended;
    },
  };
}

/** What the line printed. Throws that if its exit code is not 0. */
export async function runLine(line: string, account: Account): Promise<string> {
  await using started = startLine(line, account);
  const code = await started.ended;
  if (code !== 0) throw new Error(`\`${line}\` ended with ${code}:\n${started.said()}`);
  return started.said();
}
