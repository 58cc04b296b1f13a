import { GENERATED_NAME } from "../../config/own-name.ts";
import { toFailure } from "../../lib/failure.ts";
import { sysConfigState, sysMetrics } from "../../vault/endpoints/server.ts";
import type { VaultNode } from "../../vault/node.ts";
import { whyRetentionMisleads } from "../telemetry-advice.ts";
import type { LocalServer } from "./local-servers.ts";

export type Telemetry = {
  /**
   * `misconfigured`: a `telemetry` block turns the metrics off, or keeps them for a misleading time. `unknown`: Vault's
   * standbys do not report it, nor does a node to a token that may not read `sys/metrics`.
   */
  readonly state: "on" | "missing" | "misconfigured" | "unknown";
  readonly hasClusterName: boolean;
};

const CALL = { timeoutMs: 5000 };

/** What the node does not report is taken from the configuration of a node on this host. */
export async function readTelemetry(
  entry: VaultNode,
  clusterName: string,
  local: LocalServer | undefined,
): Promise<Telemetry> {
  const settings = await entry.read(sysConfigState, CALL).catch(() => undefined);
  const configuredName = settings?.clusterName ?? (local && (local.setting("cluster_name") ?? ""));
  const hasClusterName = configuredName === undefined ? !GENERATED_NAME.test(clusterName) : configuredName !== "";
  if (settings?.prometheusRetentionMs === 0 || whyRetentionMisleads(settings) !== undefined)
    return { state: "misconfigured", hasClusterName };
  return { state: (await readMetricsState(entry)) ?? stateInFile(local), hasClusterName };
}

async function readMetricsState(entry: VaultNode): Promise<Telemetry["state"] | undefined> {
  try {
    const chunks = (await entry.stream(sysMetrics, CALL)).body[Symbol.asyncIterator]();
    await chunks.next();
    await chunks.return?.();
    return "on";
  } catch (error) {
    return toFailure(error).reason === "disabled" ? "missing" : undefined;
  }
}

/** A listener has a `telemetry` block of its own, so the word alone proves nothing. */
function stateInFile(local: LocalServer | undefined): Telemetry["state"] {
  if (local?.mentions("telemetry") === false) return "missing";
  return local?.setting("prometheus_retention_time") === "24h" ? "on" : "unknown";
}
