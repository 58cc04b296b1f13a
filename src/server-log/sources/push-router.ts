import { setImmediate as nextTurn } from "node:timers/promises";
import express, {
  type ErrorRequestHandler,
  type Request,
  type RequestHandler,
  type Response,
  type Router,
} from "express";
import { createJsonSplitter, createLineSplitter, isJsonDocument, type Line } from "../../audit-log/split-lines.ts";
import type { Clock } from "../../lib/clock.ts";
import { isRecord, parseJson } from "../../lib/json.ts";
import { MAX_LINE_BYTES } from "../envelope.ts";
import { otlpLines } from "../otlp.ts";
import type { LogSink } from "./log-source.ts";

/** After decompression. */
const MAX_BODY_BYTES = 1024 * 1024;

/** Each node may send this much in a window. A request counts as at least `MIN_REQUEST_BYTES`. */
const WINDOW_MS = 10_000;
const MAX_WINDOW_BYTES = 4 * 1024 * 1024;
const MIN_REQUEST_BYTES = 4096;

/** So that a scrape never waits long for the reader. */
const CHUNK_BYTES = 32 * 1024;

export type PushOptions = {
  /** Whether the `Authorization` header has the token. */
  readonly isAuthorized: (header: string) => Promise<boolean>;
  /** Undefined if the cluster has no such node. */
  readonly findSink: (cluster: string, node: string) => LogSink | undefined;
  readonly clock: Clock;
};

/** `POST /logs/CLUSTER/NODE` takes lines in any format that the reader knows, a JSON array of them, or OTLP as JSON. */
export function createPushRouter(options: PushOptions): Router {
  const router = express.Router();
  const quotas = createQuotas(options.clock);
  const body = express.raw({ limit: MAX_BODY_BYTES, type: () => true });
  const receive: RequestHandler = async (request, response) => {
    const sink = response.locals["sink"] as LogSink;
    const bytes = Buffer.isBuffer(request.body) ? request.body : Buffer.alloc(0);
    quotas.charge(sink, bytes.length - MIN_REQUEST_BYTES);
    await readBody(bytes, sink);
    response.json({});
  };
  router.post("/logs/:cluster/:node", admit(options, quotas), body, receive, refuseBody);
  return router;
}

/** Runs before the body is read, so a refusal costs nothing. */
function admit(
  { isAuthorized, findSink }: PushOptions,
  quotas: Quotas,
): RequestHandler<Record<"cluster" | "node", string>> {
  return async (request, response, next) => {
    if (!(await isAuthorized(request.get("authorization") ?? ""))) {
      response.set("WWW-Authenticate", "Bearer");
      return refuse(response, 401, "the bearer token is missing or wrong; send that of serverLogs.push.token");
    }
    const sink = findSink(request.params.cluster, request.params.node);
    if (sink === undefined)
      return refuse(
        response,
        404,
        "there is no such cluster or node; post to /logs/CLUSTER/NODE, with the names that `sealwatch status` shows",
      );
    if (isProtobuf(request)) return refuse(response, 415, "protobuf is not read; set `encoding: json` in the exporter");
    if (!quotas.charge(sink, MIN_REQUEST_BYTES)) {
      sink.noteDropped();
      response.set("Retry-After", String(WINDOW_MS / 1000));
      return refuse(
        response,
        429,
        "this node has sent 4 MiB or 1,024 requests in 10 s; send batches, and no debug or audit lines",
      );
    }
    response.locals["sink"] = sink;
    next();
  };
}

function isProtobuf(request: Pick<Request, "get">): boolean {
  return request.get("content-type")?.includes("protobuf") === true;
}

const refuseBody: ErrorRequestHandler = (error: unknown, _request, response, next) => {
  const status = isRecord(error) ? error["status"] : undefined;
  const sink = response.locals["sink"] as LogSink | undefined;
  if (sink === undefined || typeof status !== "number" || status >= 500) return next(error);
  sink.noteDropped();
  if (status === 413) refuse(response, 413, "the body is above 1 MiB; send smaller batches");
  else refuse(response, status, "the body cannot be decoded; send it plain, or with gzip");
};

function refuse(response: Response, status: number, why: string): void {
  response.status(status).json({ error: `cannot take the log: ${why}` });
}

async function readBody(bytes: Buffer, sink: LogSink): Promise<void> {
  const isOtlp = /^\s*\{\s*"resourceLogs"/u.test(bytes.toString("latin1", 0, 64));
  const request = isOtlp ? parseJson(bytes.toString("utf8")) : undefined;
  if (isRecord(request)) {
    for (const [index, { text, at }] of otlpLines(request).entries()) {
      sink.read({ bytes: Buffer.from(text.slice(0, MAX_LINE_BYTES)), cut: text.length > MAX_LINE_BYTES }, at);
      if (index % 200 === 199) await nextTurn();
    }
    return;
  }
  const create = isJsonDocument(bytes) ? createJsonSplitter : createLineSplitter;
  const splitter = create({ maxBytes: MAX_LINE_BYTES, onLine: (line: Line) => sink.read(line) });
  for (let start = 0; start < bytes.length; start += CHUNK_BYTES) {
    if (start > 0) await nextTurn();
    splitter.push(bytes.subarray(start, start + CHUNK_BYTES));
  }
  splitter.end();
}

/** `charge` returns false, and counts nothing, if the node's window was full already. */
type Quotas = { readonly charge: (sink: LogSink, bytes: number) => boolean };

function createQuotas(clock: Clock): Quotas {
  const windows = new WeakMap<LogSink, { readonly from: number; readonly bytes: number }>();
  return {
    charge: (sink, bytes) => {
      const now = clock.now();
      const known = windows.get(sink);
      const window = known !== undefined && Math.abs(now - known.from) < WINDOW_MS ? known : { from: now, bytes: 0 };
      if (window.bytes >= MAX_WINDOW_BYTES) return false;
      windows.set(sink, { from: window.from, bytes: window.bytes + Math.max(0, bytes) });
      return true;
    },
  };
}
