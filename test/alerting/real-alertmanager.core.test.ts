import { expect, it } from "@jest/globals";
import { createAlertmanagerRouter } from "../../src/alerting/webhook.ts";
import { createCleanup } from "../../src/app/app.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { Secret } from "../../src/lib/secret.ts";
import type { AlertGroup } from "../../src/runs/runner/ports.ts";
import { createMemoryStore } from "../../src/runs/store/sqlite/open.ts";
import { startHttpServer } from "../../src/web/server/server.ts";
import { openPublisherFixture } from "../slack/publish/publisher-fixture.ts";
import { textOf } from "../slack/fixture.ts";
import { postAlerts, startAlertmanager, type AlertmanagerOptions } from "../support/alertmanager.ts";
import { describeWith } from "../support/real.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";

const TOKEN = "a-token-for-the-webhook";

/** Returns the groups that the webhook reports, one at a time. */
function groups() {
  const held: AlertGroup[] = [];
  let wake = () => {};
  const next = async (): Promise<AlertGroup> => {
    for (;;) {
      const group = held.shift();
      if (group !== undefined) return group;
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    }
  };
  /** Alertmanager takes the alerts of one request one by one, and may send a group in between. */
  const nextWith = async (isWhole: (group: AlertGroup) => boolean): Promise<AlertGroup> => {
    const group = await next();
    return isWhole(group) ? group : await nextWith(isWhole);
  };
  const onGroup = (group: AlertGroup): void => {
    held.push(group);
    wake();
  };
  return { next, nextWith, onGroup };
}

describeWith(["alertmanager"], "the webhook of a real Alertmanager", () => {
  it("gives two alerts as one firing group, and as a resolved group when both have resolved", async () => {
    await using directory = await temporaryDirectory();
    const { alerts: store } = createMemoryStore();
    const { nextWith, onGroup } = groups();
    const router = createAlertmanagerRouter({
      token: () => new Secret(TOKEN),
      store,
      clock: { now: () => Date.now() },
      onGroup,
    });
    const server = await startHttpServer({ listen: "127.0.0.1:0", routers: [router] });
    await using alertmanager = await startAlertmanager({
      directory: directory.path,
      webhookUrl: `${server.address}/alertmanager`,
      bearerToken: TOKEN,
      groupBy: ["alertname", "vault_cluster"],
    });

    const labels = (node: string) => ({ alertname: "VaultNodeSealed", vault_cluster: "prod", vault_node: node });
    const startsAt = new Date(Date.now() - 60_000).toISOString();
    const both = ["vault-1", "vault-2"].map((node) => ({
      labels: labels(node),
      annotations: { summary: "ü" },
      startsAt,
    }));
    await postAlerts(alertmanager.address, both);
    const firing = await nextWith(({ alerts }) => alerts.length === 2);
    expect(firing).toMatchObject({ status: "firing", startsAt: Date.parse(startsAt) });
    expect(new Set(firing.alerts.map((one) => one.labels["vault_node"]))).toEqual(new Set(["vault-1", "vault-2"]));
    expect(firing.alerts.map((one) => one.endsAt)).toEqual([undefined, undefined]);
    expect(firing.alerts[0]?.annotations).toEqual({ summary: "ü" });

    const endsAt = new Date(Date.now() - 1000).toISOString();
    await postAlerts(
      alertmanager.address,
      both.map((one) => ({ ...one, endsAt })),
    );
    const resolved = await nextWith(({ status }) => status === "resolved");
    expect(resolved).toMatchObject({ key: firing.key, status: "resolved" });
    expect(resolved.alerts.map((one) => one.endsAt)).toEqual([Date.parse(endsAt), Date.parse(endsAt)]);
    expect(await store.list()).toEqual([resolved]);
    await server.close();
  });

  it("gets a group again that it refused with 401, and then with 503", async () => {
    await using directory = await temporaryDirectory();
    const { next, onGroup } = groups();
    let tries = 0;
    const token = (): Secret => {
      tries += 1;
      if (tries === 2) throw new Error("the file is being replaced");
      return new Secret(tries === 1 ? "the-old-token" : TOKEN);
    };
    const router = createAlertmanagerRouter({ token, store: createMemoryStore().alerts, clock: Date, onGroup });
    const server = await startHttpServer({ listen: "127.0.0.1:0", routers: [router] });
    const webhook = { webhookUrl: `${server.address}/alertmanager`, bearerToken: TOKEN, resolveTimeout: "5m" };
    await using alertmanager = await startAlertmanager({ directory: directory.path, ...webhook, groupBy: [] });

    await postAlerts(alertmanager.address, [sealed("vault-1")]);

    expect([(await next()).status, tries]).toEqual(["firing", 3]);
    await server.close();
  });
});

