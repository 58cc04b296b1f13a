import { toFailure, type Failure } from "../../lib/failure.ts";
import { escapeValue } from "../expose.ts";
import { DROP_REASONS, type DropReason, type FamilyRules } from "./family-rules.ts";
import { readBlocks, type Block } from "./page-reader.ts";
import type { PageSample } from "./parse-lines.ts";
import type { NativeCapture } from "./samples.ts";
import { SeenSeries } from "./seen-series.ts";
import type { PageFamily } from "./text-format.ts";

export type NodePageOptions = {
  readonly cluster: string;
  readonly node: string;
  readonly body: AsyncIterable<Uint8Array>;
  /** From the node's probe, not from its metrics: those of an old leader still say that it is active. */
  readonly active: boolean;
  readonly unsealed: boolean;
  /** Also sees the samples that are not shown. */
  readonly capture?: NativeCapture | undefined;
};

/** How many samples of a node's page are on ours, and how many were dropped. Together they are all that it had. */
export type Tally = { samples: number; readonly dropped: Record<DropReason, number> };

export function createTally(): Tally {
  const none = DROP_REASONS.map((reason) => [reason, 0] as const);
  return { samples: 0, dropped: Object.fromEntries(none) as Tally["dropped"] };
}

/** Written before the first unseal, when the node did not know its cluster's name; never updated. */
const FROM_BOOT = /(?:^|,)cluster=""/u;

/** A node's page in one scrape: reads it block by block, and decides what becomes of each sample. */
export class NodePage {
  readonly tally = createTally();
  readonly active: boolean;
  /** Whether the page was read to its end, or to where it broke off with `failure`. */
  ended = false;
  failure: Failure | undefined;

  readonly #end = Promise.withResolvers<void>();
  readonly #options: NodePageOptions;
  readonly #ownLabels: string;
  readonly #chunks: AsyncGenerator<Block[]>;
  /** Those of the current chunk, in reverse order. */
  #blocks: Block[] = [];
  #shown: { readonly family?: PageFamily; readonly series: SeenSeries } = { series: new SeenSeries() };

  constructor(options: NodePageOptions) {
    const { cluster, node, body } = options;
    const labels = `{vault_cluster="${escapeValue(cluster)}",vault_node="${escapeValue(node)}"`;
    this.active = options.active;
    this.#options = options;
    this.#ownLabels = Buffer.from(labels).toString("latin1");
    this.#chunks = readBlocks(body, (reason) => (this.tally.dropped[reason] += 1));
  }

  /** Whether the current chunk is used up, so that `fill` must be called. */
  get isEmpty(): boolean {
    return this.#blocks.length === 0;
  }

  /** The family of the next block; undefined while the page `isEmpty`. */
  get family(): PageFamily | undefined {
    return this.#blocks.at(-1)?.family;
  }

  /** Never settles if the page is closed before its end. */
  get whenEnded(): Promise<void> {
    return this.#end.promise;
  }

  /** Waits for the next chunk. Never throws. */
  async fill(): Promise<void> {
    try {
      const next = await this.#chunks.next();
      if (next.done !== true) {
        this.#blocks = next.value.reverse();
        return;
      }
    } catch (error) {
      this.failure = toFailure(error);
    }
    this.ended = true;
    this.#end.resolve();
  }

  /** Ends the call if it is still open; an error in doing so no longer matters. */
  async close(): Promise<void> {
    await this.#chunks.return(undefined).catch(() => undefined);
  }

  /** Consumes the next block and returns its lines for our page. With `dropAll` it only counts them as dropped. */
  nextLines(rules: FamilyRules, dropAll: DropReason | undefined): string {
    const block = this.#blocks.pop();
    if (block === undefined) return "";
    if (rules.isWanted) this.#options.capture?.add(block);
    if (this.#shown.family !== block.family) this.#shown = { family: block.family, series: new SeenSeries() };
    let lines = "";
    for (const sample of block.samples) {
      const reason = dropAll ?? this.#whyDropped(sample, rules);
      if (reason === undefined) {
        const { name, labels, value } = sample;
        lines += `${rules.prefix}${name}${this.#ownLabels}${labels === "" ? "" : ","}${labels}} ${value}\n`;
        this.tally.samples += 1;
      } else this.tally.dropped[reason] += 1;
    }
    return lines;
  }

  #whyDropped(sample: PageSample, { mayUnderflow }: FamilyRules): DropReason | undefined {
    const { labels, value } = sample;
    // In a summary's quantile, NaN means that nothing was measured in the last 10 s. No other value starts with N.
    if (value[0] === "N" || value[0] === "n") return "nan";
    if (this.#options.unsealed && FROM_BOOT.test(labels)) return "boot";
    // A negative difference of indexes is written as about 1.8e19, far above any real index.
    if (mayUnderflow && Number.parseFloat(value) > Number.MAX_SAFE_INTEGER) return "underflow";
    return this.#shown.series.add(sample) ? undefined : "duplicate";
  }
}
