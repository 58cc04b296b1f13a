import { z } from "zod";
import type { PrometheusApi, Series, SeriesPoint } from "../actions/services.ts";
import { formatDuration } from "../lib/duration.ts";
import { FailureError, type Failure, type FailureReason } from "../lib/failure.ts";
import { followTlsFiles } from "../lib/files/tls-files.ts";
import { parseJson } from "../lib/json.ts";
import type { Logger } from "../lib/logger.ts";
import { parseUntrusted } from "../lib/parse-untrusted.ts";
import type { Secret } from "../lib/secret.ts";
import type { Dispatcher } from "../lib/wire/dispatcher.ts";
import { CutOff, send, type WireRequest, type WireResponse } from "../lib/wire/send.ts";
import { explainConnection, shorten } from "./explain-connection.ts";

const CONNECT_MS = 2000;
const MAX_BYTES = 5 * 1024 * 1024;

export type PrometheusOptions = {
  /** Includes any path before `/api`. */
  readonly url: string;
  /** Called for every query, because the token's file may change. */
  readonly readToken?: () => Promise<Secret>;
  /** PEM file of the certificate authority; default: the system's. */
  readonly caFile?: string;
  readonly logger?: Logger;
  /** From the start of the call to the last byte of the answer. */
  readonly timeoutMs: number;
  /** Default 5 MB. */
  readonly maxBytes?: number;
};

export type PrometheusClient = PrometheusApi & { readonly close: () => Promise<void> };

/** Also works with Thanos, Mimir and VictoriaMetrics. Opens no connection before the first query. */
export function createPrometheusClient(options: PrometheusOptions): PrometheusClient {
  const { url, timeoutMs, maxBytes = MAX_BYTES, readToken } = options;
  const base = url.replace(/\/+$/u, "");
  const call: Call = { address: base, timeoutMs, maxBytes };
  let opening: Promise<Dispatcher> | undefined;

  const ask = async (
    path: string,
    parameters: Record<string, string>,
    signal: AbortSignal,
  ): Promise<readonly Series[]> => {
    try {
      const dispatcher = await (opening ??= openDispatcher(options));
      const token = await readToken?.();
      const headers = headersOf(token);
      const body = new URLSearchParams({ ...parameters, timeout: `${timeoutMs}ms` }).toString();
      const answer = await send(dispatcher, {
        method: "POST",
        url: `${base}/api/v1/${path}`,
        headers,
        body,
        timeoutMs,
        maxBytes,
        signal,
      });
      const series = answer.statusCode === 200 ? parseSeries(answer.text) : undefined;
      if (series === undefined) throw answerFailure(call, withoutToken(answer, token));
      return series;
    } catch (error) {
      throw thrownFailure(call, error);
    }
  };

  return {
    query: async (query, { signal }) => await ask("query", { query }, signal),
    queryRange: async (query, { from, to, stepMs, signal }) =>
      await ask("query_range", { query, start: seconds(from), end: seconds(to), step: seconds(stepMs) }, signal),
    close: async () => {
      await (await opening)?.destroy();
    },
  };
}

/** Loaded on the first query: undici is heavy, and most processes never query Prometheus. */
async function openDispatcher({ caFile, logger }: PrometheusOptions): Promise<Dispatcher> {
  const { createDispatcher } = await import("../lib/wire/dispatcher.ts");
  return createDispatcher({
    connectMs: CONNECT_MS,
    tls: followTlsFiles({ caFile }, { section: "prometheus", logger }),
  });
}

function headersOf(token: Secret | undefined): Record<string, string> {
  return {
    accept: "application/json",
    "content-type": "application/x-www-form-urlencoded",
    "user-agent": "sealwatch",
    ...(token === undefined ? {} : { authorization: `Bearer ${token.reveal()}` }),
  };
}

/** A proxy may echo the request, and `redact` cannot recognise an arbitrary token. */
function withoutToken<T extends { readonly text: string }>(answer: T, token: Secret | undefined): T {
  if (token === undefined) return answer;
  return { ...answer, text: answer.text.replaceAll(token.reveal(), "<redacted>") };
}

function seconds(milliseconds: number): string {
  return (milliseconds / 1000).toFixed(3);
}

const Labels = z.record(z.string(), z.string());
const Point = z.tuple([z.number(), z.string()]);

/** A native histogram has `histogram` instead of `value`. It is skipped, because it is not a number. */
const Answer = z.object({
  status: z.literal("success"),
  data: z.discriminatedUnion("resultType", [
    z.object({
      resultType: z.literal("vector"),
      result: z.array(z.object({ metric: Labels, value: Point.optional() })),
    }),
    z.object({
      resultType: z.literal("matrix"),
      result: z.array(z.object({ metric: Labels, values: z.array(Point).optional() })),
    }),
    z.object({ resultType: z.literal("scalar"), result: Point }),
  ]),
});

const Refusal = z.object({ status: z.literal("error"), errorType: z.string(), error: z.string() });

