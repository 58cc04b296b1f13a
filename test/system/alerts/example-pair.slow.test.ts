import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import express from "express";
import { parse } from "yaml";
import { createAlertmanagerRouter } from "../../../src/alerting/webhook.ts";
import { systemClock } from "../../../src/app/system.ts";
import { findFreePorts } from "../../../src/demo/openbao/free-ports.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { Secret } from "../../../src/lib/secret.ts";
import { createMemoryStore } from "../../../src/runs/store/sqlite/open.ts";
import { startHttpServer } from "../../../src/web/server/server.ts";
import { postAlerts, startAlertmanagerWith, type RunningAlertmanager } from "../../support/alertmanager.ts";
import { requireBinary } from "../../support/binaries.ts";
import { startLoopbackServer } from "../../support/loopback-server.ts";
import { portsOfWorker } from "../../support/ports.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { ALERTS } from "./read-alerts.ts";

const KEY = "a-key-for-every-receiver";

/** Alerts that fire at once: a page that names two nodes, a ticket, a note, and a page about sealwatch itself. */
const RULES = [
  [
    "VaultNodeSealed",
    "vault-1 is sealed.",
    { severity: "critical", runbook: "sealed-node", vault_cluster: "prod", vault_node: "vault-1" },
  ],
  [
    "VaultNodeSealed",
    "vault-2 is sealed.",
    { severity: "critical", runbook: "sealed-node", vault_cluster: "prod", vault_node: "vault-2" },
  ],
  ["VaultBackupShrunk", "The backup has shrunk.", { severity: "warning", runbook: "diagnose", vault_cluster: "prod" }],
  ["SealwatchDrillOverdue", "A drill is overdue.", { severity: "info" }],
  ["SealwatchDown", "sealwatch is down.", { severity: "critical" }],
] as const;

const LINK = "https://sealwatch.example.org/";

/** The real webhook, a stand-in for PagerDuty that notes what it is sent, and the metric that `RULES` wait for. */
async function startReceivers() {
  const { alerts } = createMemoryStore();
  const sent: Record<"pages" | "others", unknown[]> = { pages: [], others: [] };
  const others = express.Router().use(express.json());
  others.post("/pagerduty", ({ body }, response) => {
    const { payload } = body as { payload: { severity: string } };
    response.json(sent[payload.severity === "critical" ? "pages" : "others"].push(body));
  });
  let gaugeValue = 0;
  others.get("/metrics", (_request, response) => void response.type("text/plain").send(`trouble ${gaugeValue}\n`));
  const webhook = createAlertmanagerRouter({
    token: () => new Secret(KEY),
    store: alerts,
    clock: systemClock,
    onGroup: () => {},
  });
  const { address, close } = await startHttpServer({ listen: "127.0.0.1:0", routers: [webhook, others] });
  return { address, alerts, sent, fire: () => void (gaugeValue = 1), [Symbol.asyncDispose]: close };
}

/** The example with shorter times, and with every address on loopback. */
async function alertmanagerConfig(directory: string, receivers: string): Promise<object> {
  await writeFile(join(directory, "key"), KEY);
  const text = (await readFile(`${ALERTS}alertmanager.example.yaml`, "utf8"))
    .replaceAll(/\/etc\/alertmanager\/secrets\/\S+/gu, join(directory, "key"))
    .replace("http://sealwatch.example.org:9410", receivers)
    // Alertmanager does not wait for the rest of a group if the first alert is already older than group_wait when it
    // arrives.
    .replaceAll(/group_wait: \w+/gu, "group_wait: 6s");
  const global = { pagerduty_url: `${receivers}/pagerduty` };
  return { ...(parse(text) as object), global };
}

async function startPair(resources: AsyncDisposableStack, directory: string, config: object) {
  const peers = (await findFreePorts(2, portsOfWorker())).map((port) => `127.0.0.1:${port}`);
  const pair: RunningAlertmanager[] = [];
  for (const [index, own] of peers.entries()) {
    const home = join(directory, `alertmanager-${index}`);
    await mkdir(home);
    const flags = [`listen-address=${own}`, `advertise-address=${own}`, ...peers.map((peer) => `peer=${peer}`)];
    const gossip = [...flags, "gossip-interval=20ms", "peer-timeout=4s"].map((flag) => `--cluster.${flag}`);
    pair.push(resources.use(await startAlertmanagerWith(home, config, gossip)));
  }
  for (const { address } of pair) await waitForMetric(address, "alertmanager_cluster_members", 2);
  return pair;
}

async function waitForMetric(address: string, name: string, atLeast: number): Promise<void> {
  await waitFor(`${name} of ${atLeast}`, async () => {
    const page = await (await fetch(`${address}/metrics`)).text();
    return Number(new RegExp(`^${name} (.+)$`, "mu").exec(page)?.[1]) >= atLeast || undefined;
  });
}

