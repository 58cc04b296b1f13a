/*
 * Starts an exporter alone, as a process, and measures from its start to the first 200 of `/-/ready`, in turns with a bare HTTP
 * server with prom-client (start-floor.ts). The first start of a version compiles everything and keeps what it compiled; both are measured.
 * At the end a start that says which packages it loaded. Run with `npm run bench -- start`.
 */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { startSimulatedCluster } from "../../../src/sandbox/vault/simulated-cluster.ts";
import { buildProgram, buildSide } from "./built.ts";
import { median, reportRow } from "./report.ts";

const TURNS = 7;
const POLL_MS = 2;
/** Packages that sealwatch must not load when it runs only as an exporter. */
const UNWANTED = /^@(?:slack|kubernetes|aws-sdk|smithy|azure|google-cloud)\//u;

type Started = { readonly args: readonly string[]; readonly cache: string };
type Program = (port: number) => Promise<Started>;

const BUILT = "../../../dist/main.js";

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

function start({ args, cache }: Started): ChildProcess {
  return spawn(process.execPath, args, {
    stdio: ["ignore", "ignore", "pipe"],
    env: { PATH: process.env["PATH"], NODE_COMPILE_CACHE: cache, BENCH_TOKEN: cluster.rootToken },
  });
}

async function untilReady(child: ChildProcess, port: number): Promise<void> {
  while (child.exitCode === null) {
    const response = await fetch(`http://127.0.0.1:${port}/-/ready`).catch(() => undefined);
    if (response?.status === 200) return;
    await pause(POLL_MS);
  }
  throw new Error(`a program of the bench ended with ${child.exitCode}`);
}

async function end(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null) return;
  const exited = once(child, "exit");
  child.kill("SIGTERM");
  await exited;
}

async function turn(program: Program): Promise<number> {
  const port = await freePort();
  const started = await program(port);
  const startedAt = performance.now();
  const child = start(started);
  child.stderr?.resume();
  try {
    await untilReady(child, port);
    return performance.now() - startedAt;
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

const [floor, built, first]: [number[], number[], number[]] = [[], [], []];
const cache = join(directory, "cache");
let emptyCaches = 0;
await buildProgram();
const floorFile = await buildSide("start-floor.ts");
const floorProgram: Program = async (port) => ({ args: [floorFile, String(port)], cache });
const builtProgram: Program = async (port) => ({ args: await serveArgs(BUILT, port), cache });
const firstProgram: Program = async (port) => ({
  args: await serveArgs(BUILT, port),
  cache: join(directory, `empty-${emptyCaches++}`),
});

// So that the first turn finds a cache, and a store.
for (const program of [floorProgram, builtProgram]) await turn(program);
for (let each = 0; each < TURNS; each++) {
  floor.push(await turn(floorProgram));
  built.push(await turn(builtProgram));
  first.push(await turn(firstProgram));
}
const loaded = await loadedPackages();
await cluster.close();
await rm(directory, { recursive: true });

write(`packages loaded: ${loaded.join(" ")}`);
const unwanted = loaded.filter((name) => UNWANTED.test(name));
write(
  unwanted.length === 0 ? "none of Slack, Kubernetes or a cloud" : `MISSED, loaded for nothing: ${unwanted.join(" ")}`,
);
process.exitCode = unwanted.length === 0 ? 0 : 1;

const bare = { unit: "ms", floor: median(floor), target: { atMost: 5 } };
reportRow({ what: "start until ready, beside a bare prom-client server", ours: median(built), ...bare });
reportRow({ what: "the same, first start of a version", ours: median(first), ...bare });
