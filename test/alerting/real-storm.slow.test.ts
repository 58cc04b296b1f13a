import { expect, it } from "@jest/globals";
import { createAlertmanagerRouter } from "../../src/alerting/webhook.ts";
import { systemClock } from "../../src/app/system.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { Secret } from "../../src/lib/secret.ts";
import { startHttpServer } from "../../src/web/server/server.ts";
import { testServer } from "../runs/store/postgres/test-database.ts";
import { postAlerts, startAlertmanager } from "../support/alertmanager.ts";
import { describeWith } from "../support/real.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";

const TOKEN = "a-token-for-the-webhook";
const GROUPS = 500;

/** How many of an Alertmanager's notifications got a 200. It sends a group's resolution only after one did. */
async function countTaken(address: string): Promise<number> {
  const page = await (await fetch(`${address}/metrics`)).text();
  const read = (name: string): number =>
    Number(new RegExp(`^alertmanager_notification_${name}_total.integration="webhook". (.+)$`, "mu").exec(page)?.[1]);
  return read("requests") - read("requests_failed");
}

describeWith(["alertmanager", "postgresql"], "two Alertmanagers that do not hear each other, and two replicas", () => {
  const { open, emptyDatabase } = testServer();

  /** A replica with its own connections to the database, and an Alertmanager that sends to it. */
  async function startSide(resources: AsyncDisposableStack, database: string) {
    const store = await open({ database });
    resources.defer(async () => await store.close());
    const router = createAlertmanagerRouter({
      token: () => new Secret(TOKEN),
      store: store.alerts,
      clock: systemClock,
      onGroup: () => {},
    });
    const server = await startHttpServer({ listen: "127.0.0.1:0", routers: [router] });
    resources.defer(server.close);
    const { path: directory } = resources.use(await temporaryDirectory());
    const webhook = { webhookUrl: `${server.address}/alertmanager`, bearerToken: TOKEN };
    const options = { directory, ...webhook, groupBy: ["vault_cluster"], groupInterval: "3s", resolveTimeout: "1h" };
    return { store, address: resources.use(await startAlertmanager(options)).address };
  }

  it("make one incident of each of 500 groups that both send at once, and lose no start and no end", async () => {
    await using resources = new AsyncDisposableStack();
    const database = await emptyDatabase();
    const sides = [await startSide(resources, database), await startSide(resources, database)] as const;
    const [{ store }] = sides;
    const began = Date.now() - 120_000;
    const send = async (times: object, taken: number): Promise<void> => {
      const sending = sides.map(async (side, index) => {
        // Each side has a Prometheus of its own, which evaluates at another moment.
        const startsAt = new Date(began + index * 7000).toISOString();
        const alerts = Array.from({ length: GROUPS }, (_each, number) => ({
          labels: { alertname: "VaultNodeSealed", vault_cluster: `cluster-${number}` },
          startsAt,
          ...times,
        }));
        await postAlerts(side.address, alerts);
        await waitFor(`${taken} answers`, async () => (await countTaken(side.address)) === taken || undefined, {
          everyMs: 250,
        });
      });
      await Promise.all(sending);
    };

    await send({}, GROUPS);
    const firing = await store.alerts.firing();
    expect(firing).toHaveLength(GROUPS);
    expect(firing.filter(({ earlier }) => earlier !== undefined)).toEqual([]);
    // A subject of the outbox is one card.
    expect(await store.outbox.due(Date.now(), 2 * GROUPS)).toHaveLength(GROUPS);

    await send({ endsAt: new Date().toISOString() }, 2 * GROUPS);
    expect(await store.alerts.firing()).toEqual([]);
    expect(await store.alerts.list()).toHaveLength(GROUPS);
  });
});
