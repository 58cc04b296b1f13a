import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import type { RequestLoop } from "./request-loop-process.ts";

/** A client in a process of its own, so that what it takes is not taken from the program that is tested. */
export type RunningLoop = AsyncDisposable & {
  /** The distinct status codes that it has received so far. */
  readonly statuses: () => readonly number[];
  readonly stop: () => Promise<void>;
};

/** Starts a client that repeats one request, over plain HTTP. It exits with this process. */
export function startRequestLoop(settings: RequestLoop): RunningLoop {
  const file = fileURLToPath(new URL("request-loop-process.ts", import.meta.url));
  const child = spawn(process.execPath, [file], { stdio: ["pipe", "pipe", "inherit"] });
  let output = "";
  child.stdout.on("data", (bytes: Buffer) => void (output += String(bytes)));
  const exited = once(child, "exit");
  // Not as an argument: the token would be seen by everybody on the machine.
  child.stdin.write(JSON.stringify(settings));
  const stop = async (): Promise<void> => {
    child.stdin.destroy();
    child.kill("SIGKILL");
    await exited;
  };
  return {
    statuses: () => output.split("\n").filter(Boolean).map(Number),
    stop,
    [Symbol.asyncDispose]: stop,
  };
}
