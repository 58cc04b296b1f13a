/*
 * The cost of monitoring, on three real nodes. Times, memory and connections are measured at the real interval: in each
 * 15 s, every side scrapes in a slot of its own, and an empty slot gives Vault's idle CPU. The audit log is counted on
 * a moved clock, for as long as the slowest read takes to come round. SEALWATCH_BENCH_SCRAPES measures more scrapes,
 * and SEALWATCH_BENCH_COUNTS=off leaves out the audit log and OpenBao, which a busy machine does not change.
 */
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { audited, INTERVAL_MS, startCachedWatch } from "../../exporter/cached-watch.ts";
import { buildProgram } from "./built.ts";
import { startDirect, startExporter, type Side } from "./cost-sides.ts";
import { figureOf, takeTurns, type Round, type Slot } from "./cost-turns.ts";
import { rssMbOf, timed } from "./processes.ts";
import { confidenceInterval, median, reportRow, reportLimit } from "./report.ts";
import { EMPTY, grow, SIZES, startBenchCluster } from "./sized-cluster.ts";

const PROGRAM = "dist/main.js";
const SCRAPES = Number(process.env["SEALWATCH_BENCH_SCRAPES"] ?? 15);
const COUNTS = process.env["SEALWATCH_BENCH_COUNTS"] !== "off";

const USUAL = { name: "usual", ...SIZES.usual, intervals: 40, auditMb: 150 };
const LARGE = { name: "large", ...SIZES.large, intervals: 250, auditMb: 250 };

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

/** Returns the exporter's memory. */
async function compare(cluster: OpenBaoCluster, size: typeof USUAL): Promise<number> {
  await using direct = await startDirect(cluster);
  await using control = await startDirect(cluster);
  await using ours = await startExporter(cluster, PROGRAM);
  await using listening = size === LARGE ? await startExporter(cluster, PROGRAM, { hasListener: true }) : undefined;
  const sides = [direct, ours, control, ...(listening ? [listening] : []), undefined];
  const rounds = await takeTurns(cluster, sides, SCRAPES);
  const what = `vault, ${size.name}`;
  const ratio = (title: string, figure: keyof Slot, [side, floor]: readonly Side[], atMost?: number): void => {
    const aboveIdle = (some: readonly Round[], each: Side | undefined): number =>
      figureOf(some, each, figure) - figureOf(some, undefined, figure);
    reportRow({
      what: `${what}: ${title}`,
      unit: "ms",
      ours: aboveIdle(rounds, side),
      floor: aboveIdle(rounds, floor),
      interval: confidenceInterval(rounds, (some) => aboveIdle(some, side) / aboveIdle(some, floor)),
      ...(atMost !== undefined && { target: { atMost } }),
    });
  };
  reportLimit(`${what}: new connections per node and scrape`, figureOf(rounds, ours, "connections") / 3, 1, "");
  ratio("Vault's CPU above idle, beside the direct scrape", "vaultMs", [ours, direct], 1.3);
  ratio("the same for a second direct scrape, which shows the noise", "vaultMs", [control, direct]);
  if (listening) ratio("the same with a metrics listener", "vaultMs", [listening, direct], 0.5);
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
if (COUNTS) {
  await using cluster = await startBenchCluster("openbao");
  await grow(cluster, EMPTY, USUAL);
  await count(cluster, USUAL);
  await using ours = await startExporter(cluster, PROGRAM);
  const connections = figureOf(await takeTurns(cluster, [ours], 1), ours, "connections");
  reportLimit("openbao, usual: new connections per node and scrape", connections / 3, 1, "");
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
