import type { NativeSample } from "../../../diagnosis/observation/reads.ts";
import { formatDuration } from "../../../lib/duration.ts";
import { isTimeout, type FailureReason } from "../../../lib/failure.ts";
import { RETENTION_SETTING, TELEMETRY_STANZA, USAGE_PERIOD_MS, whyRetentionMisleads } from "../../telemetry-advice.ts";
import { notChecked, ok, splitAdvice, warning, type Verdict } from "../../verdict.ts";
import { failureOf, USAGE_GAUGES, valueOf, type ClusterExam, type NodeExam } from "../examine.ts";
import { reportProblems, type Rule } from "../rule.ts";

/** Vault's own metrics are closed to anonymous clients, and readable on standbys if `passthrough` wants them. */
export const metricsAccess: Rule = {
  name: "metrics-access",
  evaluate: (exam) => {
    const bad = [
      ...evaluateAnonymousAccess(exam),
      ...exam.nodes.flatMap(evaluateNoResponse),
      ...(exam.wantsStandbyMetrics ? exam.nodes.flatMap(evaluateStandby) : []),
    ];
    if (bad.length > 0) return bad;
    return exam.nodes.some(({ openMetrics }) => openMetrics !== undefined)
      ? [ok("they cannot be read without a token")]
      : [];
  },
};

function evaluateAnonymousAccess({ nodes }: ClusterExam): readonly Verdict[] {
  const open = nodes.filter(({ openMetrics }) => valueOf(openMetrics) !== undefined);
  if (open.length === 0) return [];
  const names = open.map(({ probe }) => probe.node.name).join(", ");
  const fix =
    "unless this listener is private: unauthenticated_metrics_access = false in listener { telemetry { … } } (on Vault, standbys then show none)";
  return [warning(`${names} shows mounts, policies and counts without a token (unauthenticated_metrics_access)`, fix)];
}

/** A request that fails for one of these reasons does not show whether anonymous access is allowed. */
const NO_RESPONSE_REASONS: readonly FailureReason[] = [
  "timeout",
  "unreachable",
  "aborted",
  "rate-limited",
  "server-error",
  "too-large",
  "invalid-answer",
];

function evaluateNoResponse({ probe, openMetrics }: NodeExam): readonly Verdict[] {
  const failure = failureOf(openMetrics);
  if (failure === undefined || !NO_RESPONSE_REASONS.includes(failure.reason)) return [];
  const [why, fix] = splitAdvice(failure.message, "run doctor again");
  return [warning(`unknown whether they can be read without a token: ${why}`, fix, probe.node.name)];
}

function evaluateStandby({ probe: { node, state }, tokenMetrics, openMetrics }: NodeExam): readonly Verdict[] {
  if (state !== "standby" || valueOf(openMetrics) !== undefined) return [];
  const samples = valueOf(tokenMetrics);
  if (samples?.some(({ name, value }) => name === "core_active" && value === 1) === true) {
    const fix = "remove disable_standby_reads from its configuration, or set exporter.passthrough.mode: active";
    return [warning("this standby answers with the active node's metrics", fix, node.name)];
  }
  if (failureOf(tokenMetrics)?.reason !== "standby") return [];
  const fix =
    "exporter.passthrough.mode: active, or a private listener with unauthenticated_metrics_access = true as its metricsAddress";
  return [warning("standbys of this product do not serve their own metrics to a token", fix, node.name)];
}

/** Usage gauges appear shortly after the first period ends; two periods leave a margin. */
const USAGE_AFTER_MS = 2 * USAGE_PERIOD_MS;

/** Vault's own metrics are enabled, kept long enough, labelled with the cluster's name, and include usage gauges. */
export const telemetry: Rule = {
  name: "telemetry",
  evaluate: (exam) => {
    const pages = exam.nodes.filter((node) => metricsOf(node) !== undefined);
    const reported = reportProblems(exam, "telemetry");
    const bad = [
      ...reported,
      ...exam.nodes.flatMap(evaluateStanza).filter(({ node }) => reported.every((each) => each.node !== node)),
      ...evaluateRetention(exam),
      ...pages.flatMap(evaluateClusterName),
      ...evaluateUsageGauges(exam),
      ...evaluateTimeouts(exam),
    ];
    if (bad.length > 0) return bad;
    return pages.length === 0 ? [] : [ok("enabled, with no misleading settings")];
  },
};

function evaluateTimeouts({ token, nodes }: ClusterExam): readonly Verdict[] {
  const unread = nodes.filter((node) => metricsOf(node) === undefined).map(({ tokenMetrics }) => tokenMetrics);
  const failure = [token?.settings, ...unread].map(failureOf).find(isTimeout);
  return failure === undefined ? [] : [notChecked("settings", failure)];
}

function metricsOf({ tokenMetrics, openMetrics }: NodeExam): readonly NativeSample[] | undefined {
  return valueOf(tokenMetrics) ?? valueOf(openMetrics);
}

function evaluateStanza({ probe, tokenMetrics, openMetrics }: NodeExam): readonly Verdict[] {
  if (![tokenMetrics, openMetrics].some((outcome) => failureOf(outcome)?.reason === "disabled")) return [];
  const fix = `add to its configuration: ${TELEMETRY_STANZA}`;
  return [warning("it has no metrics of its own: Prometheus is off", fix, probe.node.name)];
}

function evaluateRetention({ token }: ClusterExam): readonly Verdict[] {
  const why = whyRetentionMisleads(valueOf(token?.settings));
  return why === undefined ? [] : [warning(why, RETENTION_SETTING)];
}

/**
 * Before its first unseal, a server knows the cluster's name only if its configuration file sets it. Series written
 * without the name stay until the retention ends.
 */
function evaluateClusterName(exam: NodeExam): readonly Verdict[] {
  const unsealed = (metricsOf(exam) ?? []).filter(({ name }) => name === "core_unsealed");
  if (!unsealed.some(({ labels }) => labels["cluster"] === "")) return [];
  const fix = 'set cluster_name = "…" at the top of its configuration file';
  return [warning('core_unsealed{cluster=""} reports 0 next to the real series', fix, exam.probe.node.name)];
}

function evaluateUsageGauges({ active, nodes, at, token }: ClusterExam): readonly Verdict[] {
  const exam = nodes.find(({ probe }) => probe.node.name === valueOf(active)?.name);
  const samples = exam === undefined ? undefined : metricsOf(exam);
  const since = Date.parse(exam?.probe.leader?.activeTime ?? "");
  if (exam === undefined || samples === undefined || Number.isNaN(since)) return [];
  const period = valueOf(token?.settings)?.usageGaugePeriodMs ?? USAGE_PERIOD_MS;
  const due = period > 0 && at - since > Math.max(USAGE_AFTER_MS, 2 * period);
  if (!due || samples.some(({ name }) => USAGE_GAUGES.includes(name))) return [];
  const seen = `no usage gauges (token_count, …) although it has been active for ${formatDuration(at - since)}`;
  return [
    warning(seen, 'telemetry { usage_gauge_period = "10m" }, and see its log for "usage gauge"', exam.probe.node.name),
  ];
}
