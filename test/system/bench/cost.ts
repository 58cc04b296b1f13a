/*
 * The cost of monitoring, on three real nodes. Times, memory and connections are measured at the real interval: in each
 * 15 s, every side scrapes in a slot of its own, and an empty slot gives Vault's idle CPU. The audit log is counted on
 * a moved clock, for as long as the slowest read takes to come round. SEALWATCH_BENCH_SCRAPES measures more scrapes,
 * and SEALWATCH_BENCH_COUNTS=off leaves out the audit log and OpenBao, which a busy machine does not change.
 */
import { setTimeout as pause } from "node:timers/promises";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { audited, INTERVAL_MS, startCachedWatch } from "../../exporter/cached-watch.ts";
import { buildProgram, buildRelease } from "./built.ts";
import { startDirect, startExporter, type Side } from "./cost-sides.ts";
import { processorMs, rssMbOf, timed } from "./processes.ts";
import { median, reportRow, reportLimit } from "./report.ts";
import { grow, startBenchCluster } from "./sized-cluster.ts";

const BASELINE = "898a6c3e";
const PROGRAM = "dist/main.js";
const SCRAPES = Number(process.env["SEALWATCH_BENCH_SCRAPES"] ?? 15);
const COUNTS = process.env["SEALWATCH_BENCH_COUNTS"] !== "off";
const WARM_UP = 2;

const EMPTY = { mounts: 0, quotas: 0, leases: 0 };
const USUAL = { name: "usual", mounts: 30, quotas: 5, leases: 2000, intervals: 40, auditMb: 150 };
const LARGE = { name: "large", mounts: 300, quotas: 50, leases: 20_000, intervals: 250, auditMb: 250 };

async function raftIndex(cluster: OpenBaoCluster): Promise<number> {
  const { body } = await cluster.call(await cluster.activeNode(), "GET", "sys/leader");
  return (body as { raft_committed_index: number }).raft_committed_index;
}

async function count(cluster: OpenBaoCluster, { name, intervals, auditMb }: typeof USUAL): Promise<void> {
  const token = await cluster.createToken('path "*" { capabilities = ["read", "list", "sudo"] }');
  await using watch = await startCachedWatch({ ...cluster, rootToken: token });
  await watch.scrape();
  const writes: number[] = [];
  const { bytes, paths } = await audited(await cluster.activeNode(), async () => {
    for (let interval = 0; interval < intervals; interval++) {
      const before = await raftIndex(cluster);
      await watch.scrape(7000);
      await watch.scrape(INTERVAL_MS - 7000);
      writes.push((await raftIndex(cluster)) - before);
    }
  });
  if (paths.length < intervals)
    throw new Error("cannot count audited requests: the log lacks scrapes; run it again if the leader changed");
  const what = `${cluster.product}, ${name}, two scrapers`;
  reportLimit(`${what}: audited requests in 15 s, mean`, paths.length / intervals, 5, "");
  reportLimit(`${what}: audit log in a day`, ((bytes / 1e6) * 86_400_000) / (intervals * INTERVAL_MS), auditMb, "MB");
  reportLimit(`${what}: raft writes in 15 s, median`, median(writes), 0, "");
}

/** `ownMs` covers a whole interval. */
type Slot = Record<"scrapeMs" | "vaultMs" | "ownMs" | "connections", number>;

/**
 * Gives the median of each figure, but the mean of `ownMs`: a full garbage collection doubles every second or third
 * interval, so its median jumps between two values. The side `undefined` is the empty slot.
 */
