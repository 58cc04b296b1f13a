/*
 * Walks 500 000 leases below 200 prefixes, with the rate limit lifted, beside bare undici requests for the same lists:
 * once with their responses parsed, the least that gives the counts, and once with unparsed responses. Then the same
 * leases in one list. Then scrapes `/metrics` while the leases are walked at the default rate and while they are not.
 * Run with `node test/system/bench/lease-walk.ts`. The node is a fake that responds from memory, and each side a process of
 * its own; sides take turns, so that a busy machine slows both.
 */
import { measureSide, startServer } from "./processes.ts";
import { percentile, report, reportRow, reportLimit, type Measured } from "./report.ts";

const LEASES = 500_000;

async function startNode(prefixes: number) {
  const server = await startServer("lease-walk-server.ts", LEASES, prefixes);
  return { ...server, address: `http://127.0.0.1:${server.said}` };
}

const measure = async (side: string, address: string): Promise<Measured> =>
  await measureSide("lease-walk-side.ts", side, address, LEASES);

async function compare(floor: string, ours: string, { address, turns }: { address: string; turns: number }) {
  const sides: Record<string, Measured> = {};
  for (let turn = 0; turn < turns; turn++) {
    for (const side of turn % 2 === 0 ? [floor, ours] : [ours, floor]) {
      const { rounds, rssMb } = await measure(side, address);
      const before = sides[side] ?? { rounds: [], rssMb: 0 };
      sides[side] = { rounds: [...before.rounds, ...rounds], rssMb: Math.max(before.rssMb, rssMb) };
    }
  }
  const none = { rounds: [], rssMb: Number.NaN };
  return { floor: sides[floor] ?? none, ours: sides[ours] ?? none };
}

const write = (line: string): void => void process.stdout.write(`${line}\n`);

async function walks(prefixes: number, what: string): Promise<void> {
  using node = await startNode(prefixes);
  const turns = { ...node, turns: 4 };
  const parsed = await compare("parsed", "walk", turns);
  write(report({ what: `walk of ${what}, against bare requests with JSON.parse`, target: 1.2, ...parsed }));
  const unread = await compare("unread", "walk", turns);
  write(report({ what: `walk of ${what}, against bare requests that nobody reads`, ...unread }));
  const peakMb = Math.max(parsed.ours.rssMb, unread.ours.rssMb);
  const overRest = peakMb - (await measure("rest", node.address)).rssMb;
  write(`RSS of the walk of ${what}: ${overRest.toFixed(0)} MB over rest`);
  reportLimit(`walk of ${what}: RSS above bare requests`, peakMb - unread.floor.rssMb, 64, "MB");
}

async function scrapes(): Promise<void> {
  using node = await startNode(200);
  const { floor, ours } = await compare("idle", "walking", { ...node, turns: 2 });
  const sides = (part: number) => ({
    unit: "ms",
    ours: percentile(ours.rounds, part),
    floor: percentile(floor.rounds, part),
  });
  reportRow({ what: "/metrics during a walk, against idle: p50", ...sides(0.5) });
  reportRow({ what: "/metrics during a walk, against idle: p99", ...sides(0.99), target: { atMost: 1.3 } });
}

await walks(200, `${LEASES} leases below 200 prefixes`);
await walks(1, `${LEASES} leases in one list`);
await scrapes();
