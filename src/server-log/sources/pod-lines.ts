import { setImmediate as nextTurn } from "node:timers/promises";
import { toLine } from "../../audit-log/split-lines.ts";
import { MAX_RECORD_BYTES } from "../../audit-log/read-entries.ts";
import type { LogQuery, Workload } from "../../kubernetes/workload.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { MAX_LINE_BYTES } from "../envelope.ts";
import { hasStackFrames, isAuditLine } from "../plain-line.ts";
import type { AuditStream } from "./audit-stream.ts";
import type { LogSink } from "./log-source.ts";

/** How far back the first read goes. */
const FIRST_SECONDS = 3600;

/** If there are more new lines, only the newest are read. A stack dump and audit records get the long limit. */
const TAIL_LINES = { usual: 5000, long: 25_000 } as const;

/** Makes sure that a read ends, however fast the log grows. */
const MAX_PAGES = 20;

/** The reader yields after this many lines, so that a scrape never waits long for it. */
const LINES_AT_ONCE = 50;

/**
 * The timestamp that the kubelet puts before each line. It is in the host's local time, whose offset may change between
 * two lines.
 */
const TIME = /^(?<second>\d{4}-\d\d-\d\dT[\d:]{8})(?:\.(?<fraction>\d{1,9}))?(?<zone>Z|[+-][\d:]{5}) ?/u;

/** `nanos` is the Unix time in nanoseconds, because many lines share a millisecond. */
type PodLine = { readonly nanos: bigint; readonly text: string };

/** `audit` returns undefined if the node's audit log comes from elsewhere. */
export type PodSinks = { readonly server: LogSink; readonly audit: () => AuditStream | undefined };

/** One response of the kubelet. */
type Page = {
  readonly query: LogQuery & { readonly tailLines: number };
  /** Only the lines that were not read before. */
  readonly lines: readonly PodLine[];
  readonly isCut: boolean;
  /** The limit on bytes has ended the page. */
  readonly hasMore: boolean;
  /** The page does not reach back to the last line that was read. */
  readonly followsGap: boolean;
};

/** Reads each line of a pod once, and gives it to the server's log or to the audit log. */
export class PodLines {
  readonly #pods: Pick<Workload, "log">;
  readonly #sinks: PodSinks;
  #lastNanos = 0n;
  #hasAudit = false;

  constructor(pods: Pick<Workload, "log">, sinks: PodSinks) {
    this.#pods = pods;
    this.#sinks = sinks;
  }

  /** With `isHurried`, the request does not go far back for audit records. */
  async firstPage(
    container: Pick<LogQuery, "pod" | "container" | "previous">,
    signal: AbortSignal,
    isHurried: boolean,
  ): Promise<Page> {
    const since = this.#lastNanos === 0n ? { sinceSeconds: FIRST_SECONDS } : { sinceTime: secondOf(this.#lastNanos) };
    const request = async (tailLines: number): Promise<Page> =>
      await this.#request({ ...container, ...since, timestamps: true, tailLines }, signal);
    if (this.#hasAudit && !isHurried) return await request(TAIL_LINES.long);
    const page = await request(TAIL_LINES.usual);
    const needsMore = page.lines
      .slice(0, 20)
      .some(({ text }) => hasStackFrames(text) || (!isHurried && isAuditLine(text)));
    return page.isCut && needsMore ? await request(TAIL_LINES.long) : page;
  }

  /** Reads a page and the following pages, but stops at the time of the line `end`. */
  async readFrom(first: Page, signal: AbortSignal, end?: PodLine): Promise<void> {
    let page = first;
    for (let count = 1; ; count++) {
      if (page.followsGap && page.isCut) this.#sinks.server.noteDropped();
      const lines = end === undefined ? page.lines : page.lines.filter(({ nanos }) => nanos < end.nanos);
      await this.#deliver(lines, page.followsGap);
      if (!page.hasMore || lines.length < page.lines.length) break;
      if (count === MAX_PAGES) return;
      page = await this.#request(this.#nextQuery(page), signal);
    }
    if (!first.query.previous) this.#sinks.audit()?.noteCaughtUp();
  }

  /** The API takes whole seconds, so if one second has more lines than fit in a page, the rest cannot be read. */
  #nextQuery({ query: { pod, container, previous, tailLines, sinceTime: before = 0 } }: Page): Page["query"] {
    const sinceTime = Math.max(secondOf(this.#lastNanos), before + 1000);
    return { pod, container, previous, tailLines, sinceTime, timestamps: true };
  }

  async #request(query: Page["query"], signal: AbortSignal): Promise<Page> {
    const { lines: all = [], isCut = false } = (await this.#pods.log(query, { signal })) ?? {};
    const lines = all.flatMap((line) => parseLine(line) ?? []).filter(({ nanos }) => nanos > this.#lastNanos);
    const followsGap = this.#lastNanos !== 0n && lines.length === all.length;
    return { query, lines, isCut, hasMore: isCut && all.length < query.tailLines, followsGap };
  }

  async #deliver(lines: readonly PodLine[], followsGap: boolean): Promise<void> {
    const audit = this.#sinks.audit()?.sink;
    if (followsGap && this.#hasAudit && lines.length > 0) audit?.noteDropped(bytesBefore(lines, this.#lastNanos));
    for (const [index, { nanos, text }] of lines.entries()) {
      if (isAuditLine(text)) {
        this.#hasAudit = true;
        audit?.read(toLine(text, MAX_RECORD_BYTES));
      } else this.#sinks.server.read(toLine(text, MAX_LINE_BYTES), Number(nanos / 1_000_000n));
      if (nanos > this.#lastNanos) this.#lastNanos = nanos;
      if ((index + 1) % LINES_AT_ONCE === 0) await nextTurn();
    }
  }
}

/** Estimates what was written in a gap, from the rate of the lines after it. */
function bytesBefore(lines: readonly PodLine[], lastNanos: bigint): number {
  const bytes = lines.reduce((sum, { text }) => sum + text.length, 0);
  const [first, last] = [secondOf(lines[0]?.nanos), secondOf(lines.at(-1)?.nanos)];
  return Math.max(1, (bytes * (first - secondOf(lastNanos))) / Math.max(1000, last - first + 1000));
}

function parseLine(line: string): PodLine | undefined {
  const found = TIME.exec(line);
  const { second = "", fraction = "", zone = "" } = found?.groups ?? {};
  const at = Date.parse(second + zone);
  if (found === null || Number.isNaN(at)) return undefined;
  return { nanos: BigInt(at) * 1_000_000n + BigInt(fraction.padEnd(9, "0")), text: line.slice(found[0].length) };
}

function secondOf(nanos = 0n): Timestamp {
  return Number(nanos / 1_000_000_000n) * 1000;
}
