/*
 * Scrapes `/metrics` of a running `sealwatch serve` with five nodes, the usual collectors and all of the nodes' own metrics merged, beside bare undici
 * requests for the very same answers, all at once. Nodes, program and client are processes of their own; the two sides take turns, so that a busy
 * machine slows both. A relay that passes the same bytes on unread shows what the second way over the network costs by itself.
 * Processor time is that of the program and that of the bare client.
 */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { Agent } from "undici";
import { percentile, tell } from "./report.ts";

const WARM_UP = 60;
const ROUNDS = 300;
const TOKEN = "a token of the bench";
/** Of the kernel's clock in /proc, in milliseconds. */
const TICK_MS = 10;

const fileOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const agent = new Agent({ allowH2: false });

type Asked = { readonly url: string; readonly token: boolean };

async function get({ url, token }: Asked): Promise<Buffer> {
  const { origin, pathname, search } = new URL(url);
  const headers = token ? { "x-vault-token": TOKEN } : {};
  const { body } = await agent.request({ origin, path: pathname + search, method: "GET", headers });
  const pieces: Buffer[] = [];
  for await (const piece of body as AsyncIterable<Buffer>) pieces.push(piece);
  return Buffer.concat(pieces);
}

async function startNodes(pageBytes: number): Promise<{ readonly child: ChildProcess; readonly addresses: string[] }> {
  const child = spawn(process.execPath, [fileOf("exporter-server.ts"), String(pageBytes)]);
  child.stderr.pipe(process.stderr);
  const said = await createInterface({ input: child.stdout })[Symbol.asyncIterator]().next();
  return { child, addresses: JSON.parse(String(said.value)) as string[] };
}

async function startRelay(asked: readonly Asked[]) {
  const child = spawn(process.execPath, [fileOf("exporter-relay.ts"), ...asked.map(({ url }) => url)]);
  const [url] = (await once(createInterface({ input: child.stdout }), "line")) as [string];
  return { child, ask: async () => await get({ url, token: false }) };
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, "close");
  return port;
}

async function startProgram(directory: string, addresses: readonly string[]) {
  const port = await freePort();
  const config = {
    listen: `127.0.0.1:${port}`,
    store: { path: join(directory, `${port}.db`) },
    exporter: { passthrough: { mode: "all" } },
    clusters: [
      {
        name: "prod",
        token: { env: "BENCH_TOKEN" },
        nodes: addresses.map((address, index) => ({ name: `vault-${index}`, address })),
      },
    ],
  };
  const file = join(directory, `${port}.json`);
  await writeFile(file, JSON.stringify(config));
  const child = spawn(process.execPath, [fileOf("../../src/main.ts"), "serve", "--config", file], {
    stdio: "ignore",
    env: { PATH: process.env["PATH"], BENCH_TOKEN: TOKEN },
  });
  const page = { url: `http://127.0.0.1:${port}/metrics`, token: false };
  while (child.exitCode === null && (await get(page).catch(() => undefined)) === undefined) await pause(100);
  return { child, page };
}

async function processorMs({ pid }: ChildProcess): Promise<number> {
  const [, behindName = ""] = (await readFile(`/proc/${pid}/stat`, "utf8")).split(") ");
  const [user, system] = behindName.split(" ").slice(11, 13);
  return (Number(user) + Number(system)) * TICK_MS;
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  await work();
  return performance.now() - startedAt;
}

async function compare(directory: string, pageBytes: number): Promise<void> {
  const nodes = await startNodes(pageBytes);
  const program = await startProgram(directory, nodes.addresses);
  const requests = { url: `${nodes.addresses[0]}/requests`, token: false };
  await get(requests);
  await get(program.page);
  const asked = JSON.parse((await get(requests)).toString()) as readonly Asked[];
  const bare = async (): Promise<unknown> => await Promise.all(asked.map(get));
  const scrape = async (): Promise<unknown> => await get(program.page);
  const relay = await startRelay(asked);
  const [floor, ours, relayed]: [number[], number[], number[]] = [[], [], []];
  const spent = { floor: 0, ours: 0 };
  for (let round = -WARM_UP; round < ROUNDS; round++) {
    if (round === 0) spent.ours = -(await processorMs(program.child));
    const before = process.cpuUsage();
    const one = await timed(bare);
    const { user, system } = process.cpuUsage(before);
    const other = await timed(scrape);
    const third = await timed(relay.ask);
    if (round < 0) continue;
    relayed.push(third);
    floor.push(one);
    ours.push(other);
    spent.floor += (user + system) / 1000;
  }
  spent.ours += await processorMs(program.child);
  const status = await readFile(`/proc/${program.child.pid}/status`, "utf8");
  const rssMb = Number(/^VmRSS:\s+(\d+) kB$/mu.exec(status)?.[1]) / 1000;
  const what = `/metrics, 5 nodes, ${pageBytes / 1000} kB of their own each`;
  const sides = (part: number) => ({ unit: "ms", ours: percentile(ours, part), floor: percentile(floor, part) });
  tell({ what: `${what}: p50`, ...sides(0.5), target: { atMost: 1.3 } });
  tell({ what: `${what}: p50 of the relay`, ...sides(0.5), ours: percentile(relayed, 0.5) });
  tell({ what: `${what}: p99`, ...sides(0.99), target: { atMost: 2 } });
  tell({ what: `${what}: processor`, unit: "ms", ours: spent.ours / ROUNDS, floor: spent.floor / ROUNDS });
  process.stdout.write(`${asked.length} requests a scrape; the program has ${rssMb.toFixed(0)} MB RSS\n`);
  for (const child of [program.child, relay.child, nodes.child]) {
    const ended = once(child, "exit");
    child.kill("SIGTERM");
    await ended;
  }
}

const directory = await mkdtemp(join(tmpdir(), "sealwatch-scrape-"));
await compare(directory, 50_000);
await compare(directory, 1_000_000);
await agent.close();
await rm(directory, { recursive: true });
