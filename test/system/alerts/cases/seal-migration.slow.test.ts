import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { prepareSeal } from "../../../support/seals.ts";
import { openBaoForTest } from "../../../support/openbao.ts";
import { describeWith } from "../../../support/real.ts";
import { waitUntilSettled } from "../../../support/settled.ts";
import { write } from "../../outages/operator.ts";
import { standbysOf } from "../../runbooks/drills/inspect.ts";
import { restartWith } from "../../runbooks/drills/seal-migration-steps.ts";
import { runTestCases } from "./run-test-cases.ts";
import type { AlertTestCase } from "./test-case.ts";

describeWith(["vault", "prometheus", "alertmanager"], "alerts of a seal migration, on Vault", () => {
  let kms: OpenBaoCluster;
  const stanzaFor = async (cluster: OpenBaoCluster, node: OpenBaoNode): Promise<string> =>
    await prepareSeal({ type: "transit", from: kms }, node.directory, cluster.name);
  const prepare = async (cluster: OpenBaoCluster, node: OpenBaoNode, stanza: string): Promise<void> => {
    await restartWith(node, stanza);
    for (const key of cluster.unsealKeys) await cluster.call(node, "PUT", "sys/unseal", { key, migrate: true }, "");
    await waitUntilSettled(cluster);
  };

  const testCases: readonly AlertTestCase[] = [
    {
      alert: "VaultSealMigrationUnfinished",
      how: "One standby is prepared for auto-unseal, and the other nodes are forgotten",
      inputs: { to: "auto-unseal" },
      for: "10m",
      provoke: async ({ cluster }) => {
        const [standby] = await standbysOf(cluster);
        await prepare(cluster, standby, await stanzaFor(cluster, standby));
        return async () => {
          await restartWith(standby, "");
          await standby.unseal();
        };
      },
    },
    {
      alert: "VaultSealOutdated",
      how: "The seal is migrated to auto-unseal, and the former leader keeps its configuration",
      provoke: async ({ cluster }) => {
        const leader = await cluster.activeNode();
        const stanza = await stanzaFor(cluster, leader);
        for (const standby of await standbysOf(cluster)) await prepare(cluster, standby, stanza);
        await write(cluster, "sys/step-down", {});
        return async () => await restartWith(leader, stanza);
      },
    },
  ];

  runTestCases("vault", testCases, async (hold) => {
    kms = hold(await openBaoForTest({ product: "vault", nodes: 1, tls: false, namePrefix: "kms", clusterName: "kms" }));
    return {};
  });
});
