import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { constants, createGzip } from "node:zlib";
import { Router, type Request, type Response } from "express";
import type { Clock, Timers } from "../lib/clock.ts";
import { toFailure } from "../lib/failure.ts";
import { silentLogger, type Logger } from "../lib/logger.ts";
import { timeoutSignal } from "../lib/running-time.ts";
import { debugText } from "./debug-page.ts";
import { chooseFormat, CONTENT_TYPES, expose, PAGE_END, type PageFormat } from "./expose.ts";
import { DEFAULT_MODULE, type ExporterSetup, type ScrapeTimeouts } from "./modules.ts";
import { createRulesCache } from "./native/rules-cache.ts";
import type { CallRecorder, ProbeHistory } from "./probe-history.ts";
import { readProbeRequest, type ProbeRequest } from "./probe-request.ts";
import { createFailureLog, createLastSuccess, scrape, type ScrapeDeadline, type ScrapeState } from "./scrape.ts";
import type { SelfMetrics } from "./self.ts";

export type MetricsRouterOptions = {
  /** Called at every scrape, so that a reload applies from the next scrape on. */
  readonly setup: () => ExporterSetup;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly self: SelfMetrics;
  readonly recorder: CallRecorder;
  readonly history: ProbeHistory;
  readonly observe?: ScrapeState["observe"];
  readonly logger?: Logger;
  /** Default: `timeoutSignal`. */
  readonly deadline?: (milliseconds: number, ended: AbortSignal) => AbortSignal;
};

type Scraper = Required<MetricsRouterOptions> & ScrapeState & { readonly limiter: Limiter };

type Exchange = { readonly request: Request; readonly response: Response };

/** The name of the target of `/metrics`: every configured cluster. */
const ALL = "all";

/**
 * At most 4 concurrent scrapes of one target and module, and 64 in total. That is enough for two Prometheus servers and
 * a browser. More scrapes are a mistake that must not load Vault. Concurrent scrapes are not merged, because the second
 * caller would get older data and the first caller's deadline.
 */
const MAX_CONCURRENT = { perKey: 4, total: 64 };

/** Upper limit of a scrape's time, so that a client cannot hold a scrape open with a large timeout header. */
const MAX_SCRAPE_MS = 120_000;

/** How long after the deadline a client may still read its page. Prometheus has given up long before. */
const READING_MS = 30_000;

/** Serves `/metrics` and `/probe`. */
export function createMetricsRouter(options: MetricsRouterOptions): Router {
  const { logger = silentLogger, deadline = timeoutSignal } = options;
  const scraper: Scraper = {
    observe: () => {},
    ...options,
    logger,
    deadline,
    lastSuccess: createLastSuccess(options.clock),
    rules: createRulesCache(),
    logFailures: createFailureLog(logger),
    limiter: createLimiter(),
  };
  const router = Router();
  router.get("/metrics", (request, response) => {
    const { clusters, modules } = scraper.setup();
    const module = modules.get(DEFAULT_MODULE) ?? { collectors: [] };
    const probeRequest = { target: { name: ALL, clusters }, moduleName: DEFAULT_MODULE, module, debug: false };
    return handleScrape(scraper, probeRequest, { request, response });
  });
  router.get("/probe", (request, response) => {
    const reading = readProbeRequest(request.query, scraper.setup());
    if (reading.ok) return handleScrape(scraper, reading.request, { request, response });
    return sendText(response, 400, `${reading.error}\n`);
  });
  return router;
}

async function handleScrape(
  scraper: Scraper,
  probeRequest: ProbeRequest,
  { request, response }: Exchange,
): Promise<void> {
  const release = scraper.limiter.acquire(`${probeRequest.target.name} ${probeRequest.moduleName}`);
  if (release === undefined) {
    response.set("Retry-After", "1");
    sendText(response, 503, "cannot scrape now: too many scrapes of this target are running; scrape less often\n");
    return;
  }
  const { timeouts } = scraper.setup();
  const defaultMs = probeRequest.module.timeoutMs ?? timeouts.defaultMs;
  const timeoutMs = scrapeTimeoutMs(request.get("X-Prometheus-Scrape-Timeout-Seconds"), { ...timeouts, defaultMs });
  // A client that never reads its page would keep its slot forever.
  const cancelTimer = scraper.timers.after(timeoutMs + READING_MS, () => request.socket.destroy());
  try {
    await (probeRequest.debug ? sendDebug : sendMetrics)(scraper, probeRequest, { request, response }, timeoutMs);
  } catch (error) {
    scraper.logger.error("page of metrics could not be written", { cause: toFailure(error).message });
    if (response.headersSent) response.destroy();
    else sendText(response, 500, "cannot write the metrics page: see sealwatch's log\n");
  } finally {
    cancelTimer();
    release();
  }
}

