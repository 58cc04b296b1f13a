import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { OpenBaoCluster, ServerProduct } from "../../../../src/demo/openbao/openbao.ts";
import { createMotoKey, REGION } from "../../../features/kms-keys/providers/moto-key.ts";
import { MOTO_KEYS, startMoto } from "../../../support/moto.ts";
import { openBaoForTest } from "../../../support/openbao.ts";
import { describeWith } from "../../../support/real.ts";
import { waitUntilSettled } from "../../../support/settled.ts";
import { temporaryDirectory } from "../../../support/temporary-directory.ts";
import { restart, write } from "../../outages/operator.ts";
import { runTestCases } from "./run-test-cases.ts";
import type { MakeSetup, AlertTestCase } from "./test-case.ts";

/**
 * By default, neither product checks its KMS within 10 minutes. OpenBao is configured to check sooner, and Vault checks
 * at a takeover.
 */
function runOutage(product: ServerProduct): void {
  let kms: OpenBaoCluster;
  const isVault = product === "vault";
  const setup: MakeSetup = async (hold) => {
    kms = hold(await openBaoForTest({ product, nodes: 1, tls: false, namePrefix: "kms", clusterName: "kms" }));
    const seal = { type: "transit", from: kms, ...(isVault ? {} : { checkEvery: "2s" }) } as const;
    return { cluster: { nodes: isVault ? 3 : 1, seal } };
  };
  const testCase: AlertTestCase = {
    alert: "VaultKmsUnavailable",
    how: isVault
      ? "The transit server that unseals the cluster is killed, and the leader steps down so that the next one checks"
      : "The transit server that unseals the cluster is killed; the leader checks it every 2 s",
    provoke: async ({ cluster }) => {
      await waitUntilSettled(cluster);
      for (const node of kms.nodes) await node.kill();
      if (isVault) await write(cluster, "sys/step-down");
      return async () => await Promise.all(kms.nodes.map(async (node) => await restart(node)));
    },
  };
  runTestCases(product, [testCase], setup);
}

for (const product of ["openbao", "vault"] as const)
  describeWith([product, "prometheus", "alertmanager"], `the alert of the KMS, on ${product}`, () => {
    runOutage(product);
  });

describeWith(["openbao", "moto", "prometheus", "alertmanager"], "alerts of the key that unseals", () => {
  let key: Awaited<ReturnType<typeof createMotoKey>>;
  const setup: MakeSetup = async (hold) => {
    const { endpoint } = hold(await startMoto());
    key = hold(await createMotoKey(endpoint, "alias/vault"));
    const { path } = hold(await temporaryDirectory());
    const names = ["accessKeyId", "secretAccessKey"] as const;
    for (const name of names) await writeFile(join(path, name), MOTO_KEYS[name], { mode: 0o600 });
    const keys = Object.fromEntries(names.map((name) => [name, { file: join(path, name) }]));
    const kmsKeys = [
      { name: "unseal", refresh: "5s", aws: { keyId: "alias/vault", region: REGION, endpoint, ...keys } },
    ];
    return { cluster: { nodes: 1 }, entry: () => ({ kmsKeys }) };
  };
  const testCases: readonly AlertTestCase[] = [
    {
      alert: "VaultKmsKeyDisabled",
      how: "The configured key is disabled in moto, a stand-in for AWS; the cluster is not sealed with it",
      provoke: async () => {
        await key.disable();
        return key.enable;
      },
    },
    {
      alert: "VaultKmsKeyPendingDeletion",
      how: "The configured key is scheduled for deletion in moto, a stand-in for AWS; the cluster is not sealed with it",
      provoke: async () => {
        await key.scheduleDeletion();
        return async () => await key.cancelDeletion().then(key.enable);
      },
    },
  ];
  runTestCases("openbao", testCases, setup);
});
