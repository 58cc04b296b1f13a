/*
 * Starts an exporter alone, as a process, and measures from its start to the first 200 of `/-/ready`, then the memory that it holds after scrapes
 * and a pause: the built program, as people install it, and the sources; in turns with a bare HTTP server with prom-client (start-floor.ts) and
 * with the least exporter that has sealwatch's libraries (start-libraries.ts). The first start of a version compiles everything and keeps what it compiled;
 * later ones use it: both are measured, with the memory settings of the Dockerfile.
 * At the end a start that says which packages it loaded. Run with `npm run bench -- start`.
 */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { startSimulatedCluster } from "../../src/sandbox/vault/simulated-cluster.ts";
import { buildProgram, buildSide } from "./built.ts";
import { POD_SETTINGS } from "./pod-settings.ts";
import { median, tell } from "./report.ts";

const TURNS = 7;
const SCRAPES = 20;
const POLL_MS = 2;
const PAUSE_MS = 5000;
const TARGET = { readyMs: 400, rssMb: 90 };
/** What an exporter alone has no use for. */
const UNWANTED = /^@(?:slack|kubernetes|aws-sdk|smithy|azure|google-cloud)\//u;

type Side = { readonly readyMs: number[]; readonly cpuMs: number[]; readonly rssMb: number[] };
/** Variables of the environment. */
type Settings = Readonly<Record<string, string>>;
type Started = { readonly args: readonly string[]; readonly cache: string; readonly settings?: Settings };
type Program = (port: number) => Promise<Started>;

const BUILT = "../../dist/main.js";
const SOURCES = "../../src/main.ts";

const fileOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const write = (line: string): void => void process.stdout.write(`${line}\n`);

const directory = await mkdtemp(join(tmpdir(), "sealwatch-start-"));
const cluster = await startSimulatedCluster({ clock: { now: () => Date.now() }, clusterName: "prod" });

async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, "close");
  return port;
}

async function writeConfig(port: number): Promise<string> {
  const file = join(directory, "sealwatch.json");
  const nodes = cluster.nodes.map(({ name, address }) => ({ name, address }));
  const config = {
    listen: `127.0.0.1:${port}`,
    store: { path: join(directory, "sealwatch.db") },
    clusters: [{ name: "prod", nodes, token: { env: "BENCH_TOKEN" } }],
  };
  await writeFile(file, JSON.stringify(config));
  return file;
}

async function serveArgs(main: string, port: number): Promise<readonly string[]> {
  return [fileOf(main), "serve", "--config", await writeConfig(port)];
}

function start({ args, cache, settings }: Started): ChildProcess {
  return spawn(process.execPath, args, {
    stdio: ["ignore", "ignore", "pipe"],
    env: { PATH: process.env["PATH"], NODE_COMPILE_CACHE: cache, BENCH_TOKEN: cluster.rootToken, ...settings },
  });
}

async function untilReady(child: ChildProcess, port: number): Promise<void> {
  while (child.exitCode === null) {
    const answer = await fetch(`http://127.0.0.1:${port}/-/ready`).catch(() => undefined);
    if (answer?.status === 200) return;
    await pause(POLL_MS);
  }
  throw new Error(`a program of the bench ended with ${child.exitCode}`);
}

async function rssOf({ pid }: ChildProcess): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, "utf8");
  return Number(/^VmRSS:\s+(\d+) kB$/mu.exec(status)?.[1]) / 1000;
}

/** The processor time of all threads until this moment, in milliseconds. */
async function cpuOf({ pid }: ChildProcess): Promise<number> {
  const threads = await readdir(`/proc/${pid}/task`);
  const texts = threads.map(async (thread) => await readFile(`/proc/${pid}/task/${thread}/schedstat`, "utf8"));
  return (await Promise.all(texts)).reduce((sum, text) => sum + Number(text.split(" ")[0]) / 1e6, 0);
}

async function end(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null) return;
  const ended = once(child, "exit");
  child.kill("SIGTERM");
  await ended;
}

async function turn(program: Program, { readyMs, cpuMs, rssMb }: Side, withMemory: boolean): Promise<void> {
  const port = await freePort();
  const started = await program(port);
  const startedAt = performance.now();
  const child = start(started);
  child.stderr?.resume();
  try {
    await untilReady(child, port);
    readyMs.push(performance.now() - startedAt);
    cpuMs.push(await cpuOf(child));
    if (!withMemory) return;
    for (let scrape = 0; scrape < SCRAPES; scrape++) await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
    await pause(PAUSE_MS);
    rssMb.push(await rssOf(child));
  } finally {
    await end(child);
  }
}

