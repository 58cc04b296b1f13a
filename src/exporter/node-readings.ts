import { NODE_STATES, type NodeProbe } from "../diagnosis/observation/probe-nodes.ts";
import type { ListenerCertificate } from "../vault/call.ts";
import { gauge, withSamples, type Family, type FamilyDeclaration, type Sample } from "./collector.ts";

/** How one family is read from a node's probe. An unknown value has no sample. */
type NodeMetric = { readonly family: FamilyDeclaration; readonly read: (probe: NodeProbe) => readonly Sample[] };

const ONLY_UP = "No sample while the node cannot be asked (sealwatch_node_up 0).";

const ONLY_UNSEALED = "Only while the node is unsealed.";

/** A number about a node; undefined means unknown and gives no sample. */
function reading(name: Family["name"], help: string, value: (probe: NodeProbe) => number | undefined): NodeMetric {
  return {
    family: gauge(name, help, ["vault_node"]),
    read: (probe) => {
      const known = value(probe);
      return known === undefined ? [] : [{ value: known }];
    },
  };
}

/** Texts about a node, as the labels of a sample with the value 1; undefined means unknown and gives no sample. */
function info(
  name: Family["name"],
  help: string,
  labels: readonly string[],
  read: (probe: NodeProbe) => Readonly<Record<string, string>> | undefined,
): NodeMetric {
  return {
    family: gauge(name, help, ["vault_node", ...labels]),
    read: (probe) => {
      const known = read(probe);
      return known === undefined ? [] : [{ value: 1, labels: known }];
    },
  };
}

export function readFamily({ family, read }: NodeMetric, probes: readonly NodeProbe[]): Family {
  return withSamples(
    family,
    probes.flatMap((probe) =>
      read(probe).map((sample) => ({ ...sample, labels: { vault_node: probe.node.name, ...sample.labels } })),
    ),
  );
}

const NOT_REPORTED_HELP = "No sample if the node does not report it: Vault before 1.19, OpenBao.";

export const STATE_READINGS: readonly NodeMetric[] = [
  reading(
    "sealwatch_node_up",
    "1 if the node answered sys/health or sys/seal-status as a Vault server of this cluster does, 0 if not. Always a sample for every configured node.",
    ({ state }) => Number(state !== "unreachable"),
  ),
  {
    family: gauge(
      "sealwatch_node_state",
      "1 for the state that the node is in, 0 for the others; unsealed is a node that did not say whether it is active. Always all six samples for every configured node.",
      ["vault_node", "state"],
    ),
    read: (probe) => NODE_STATES.map((state) => ({ labels: { state }, value: Number(state === probe.state) })),
  },
  info(
    "sealwatch_node_failure_info",
    "1, with why the node could not be asked: unreachable, timeout, invalid-answer (not a Vault server), wrong-cluster (it names the id of another cluster) or another reason. Only while sealwatch_node_up is 0.",
    ["reason"],
    ({ state, failure }) => (state === "unreachable" && failure ? { reason: failure.reason } : undefined),
  ),
  reading("sealwatch_node_initialized", `1 if the node is initialised, 0 if not. ${ONLY_UP}`, ({ state }) =>
    state === "unreachable" ? undefined : Number(state !== "uninitialized"),
  ),
  reading(
    "sealwatch_node_sealed",
    `1 if the node is sealed, 0 if not, from this scrape alone. ${ONLY_UP} None either while there is nothing to unseal (sealwatch_node_initialized 0).`,
    ({ state }) => (state === "unreachable" || state === "uninitialized" ? undefined : Number(state === "sealed")),
  ),
  reading("sealwatch_node_standby", `1 if the node is a standby, 0 if it is active. ${ONLY_UNSEALED}`, ({ state }) =>
    state === "standby" || state === "active" ? Number(state === "standby") : undefined,
  ),
  reading(
    "sealwatch_node_performance_standby",
    `1 if the node is a performance standby of Vault Enterprise, which answers reads itself, 0 if not. ${ONLY_UNSEALED} No sample on OpenBao, which has none.`,
    ({ health }) => (health === undefined || health.sealed ? undefined : oneIf(health.performanceStandby)),
  ),
  reading("sealwatch_node_active", `1 if the node itself says it is active, 0 if not. ${ONLY_UP}`, ({ state }) =>
    state === "unreachable" || state === "unsealed" ? undefined : Number(state === "active"),
  ),
  reading(
    "sealwatch_node_leader_known",
    `1 if the node knows who is active, 0 if not; also 0 on a standby whose listener hides addresses (redact_addresses). ${ONLY_UNSEALED}`,
    (probe) => probe.leader && Number(probe.leader.isSelf || probe.leader.leaderAddress !== ""),
  ),
  reading(
    "sealwatch_node_removed",
    `1 if the node was removed from its cluster and must not come back with its data, 0 if not. ${NOT_REPORTED_HELP}`,
    removed,
  ),
  reading(
    "sealwatch_node_ha_connection_healthy",
    `1 if a standby hears from the active node, 0 if not. No sample for a node that is not a standby. ${NOT_REPORTED_HELP}`,
    ({ health }) => (health?.statusCode === 474 ? 0 : oneIf(health?.haConnectionHealthy)),
  ),
  reading(
    "sealwatch_node_health_status_code",
    "Status code of sys/health: 200 active, 429 standby, 472 standing by for disaster recovery, 473 performance standby, 474 cannot reach the active node, 501 not initialised, 503 sealed, 530 removed from the cluster.",
    ({ health }) => health?.statusCode,
  ),
  info(
    "sealwatch_node_version_info",
    "1, with the version that the node runs. None when its listener hides the version.",
    ["version"],
    (probe) => {
      const version = versionOf(probe);
      return version === undefined ? undefined : { version };
    },
  ),
  info(
    "sealwatch_node_product_info",
    `1, with the product (openbao, vault) as inferred from the keys of sys/health, and whether it is the Enterprise edition. ${ONLY_UP}`,
    ["product", "enterprise"],
    ({ health }) =>
      health && { product: health.hasVaultOnlyKeys ? "vault" : "openbao", enterprise: String(health.enterprise) },
  ),
  reading(
    "sealwatch_node_clock_skew_seconds",
    "How far the node's clock is ahead of sealwatch's, in whole seconds towards 0; negative when it is behind.",
    ({ clockSkewSeconds }) => clockSkewSeconds,
  ),
];

