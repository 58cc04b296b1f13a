import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import type { RequestLoop, RequestResult } from "./request-loop-process.ts";

/** Clients in a process of their own, so that they and the program that is tested do not share an event loop. */
export type RunningLoop = AsyncDisposable & {
  /** Every request that has ended so far, in the order in which they ended. */
  readonly results: () => readonly RequestResult[];
  /** The distinct status codes that it has received so far. */
  readonly statuses: () => readonly number[];
  /** Stops the loops. `results` is complete once this has resolved. */
  readonly stop: () => Promise<void>;
};

/** The tests' load generator. Each loop repeats one request. It exits with this process. */
export function startRequestLoop(...loops: readonly RequestLoop[]): RunningLoop {
  const file = fileURLToPath(new URL("request-loop-process.ts", import.meta.url));
  const child = spawn(process.execPath, [file], { stdio: ["pipe", "pipe", "inherit"] });
  const results: RequestResult[] = [];
  const statuses = new Set<number>();
  createInterface({ input: child.stdout }).on("line", (line) => {
    const result = JSON.parse(line) as RequestResult;
    results.push(result);
    if (result.status !== 0) statuses.add(result.status);
  });
  const closed = once(child, "close");
  // The loops go through standard input, because every user of the machine could read a token in an argument.
  child.stdin.write(`${JSON.stringify(loops)}\n`);
  const stop = async (): Promise<void> => {
    child.stdin.destroy();
    await closed;
  };
  return { results: () => results, statuses: () => [...statuses], stop, [Symbol.asyncDispose]: stop };
}