async function takeTurns(cluster: OpenBaoCluster, sides: readonly (Side | undefined)[], scrapes = SCRAPES) {
  const vaultMs = async () => (await Promise.all(cluster.nodes.map(processorMs))).reduce((sum, each) => sum + each);
  const tallies = sides.map((side) => ({ side, slots: [] as Slot[], ownMs: 0, connections: 0 }));
  let endsAt = performance.now();
  for (let round = -WARM_UP; round < scrapes; round++)
    for (const tally of tallies) {
      const { side } = tally;
      const before = await vaultMs();
      const scrapeMs = await timed(async () => await side?.scrape());
      endsAt = Math.max(performance.now(), endsAt + INTERVAL_MS / sides.length);
      await pause(Math.max(0, endsAt - performance.now()));
      const totals = await totalsOf(side);
      const more = { ownMs: totals.ownMs - tally.ownMs, connections: totals.connections - tally.connections };
      if (round >= 0) tally.slots.push({ scrapeMs, vaultMs: (await vaultMs()) - before, ...more });
      Object.assign(tally, totals);
    }
  return (side: Side | undefined, figure: keyof Slot): number => {
    const values = tallies[sides.indexOf(side)]?.slots.map((slot) => slot[figure]) ?? [];
    return figure === "ownMs" ? values.reduce((sum, each) => sum + each) / values.length : median(values);
  };
}

async function totalsOf(side: Side | undefined): Promise<Pick<Slot, "ownMs" | "connections">> {
  return { ownMs: side?.pid === undefined ? 0 : await processorMs(side), connections: side?.connections() ?? 0 };
}

/** Returns the exporter's memory. */
async function compare(cluster: OpenBaoCluster, size: typeof USUAL): Promise<number> {
  await using direct = await startDirect(cluster);
  await using ours = await startExporter(cluster, PROGRAM);
  await using old = await startExporter(cluster, baseline);
  await using listening = size === LARGE ? await startExporter(cluster, PROGRAM, { hasListener: true }) : undefined;
  const of = await takeTurns(cluster, [old, direct, ours, ...(listening ? [listening] : []), undefined]);
  const what = `vault, ${size.name}`;
  const ratio = (title: string, figure: keyof Slot, [side, floor]: readonly Side[], atMost: number): void => {
    const idle = of(undefined, figure);
    reportRow({
      what: `${what}: ${title}`,
      unit: "ms",
      ours: of(side, figure) - idle,
      floor: of(floor, figure) - idle,
      target: { atMost },
    });
  };
  const perNode = { ours: of(ours, "connections") / 3, floor: of(old, "connections") / 3 };
  reportRow({
    what: `${what}: new connections per node and scrape, beside ${BASELINE}`,
    unit: "",
    ...perNode,
    target: { atMost: 1, of: "ours" },
  });
  ratio("Vault's CPU above idle, beside the direct scrape", "vaultMs", [ours, direct], 1.3);
  if (listening) ratio("the same with a metrics listener", "vaultMs", [listening, direct], 0.5);
  ratio(`sealwatch's CPU in 15 s, beside ${BASELINE}`, "ownMs", [ours, old], 1);
  ratio("scrape time, beside the direct scrape", "scrapeMs", [ours, direct], 2);
  const rssMb = await rssMbOf(ours);
  reportLimit(`${what}: memory`, rssMb, 150, "MB");

  const leader = await cluster.activeNode();
  const standby = cluster.nodes.find(({ name }) => name !== leader.name);
  standby?.suspend();
  reportLimit(
    `${what}: first scrape with a frozen standby`,
    await timed(ours.scrape).finally(standby?.resume),
    4000,
    "ms",
  );
  return rssMb;
}

await buildProgram();
const baseline = await buildRelease(BASELINE);
if (COUNTS) {
  await using cluster = await startBenchCluster("openbao");
  await grow(cluster, EMPTY, USUAL);
  await count(cluster, USUAL);
  await using ours = await startExporter(cluster, PROGRAM);
  const of = await takeTurns(cluster, [ours], 1);
  reportLimit("openbao, usual: new connections per node and scrape", of(ours, "connections") / 3, 1, "");
}
await using cluster = await startBenchCluster("vault");
await grow(cluster, EMPTY, USUAL);
if (COUNTS) await count(cluster, USUAL);
const floor = await compare(cluster, USUAL);
await grow(cluster, USUAL, LARGE);
if (COUNTS) await count(cluster, LARGE);
reportRow({
  what: "vault: memory, large beside usual",
  unit: "MB",
  ours: await compare(cluster, LARGE),
  floor,
  target: { atMost: 1.2 },
});
