/* One side of overview.ts: `node overview-side.ts ROOT STORE NOW CLUSTER…` prints the median CPU of a refresh, in ms. */
import { join } from "node:path";
import { WELL } from "../../slack/status-views.ts";
import { fakeCluster } from "../../web/cluster-fixture.ts";
import { median } from "./report.ts";

const REFRESHES = 15;

const [root = "", path = "", startedAt = "", ...names] = process.argv.slice(2);
const load = async (file: string) => await import(join(root, "src", file));
const [{ createIncidents }, { openSqliteStore }, { createWebRouter }, { startHttpServer }, { systemTimers }] =
  await Promise.all(
    [
      "incidents/read-incidents.ts",
      "runs/store/sqlite/open.ts",
      "web/router.ts",
      "web/server/server.ts",
      "app/system.ts",
    ].map(load),
  );

let now = Number(startedAt);
const clock = { now: () => now };
const store = openSqliteStore({ path });
const router = createWebRouter({
  runs: { list: async () => [], summaries: async () => [] },
  catalog: () => new Map(),
  clusters: () => names.map((name) => fakeCluster(name, ["vault-0", "vault-1", "vault-2"])),
  poll: async ({ name }) => ({ ...WELL, cluster: name }),
  incidents: createIncidents({ store, clusters: () => names, clock, timers: systemTimers }),
  clock,
});
const server = await startHttpServer({ listen: "127.0.0.1:0", routers: [router] });

const rounds: number[] = [];
for (let round = 0; round < REFRESHES; round++) {
  now += 15_000;
  for (const name of names) await store.records.put(`history-seen:${name}`, String(now));
  const before = process.cpuUsage();
  const page = await (await fetch(server.address)).text();
  const { user, system } = process.cpuUsage(before);
  if (!/vault-2 (?:is|was) sealed/u.test(page)) throw new Error("the overview lists no incident");
  rounds.push((user + system) / 1000);
}
process.stdout.write(String(median(rounds)));
await server.close();
store.close();