/** The example with `RULES` beside it, scraping `target` in place of sealwatch. */
async function startReplica(directory: string, pair: readonly RunningAlertmanager[], replica: string, target: string) {
  const home = join(directory, replica);
  await mkdir(home);
  const rules = RULES.map(([alert, summary, labels]) => ({
    alert,
    // A scrape that times out must not resolve the alert.
    expr: "max(max_over_time(trouble[1h])) == 1",
    labels,
    annotations: { summary, description: "It is a test.", runbook_url: "{{ $externalLabels.sealwatch_url }}/" },
  }));
  await writeFile(join(home, "test.rules.yaml"), JSON.stringify({ groups: [{ name: "test", rules }] }));
  const text = (await readFile(`${ALERTS}prometheus.example.yaml`, "utf8"))
    .replace("replica: prometheus-0", `replica: ${replica}`)
    .replaceAll(/(scrape_interval|scrape_timeout|evaluation_interval): \w+/gu, "$1: 1s")
    .replace(/targets: \["sealwatch.*/u, `targets: ["${new URL(target).host}"]`)
    .replace(
      /targets: \["alertmanager.*/u,
      `targets: ${JSON.stringify(pair.map(({ address }) => new URL(address).host))}`,
    );
  await writeFile(join(home, "prometheus.yaml"), text);
  const server = await startLoopbackServer({
    name: "prometheus",
    command: requireBinary("prometheus"),
    directory: home,
    readyPath: "/-/ready",
    args: (port) => [
      `--config.file=${join(home, "prometheus.yaml")}`,
      `--storage.tsdb.path=${join(home, "data")}`,
      `--web.listen-address=127.0.0.1:${port}`,
      "--rules.alert.resend-delay=1s",
    ],
  });
  return { address: server.address, [Symbol.asyncDispose]: async () => await server.process.kill() };
}

describeWith(
  ["prometheus", "alertmanager"],
  "a pair of Prometheus and a pair of Alertmanagers with the examples",
  () => {
    const resources = new AsyncDisposableStack();
    let receivers: Awaited<ReturnType<typeof startReceivers>>;
    let pair: readonly RunningAlertmanager[];

    beforeAll(async () => {
      const { path } = resources.use(await temporaryDirectory());
      receivers = resources.use(await startReceivers());
      pair = await startPair(resources, path, await alertmanagerConfig(path, receivers.address));
      const replicas = [
        resources.use(await startReplica(path, pair, "a", receivers.address)),
        resources.use(await startReplica(path, pair, "b", receivers.address)),
      ];
      // Prometheus takes five seconds to find its Alertmanagers. An alert that began earlier would use up group_wait.
      for (const { address } of replicas)
        await waitForMetric(address, "prometheus_notifications_alertmanagers_discovered", pair.length);
      receivers.fire();
      for (const replica of replicas)
        for (const { address } of pair)
          await waitForMetric(
            replica.address,
            `prometheus_notifications_sent_total.alertmanager="${address}/.*`,
            RULES.length,
          );
      // Before it sends a group, an Alertmanager checks whether its peer has sent it. Four groups and two cards make
      // six checks.
      for (const { address } of pair) await waitForMetric(address, "alertmanager_nflog_queries_total", 6);
    });

    afterAll(async () => await resources.disposeAsync());

    it("hold each alert once in both Alertmanagers", async () => {
      for (const { alerts } of pair) expect(await alerts()).toHaveLength(RULES.length);
    });

    it("page once for each critical group, with every node's sentence and the link", () => {
      const page = (summary: RegExp) =>
        expect.objectContaining({
          routing_key: KEY,
          payload: expect.objectContaining({ summary: expect.stringMatching(summary), severity: "critical" }),
          links: [{ href: LINK, text: "Runbook" }],
        });

      expect(receivers.sent.pages).toHaveLength(2);
      expect(receivers.sent.pages).toEqual(
        expect.arrayContaining([page(/^vault-1 is sealed. vault-2 is sealed. $/u), page(/^sealwatch is down. $/u)]),
      );
    });

    it("make one ticket of a warning, and one note of an info", () => {
      const event = (severity: string, summary: string) =>
        expect.objectContaining({
          payload: expect.objectContaining({ severity, summary }),
          links: [{ href: LINK, text: "Runbook" }],
        });

      expect(receivers.sent.others).toHaveLength(2);
      expect(receivers.sent.others).toEqual(
        expect.arrayContaining([event("warning", "The backup has shrunk. "), event("info", "A drill is overdue. ")]),
      );
    });

    it("send sealwatch the alerts that have a runbook, and none about itself", async () => {
      const groups = await receivers.alerts.list();

      expect(groups.map(({ alerts }) => `${alerts.length} ${alerts[0]?.labels["alertname"]}`).toSorted()).toEqual([
        "1 VaultBackupShrunk",
        "2 VaultNodeSealed",
      ]);
    });

    it("still page and make a card when one Alertmanager is gone", async () => {
      const [gone, left] = pair;
      await gone?.stop();

      const labels = {
        alertname: "VaultClusterSealed",
        severity: "critical",
        runbook: "no-leader",
        vault_cluster: "prod",
      };
      await postAlerts(left?.address ?? "", [{ labels, annotations: { summary: "prod is sealed." } }]);

      await waitFor("the third card", async () => (await receivers.alerts.list())[2]);
      expect(await waitFor("the third page", async () => receivers.sent.pages[2])).toMatchObject({
        payload: { summary: "prod is sealed. " },
      });
    });
  },
);
