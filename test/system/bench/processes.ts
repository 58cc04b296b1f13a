/*
 * The processes that benches measure, and the servers that they call. Each is a process of its own, so that no work
 * counts as another's.
 */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { serveProcess, type ServedProcess } from "../../support/program/serve-process.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { buildProgram } from "./built.ts";
import { POD_SETTINGS } from "./pod-settings.ts";
import type { Measured } from "./report.ts";

export const TOKEN = "a token of the bench";

type Argument = string | number;
type Running = { readonly pid: number | undefined };

const commandOf = (file: string, args: readonly Argument[]): string[] => [
  join(import.meta.dirname, file),
  ...args.map(String),
];

/** Runs a file of this folder that prints what it measured. */
export async function measureSide(file: string, ...args: readonly Argument[]): Promise<Measured> {
  return JSON.parse((await promisify(execFile)(process.execPath, commandOf(file, args))).stdout) as Measured;
}

/** Starts a file of this folder that prints where it listens. `said` is that line. */
export async function startServer(file: string, ...args: readonly Argument[]) {
  const child = spawn(process.execPath, commandOf(file, args), { stdio: ["ignore", "pipe", "inherit"] });
  const [said] = (await once(createInterface({ input: child.stdout }), "line")) as [string];
  return { said, [Symbol.dispose]: () => void child.kill() };
}

/** Starts the built `sealwatch serve` for clusters with these addresses. `more` replaces keys of its configuration. */
export async function serveWith(
  clusters: readonly (readonly string[])[],
  more: { readonly exporter?: object; readonly [setting: string]: unknown } = {},
): Promise<ServedProcess & { readonly configFile: string }> {
  await buildProgram();
  await using stack = new AsyncDisposableStack();
  const { path } = stack.use(await temporaryDirectory());
  const config = {
    listen: "127.0.0.1:0",
    store: { path: join(path, "sealwatch.db") },
    clusters: clusters.map((addresses, cluster) => ({
      name: `c${cluster}`,
      token: { env: "TOKEN" },
      nodes: addresses.map((address, node) => ({ name: `vault-${node}`, address })),
    })),
    ...more,
    // Otherwise scrapes without a pause would time only the cached responses.
    exporter: { readInterval: "0s", ...more.exporter },
  };
  await writeFile(join(path, "sealwatch.json"), JSON.stringify(config));
  const served = stack.use(
    await serveProcess(join(path, "sealwatch.json"), { ...POD_SETTINGS, TOKEN }, { program: "dist/main.js" }),
  );
  const owned = stack.move();
  return {
    ...served,
    configFile: join(path, "sealwatch.json"),
    [Symbol.asyncDispose]: async () => await owned.disposeAsync(),
  };
}

/** Returns the CPU time that all threads of the process have used so far. */
export async function processorMs({ pid }: Running): Promise<number> {
  const threads = await readdir(`/proc/${pid}/task`);
  const texts = threads.map(
    async (thread) => await readFile(`/proc/${pid}/task/${thread}/schedstat`, "utf8").catch(() => "0"),
  );
  return (await Promise.all(texts)).reduce((sum, text) => sum + Number(text.split(" ")[0]) / 1e6, 0);
}

export async function rssMbOf({ pid }: Running): Promise<number> {
  return Number(/^VmRSS:\s+(\d+) kB$/mu.exec(await readFile(`/proc/${pid}/status`, "utf8"))?.[1]) / 1000;
}

export async function timed(work: () => Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  await work();
  return performance.now() - startedAt;
}

/** Reads a page to its end. Throws unless it has a line that matches, so that a quick failure is not taken for speed. */
export async function readPage(url: string, wanted: RegExp): Promise<void> {
  const page = await (await fetch(url)).text();
  if (!wanted.test(page)) throw new Error(`${url} does not have ${wanted}; it begins with ${page.slice(0, 300)}`);
}
