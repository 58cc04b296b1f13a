import { setImmediate as nextTurn } from "node:timers/promises";
import express, {
  type ErrorRequestHandler,
  type Request,
  type RequestHandler,
  type Response,
  type Router,
} from "express";
import { MAX_RECORD_BYTES } from "../../audit-log/read-entries.ts";
import {
  createJsonSplitter,
  createLineSplitter,
  isJsonDocument,
  toLine,
  type Line,
} from "../../audit-log/split-lines.ts";
import type { Clock } from "../../lib/clock.ts";
import { isRecord, parseJson } from "../../lib/json.ts";
import { MAX_LINE_BYTES } from "../envelope.ts";
import { otlpLines } from "../otlp.ts";
import type { LogSink } from "./log-source.ts";

const MIB = 1024 * 1024;

/** Sizes are those after decompression. Each node may send `windowMib` in a window. */
const ROUTES = [
  {
    kind: "server",
    path: "",
    bodyMib: 1,
    windowMib: 4,
    lineBytes: MAX_LINE_BYTES,
    advice: "and no debug or audit lines",
  },
  {
    kind: "audit",
    path: "/audit",
    bodyMib: 4,
    windowMib: 256,
    lineBytes: MAX_RECORD_BYTES,
    advice: "and filter as docs/logs.md says",
  },
] as const;

type Route = (typeof ROUTES)[number];
export type LogKind = Route["kind"];
export type PushSink = Pick<LogSink, "read"> & { readonly noteDropped: (bytes: number) => void };

const WINDOW_MS = 10_000;

/** A request counts as at least this much. */
const MIN_REQUEST_BYTES = 4096;

/** So that a scrape never waits long for the reader. */
const CHUNK_BYTES = 32 * 1024;

export type PushOptions = {
  /** Whether the `Authorization` header has the token. */
  readonly isAuthorized: (header: string) => Promise<boolean>;
  /** Undefined if the cluster has no such node. */
  readonly findSink: (cluster: string, node: string, kind: LogKind) => PushSink | undefined;
  readonly clock: Clock;
};

/** `POST /logs/CLUSTER/NODE[/audit]` takes lines in any format that the reader knows, a JSON array of them, or OTLP as JSON. */
export function createPushRouter(options: PushOptions): Router {
  const router = express.Router();
  for (const route of ROUTES) {
    const quotas = createQuotas(options.clock, route.windowMib * MIB);
    const body = express.raw({ limit: route.bodyMib * MIB, type: () => true });
    const receive: RequestHandler = async (request, response) => {
      const sink = response.locals["sink"] as PushSink;
      const bytes = Buffer.isBuffer(request.body) ? request.body : Buffer.alloc(0);
      quotas.charge(sink, bytes.length - MIN_REQUEST_BYTES);
      await readBody(bytes, sink, route.lineBytes);
      response.json({});
    };
    router.post(`/logs/:cluster/:node${route.path}`, admit(options, quotas, route), body, receive, refuseBody(route));
  }
  return router;
}

/** Runs before the body is read, so a refusal costs nothing. */
function admit(
  { isAuthorized, findSink }: PushOptions,
  quotas: Quotas,
  { kind, windowMib, advice }: Route,
): RequestHandler<Record<"cluster" | "node", string>> {
  return async (request, response, next) => {
    if (!(await isAuthorized(request.get("authorization") ?? ""))) {
      response.set("WWW-Authenticate", "Bearer");
      return refuse(response, 401, "the bearer token is missing or wrong; send that of serverLogs.push.token");
    }
    const sink = findSink(request.params.cluster, request.params.node, kind);
    if (sink === undefined)
      return refuse(
        response,
        404,
        "there is no such cluster or node; post to /logs/CLUSTER/NODE, with the names that `sealwatch status` shows",
      );
    if (isProtobuf(request)) return refuse(response, 415, "protobuf is not read; set `encoding: json` in the exporter");
    if (!quotas.charge(sink, MIN_REQUEST_BYTES)) {
      sink.noteDropped(sizeOf(request));
      response.set("Retry-After", String(WINDOW_MS / 1000));
      return refuse(
        response,
        429,
        `this node has sent ${windowMib} MiB or ${(windowMib * MIB) / MIN_REQUEST_BYTES} requests in 10 s; send batches, ${advice}`,
      );
    }
    response.locals["sink"] = sink;
    next();
  };
}

function isProtobuf(request: Pick<Request, "get">): boolean {
  return request.get("content-type")?.includes("protobuf") === true;
}

function sizeOf(request: Pick<Request, "get">): number {
  return Number(request.get("content-length")) || 1;
}

function refuseBody({ bodyMib }: Route): ErrorRequestHandler {
  return (error: unknown, request, response, next) => {
    const status = isRecord(error) ? error["status"] : undefined;
    const sink = response.locals["sink"] as PushSink | undefined;
    if (sink === undefined || typeof status !== "number" || status >= 500) return next(error);
    sink.noteDropped(sizeOf(request));
    if (status === 413) refuse(response, 413, `the body is above ${bodyMib} MiB; send smaller batches`);
    else refuse(response, status, "the body cannot be decoded; send it plain, or with gzip");
  };
}

function refuse(response: Response, status: number, why: string): void {
  response.status(status).json({ error: `cannot take the log: ${why}` });
}

async function readBody(bytes: Buffer, sink: PushSink, maxBytes: number): Promise<void> {
  const isOtlp = /^\s*\{\s*"resourceLogs"/u.test(bytes.toString("latin1", 0, 64));
  const request = isOtlp ? parseJson(bytes.toString("utf8")) : undefined;
  if (isRecord(request)) {
    for (const [index, { text, at }] of otlpLines(request).entries()) {
      sink.read(toLine(text, maxBytes), at);
      if (index % 50 === 49) await nextTurn();
    }
    return;
  }
  const create = isJsonDocument(bytes) ? createJsonSplitter : createLineSplitter;
  const splitter = create({ maxBytes, onLine: (line: Line) => sink.read(line) });
  for (let start = 0; start < bytes.length; start += CHUNK_BYTES) {
    if (start > 0) await nextTurn();
    splitter.push(bytes.subarray(start, start + CHUNK_BYTES));
  }
  splitter.end();
}

/** `charge` returns false, and counts nothing, if the node's window was full already. */
type Quotas = { readonly charge: (sink: PushSink, bytes: number) => boolean };

function createQuotas(clock: Clock, maxBytes: number): Quotas {
  const windows = new WeakMap<PushSink, { readonly from: number; readonly bytes: number }>();
  return {
    charge: (sink, bytes) => {
      const now = clock.now();
      const known = windows.get(sink);
      const window = known !== undefined && Math.abs(now - known.from) < WINDOW_MS ? known : { from: now, bytes: 0 };
      if (window.bytes >= maxBytes) return false;
      windows.set(sink, { from: window.from, bytes: window.bytes + Math.max(0, bytes) });
      return true;
    },
  };
}