/** A real Alertmanager that repeats every second, the webhook, and the cards that Slack shows. */
async function openChain(change: Partial<AlertmanagerOptions> = {}) {
  const cleanup = createCleanup();
  const directory = await temporaryDirectory();
  cleanup.add(async () => await directory[Symbol.asyncDispose]());
  const press = await openPublisherFixture();
  cleanup.add(async () => await press[Symbol.asyncDispose]());
  const clock = { now: () => Date.now() };
  const router = createAlertmanagerRouter({
    token: () => new Secret(TOKEN),
    store: press.alerts,
    clock,
    onGroup: () => {},
  });
  const server = await startHttpServer({ listen: "127.0.0.1:0", routers: [router] });
  cleanup.add(server.close);
  const { address, alerts, stop } = await startAlertmanager({
    directory: directory.path,
    webhookUrl: `${server.address}/alertmanager`,
    bearerToken: TOKEN,
    groupBy: ["alertname", "vault_cluster"],
    repeatInterval: "1s",
    resolveTimeout: "5m",
    ...change,
  });
  cleanup.add(stop);
  const cards = () => press.slack.messages().filter(({ threadTs }) => threadTs === undefined);
  const see = async (text: string) =>
    await waitFor(`a card with "${text}"`, async () => cards().find((card) => textOf(card).includes(text)));
  return { address, alerts, cards, see, [Symbol.asyncDispose]: cleanup.run };
}

const now = (): string => new Date().toISOString();

function sealed(node: string, startsAt = now()) {
  return { labels: { alertname: "VaultNodeSealed", vault_cluster: "prod", vault_node: node }, startsAt };
}

/** Silences the cluster, and returns the function that expires the silence. */
async function silence(alertmanager: string): Promise<() => Promise<unknown>> {
  const body = JSON.stringify({
    matchers: [{ name: "vault_cluster", value: "prod", isRegex: false }],
    startsAt: now(),
    endsAt: new Date(Date.now() + 3_600_000).toISOString(),
    createdBy: "alice",
    comment: "repair",
  });
  const headers = { "content-type": "application/json" };
  const response = await fetch(`${alertmanager}/api/v2/silences`, { method: "POST", headers, body });
  const { silenceID } = (await response.json()) as { silenceID: string };
  return async () => await fetch(`${alertmanager}/api/v2/silence/${silenceID}`, { method: "DELETE" });
}

describeWith(["alertmanager"], "the cards of a real Alertmanager's alerts", () => {
  it("are one through a restart of Prometheus and a second node, and two when the outage ends under a silence and comes back", async () => {
    await using chain = await openChain();
    const first = sealed("vault-1");
    await postAlerts(chain.address, [first]);
    await chain.see("Firing");

    // A Prometheus that was restarted sends the same alert with a new start.
    const both = [sealed("vault-1"), sealed("vault-2")];
    await postAlerts(chain.address, both);
    await chain.see("2 firing");
    expect(chain.cards()).toHaveLength(1);

    const unsilence = await silence(chain.address);
    await postAlerts(
      chain.address,
      both.map((alert) => ({ ...alert, endsAt: now() })),
    );
    await waitFor("the end of both alerts", async () => ((await chain.alerts()).length === 0 ? true : undefined));
    await postAlerts(chain.address, [sealed("vault-1"), sealed("vault-2")]);
    await unsilence();

    await chain.see("No longer reported");
    await chain.see("Firing");
    expect(chain.cards().map(({ text }) => text.split(":")[0])).toEqual(["No longer reported", "Firing"]);
  });

  it("count what max_alerts cut off, and are not resolved while one of those fires", async () => {
    await using chain = await openChain({ maxAlerts: 1, repeatInterval: "1h" });
    const [listed, ...cutOff] = ["vault-0", "vault-1", "vault-2"].map((node) => sealed(node));
    await postAlerts(chain.address, [{ ...listed }, ...cutOff]);
    expect((await chain.see("2 more alerts are not shown")).text).toMatch(/^Firing/u);

    await postAlerts(chain.address, [{ ...listed, endsAt: now() }]);
    expect(textOf(await chain.see("May still fire"))).toContain("2 more alerts are not shown");
  });
});
