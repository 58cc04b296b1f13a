import { describe, expect, it } from "@jest/globals";
import type { ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import { standbysOf } from "../runbooks/drills/inspect.ts";
import { describeWith } from "../../support/real.ts";
import { waitUntilSettled } from "../../support/settled.ts";
import { write } from "../outages/operator.ts";
import { waitForSeries } from "../outages/surfaces.ts";
import { startIncidentFixture, type IncidentFixture } from "../outages/incident-fixture.ts";

const PATIENCE_MS = 200_000;
const TEST_MS = 900_000;

/** HashiCorp's Vault seals a node that was removed; OpenBao's goes on serving its old data. */
const WHILE_RUNNING = { vault: "VaultNodeRemoved", openbao: "VaultNodeServesOldSecrets" } as const;

/** Only the `for` of these alerts is shortened, so no page ends during the test by reaching its one-hour limit. */
const SHORTENED = [
  "VaultNodeNotMember",
  "VaultNodeSealed",
  "VaultNodeUnreachable",
  "VaultQuorumAtRisk",
  ...Object.values(WHILE_RUNNING),
];

async function startFixture(product: ServerProduct): Promise<IncidentFixture> {
  const alerts = Object.fromEntries(SHORTENED.map((alert) => [alert, { for: "5s" }]));
  return await startIncidentFixture({ product, nodes: 3, tls: false }, { alerts });
}

/** Waits until the node has this alert and no other. */
async function waitForOnly({ prometheus }: IncidentFixture, node: string, alert: string): Promise<void> {
  const others = `ALERTS{vault_node="${node}",alertname!="${alert}"}`;
  const query = `ALERTS{vault_node="${node}",alertname="${alert}",alertstate="firing"} unless on () ${others}`;
  await waitForSeries(prometheus, query);
}

function removals(product: ServerProduct): void {
  describe("that is removed from raft", () => {
    it(
      "has an alert while it runs, and only a ticket once it is switched off",
      async () => {
        await using fixture = await startFixture(product);
        const { cluster, prometheus } = fixture;
        await Promise.all([fixture.beginScrapes(), waitUntilSettled(cluster)]);
        const [node] = await standbysOf(cluster);

        await write(cluster, "sys/storage/raft/remove-peer", { server_id: node.name });
        const [alert] = await prometheus.waitForAlert(WHILE_RUNNING[product], "firing", PATIENCE_MS);
        await waitForOnly(fixture, node.name, WHILE_RUNNING[product]);
        await node.kill();

        expect(alert?.annotations["summary"]).toContain(`${node.name} was removed from prod`);
        await waitForOnly(fixture, node.name, "VaultNodeNotMember");
      },
      TEST_MS,
    );

    it(
      "stops paging as sealed, which it did not for being switched off",
      async () => {
        await using fixture = await startFixture(product);
        const { cluster, prometheus } = fixture;
        await Promise.all([fixture.beginScrapes(), waitUntilSettled(cluster)]);
        const [node] = await standbysOf(cluster);
        await node.seal();
        await prometheus.waitForAlert("VaultNodeSealed", "firing", PATIENCE_MS);

        await node.kill();
        await prometheus.waitForAlert("VaultNodeUnreachable", "firing", PATIENCE_MS);
        const held = await prometheus.query('ALERTS{alertname="VaultNodeSealed",alertstate="firing"}');
        await write(cluster, "sys/storage/raft/remove-peer", { server_id: node.name });

        expect(held).toHaveLength(1);
        await waitForOnly(fixture, node.name, "VaultNodeNotMember");
      },
      TEST_MS,
    );
  });
}

describeWith(["vault", "prometheus", "alertmanager"], "a node of HashiCorp Vault", () => removals("vault"));
describeWith(["openbao", "prometheus", "alertmanager"], "a node of OpenBao", () => removals("openbao"));
