import { callBudget } from "../../diagnosis/observation/call-budget.ts";
import { canUnseal, unreachableMs } from "../../diagnosis/facts/seal.ts";
import { FailureError } from "../../lib/failure.ts";
import type { CallOptions } from "../../vault/call.ts";
import { sealBackendStatus, type SealBackendStatus } from "../../vault/endpoints/seal.ts";
import type { VaultNode } from "../../vault/node.ts";
import { activeProbe, gauge, awaitOrNoteFailure, withSamples, withValue, type Collector } from "../collector.ts";

const DEADLINE_SHARE = 0.4;
const NATIVE = "seal_unreachable_time";

const DELAY_HELP = "Vault checks every 10 minutes, and every minute while it fails.";
const healthy = gauge(
  "sealwatch_kms_healthy",
  `1 if the active node could use its KMS or HSM when it last checked, 0 if not; of several, one is enough. ${DELAY_HELP} No sample with Shamir, nor from OpenBao in the first 10 minutes of an active node.`,
);
const unreachable = gauge(
  "sealwatch_kms_unreachable_seconds",
  `How long the active node could not use its KMS or HSM, 0 when it can, from its own vault_seal_unreachable_time. ${DELAY_HELP} No sample with Shamir, nor in the first 10 minutes of an active node.`,
);
const backendHealthy = gauge(
  "sealwatch_kms_backend_healthy",
  `1 if this KMS or HSM, one of several, can be used, 0 if not. ${DELAY_HELP} Vault 1.15 and later; no sample with Shamir.`,
  ["backend"],
);
const FAMILIES = [healthy, unreachable, backendHealthy];

/** With auto-unseal, no node can unseal again while the KMS is unavailable. */
export const kms: Collector = {
  name: "kms",
  help: "The KMS or HSM that unseals the cluster, as the active node sees it.",
  families: FAMILIES,
  policy: [{ path: "sys/metrics", capabilities: ["read"] }],
  native: [NATIVE],
  async collect(context) {
    const { node, seal, health, leader } = await activeProbe(context);
    if (seal?.recoverySeal !== true) return FAMILIES.map((family) => withSamples(family, []));
    const budget = callBudget(context, DEADLINE_SHARE);
    const [native, status] = await Promise.all([
      awaitOrNoteFailure(context, context.native()),
      context.cluster
        .product(budget)
        .then((product) => awaitOrNoteFailure(context, backendStatus(node, product, budget))),
    ]);
    const outageMs = unreachableMs(native ?? [], { health, leader });
    const byGauge = outageMs === undefined ? undefined : outageMs === 0;
    const usable = status === undefined ? byGauge : canUnseal(status);
    // The gauge also counts while only one seal of several fails.
    const seconds = outageMs && (usable === true ? 0 : outageMs / 1000);
    return [
      withValue(healthy, usable === undefined ? undefined : Number(usable)),
      withValue(unreachable, seconds),
      withSamples(
        backendHealthy,
        (status?.backends ?? []).map((each) => ({ labels: { backend: each.name }, value: Number(each.healthy) })),
      ),
    ];
  },
};

/** Undefined for OpenBao and for Vault before 1.15, which do not have the path. */
async function backendStatus(
  node: VaultNode,
  product: string,
  budget: CallOptions,
): Promise<SealBackendStatus | undefined> {
  if (product !== "vault") return undefined;
  try {
    return await node.read(sealBackendStatus, budget);
  } catch (error) {
    if (error instanceof FailureError && error.reason === "not-found") return undefined;
    throw error;
  }
}
