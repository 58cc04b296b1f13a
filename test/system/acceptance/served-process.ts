import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { resolve } from "node:path";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { packageRoot } from "../../../src/lib/package/files.ts";

/** ServedProcess is `sealwatch serve` as a process of its own. */
export type ServedProcess = AsyncDisposable & {
  readonly address: string;
  readonly pid: number | undefined;
  /** Everything that it wrote. */
  readonly output: () => string;
  /** Sends the signal and waits for the process to exit. */
  readonly kill: (signal: "SIGTERM" | "SIGKILL") => Promise<void>;
  /** Makes it reload the configuration and the runbooks. */
  readonly hangUp: () => void;
};

/** Starts `sealwatch serve`; ready when it responds. Nothing of the test's own environment but PATH is passed on. */
export async function serveProcess(
  configFile: string,
  env: Readonly<Record<string, string>>,
  { whole = true, program = "src/main.ts" }: { readonly whole?: boolean; readonly program?: string } = {},
): Promise<ServedProcess> {
  const child = spawn(process.execPath, [resolve(packageRoot, program), "serve", "--config", configFile], {
    cwd: packageRoot,
    env: { PATH: process.env["PATH"], ...env },
    stdio: ["ignore", "pipe", "pipe"],
  });
  const chunks: string[] = [];
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding("utf8").on("data", (chunk: string) => void chunks.push(chunk));
  const output = (): string => chunks.join("");
  const kill = async (signal: "SIGTERM" | "SIGKILL"): Promise<void> => await end(child, signal);
  try {
    const address = await waitFor("sealwatch serve", async () => {
      if (child.exitCode !== null) throw new Error(`it ended with ${child.exitCode}: ${output()}`);
      return /sealwatch listens on (?<address>\S+)/u.exec(output())?.groups?.["address"];
    });
    if (whole) await waitFor("every part of it", async () => await isWhole(address), { timeoutMs: 150_000 });
    return {
      address,
      pid: child.pid,
      output,
      kill,
      hangUp: () => void child.kill("SIGHUP"),
      [Symbol.asyncDispose]: async () => await kill("SIGKILL"),
    };
  } catch (error) {
    await kill("SIGKILL");
    throw error;
  }
}

/** Only the page of metrics is there from the beginning. */
async function isWhole(address: string): Promise<true> {
  const parts = await (await fetch(`${address}/-/ready`)).text();
  if (/: (?:starting|waiting|failed) since/u.test(parts)) throw new Error(parts);
  return true;
}

async function end(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const exited = once(child, "exit");
  child.kill(signal);
  await exited;
}
