/*
 * sealwatch's own memory and CPU at rest, beside a bare server and release 1.3.0. All are built, watch the same three
 * real nodes, and are scraped every 15 s. SEALWATCH_BENCH_SCRAPES measures more scrapes at each size.
 */
import { buildProgram, buildRelease } from "./built.ts";
import { startBareServer, startExporter, type Side } from "./cost-sides.ts";
import { figureOf, takeTurns, type Round } from "./cost-turns.ts";
import { confidenceInterval, reportRow } from "./report.ts";
import { EMPTY, grow, SIZES, startBenchCluster } from "./sized-cluster.ts";

const RELEASE = "fc8dcbbd";
const PROGRAM = "dist/main.js";
const SCRAPES = Number(process.env["SEALWATCH_BENCH_SCRAPES"] ?? 8);

const UNITS = { rssMb: "MB", ownMs: "ms" };

type Ratio = {
  readonly figure: keyof typeof UNITS;
  readonly side: Side;
  readonly floor: Side;
  readonly atMost: number;
};

function reportRatio(what: string, rounds: readonly Round[], { figure, side, floor, atMost }: Ratio): void {
  reportRow({
    what,
    unit: UNITS[figure],
    ours: figureOf(rounds, side, figure),
    floor: figureOf(rounds, floor, figure),
    interval: confidenceInterval(rounds, (some) => figureOf(some, side, figure) / figureOf(some, floor, figure)),
    target: { atMost },
  });
}

const [released] = await Promise.all([buildRelease(RELEASE), buildProgram()]);
await using cluster = await startBenchCluster("vault");
await grow(cluster, EMPTY, SIZES.usual);
await using bare = await startBareServer(cluster);
await using old = await startExporter(cluster, released);
await using alone = await startExporter(cluster, PROGRAM, { hasStore: false });
await using stored = await startExporter(cluster, PROGRAM);

async function compare(size: keyof typeof SIZES, warmUp: number): Promise<void> {
  const rounds = await takeTurns(cluster, [bare, old, alone, stored], SCRAPES, warmUp);
  const memory = { figure: "rssMb", side: alone, floor: bare, atMost: 1.2 } as const;
  const cpu = { figure: "ownMs", floor: old, atMost: 0.5 } as const;
  reportRatio(`${size}: memory of the exporter alone, beside the bare server`, rounds, memory);
  reportRatio(`${size}: CPU of the exporter alone in 15 s, beside 1.3.0`, rounds, { ...cpu, side: alone });
  reportRatio(`${size}: the same with a store`, rounds, { ...cpu, side: stored });
}

await compare("usual", 3);
// More leases would take minutes to make, and by default sealwatch reads only their number.
await grow(cluster, SIZES.usual, { ...SIZES.large, leases: SIZES.usual.leases });
// The processes keep running, so they need less time to warm up again.
await compare("large", 2);