/** A removal can show in the status code, in `sys/health` or in `sys/seal-status`. */
function removed({ health, seal }: NodeProbe): number | undefined {
  if (health?.statusCode === 530) return 1;
  return oneIf(health?.removedFromCluster ?? seal?.removedFromCluster);
}

function oneIf(known: boolean | undefined): number | undefined {
  return known === undefined ? undefined : Number(known);
}

/** Undefined if the node could not be queried, or if its listener hides the version. */
export function versionOf({ health, seal }: Pick<NodeProbe, "health" | "seal">): string | undefined {
  return [health?.version, seal?.version].find((version) => version !== undefined && version !== "");
}

export const SEAL_READINGS: readonly NodeMetric[] = [
  reading(
    "sealwatch_node_seal_threshold",
    "Key shares that an unseal needs. With auto-unseal these are recovery keys, which can unseal nothing.",
    ({ seal }) => seal?.threshold,
  ),
  reading(
    "sealwatch_node_seal_shares",
    "Key shares that exist. With auto-unseal these are recovery keys, which can unseal nothing.",
    ({ seal }) => seal?.shares,
  ),
  reading(
    "sealwatch_node_seal_progress",
    "Key shares given to this node so far; 0 when none was, or after the last one.",
    ({ seal }) => seal?.progress,
  ),
  reading(
    "sealwatch_node_seal_migration",
    "1 while a migration to another seal is pending, 0 otherwise.",
    ({ seal }) => seal && Number(seal.migration),
  ),
  reading(
    "sealwatch_node_seal_recovery",
    "1 if the node unseals itself and its key shares are recovery keys, 0 if people unseal it with key shares.",
    ({ seal }) => seal && Number(seal.recoverySeal),
  ),
  info(
    "sealwatch_node_seal_info",
    "1, with the kind of seal (shamir, awskms, transit ...), the storage, and whether the key shares are recovery keys.",
    ["seal_type", "storage_type", "recovery_seal"],
    ({ seal }) =>
      seal && {
        seal_type: seal.type,
        storage_type: seal.storageType,
        recovery_seal: String(seal.recoverySeal),
      },
  ),
];

const ANY_CERTIFICATE_HELP =
  "Also for a certificate that sealwatch does not accept. No sample for http:// and while no TLS connection can be made.";

export const LISTENER_READINGS: readonly NodeMetric[] = [
  certificateReading(
    "sealwatch_node_certificate_not_before_timestamp_seconds",
    `When the listener's certificate becomes valid, as a Unix time. ${ANY_CERTIFICATE_HELP}`,
    ({ notBefore }) => notBefore / 1000,
  ),
  certificateReading(
    "sealwatch_node_certificate_not_after_timestamp_seconds",
    `When the listener's certificate expires, as a Unix time. ${ANY_CERTIFICATE_HELP}`,
    ({ notAfter }) => notAfter / 1000,
  ),
  certificateReading(
    "sealwatch_node_certificate_chain_not_after_timestamp_seconds",
    `When the first certificate expires in the chain from the listener's up to the CA, as a Unix time. ${ANY_CERTIFICATE_HELP}`,
    ({ chainNotAfter }) => chainNotAfter / 1000,
  ),
  certificateReading(
    "sealwatch_node_certificate_name_mismatch",
    `1 if the listener's certificate lacks the expected name (tls.serverName, else the host of the address), 0 if not. ${ANY_CERTIFICATE_HELP}`,
    ({ nameMismatch }) => Number(nameMismatch),
  ),
  certificateReading(
    "sealwatch_node_certificate_trusted",
    `1 if tls.caFile (else the system's CAs) vouches for the listener's certificate now, 0 if not: unknown CA, expired, not yet valid. ${ANY_CERTIFICATE_HELP}`,
    ({ trusted }) => Number(trusted),
  ),
  {
    family: gauge(
      "sealwatch_node_probe_duration_seconds",
      "How long a phase of asking the node took in this scrape: resolve, connect and tls on a connection of their own, health (sys/health) on one that may be reused. No sample for a phase that did not finish.",
      ["vault_node", "phase"],
    ),
    read: (probe) => phasesOf(probe).flatMap(toSample),
  },
];

function certificateReading(
  name: NodeMetric["family"]["name"],
  help: string,
  value: (certificate: ListenerCertificate) => number,
): NodeMetric {
  return reading(name, help, ({ listener }) => listener?.certificate && value(listener.certificate));
}

function phasesOf({ listener, healthMs }: NodeProbe): readonly (readonly [string, number | undefined])[] {
  return [
    ["resolve", listener?.resolveMs],
    ["connect", listener?.connectMs],
    ["tls", listener?.tlsMs],
    ["health", healthMs],
  ];
}

function toSample([phase, milliseconds]: readonly [string, number | undefined]): readonly Sample[] {
  return milliseconds === undefined ? [] : [{ labels: { phase }, value: milliseconds / 1000 }];
}
