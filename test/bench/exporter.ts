/*
 * Scrapes `/metrics` of a running `sealwatch serve` with five nodes, the usual collectors and all of the nodes' own metrics merged, beside bare undici
 * requests for the very same answers, all at once. Nodes, program and client are processes of their own; the two sides take turns, so that a busy
 * machine slows both. A relay that passes the same bytes on unread shows what the second way over the network costs by itself.
 * Processor time is that of the program and that of the bare client.
 */
import { Agent } from "undici";
import { processorMs, rssMbOf, serveWith, startServer, timed, TOKEN } from "./processes.ts";
import { percentile, tell } from "./report.ts";

const WARM_UP = 60;
const ROUNDS = 300;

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

async function compare(pageBytes: number): Promise<void> {
  using nodes = await startServer("exporter-server.ts", pageBytes);
  const addresses = JSON.parse(nodes.said) as readonly string[];
  await using program = await serveWith([addresses], { exporter: { passthrough: { mode: "all" } } });
  const page = { url: `${program.address}/metrics`, token: false };
  const requests = { url: `${addresses[0]}/requests`, token: false };
  await get(page);
  await get(requests);
  await get(page);
  const asked = JSON.parse((await get(requests)).toString()) as readonly Asked[];
  const bare = async (): Promise<unknown> => await Promise.all(asked.map(get));
  const scrape = async (): Promise<unknown> => await get(page);
  using relay = await startServer("exporter-relay.ts", ...asked.map(({ url }) => url));
  const [floor, ours, relayed]: [number[], number[], number[]] = [[], [], []];
  const spent = { floor: 0, ours: 0 };
  for (let round = -WARM_UP; round < ROUNDS; round++) {
    if (round === 0) spent.ours = -(await processorMs(program));
    const before = process.cpuUsage();
    const one = await timed(bare);
    const { user, system } = process.cpuUsage(before);
    const other = await timed(scrape);
    const third = await timed(async () => await get({ url: relay.said, token: false }));
    if (round < 0) continue;
    relayed.push(third);
    floor.push(one);
    ours.push(other);
    spent.floor += (user + system) / 1000;
  }
  spent.ours += await processorMs(program);
  const rssMb = await rssMbOf(program);
  const what = `/metrics, 5 nodes, ${pageBytes / 1000} kB of their own each`;
  const sides = (part: number) => ({ unit: "ms", ours: percentile(ours, part), floor: percentile(floor, part) });
  tell({ what: `${what}: p50`, ...sides(0.5), target: { atMost: 1.3 } });
  tell({ what: `${what}: p50 of the relay`, ...sides(0.5), ours: percentile(relayed, 0.5) });
  tell({ what: `${what}: p99`, ...sides(0.99), target: { atMost: 2 } });
  tell({ what: `${what}: p99 of the relay`, ...sides(0.99), ours: percentile(relayed, 0.99) });
  tell({ what: `${what}: processor`, unit: "ms", ours: spent.ours / ROUNDS, floor: spent.floor / ROUNDS });
  process.stdout.write(`${asked.length} requests a scrape; the program has ${rssMb.toFixed(0)} MB RSS\n`);
}

await compare(50_000);
await compare(1_000_000);
await agent.close();
