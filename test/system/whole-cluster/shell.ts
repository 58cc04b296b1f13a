import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { shellLines } from "../repository/markdown-commands.ts";

/** Limits one command, so that a run that waits for an answer which no check gives still ends. */
const TIMEOUT_MS = 900_000;

/** The line of the manuals that begins with these words. */
export function documented(begin: string): string {
  const found = shellLines.find(({ line }) => line.startsWith(begin));
  if (found === undefined) throw new Error(`no manual has a line that begins with "${begin}"`);
  return found.line;
}

/** Returns what the line printed; throws unless its exit code is 0. Secrets belong in `input`. */
export async function shell(line: string, input = ""): Promise<string> {
  const running = promisify(execFile)("bash", ["-o", "pipefail", "-c", line], { timeout: TIMEOUT_MS, maxBuffer: 1e8 });
  running.child.stdin?.on("error", () => {}).end(input);
  const { stdout } = await running.catch((error: Error & { stdout: string }) => {
    throw new Error(`${error.message}\n${error.stdout}`);
  });
  return stdout.trim();
}

export const SLOWLY = { timeoutMs: 180_000, everyMs: 2000 };

export async function eventually(line: string): Promise<string> {
  return await waitFor(line, async () => await shell(line), SLOWLY);
}

/** Returns once the port is forwarded. */
export async function portForward(line: string): Promise<Disposable> {
  const child = spawn("bash", ["-c", `exec ${line}`], { stdio: ["ignore", "pipe", "ignore"] });
  await once(child.stdout, "data", { signal: AbortSignal.timeout(SLOWLY.timeoutMs) });
  return child;
}

/** What a person does on reading a line of this form. `found` is its first group. */
export type Reaction = readonly [form: RegExp, act: (found: string) => Promise<unknown>];

/** Runs a command that waits for people, and plays them. Shows and returns its output, whatever its exit code. */
export async function attend(line: string, reactions: readonly Reaction[]): Promise<string> {
  const child = spawn("bash", ["-c", `exec ${line} 2>&1`], {
    stdio: ["ignore", "pipe", "inherit"],
    timeout: TIMEOUT_MS,
  });
  const exited = once(child, "close");
  let said = "";
  try {
    for await (const printed of createInterface({ input: child.stdout })) {
      said += `${printed}\n`;
      process.stderr.write(`${printed}\n`);
      const [form, act] = reactions.find(([each]) => each.test(printed)) ?? [];
      await act?.(form?.exec(printed)?.[1] ?? "");
    }
  } catch (error) {
    child.kill();
    throw new Error(`cannot go on with ${line}`, { cause: error });
  }
  await exited;
  return said;
}
