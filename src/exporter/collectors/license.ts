import { callBudget } from "../../diagnosis/observation/call-budget.ts";
import { healthLicense, licenseStatus } from "../../vault/endpoints/enterprise.ts";
import { activeProbe, gauge, awaitOrNoteFailure, withSamples, withValue, type Collector } from "../collector.ts";

const DEADLINE_SHARE = 0.4;

const ENTERPRISE = "Vault Enterprise only.";
const expires = gauge(
  "sealwatch_license_expiry_timestamp_seconds",
  `Unix time when the licence expires. ${ENTERPRISE}`,
);
const terminates = gauge(
  "sealwatch_license_termination_timestamp_seconds",
  `Unix time from which no node starts or unseals without a new licence. ${ENTERPRISE}`,
);
const terminated = gauge(
  "sealwatch_license_terminated",
  `1 if Vault says that the licence is terminated, 0 if not. ${ENTERPRISE}`,
);
const FAMILIES = [expires, terminates, terminated];

/** Other editions and OpenBao have no licence, and get no samples. */
export const license: Collector = {
  name: "license",
  help: "The licence of Vault Enterprise, from the active node.",
  families: FAMILIES,
  policy: [{ path: "sys/license/status", capabilities: ["read"] }],
  async collect(context) {
    const { node, health } = await activeProbe(context);
    if (health?.enterprise !== true) return FAMILIES.map((family) => withSamples(family, []));
    const budget = callBudget(context, DEADLINE_SHARE);
    const [status, fromHealth] = await Promise.all([
      awaitOrNoteFailure(context, node.read(licenseStatus, budget)),
      awaitOrNoteFailure(context, node.read(healthLicense, budget)),
    ]);
    return [
      withValue(expires, status?.expiresAtSeconds ?? fromHealth?.expiresAtSeconds),
      withValue(terminates, status?.terminatesAtSeconds),
      withValue(terminated, fromHealth?.terminated === undefined ? undefined : Number(fromHealth.terminated)),
    ];
  },
};