/** How long a scrape may take: Prometheus' timeout minus the offset, but at least half of that timeout. */
export function scrapeTimeoutMs(header: string | undefined, { defaultMs, offsetMs }: ScrapeTimeouts): number {
  const headerMs = Number(header) * 1000;
  if (!Number.isFinite(headerMs) || headerMs <= 0) return defaultMs;
  // Rounded, because floating point leaves a fraction in a product such as 16.1 * 1000.
  return Math.round(Math.min(MAX_SCRAPE_MS, Math.max(headerMs / 2, headerMs - offsetMs)));
}

async function sendMetrics(
  scraper: Scraper,
  probeRequest: ProbeRequest,
  exchange: Exchange,
  timeoutMs: number,
): Promise<void> {
  const { request, response } = exchange;
  const { mode = "off" } = probeRequest.module.passthrough ?? {};
  // Vault's names are not valid OpenMetrics, so a page with passthrough is in the text format for every client.
  const format = mode === "off" ? chooseFormat(request) : "text";
  if (request.method === "HEAD") return await sendExposition(exchange, format, []);

  const { native, nativeFamilies, scraped } = scrape(probeRequest, deadlineOf(scraper, response, timeoutMs), scraper);
  const ours = scraped.then(async (found) => {
    // The process' own metrics belong on `/metrics`, not on the page of every target.
    const self = probeRequest.target.name === ALL ? await scraper.self.families() : [];
    return (await expose(found?.families ?? [], format)) + (await expose(self, format));
  });
  if (native === undefined) {
    const page = await ours;
    if (!response.destroyed) await sendExposition(exchange, format, [() => page]);
    return;
  }
  // If the connection breaks while Vault's metrics are being sent, this promise is never awaited.
  ours.catch(() => undefined);
  await sendExposition(exchange, format, [native, ours, async () => await expose(nativeFamilies(), format)]);
}

async function sendDebug(
  scraper: Scraper,
  probeRequest: ProbeRequest,
  exchange: Exchange,
  timeoutMs: number,
): Promise<void> {
  const withoutNative = { ...probeRequest, module: { ...probeRequest.module, passthrough: undefined } };
  const found = await scrape(withoutNative, deadlineOf(scraper, exchange.response, timeoutMs), scraper).scraped;
  if (found === undefined) return;
  sendText(exchange.response, 200, `${debugText(found.record)}\nMetrics:\n${await expose(found.families)}`);
}

/** The deadline also ends when the client disconnects, so that Vault is not called in vain. */
function deadlineOf({ deadline }: Scraper, response: Response, timeoutMs: number): ScrapeDeadline {
  const closed = new AbortController();
  response.on("close", () => closed.abort());
  return {
    signal: AbortSignal.any([deadline(timeoutMs, closed.signal), closed.signal]),
    timeoutMs,
    disconnected: closed.signal,
  };
}

/** A part that is a function is called only after the parts before it have been read. */
type PagePart = (() => string | Promise<string>) | Promise<string> | AsyncIterable<Uint8Array>;

/**
 * Streams a page, no faster than the client reads it. If a part throws, the connection is destroyed and the error is
 * rethrown: Prometheus would believe a truncated page that looks complete. A client that disconnects is not an error.
 */
async function sendExposition({ request, response }: Exchange, format: PageFormat, parts: PagePart[]): Promise<void> {
  response.set("Content-Type", CONTENT_TYPES[format]).vary("Accept").vary("Accept-Encoding");
  const gzip = request.acceptsEncodings(["gzip", "identity"]) === "gzip";
  if (gzip) response.set("Content-Encoding", "gzip");
  if (request.method === "HEAD") {
    response.end();
    return;
  }
  const page = Readable.from(inOrder([...parts, () => PAGE_END[format]]));
  try {
    // Even the fastest level shrinks metrics to a tenth.
    if (gzip) await pipeline(page, createGzip({ level: constants.Z_BEST_SPEED }), response);
    else await pipeline(page, response);
  } catch (error) {
    if ((error as NodeJS.ErrnoException | undefined)?.code !== "ERR_STREAM_PREMATURE_CLOSE") throw error;
  }
}

async function* inOrder(parts: readonly PagePart[]): AsyncGenerator<string | Uint8Array> {
  for (const part of parts) {
    if (typeof part === "function") yield await part();
    else if (part instanceof Promise) yield await part;
    else yield* part;
  }
}

function sendText(response: Response, status: number, text: string): void {
  response.status(status).type("text/plain").end(text);
}

/** Limits concurrent scrapes. `acquire` returns a function that releases the slot, or undefined if none is free. */
type Limiter = { readonly acquire: (key: string) => (() => void) | undefined };

function createLimiter(): Limiter {
  const running: string[] = [];
  return {
    acquire: (key) => {
      const same = running.filter((other) => other === key).length;
      if (same >= MAX_CONCURRENT.perKey || running.length >= MAX_CONCURRENT.total) return undefined;
      running.push(key);
      return () => void running.splice(running.indexOf(key), 1);
    },
  };
}