type PrometheusRefusal = { readonly type: string; readonly words: string };

/** Parses a successful answer of `query` or `query_range`. Undefined for anything else, including a string result. */
function parseSeries(text: string): readonly Series[] | undefined {
  const parsed = parseUntrusted(Answer, parseJson(text));
  if (!parsed.success) return undefined;
  const { data } = parsed.data;
  if (data.resultType === "scalar") return toSeries({}, [data.result]);
  if (data.resultType === "vector") {
    return data.result.flatMap(({ metric, value }) => toSeries(metric, value === undefined ? [] : [value]));
  }
  return data.result.flatMap(({ metric, values }) => toSeries(metric, values ?? []));
}

/** Undefined if the text is not one of Prometheus' errors, for example a proxy's error page. */
function parseRefusal(text: string): PrometheusRefusal | undefined {
  const parsed = Refusal.safeParse(parseJson(text));
  return parsed.success ? { type: parsed.data.errorType, words: parsed.data.error } : undefined;
}

function toSeries(labels: Series["labels"], points: readonly z.infer<typeof Point>[]): readonly Series[] {
  if (points.length === 0) return [];
  return [
    { labels, points: points.map(([seconds, value]): SeriesPoint => [Math.round(seconds * 1000), toNumber(value)]) },
  ];
}

/** Prometheus sends numbers as text, because JSON has no infinity. */
function toNumber(text: string): number {
  return Number(text.replace(/^(?<sign>[+-]?)Inf$/u, "$<sign>Infinity"));
}

type Call = Pick<WireRequest, "timeoutMs" | "maxBytes"> & {
  /** The configured address, without user and password. */
  readonly address: string;
};

function answerFailure(call: Call, { statusCode, headers, text }: WireResponse): FailureError {
  const { location } = headers;
  if (statusCode >= 300 && statusCode < 400) {
    const target =
      location !== undefined && URL.canParse(location, call.address) ? new URL(location, call.address) : undefined;
    const where = target?.origin ?? "nowhere";
    return failure(
      call,
      "refused",
      `it redirects to ${where} (${statusCode}), which is not followed; set prometheus.url to its own address`,
    );
  }
  const refusal = parseRefusal(text);
  if (refusal !== undefined) return explainRefusal(call, refusal.type, shorten(refusal.words));
  if (statusCode === 401 || statusCode === 403) {
    return failure(call, "denied", `it denied access (${statusCode}); check prometheus.token`);
  }
  if (statusCode === 404) {
    return failure(call, "not-found", "it has no query API (404); prometheus.url must end before /api");
  }
  if (statusCode === 429) return failure(call, "rate-limited", "a rate limit was reached (429); wait a little");
  if (statusCode >= 500) return failure(call, "server-error", `server error (${statusCode}); read its log`);
  return failure(
    call,
    "invalid-answer",
    `its answer (${statusCode}) is not what Prometheus sends; check prometheus.url`,
  );
}

function thrownFailure(call: Call, error: unknown): FailureError {
  if (error instanceof FailureError) return error;
  if (error instanceof CutOff) return explainCutOff(call, error);
  const { reason, why } = explainConnection(error, { url: "prometheus.url", caFile: "prometheus.caFile" });
  return failure(call, reason, why, error);
}

/** The error types: https://prometheus.io/docs/prometheus/latest/querying/api/#format-overview. */
function explainRefusal(call: Call, type: string, words: string): FailureError {
  switch (type) {
    case "timeout":
    case "canceled":
      return failure(call, "timeout", `it gave up: "${words}"; ask for less, or a shorter window`);
    case "unauthorized":
      return failure(call, "denied", `it denied access: "${words}"; check prometheus.token`);
    case "not_found":
      return failure(call, "not-found", `it found nothing: "${words}"; check prometheus.url`);
    case "unavailable":
    case "internal":
      return failure(call, "server-error", `it failed: "${words}"; read its log`);
    default:
      return failure(call, "refused", `it refused the query: "${words}"; correct the step's query`);
  }
}

function explainCutOff(call: Call, { kind }: CutOff): FailureError {
  switch (kind) {
    case "timeout":
      return failure(
        call,
        kind,
        `no whole answer within ${formatDuration(call.timeoutMs)}; ask for less, or see whether it is overloaded`,
      );
    case "aborted":
      return failure(call, kind, "the caller gave up; start it again when needed");
    case "too-large":
      return failure(call, kind, `the answer is larger than ${call.maxBytes} bytes; aggregate the query`);
    default:
      return kind satisfies never;
  }
}

const RETRYABLE: ReadonlySet<FailureReason> = new Set([
  "unreachable",
  "timeout",
  "aborted",
  "rate-limited",
  "server-error",
]);

function failure({ address }: Call, reason: Failure["reason"], why: string, cause?: unknown): FailureError {
  const message = `cannot ask Prometheus at ${address}: ${why}`;
  return new FailureError({ reason, retryable: RETRYABLE.has(reason), message }, { cause });
}
