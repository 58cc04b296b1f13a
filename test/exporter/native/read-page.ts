import type { Collector, CollectorOutcome } from "../../../src/exporter/collector.ts";
import { expose } from "../../../src/exporter/expose.ts";
import { collect, prepareReads, type CollectOptions } from "../../../src/exporter/scrape.ts";
import type { VaultCluster } from "../../../src/vault/cluster.ts";

/** A scrape, read to its end. */
export type ReadPage = {
  readonly native: string;
  readonly families: string;
  readonly outcomes: readonly CollectorOutcome[];
};

type Options = Partial<Pick<CollectOptions, "timeoutMs" | "signal">> & {
  readonly mode?: "off" | "active" | "all";
  readonly collectors?: readonly Collector[];
  readonly exclude?: readonly string[];
};

/** Scrapes once and reads the page to its end. */
export async function readPage(clusters: readonly VaultCluster[], options: Options = {}): Promise<ReadPage> {
  const {
    mode = "all",
    collectors = [],
    exclude = [],
    timeoutMs = 4000,
    signal = AbortSignal.timeout(timeoutMs),
  } = options;
  const scrape = {
    clusters,
    collectors,
    clock: { now: () => Date.now() },
    timeoutMs,
    signal,
    passthrough: { mode, include: [], exclude: [...exclude] },
  };
  const page = prepareReads(scrape);
  const outcomes = collect(scrape, page.reads);
  const pieces: Uint8Array[] = [];
  for await (const piece of page.native ?? []) pieces.push(piece);
  return {
    native: Buffer.concat(pieces).toString(),
    families: await expose(page.nativeFamilies()),
    outcomes: await outcomes,
  };
}

/** The samples of a page, without `# HELP` and `# TYPE`. */
export function samplesIn(page: string): readonly string[] {
  return page.split("\n").filter((line) => line !== "" && !line.startsWith("#"));
}
