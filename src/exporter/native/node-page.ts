import { toFailure, type Failure } from "../../lib/failure.ts";
import { DROP_REASONS, type DropReason, type FamilyRules } from "./family-rules.ts";
import { readBlocks, type Block } from "../../vault/telemetry/page-reader.ts";
import type { NativeCapture } from "./samples.ts";
import { SeenSeries } from "./seen-series.ts";
import { escapeValue, type PageFamily } from "../../vault/telemetry/text-format.ts";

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
const FROM_BOOT = /[{,]cluster=""/u;

const LINE_START = /(?<=^|\n)(?!$)/gu;

/** A node's page in one scrape: reads it block by block, and decides what becomes of each sample. */
export class NodePage {
  readonly tally = createTally();
  readonly active: boolean;
  /** Whether the page was read to its end, or to where it broke off with `failure`. */
  ended = false;
  failure: Failure | undefined;

  readonly #end = Promise.withResolvers<void>();
  readonly #options: NodePageOptions;
  /** What follows a name: before the sample's own labels, and if it has none. */
  readonly #ownLabels: { readonly open: string; readonly closed: string };
  readonly #chunks: AsyncGenerator<Block[]>;
  /** Those of the current chunk, in reverse order. */
  #blocks: Block[] = [];
  #shown: { readonly family?: PageFamily; readonly series: SeenSeries } = { series: new SeenSeries() };

  constructor(options: NodePageOptions) {
    const { cluster, node, body } = options;
    const labels = `{vault_cluster="${escapeValue(cluster)}",vault_node="${escapeValue(node)}"`;
    this.active = options.active;
    this.#options = options;
    const bytes = Buffer.from(labels).toString("latin1");
    this.#ownLabels = { open: `${bytes},`, closed: `${bytes}}` };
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
    const shown = this.#label(block, rules, dropAll);
    return rules.prefix === "" ? shown : shown.replaceAll(LINE_START, rules.prefix);
  }

  /** Copies the text in as few pieces as it can: each reaches from one line's labels to the next line's. */
  #label({ family, lines }: Block, rules: FamilyRules, dropAll: DropReason | undefined): string {
    let shown = "";
    let copied = 0;
    for (let at = 0; at < lines.length;) {
      const line = locateLine(lines, at + family.name.length);
      const reason = dropAll ?? this.#whyDropped(lines, line, rules);
      if (reason === undefined) {
        shown += lines.slice(copied, line.nameEnd) + (line.hasLabels ? this.#ownLabels.open : this.#ownLabels.closed);
        copied = line.hasLabels ? line.nameEnd + 1 : line.nameEnd;
        this.tally.samples += 1;
      } else {
        shown += lines.slice(copied, at);
        copied = line.end;
        this.tally.dropped[reason] += 1;
      }
      at = line.end;
    }
    return shown + lines.slice(copied);
  }

  #whyDropped(lines: string, line: Line, { mayUnderflow }: FamilyRules): DropReason | undefined {
    // In a summary's quantile, NaN means that nothing was measured in the last 10 s. No other value starts with N.
    const first = lines[line.valueAt];
    if (first === "N" || first === "n") return "nan";
    const series = lines.slice(line.suffixAt, line.valueAt - 1);
    if (line.hasLabels && this.#options.unsealed && FROM_BOOT.test(series)) return "boot";
    // A negative difference of indexes is written as about 1.8e19, far above any real index.
    if (mayUnderflow && Number.parseFloat(lines.slice(line.valueAt, line.end)) > Number.MAX_SAFE_INTEGER)
      return "underflow";
    return this.#shown.series.add(series) ? undefined : "duplicate";
  }
}

/** Positions in a block's text, of a line such as `family_sum{a="b"} 1`. `end` is behind its line feed. */
type Line = {
  readonly suffixAt: number;
  readonly nameEnd: number;
  readonly hasLabels: boolean;
  readonly valueAt: number;
  readonly end: number;
};

/** The line was checked before, so it has all its parts. Only a label's value can have a space or a brace. */
function locateLine(lines: string, suffixAt: number): Line {
  const end = lines.indexOf("\n", suffixAt) + 1;
  let nameEnd = suffixAt;
  while (lines[nameEnd] !== " " && lines[nameEnd] !== "{") nameEnd += 1;
  const hasLabels = lines[nameEnd] === "{";
  let seriesEnd = hasLabels ? end : nameEnd;
  if (hasLabels) while (lines[seriesEnd - 1] !== "}") seriesEnd -= 1;
  return { suffixAt, nameEnd, hasLabels, valueAt: seriesEnd + 1, end };
}
