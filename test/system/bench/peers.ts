/*
 * sealwatch beside what people use without it: blackbox_exporter, which probes each node for its health, and a
 * Prometheus that scrapes each node itself. Both learn less than sealwatch does, so there is no target. A bare Bolt app
 * is the floor of slack-ack.ts.
 */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { findBinary, TOOLS } from "../../support/binaries.ts";
import { startLoopbackServer } from "../../support/loopback-server.ts";
import { startPrometheus } from "../../support/prometheus.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { readPage, rssMbOf, serveWith, startServer, timed } from "./processes.ts";
import { median, reportRow } from "./report.ts";

const ROUNDS = 300;
const SCRAPES = 30;

await using directory = await temporaryDirectory();
using nodes = await startServer("exporter-server.ts", 50_000);
const addresses = JSON.parse(nodes.said) as readonly string[];

async function besideBlackbox(command: string): Promise<void> {
  const config = join(directory.path, "blackbox.yaml");
  await writeFile(config, "modules: { vault: { prober: http, http: { valid_status_codes: [200, 429] } } }");
  const args = (port: number) => [`--config.file=${config}`, `--web.listen-address=127.0.0.1:${port}`];
  const blackbox = await startLoopbackServer({ name: "blackbox", command, args, directory: directory.path });
  await using _ = { [Symbol.asyncDispose]: async () => await blackbox.process.kill() };
  await using program = await serveWith([addresses], {
    exporter: { collectors: ["node", "leadership"], passthrough: { mode: "off" } },
  });
  const probe = async (address: string) =>
    await readPage(`${blackbox.address}/probe?module=vault&target=${address}/v1/sys/health`, /^probe_success 1$/mu);
  const [floor, ours]: [number[], number[]] = [[], []];
  for (let round = 0; round < ROUNDS; round++) {
    floor.push(await timed(async () => await Promise.all(addresses.map(probe))));
    ours.push(await timed(async () => await readPage(`${program.address}/metrics`, /^sealwatch_node_sealed\{.* 0$/mu)));
  }
  const what = "state of 5 nodes, beside 5 probes of blackbox_exporter";
  reportRow({ what: `${what}: p50`, unit: "ms", ours: median(ours), floor: median(floor) });
  reportRow({ what: `${what}: RSS`, unit: "MB", ours: await rssMbOf(program), floor: await rssMbOf(blackbox.process) });
}

async function besidePrometheus(): Promise<void> {
  await using program = await serveWith([addresses], { exporter: { passthrough: { mode: "all" } } });
  const direct = { job: "nodes", targets: addresses.map((address) => new URL(address).host), path: "/v1/sys/metrics" };
  const scrape = [direct, { job: "sealwatch", targets: [new URL(program.address).host] }];
  await using prometheus = await startPrometheus({ directory: directory.path, scrape, rules: [] });
  const valueOf = async (query: string): Promise<number> => (await prometheus.query(query))[0]?.value ?? Number.NaN;
  const isEnough = async () => (await valueOf("min(sum_over_time(up[5m]))")) >= SCRAPES || undefined;
  await waitFor(`${SCRAPES} scrapes of each target`, isEnough, { timeoutMs: 120_000, everyMs: 1000 });
  const msOf = async (job: string): Promise<number> =>
    1000 * (await valueOf(`sum(quantile_over_time(0.5, scrape_duration_seconds{job="${job}"}[5m]))`));
  const what = "Prometheus' scrape of sealwatch, beside the sum of its scrapes of 5 nodes: p50";
  reportRow({ what, unit: "ms", ours: await msOf("sealwatch"), floor: await msOf("nodes") });
}

const blackbox = findBinary("blackbox");
if (blackbox === undefined) process.stdout.write(`left out, for want of blackbox_exporter: ${TOOLS.blackbox.get}\n`);
else await besideBlackbox(blackbox);
await besidePrometheus();