/** Says which packages a program loads, once each. */
const TRACE = `
  import { registerHooks } from "node:module";
  const seen = new Set();
  registerHooks({
    load(url, context, next) {
      const [, name] = /.*\\/node_modules\\/((?:@[^/]+\\/)?[^/]+)\\//.exec(url) ?? [];
      if (name !== undefined && !seen.has(name)) console.error("loads " + name);
      seen.add(name);
      return next(url, context);
    },
  });`;

async function loadedPackages(): Promise<readonly string[]> {
  const port = await freePort();
  const trace = ["--import", `data:text/javascript,${encodeURIComponent(TRACE)}`];
  const child = start({ args: [...trace, ...(await serveArgs(BUILT, port))], cache: join(directory, "cache") });
  let said = "";
  child.stderr?.setEncoding("utf8").on("data", (chunk: string) => (said += chunk));
  try {
    await untilReady(child, port);
    await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
  } finally {
    await end(child);
  }
  return [...said.matchAll(/^loads (.*)$/gmu)].map(([, name = ""]) => name).sort();
}

const side = (): Side => ({ readyMs: [], cpuMs: [], rssMb: [] });
const [floor, libraries, built, sources, first] = [side(), side(), side(), side(), side()];
const cache = join(directory, "cache");
let emptyCaches = 0;
await buildProgram();
const floorFile = await buildSide("start-floor.ts");
const floorProgram: Program = async (port) => ({ args: [floorFile, String(port)], cache, settings: POD_SETTINGS });
const librariesFile = await buildSide("start-libraries.ts");
const librariesProgram: Program = async (port) => ({
  args: [librariesFile, await writeConfig(port)],
  cache,
  settings: POD_SETTINGS,
});
const serveProgram =
  (main: string): Program =>
  async (port) => ({ args: await serveArgs(main, port), cache, settings: POD_SETTINGS });
const firstProgram: Program = async (port) => ({
  args: await serveArgs(BUILT, port),
  cache: join(directory, `empty-${emptyCaches++}`),
  settings: POD_SETTINGS,
});

// So that the first turn finds a cache, and a store.
for (const program of [floorProgram, librariesProgram, serveProgram(BUILT), serveProgram(SOURCES)])
  await turn(program, side(), false);
for (let each = 0; each < TURNS; each++) {
  const withMemory = each % 3 === 0;
  await turn(floorProgram, floor, withMemory);
  await turn(librariesProgram, libraries, withMemory);
  await turn(serveProgram(BUILT), built, withMemory);
  await turn(serveProgram(SOURCES), sources, withMemory);
  await turn(firstProgram, first, withMemory);
}
const loaded = await loadedPackages();
await cluster.close();
await rm(directory, { recursive: true });

const figures = (what: string, { readyMs, cpuMs, rssMb }: Side): string => {
  const ms = median(readyMs);
  const ratio = (ms / median(floor.readyMs)).toFixed(1);
  const range = `${Math.min(...readyMs).toFixed(0)} to ${Math.max(...readyMs).toFixed(0)}`;
  const cpu = `${median(cpuMs).toFixed(0)} ms of processor time`;
  return `${what}: ready after ${ms.toFixed(0)} ms (${range}), ${ratio} x, ${cpu}; ${median(rssMb).toFixed(0)} MB RSS`;
};
write(figures("floor, a bare HTTP server with prom-client", floor));
write(figures("the libraries alone", libraries));
write(figures("built, later starts", built));
write(figures("built, first start of a version", first));
write(figures("sources, later starts", sources));
write(`settings of the pod: ${JSON.stringify(POD_SETTINGS)}`);
write(`packages loaded: ${loaded.join(" ")}`);
const unwanted = loaded.filter((name) => UNWANTED.test(name));
write(
  unwanted.length === 0 ? "none of Slack, Kubernetes or a cloud" : `MISSED, loaded for nothing: ${unwanted.join(" ")}`,
);
process.exitCode = unwanted.length === 0 ? 0 : 1;

const ready = (what: string, { readyMs }: Side) =>
  ({ what, unit: "ms", ours: median(readyMs), floor: median(floor.readyMs) }) as const;
tell({ ...ready("start until /-/ready, as installed", built), target: { atMost: TARGET.readyMs, of: "ours" } });
tell(ready("start until /-/ready, from the sources", sources));
tell(ready("start until /-/ready, the libraries alone", libraries));

const memory = (what: string, { rssMb }: Side) =>
  ({
    what: `memory after ${SCRAPES} scrapes, ${what}`,
    unit: "MB",
    ours: median(rssMb),
    floor: median(floor.rssMb),
  }) as const;
tell({ ...memory("as installed", built), target: { atMost: TARGET.rssMb, of: "ours" } });
tell(memory("the libraries alone", libraries));
