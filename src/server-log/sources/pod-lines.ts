import { setImmediate as nextTurn } from "node:timers/promises";
import { toLine } from "../../audit-log/split-lines.ts";
import { MAX_RECORD_BYTES } from "../../audit-log/read-entries.ts";
import type { LogQuery, Workload } from "../../kubernetes/workload.ts";
import { MAX_LINE_BYTES } from "../envelope.ts";
import { hasStackFrames, isAuditLine } from "../plain-line.ts";
import type { AuditStream } from "./audit-stream.ts";
import type { LogSink } from "./log-source.ts";

/** How far back the first read goes. */
const FIRST_SECONDS = 3600;

/** Of more new lines, the newest are read. A stack dump and audit records get the long limit. */
const TAIL_LINES = { usual: 5000, long: 25_000 } as const;

/** So that a read ends, however fast the log grows. */
const MAX_PAGES = 20;

/** So that a scrape never waits long for the reader. */
const LINES_AT_ONCE = 50;

/** The kubelet's prefix. It has a fixed length, so two compare as texts. */
const TIME = /^\d{4}-\d\d-\d\dT[\d:]{8}\.\d{9}(?:Z|[+-][\d:]{5}) ?/u;

/** `audit` returns undefined if the node's audit log comes from elsewhere. */
export type PodSinks = { readonly server: LogSink; readonly audit: () => AuditStream | undefined };

/** One response of the kubelet. */
type Page = {
  readonly query: LogQuery & { readonly tailLines: number };
  /** Those that are new. */
  readonly lines: readonly string[];
  readonly isCut: boolean;
  /** The limit on bytes has ended it. */
  readonly hasMore: boolean;
  /** It does not reach back to the last line that was read. */
  readonly followsGap: boolean;
};

/** Reads each line of a pod once, and gives it to the server's log or to the audit log. */
export class PodLines {
  readonly #pods: Pick<Workload, "log">;
  readonly #sinks: PodSinks;
  #lastTime = "";
  #hasAudit = false;

  constructor(pods: Pick<Workload, "log">, sinks: PodSinks) {
    this.#pods = pods;
    this.#sinks = sinks;
  }

  /** With `isHurried`, it does not go far back for audit records. */
  async firstPage(
    container: Pick<LogQuery, "pod" | "container" | "previous">,
    signal: AbortSignal,
    isHurried: boolean,
  ): Promise<Page> {
    const since = this.#lastTime === "" ? { sinceSeconds: FIRST_SECONDS } : { sinceTime: secondOf(this.#lastTime) };
    const request = async (tailLines: number): Promise<Page> =>
      await this.#request({ ...container, ...since, timestamps: true, tailLines }, signal);
    if (this.#hasAudit && !isHurried) return await request(TAIL_LINES.long);
    const page = await request(TAIL_LINES.usual);
    const needsMore = page.lines.slice(0, 20).some((line) => hasStackFrames(line) || (!isHurried && isAuditLine(line)));
    return page.isCut && needsMore ? await request(TAIL_LINES.long) : page;
  }

  /** Reads a page and those after it, but nothing from the time of the line `end` on. */
  async readFrom(first: Page, signal: AbortSignal, end?: string): Promise<void> {
    let page = first;
    for (let count = 1; ; count++) {
      if (page.followsGap && page.isCut) this.#sinks.server.noteDropped();
      const lines = end === undefined ? page.lines : page.lines.filter((line) => timeOf(line) < timeOf(end));
      await this.#deliver(lines, page.followsGap);
      if (!page.hasMore || lines.length < page.lines.length) break;
      if (count === MAX_PAGES) return;
      page = await this.#request(this.#nextQuery(page), signal);
    }
    if (!first.query.previous) this.#sinks.audit()?.noteCaughtUp();
  }

  /** The API takes whole seconds, so the rest of a second that fills a page is out of reach. */
  #nextQuery({ query: { pod, container, previous, tailLines, sinceTime: before = 0 } }: Page): Page["query"] {
    const sinceTime = Math.max(secondOf(this.#lastTime) || 0, before + 1000);
    return { pod, container, previous, tailLines, sinceTime, timestamps: true };
  }

  async #request(query: Page["query"], signal: AbortSignal): Promise<Page> {
    const { lines: all = [], isCut = false } = (await this.#pods.log(query, { signal })) ?? {};
    const lines = all.filter((line) => timeOf(line) > this.#lastTime);
    const followsGap = this.#lastTime !== "" && lines.length === all.length;
    return { query, lines, isCut, hasMore: isCut && all.length < query.tailLines, followsGap };
  }

  async #deliver(lines: readonly string[], followsGap: boolean): Promise<void> {
    const audit = this.#sinks.audit()?.sink;
    if (followsGap && this.#hasAudit && lines.length > 0) audit?.noteDropped(bytesBefore(lines, this.#lastTime));
    for (const [index, line] of lines.entries()) {
      const time = timeOf(line);
      const text = line.slice(time.length);
      if (isAuditLine(text)) {
        this.#hasAudit = true;
        audit?.read(toLine(text, MAX_RECORD_BYTES));
      } else this.#sinks.server.read(toLine(text, MAX_LINE_BYTES), Date.parse(time.trim()));
      if (time > this.#lastTime) this.#lastTime = time;
      if ((index + 1) % LINES_AT_ONCE === 0) await nextTurn();
    }
  }
}

/** Estimates what was written in a gap, from the rate of the lines after it. */
function bytesBefore(lines: readonly string[], lastTime: string): number {
  const bytes = lines.reduce((sum, { length }) => sum + length, 0);
  const [first, last] = [secondOf(timeOf(lines[0])), secondOf(timeOf(lines.at(-1)))];
  return Math.max(1, (bytes * (first - secondOf(lastTime))) / Math.max(1000, last - first + 1000));
}

function timeOf(line = ""): string {
  return TIME.exec(line)?.[0] ?? "";
}

function secondOf(time: string): number {
  return Math.floor(Date.parse(time.trim()) / 1000) * 1000;
}
