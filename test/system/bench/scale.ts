/*
 * Time and memory for the largest installation that sealwatch is made for, with those for a small one as their floor. Time may grow as the
 * work does. So may memory, except where the input is a stream. `node scale.ts WORD` runs the lines that have this word.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { systemClock } from "../../../src/app/system.ts";
import { startSimulatedCluster } from "../../../src/sandbox/vault/simulated-cluster.ts";
import { auditLog } from "./audit-log-lines.ts";
import { startFakeS3 } from "./fake-s3.ts";
import { POD_SETTINGS } from "./pod-settings.ts";
import { measureSide, readPage, rssMbOf, serveWith, startServer, timed, TOKEN } from "./processes.ts";
import { median, reportRow, type Measured } from "./report.ts";

/** The ratio that is tolerated for uncollected garbage where memory should not grow at all. */
const FLAT = 2;

type Scale = {
  readonly what: string;
  readonly sizes: readonly [small: number, large: number];
  readonly isStream?: true;
  readonly measure: (size: number) => Promise<Measured>;
};

const SCALES: readonly Scale[] = [
  { what: "nodes in a scrape", sizes: [1, 50], measure: async (nodes) => await scrapeSimulated(1, nodes) },
  { what: "clusters in a scrape", sizes: [1, 50], measure: async (clusters) => await scrapeSimulated(clusters, 3) },
  { what: "MB of Vault's own metrics in a scrape", sizes: [1, 50], isStream: true, measure: scrapeNative },
  { what: "leases in a walk", sizes: [1000, 500_000], isStream: true, measure: walkLeases },
  {
    what: "runs started and open",
    sizes: [1, 1000],
    measure: async (runs) => await measureSide("scale-runs-side.ts", runs),
  },
  { what: "objects in a bucket", sizes: [1000, 100_000], isStream: true, measure: listBucket },
  { what: "MB of an audit log", sizes: [100, 10_000], isStream: true, measure: searchLog },
];

// The measured processes inherit these variables.
Object.assign(process.env, POD_SETTINGS);

for (const { what, sizes, isStream, measure } of SCALES.filter((scale) => scale.what.includes(process.argv[2] ?? ""))) {
  const [small, large] = sizes;
  const [floor, ours] = [await measure(small), await measure(large)];
  const name = `${what}: ${large} against ${small}`;
  reportRow({
    what: name,
    unit: "ms",
    ours: median(ours.rounds),
    floor: median(floor.rounds),
    target: { atMost: large / small },
  });
  const atMost = isStream ? FLAT : large / small;
  reportRow({ what: `${name}, RSS`, unit: "MB", ours: ours.rssMb, floor: floor.rssMb, target: { atMost } });
}

async function scrapeSimulated(count: number, nodes: number): Promise<Measured> {
  await using stack = new AsyncDisposableStack();
  const clusters: string[][] = [];
  while (clusters.length < count) {
    const cluster = stack.use(
      await startSimulatedCluster({ clock: systemClock, nodes, clusterName: `c${clusters.length}` }),
    );
    cluster.policy(TOKEN, [{ path: "*", capabilities: ["read", "list", "sudo"] }]);
    clusters.push(cluster.nodes.map(({ address }) => address));
  }
  const last = `vault_cluster="c${count - 1}",vault_node="vault-${nodes - 1}"`;
  return await scrape(clusters, {}, new RegExp(`^sealwatch_node_sealed\\{${last}\\} 0$`, "mu"));
}

async function scrapeNative(megabytes: number): Promise<Measured> {
  using nodes = await startServer("exporter-server.ts", (megabytes * 1_000_000) / 5);
  const exporter = { passthrough: { mode: "all" }, timeout: "60s" };
  const lastFamily = /^vault_token_lookup\w*\{vault_cluster="c0",vault_node="vault-4"/mu;
  return await scrape([JSON.parse(nodes.said) as string[]], { exporter }, lastFamily);
}

async function scrape(clusters: readonly string[][], more: object, wanted: RegExp): Promise<Measured> {
  await using program = await serveWith(clusters, more);
  const rounds: number[] = [];
  while (rounds.length < 15) rounds.push(await timed(async () => await readPage(`${program.address}/metrics`, wanted)));
  // Drops the first rounds, which compile code and open connections.
  return { rounds: rounds.slice(5), rssMb: await rssMbOf(program) };
}

async function walkLeases(leases: number): Promise<Measured> {
  using node = await startServer("lease-walk-server.ts", leases, 200);
  return await measureSide("lease-walk-side.ts", "walk", `http://127.0.0.1:${node.said}`, leases);
}

async function listBucket(objects: number): Promise<Measured> {
  using server = await startFakeS3(objects);
  return await measureSide("backup-listing-side.ts", "s3", server.endpoint, objects);
}

/** The log goes through a pipe, since few disks have room for it. So the time is the search's processor time. */
async function searchLog(megabytes: number): Promise<Measured> {
  const side = join(import.meta.dirname, "audit-log-side.ts");
  const child = spawn(process.execPath, [side, "search", "-"], { stdio: ["pipe", "pipe", "inherit"] });
  const [said] = await Promise.all([
    text(child.stdout),
    pipeline(auditLog(megabytes * 1_000_000), child.stdin),
    once(child, "exit"),
  ]);
  const figure = (name: string): number => Number(new RegExp(`${name} (\\d+)`, "u").exec(said)?.[1]);
  return { rounds: [figure("cpu")], rssMb: figure("rss") };
}
