/* In each 15 s, every side scrapes in a slot of its own. The side `undefined` is an empty slot. */
import { setTimeout as pause } from "node:timers/promises";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { INTERVAL_MS } from "../../exporter/cached-watch.ts";
import type { Side } from "./cost-sides.ts";
import { processorMs, rssMbOf, timed } from "./processes.ts";
import { percentile } from "./report.ts";

const WARM_UP = 2;

/** Vault's CPU is counted for this long from the start of a scrape. The rest of a slot would only add idle noise. */
const VAULT_WINDOW_MS = 1000;

/** The measurements of one slot. `ownMs` is the side's own CPU time over a whole scrape interval. */
export type Slot = Record<"scrapeMs" | "vaultMs" | "ownMs" | "connections" | "rssMb", number>;
export type Round = ReadonlyMap<Side | undefined, Slot>;

export async function takeTurns(
  cluster: OpenBaoCluster,
  sides: readonly (Side | undefined)[],
  scrapes: number,
  warmUp = WARM_UP,
): Promise<readonly Round[]> {
  const readVaultMs = async () => sum(await Promise.all(cluster.nodes.map(processorMs)));
  const totals = new Map<Side | undefined, Awaited<ReturnType<typeof totalsOf>>>();
  const rounds: Round[] = [];
  let endsAt = performance.now();
  while (rounds.length < warmUp + scrapes) {
    const round = new Map<Side | undefined, Slot>();
    for (const side of sides) {
      const vaultBefore = await readVaultMs();
      const [scrapeMs] = await Promise.all([timed(async () => await side?.scrape()), pause(VAULT_WINDOW_MS)]);
      const vaultMs = (await readVaultMs()) - vaultBefore;
      endsAt = Math.max(performance.now(), endsAt + INTERVAL_MS / sides.length);
      await pause(Math.max(0, endsAt - performance.now()));
      const now = await totalsOf(side);
      const before = totals.get(side) ?? now;
      totals.set(side, now);
      round.set(side, {
        scrapeMs,
        vaultMs,
        ownMs: now.ownMs - before.ownMs,
        connections: now.connections - before.connections,
        rssMb: side?.pid === undefined ? 0 : await rssMbOf(side),
      });
    }
    rounds.push(round);
  }
  return rounds.slice(warmUp);
}

/**
 * Returns the median, with two exceptions. sealwatch's CPU is the mean, because its garbage collections are part of its
 * cost. Vault's CPU is the lower quartile, because one of its collections costs more than a scrape and can fall into
 * any slot.
 */
export function figureOf(rounds: readonly Round[], side: Side | undefined, figure: keyof Slot): number {
  const values = rounds.map((round) => round.get(side)?.[figure] ?? Number.NaN);
  if (figure === "ownMs") return sum(values) / values.length;
  return percentile(values, figure === "vaultMs" ? 0.25 : 0.5);
}

async function totalsOf(side: Side | undefined): Promise<Pick<Slot, "ownMs" | "connections">> {
  return { ownMs: side?.pid === undefined ? 0 : await processorMs(side), connections: side?.connections() ?? 0 };
}

function sum(values: readonly number[]): number {
  return values.reduce((total, each) => total + each, 0);
}
