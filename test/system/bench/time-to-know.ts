/*
 * From a fault on three real Vault nodes, with raft's default timing, to the page and to the card. One sealwatch is
 * scraped by a real Prometheus and Alertmanager with the shipped rules and examples. Another has only Slack.
 */
import { cp, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { ALERTS_OF_A_SEAL } from "../../../src/diagnosis/evaluation/intentional-seal.ts";
import { startSurroundings } from "../acceptance/night-fixture.ts";
import { serveProcess } from "../../support/program/serve-process.ts";
import { ALERTS } from "../alerts/read-alerts.ts";
import { requireBinary } from "../../support/binaries.ts";
import { startLoopbackServer } from "../../support/loopback-server.ts";
import { waitUntilSettled } from "../../support/settled.ts";
import { startShippedAlertmanager } from "../outages/shipped-alertmanager.ts";
import { buildProgram } from "./built.ts";
import { reportLimit } from "./report.ts";

const PATIENCE = { timeoutMs: 180_000, everyMs: 100 };
const BUILT = { program: "dist/sealwatch.cjs" };

await buildProgram();
await using around = await startSurroundings({ product: "vault", nodes: 3 });
const { cluster, slack, directory, env } = around;
await using _alone = await serveProcess(await around.configure({ alertmanager: undefined }), env, BUILT);
const exporter = { slack: undefined, "store.path": join(directory, "scraped.db") };
await using scraped = await serveProcess(await around.configure(exporter), env, BUILT);
await using alertmanager = await startShippedAlertmanager(directory, { ...scraped, token: env["WEBHOOK"] ?? "" }, 1);
await using prometheus = await startExamplePrometheus();

const leader = await cluster.activeNode();
await leader.kill();
const lost = await secondsUntil(() => hasCard("Firing: VaultQuorumAtRisk"));
await leader.start();
await leader.unseal();
await waitUntilSettled(cluster);
await secondsUntil(() => hasCard("Resolved: VaultQuorumAtRisk"));
const pages = alertmanager.paged().filter(({ labels }) => ALERTS_OF_A_SEAL.has(labels["alertname"]));
const needless = pages.length + Number(hasCard("VaultNoActiveNode"));

// Just after a scrape is the worst moment.
const before = await lastScrape();
await waitFor("a scrape", async () => (await lastScrape()) !== before || undefined, PATIENCE);
const [page, card, node] = await Promise.all([
  secondsUntil(() => alertmanager.paged().some(({ labels }) => labels["alertname"] === "VaultClusterSealed")),
  secondsUntil(() => hasCard("Firing: VaultClusterSealed")),
  secondsUntil(() => hasCard("Firing: VaultNodeSealed")),
  ...cluster.nodes.map(async (each) => await each.seal()),
]);
process.stderr.write(
  `cards, in s: sealed cluster ${card}, sealed node ${node}, quorum after a killed leader ${lost}\n`,
);
reportLimit("fault to page, cluster sealed", page, 45, "s");
reportLimit("fault to Slack card, without Prometheus", Math.max(card, node, lost), 30, "s");
reportLimit("pages and outage cards for an election and a restart", needless, 0, "");

function hasCard(phrase: string): boolean {
  return slack.messages().some(({ text }) => text.includes(phrase));
}

async function secondsUntil(isThere: () => boolean): Promise<number> {
  const start = performance.now();
  await waitFor(String(isThere), async () => isThere() || undefined, PATIENCE);
  return Math.round((performance.now() - start) / 100) / 10;
}

async function lastScrape(): Promise<string | undefined> {
  return /"lastScrape":"[^"]+"/u.exec(await (await fetch(`${prometheus.address}/api/v1/targets`)).text())?.[0];
}

/** Only the addresses differ from the example. */
async function startExamplePrometheus(): Promise<AsyncDisposable & { readonly address: string }> {
  const home = join(directory, "prometheus");
  const file = join(home, "prometheus.example.yaml");
  await cp(ALERTS, home, { recursive: true });
  const text = (await readFile(file, "utf8"))
    .replace(/targets: \["sealwatch.*/u, `targets: ["${new URL(scraped.address).host}"]`)
    .replace(/targets: \["alertmanager.*/u, `targets: ["${new URL(alertmanager.address).host}"]`);
  await writeFile(file, text);
  const server = await startLoopbackServer({
    name: "prometheus",
    command: requireBinary("prometheus"),
    directory: home,
    readyPath: "/-/ready",
    args: (port) => [
      `--config.file=${file}`,
      `--storage.tsdb.path=${home}/data`,
      `--web.listen-address=127.0.0.1:${port}`,
    ],
  });
  return { address: server.address, [Symbol.asyncDispose]: async () => await server.process.kill() };
}
