/*
 * Every replica of sealwatch reports the same values for a cluster, so its series are never added up: a query takes the
 * highest, or the lowest where low is bad. Only what a replica counts of its own work is a sum.
 */

import { ALERT_THRESHOLDS, type AlertThresholds } from "../../src/vocabulary/alert-thresholds.ts";

/** Selects the cluster that is chosen on the dashboard. */
export const CLUSTER = 'vault_cluster="$cluster"';

/** Selects the chosen nodes of that cluster. */
export const NODES = `${CLUSTER}, vault_node=~"$node"`;

/** A gauge of the chosen cluster, with one series for each value of the labels. */
export function highest(metric: string, by?: string): string {
  return `max${grouped(by)}(${metric}{${CLUSTER}})`;
}

export function lowest(metric: string, by?: string): string {
  return `min${grouped(by)}(${metric}{${CLUSTER}})`;
}

/** A threshold of the chosen cluster, or its default if sealwatch does not publish it. */
export function threshold(name: keyof AlertThresholds): string {
  return `(max(sealwatch_threshold{${CLUSTER}, name="${name}"}) or vector(${ALERT_THRESHOLDS[name]}))`;
}

/** The rate of a counter that Vault keeps. */
export function perSecond(metric: string, by?: string): string {
  return `max${grouped(by)}(rate(${metric}{${CLUSTER}}[$__rate_interval]))`;
}

/** The mean duration from two of Vault's counters; no value while nothing is counted. */
export function meanSeconds(seconds: string, count: string): string {
  const rate = (metric: string): string => `rate(${metric}{${CLUSTER}}[$__rate_interval])`;
  return `max(${rate(seconds)} / (${rate(count)} > 0))`;
}

/** What `orNever` gives for a timestamp of 0. */
export const NEVER = -1;

/** A value that is computed from a timestamp, unless that is 0, which stands for "never". */
export function orNever(value: string, timestamp: string): string {
  return `((${value}) and ${timestamp} > 0) or (${timestamp} == 0) + ${NEVER}`;
}

function grouped(by: string | undefined): string {
  return by === undefined ? "" : ` by (${by}) `;
}
