import { AUDIT_DEVICES } from "../../../../src/demo/openbao/server-config.ts";
import { describeWith } from "../../../support/real.ts";
import { showOldCertificate } from "../../outages/old-certificate.ts";
import { reload } from "../../outages/operator.ts";
import { runTestCases } from "./run-test-cases.ts";
import type { AlertTestCase } from "./test-case.ts";

function oldCertificate(daysLeft: number): AlertTestCase["provoke"] {
  return async ({ cluster }) => {
    const node = await cluster.activeNode();
    await showOldCertificate(cluster, node, daysLeft);
    return () => reload(node);
  };
}

const ON_BOTH: readonly AlertTestCase[] = [
  {
    alert: "VaultCertificateEndsInDays",
    how: "A node shows a certificate of 90 days that ends in five",
    provoke: oldCertificate(5),
  },
  {
    alert: "VaultCertificateEndsInHours",
    how: "A node shows a certificate of 90 days that ends in twelve hours",
    provoke: oldCertificate(0.5),
  },
  {
    alert: "VaultKeyringOld",
    how: "A new key grows older than the threshold",
    for: "5m",
    thresholds: { keyringAgeDays: 0.0007 },
    watchesItself: true,
    provoke: async ({ cluster, watch }) => {
      const rotate = async () => await cluster.call(await cluster.activeNode(), "PUT", "sys/rotate");
      await rotate();
      await watch();
      return rotate;
    },
  },
];

/** OpenBao takes its audit devices from its configuration. */
const ONE_DEVICE: AlertTestCase = {
  alert: "VaultAuditDevicesTooFew",
  how: "One of two audit devices is disabled",
  for: "5m",
  provoke: async ({ cluster }) => {
    const node = await cluster.activeNode();
    const [{ name, type, options } = { name: "" }] = AUDIT_DEVICES;
    await cluster.call(node, "DELETE", `sys/audit/${name}`);
    return async () => await cluster.call(node, "PUT", `sys/audit/${name}`, { type, options });
  },
};

describeWith(["vault", "openssl", "prometheus", "alertmanager"], "alerts of upkeep, on HashiCorp Vault", () => {
  runTestCases("vault", [...ON_BOTH, ONE_DEVICE], { cluster: { nodes: 1, tls: true } });
});

describeWith(["openbao", "openssl", "prometheus", "alertmanager"], "alerts of upkeep, on OpenBao", () => {
  runTestCases("openbao", ON_BOTH, { cluster: { nodes: 1, tls: true } });
});
