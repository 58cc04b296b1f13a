import type { AuditDevice, ServerProduct } from "./openbao.ts";

export type ServerConfig = {
  readonly name: string;
  readonly clusterName: string;
  readonly directory: string;
  /** API and cluster ports on 127.0.0.1. */
  readonly port: number;
  readonly clusterPort: number;
  /** The port that the other nodes connect to: the cluster port itself, or the link in front of it. */
  readonly reachedAt: number;
  /** A second listener, which the node advertises. */
  readonly pod?: { readonly ip: string; readonly port: number } | undefined;
  readonly tls: { readonly caFile: string; readonly certFile: string; readonly keyFile: string } | undefined;
  /** API addresses of the other nodes, to join them. */
  readonly peers: readonly string[];
  /** The `seal` stanza, empty for Shamir. */
  readonly sealStanza: string;
  readonly isNonVoter?: boolean;
  /** A `storage` stanza to use instead of raft. */
  readonly storageStanza?: string | undefined;
  /** Only OpenBao reads audit devices from its configuration file. */
  readonly audit: readonly AuditDevice[];
  readonly product: ServerProduct;
  readonly openMetrics: boolean;
  /** Leaves out the cluster's name and telemetry. */
  readonly bare?: boolean | undefined;
  readonly multiplier?: number | undefined;
  readonly usageGaugePeriod?: string | undefined;
  /** HCL that is added at the end. */
  readonly extraConfig: string;
};

export function dataDirectory(directory: string): string {
  return `${directory}/data`;
}

/**
 * OpenBao requires the same audit options on every node, or a standby never finishes starting. So the paths are
 * relative to the directory in which each server runs.
 */
export const AUDIT_DEVICES = ["file-a", "file-b"].map((name) => {
  const file = `audit-${name}.log`;
  return { name, file, type: "file", options: { file_path: file } } as const;
});

export function renderServerConfig(config: ServerConfig): string {
  const scheme = config.tls === undefined ? "http" : "https";
  const own = { ip: "127.0.0.1", port: config.port };
  const advertised = config.pod ?? own;
  return [
    ...(config.bare === true ? [] : [`cluster_name = ${quote(config.clusterName)}`]),
    // OpenBao dropped mlock and warns of the setting; Vault insists on it with raft.
    ...(config.product === "vault" ? ["disable_mlock = true"] : []),
    `api_addr = ${quote(`${scheme}://${advertised.ip}:${advertised.port}`)}`,
    `cluster_addr = ${quote(`https://127.0.0.1:${config.reachedAt}`)}`,
    listener(own, config),
    ...(config.pod === undefined ? [] : [listener(config.pod, config)]),
    config.storageStanza ?? storage(config),
    ...(config.bare === true ? [] : [telemetry(config)]),
    config.sealStanza,
    ...(config.product === "openbao" ? config.audit.map(audit) : []),
    config.extraConfig,
    "",
  ].join("\n");
}

/*
 * A retention shorter than 24 h drops gauges that are written every 10 minutes. A short period of the usage gauges
 * is not the default, because OpenBao 2.7.2 can crash if it is sealed while collecting them.
 */
function telemetry({ usageGaugePeriod = "10m" }: ServerConfig): string {
  return `telemetry {
  prometheus_retention_time = "24h"
  disable_hostname = true
  usage_gauge_period = ${quote(usageGaugePeriod)}
}`;
}

function listener(
  { ip, port }: NonNullable<ServerConfig["pod"]>,
  { clusterPort, tls, openMetrics }: ServerConfig,
): string {
  const security =
    tls === undefined
      ? "  tls_disable = true"
      : `  tls_cert_file = ${quote(tls.certFile)}\n  tls_key_file = ${quote(tls.keyFile)}`;
  return `listener "tcp" {
  address = "${ip}:${port}"
  cluster_address = "${ip}:${clusterPort}"
${security}${openMetrics ? "\n  telemetry {\n    unauthenticated_metrics_access = true\n  }" : ""}
}`;
}

/* Autopilot checks four times a second instead of every ten seconds. */
function storage({ name, directory, tls, peers, multiplier = 5, isNonVoter = false }: ServerConfig): string {
  const authority = tls === undefined ? "" : `\n    leader_ca_cert_file = ${quote(tls.caFile)}`;
  const joins = peers.map((peer) => `  retry_join {\n    leader_api_addr = ${quote(peer)}${authority}\n  }\n`);
  return `storage "raft" {
  path = ${quote(dataDirectory(directory))}
  node_id = ${quote(name)}
  performance_multiplier = ${multiplier}
  autopilot_reconcile_interval = "250ms"
  autopilot_update_interval = "250ms"
${isNonVoter ? "  retry_join_as_non_voter = true\n" : ""}${joins.join("")}}`;
}

function audit({ name, type, options }: AuditDevice): string {
  const lines = Object.entries(options).map(([key, value]) => `    ${key} = ${quote(value)}\n`);
  return `audit ${quote(type)} ${quote(name)} {\n  options {\n${lines.join("")}  }\n}`;
}

function quote(text: string): string {
  return JSON.stringify(text);
}
