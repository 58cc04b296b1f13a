import { GENERATED_NAME } from "../../config/own-name.ts";
import { toFailure } from "../../lib/failure.ts";
import { sysConfigState, sysMetrics } from "../../vault/endpoints/server.ts";
import type { VaultNode } from "../../vault/node.ts";
import { whyRetentionMisleads } from "../telemetry-advice.ts";
import type { LocalServer } from "./local-servers.ts";

export type Telemetry = {
  /**
   * `misconfigured` means that a `telemetry` block turns the metrics off, or sets a retention that makes them
   * misleading. The state is `unknown` if the node is a Vault standby, or if the token may not read `sys/metrics`.
   */
  readonly state: "on" | "missing" | "misconfigured" | "unknown";
  readonly hasClusterName: boolean;
};

const CALL = { timeoutMs: 5000 };

/** Asks the node about its telemetry. Where that fails, it reads the configuration file of a node on this host. */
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

/**
 * The word `telemetry` in the file does not prove that telemetry is on, because a listener can have such a block too.
 */
function stateInFile(local: LocalServer | undefined): Telemetry["state"] {
  if (local?.mentions("telemetry") === false) return "missing";
  return local?.setting("prometheus_retention_time") === "24h" ? "on" : "unknown";
}
