import express, { type Request, type Router } from "express";
import { MAX_RECORD_BYTES } from "../../audit-log/read-entries.ts";
import type { Clock } from "../../lib/clock.ts";
import { MAX_ENVELOPE_BYTES } from "../envelope.ts";
import { refusalBody } from "../refusal.ts";
import type { LogSink } from "./log-source.ts";
import { readLines, receiveBody, type BodyFault } from "./push-body.ts";
import { createMemoryBudget, createQuotas, WINDOW_MS } from "./push-limits.ts";

const MIB = 1024 * 1024;

/** After decompression. Fluent Bit ends a chunk once it is above 2 MB, and the chunk's JSON is longer still. */
const BODY_MIB = 4;

/** Each route has its own limit, so that a backlog of audit records does not keep out the server's errors. */
const IN_FLIGHT_MIB = 32;

/** The buffers of a request's socket and decoder. */
const REQUEST_OVERHEAD_BYTES = 128 * 1024;

/** A request counts as at least this many bytes towards a node's quota. */
const MIN_REQUEST_BYTES = 4096;

/** Each node may send `windowMib` in a window. */
const ROUTES = [
  {
    kind: "server",
    path: "",
    windowMib: 16,
    lineBytes: MAX_ENVELOPE_BYTES,
    turnBytes: MIB / 8,
    advice: "and no debug or audit lines",
  },
  {
    kind: "audit",
    path: "/audit",
    windowMib: 256,
    lineBytes: MAX_RECORD_BYTES,
    turnBytes: MIB,
    advice: "and filter as docs/logs.md says",
  },
] as const;

type Route = (typeof ROUTES)[number];
export type LogKind = Route["kind"];

/** `noteDropped` is called with 0 bytes if the shipper may still send the data again. */
export type PushSink = Pick<LogSink, "read"> & { readonly noteDropped: (bytes: number) => void };

export type PushOptions = {
  /** Whether the `Authorization` header has the token. */
  readonly isAuthorized: (header: string) => Promise<boolean>;
  /** Undefined if the cluster has no such node. */
  readonly findSink: (cluster: string, node: string, kind: LogKind) => PushSink | undefined;
  readonly clock: Clock;
};

/** `isLost`: the data is lost, because the same body would be refused again. */
type Refusal = {
  readonly status: number;
  readonly why: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly isLost?: true;
};

const REFUSALS = {
  unauthorized: {
    status: 401,
    why: "the bearer token is missing or wrong; send that of serverLogs.push.token",
    headers: { "WWW-Authenticate": "Bearer" },
  },
  "unknown-node": {
    status: 404,
    why: "there is no such cluster or node; post to /logs/CLUSTER/NODE, with the names that `sealwatch status` shows",
  },
  protobuf: { status: 415, why: "protobuf is not read; set `encoding: json` in the exporter" },
  "unknown-encoding": {
    status: 415,
    why: "its Content-Encoding is unknown; send it plain, or with gzip",
    isLost: true,
  },
  undecodable: { status: 400, why: "the body cannot be decoded; send it plain, or with gzip", isLost: true },
  "bad-otlp": { status: 400, why: "the body is not valid OTLP in JSON; send one whole request in it", isLost: true },
  "too-large": { status: 413, why: `the body is above ${BODY_MIB} MiB; send smaller batches`, isLost: true },
  aborted: { status: 400, why: "the body is incomplete; send it again" },
  busy: {
    status: 429,
    why: "too many batches are arriving at once; send this one again",
    headers: { "Retry-After": "1" },
  },
} as const satisfies Readonly<Record<string, Refusal>>;

/** `POST /logs/CLUSTER/NODE[/audit]` takes lines in any format that the reader knows, a JSON array of them, or OTLP as JSON. */
export function createPushRouter({ isAuthorized, findSink, clock }: PushOptions): Router {
  const router = express.Router();
  for (const route of ROUTES) {
    const receive = createReceiver(route, clock);
    const handle = async (request: Request<Record<"cluster" | "node", string>>): Promise<Refusal | undefined> => {
      if (!(await isAuthorized(request.get("authorization") ?? ""))) return REFUSALS.unauthorized;
      const sink = findSink(request.params.cluster, request.params.node, route.kind);
      if (sink === undefined) return REFUSALS["unknown-node"];
      if (request.get("content-type")?.includes("protobuf") === true) return REFUSALS.protobuf;
      const refusal = await receive(request, sink);
      if (refusal?.isLost) sink.noteDropped(declaredBytes(request) || 1);
      return refusal;
    };
    router.post(`/logs/:cluster/:node${route.path}`, async (request, response) => {
      const { status = 200, headers = {}, why } = (await handle(request)) ?? {};
      response.status(status).set(headers);
      response.json(why === undefined ? {} : refusalBody(why));
    });
  }
  return router;
}

type Receiver = (request: Request, sink: PushSink) => Promise<Refusal | undefined>;

/** A body is read completely or not at all, so a body that is sent again repeats no line. */
function createReceiver(route: Route, clock: Clock): Receiver {
  const quotas = createQuotas(clock, route.windowMib * MIB);
  const reserve = createMemoryBudget(IN_FLIGHT_MIB * MIB);
  // Bodies are read one at a time, because the lines of two bodies must not mix, and parsed JSON takes several times
  // the body's size.
  let queue: Promise<unknown> = Promise.resolve();
  return async (request, sink) => {
    if (quotas.isUsedUp(sink)) {
      sink.noteDropped(0);
      return overQuota(route);
    }
    const reservation = reserve(sink);
    const check = (bytes: number): BodyFault | undefined => {
      if (bytes > BODY_MIB * MIB) return "too-large";
      return reservation.growTo(bytes + REQUEST_OVERHEAD_BYTES) ? undefined : "busy";
    };
    try {
      const body = check(declaredBytes(request)) ?? (await receiveBody(request, check));
      if (body === "busy") {
        reservation.release();
        // The refusal is delayed, because a retry before the waiting bodies are read would only take time from them.
        await queue;
        return REFUSALS.busy;
      }
      quotas.charge(sink, Math.max(MIN_REQUEST_BYTES, typeof body === "string" ? 0 : body.length));
      if (typeof body === "string") return REFUSALS[body];
      const reading = queue.then(async () => await readLines(body, sink, route));
      queue = reading.catch(() => undefined);
      return (await reading) ? undefined : REFUSALS["bad-otlp"];
    } finally {
      reservation.release();
    }
  };
}

function overQuota({ windowMib, advice }: Route): Refusal {
  const requests = (windowMib * MIB) / MIN_REQUEST_BYTES;
  return {
    status: 429,
    why: `this node has sent ${windowMib} MiB or ${requests} requests in 10 s; send batches, ${advice}`,
    headers: { "Retry-After": String(WINDOW_MS / 1000) },
  };
}

/** 0 for a chunked body. */
function declaredBytes(request: Pick<Request, "get">): number {
  return Number(request.get("content-length")) || 0;
}
