import { z } from "zod";
import type { PrometheusApi, Series, SeriesPoint } from "../actions/services.ts";
import { FailureError, type FailureReason } from "../lib/failure.ts";
import type { HttpSettings } from "../lib/http-settings.ts";
import { isRecord, parseJson } from "../lib/json.ts";
import { parseUntrusted } from "../lib/parse-untrusted.ts";
import { trimTrailingSlashes } from "../lib/slashes.ts";
import { explainStatus } from "../lib/wire/explain-status.ts";
import {
  createServiceClient,
  type RequestFailure,
  type ServiceResponse,
  type ServiceOptions,
  type ServiceRequest,
} from "../lib/wire/service-client.ts";

const MAX_BYTES = 5 * 1024 * 1024;

export type PrometheusOptions = HttpSettings &
  Pick<ServiceOptions, "environment" | "logger"> & {
    /** Includes any path before `/api`. */
    readonly url: string;
    /** From the start of the call to the last byte of the response. */
    readonly timeoutMs: number;
    /** Default 5 MB. */
    readonly maxBytes?: number;
  };

export type PrometheusClient = PrometheusApi & {
  /** A GET below `/api/v1/`; returns its `data`. */
  readonly read: <T>(path: string, data: z.ZodType<T>) => Promise<T>;
  readonly close: () => void;
};

const ADVICE = { slow: "ask for less, or see whether it is overloaded", "too-large": "aggregate the query" };

/** Also works with Thanos, Mimir and VictoriaMetrics. */
export function createPrometheusClient(options: PrometheusOptions): PrometheusClient {
  const { timeoutMs, maxBytes = MAX_BYTES, environment, logger } = options;
  const base = trimTrailingSlashes(options.url);
  const client = createServiceClient(options, { section: "prometheus", environment, logger, advice: ADVICE });
  const failure = ({ reason, why }: FailureExplanation, retryable = RETRYABLE.has(reason)): FailureError =>
    new FailureError({ reason, retryable, message: `cannot ask Prometheus at ${base}: ${why}` });
  const callApi = async <T>(
    path: string,
    request: Pick<ServiceRequest, "method" | "body" | "signal">,
    parse: (json: unknown) => T | undefined,
  ): Promise<T> => {
    const headers = { accept: "application/json", "content-type": "application/x-www-form-urlencoded" };
    const response = await client
      .send({ ...request, url: `${base}/api/v1/${path}`, headers, timeoutMs, maxBytes })
      .catch(({ reason, message, retryable }: RequestFailure) => {
        throw failure({ reason, why: message }, retryable && reason !== "too-large");
      });
    const value = response.statusCode === 200 ? parse(parseJson(response.text)) : undefined;
    if (value === undefined) throw failure(explainResponse(response));
    return value;
  };
  const query = async (path: string, form: Record<string, string>, signal: AbortSignal): Promise<readonly Series[]> => {
    const body = new URLSearchParams({ ...form, timeout: `${timeoutMs}ms` }).toString();
    return await callApi(path, { method: "POST", body, signal }, parseSeries);
  };
  return {
    query: async (text, { signal }) => await query("query", { query: text }, signal),
    queryRange: async (text, { from, to, stepMs, signal }) =>
      await query(
        "query_range",
        { query: text, start: seconds(from), end: seconds(to), step: seconds(stepMs) },
        signal,
      ),
    read: async (path, data) =>
      await callApi(
        path,
        { method: "GET" },
        (json) => parseUntrusted(data, isRecord(json) ? json["data"] : undefined).data,
      ),
    close: client.close,
  };
}

function seconds(milliseconds: number): string {
  return (milliseconds / 1000).toFixed(3);
}

const Labels = z.record(z.string(), z.string());
const Point = z.tuple([z.number(), z.string()]);

/** A native histogram has `histogram` instead of `value`. It is skipped, because it is not a number. */
const QueryResponse = z.object({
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

const ErrorResponse = z.object({ status: z.literal("error"), errorType: z.string(), error: z.string() });

/** Parses a successful response of `query` or `query_range`. Undefined for anything else, including a string result. */
function parseSeries(json: unknown): readonly Series[] | undefined {
  const parsed = parseUntrusted(QueryResponse, json);
  if (!parsed.success) return undefined;
  const { data } = parsed.data;
  if (data.resultType === "scalar") return toSeries({}, [data.result]);
  if (data.resultType === "vector") {
    return data.result.flatMap(({ metric, value }) => toSeries(metric, value === undefined ? [] : [value]));
  }
  return data.result.flatMap(({ metric, values }) => toSeries(metric, values ?? []));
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

type FailureExplanation = { readonly reason: FailureReason; readonly why: string };

const LOGIN_ADVICE = "check prometheus.token, basicAuth or headers";

/** The error types: https://prometheus.io/docs/prometheus/latest/querying/api/#format-overview. */
function explainResponse(response: ServiceResponse): FailureExplanation {
  const ifDenied = response.text.includes("no org id")
    ? "name the tenant in prometheus.headers: X-Scope-OrgID"
    : LOGIN_ADVICE;
  const refusal = ErrorResponse.safeParse(parseJson(response.text)).data;
  if (refusal === undefined || response.statusCode === 401 || response.statusCode === 403) {
    const ifNotFound = "prometheus.url must end before /api, and for Mimir with /prometheus";
    return explainStatus(response, { service: "Prometheus", urlKey: "prometheus.url", ifDenied, ifNotFound });
  }
  const detail = response.quote(refusal.error);
  switch (refusal.errorType) {
    case "timeout":
    case "canceled":
      return { reason: "timeout", why: `it gave up: "${detail}"; ask for less, or a shorter window` };
    case "unauthorized":
      return { reason: "denied", why: `it denied access: "${detail}"; ${ifDenied}` };
    case "not_found":
      return { reason: "not-found", why: `it found nothing: "${detail}"; check prometheus.url` };
    case "unavailable":
    case "internal":
      return { reason: "server-error", why: `it failed: "${detail}"; read its log` };
    default:
      return { reason: "refused", why: `it refused the query: "${detail}"; correct the step's query` };
  }
}

const RETRYABLE: ReadonlySet<FailureReason> = new Set([
  "unreachable",
  "timeout",
  "aborted",
  "rate-limited",
  "server-error",
]);
