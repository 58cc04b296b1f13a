import type { PrometheusApi, Series, SeriesPoint } from "../../actions/services.ts";
import type { Chart } from "../../lib/chart.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { toFailure } from "../../lib/failure.ts";

export type Window = { readonly from: Timestamp; readonly to: Timestamp };

/** The impact on the cluster's users, as far as Prometheus knows. A string says why a figure is not known. */
export type Impact = Window & {
  /** `unmeasuredMs` is the part of the window without a sample. */
  readonly withoutLeader: { readonly ms: number; readonly unmeasuredMs: number } | string;
  readonly failedRequests: { readonly failed: number; readonly all: number } | string;
  readonly charts: readonly Chart[];
};

/** Prometheus refuses more than 11,000 points. */
const MAX_POINTS = 2000;

const NO_PROMETHEUS = "the configuration has no `prometheus`";

const NO_CODES =
  "Prometheus has no `vault_core_response_status_code` of this cluster. HashiCorp Vault counts it and `exporter.passthrough` passes it on; OpenBao does not count it";

/** Never throws. */
export async function readImpact(
  prometheus: Pick<PrometheusApi, "queryRange"> | undefined,
  cluster: string,
  window: Window,
): Promise<Impact> {
  if (prometheus === undefined)
    return { ...window, withoutLeader: NO_PROMETHEUS, failedRequests: NO_PROMETHEUS, charts: [] };
  const stepMs = 1000 * Math.ceil((window.to - window.from + 1) / 1000 / MAX_POINTS);
  const { signal } = new AbortController();
  const fetchSeries = async (query: string): Promise<readonly Series[] | string> =>
    await prometheus
      .queryRange(query, { ...window, stepMs, signal })
      .catch((error: unknown) => toFailure(error).message);
  const of = `{vault_cluster=${JSON.stringify(cluster)}}`;
  const [active, codes, ...others] = await Promise.all([
    fetchSeries(`max(sealwatch_cluster_active_nodes${of})`),
    fetchSeries(`max by (vault_node, code, type) (vault_core_response_status_code${of})`),
    fetchSeries(`max(sealwatch_cluster_unsealed_nodes${of})`),
    fetchSeries(`min(sealwatch_raft_margin${of})`),
    fetchSeries(`max(rate(sealwatch_request_seconds_total${of}[1m]) / (rate(sealwatch_requests_total${of}[1m]) > 0))`),
  ]);
  const charts = [active, ...others].flatMap((series, index) => {
    const [title = "", unit = ""] = CHARTS[index] ?? [];
    const points = typeof series === "string" ? [] : (series[0]?.points ?? []);
    return points.length === 0 ? [] : [{ title, unit, marks: [], series: [{ name: title, points }] }];
  });
  return {
    ...window,
    withoutLeader: typeof active === "string" ? active : timeWithoutLeader(active[0]?.points ?? [], window, stepMs),
    failedRequests: typeof codes === "string" ? codes : countRequests(codes),
    charts,
  };
}

/** In the order of the queries. */
const CHARTS = [
  ["Active nodes", ""],
  ["Unsealed nodes", ""],
  ["Failure tolerance", ""],
  ["Mean request", "s"],
] as const;

function timeWithoutLeader(
  points: readonly SeriesPoint[],
  { from, to }: Window,
  stepMs: number,
): Impact["withoutLeader"] {
  if (points.length === 0) return "Prometheus has no `sealwatch_cluster_active_nodes` of this cluster for that time";
  const steps = Math.floor((to - from) / stepMs) + 1;
  const ms = points.filter(([, nodes]) => nodes === 0).length * stepMs;
  return { ms, unmeasuredMs: Math.max(0, steps - points.length) * stepMs };
}

function countRequests(codes: readonly Series[]): Impact["failedRequests"] {
  if (codes.length === 0) return NO_CODES;
  const grown = codes.map((series) => ({ type: series.labels["type"], count: growth(series, codes) }));
  const sum = (some: typeof grown): number => some.reduce((total, { count }) => total + count, 0);
  return { failed: sum(grown.filter(({ type }) => type === "5xx")), all: sum(grown) };
}

/**
 * Not PromQL's `increase`: a node begins to count a code with its first such response, and `increase` would lose all
 * that it counted before the next scrape. That first value counts if the node was already seen without the code.
 */
function growth({ labels, points }: Series, all: readonly Series[]): number {
  const [[firstAt, first] = [0, 0]] = points;
  const wasSeen = all.some(
    (other) => other.labels["vault_node"] === labels["vault_node"] && (other.points[0]?.[0] ?? firstAt) < firstAt,
  );
  return points.reduce(
    (total, [, value], index) => {
      const before = points[index - 1]?.[1] ?? value;
      return total + (value >= before ? value - before : value);
    },
    wasSeen ? first : 0,
  );
}
