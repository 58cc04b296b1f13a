import { execFile } from "node:child_process";
import { cp, mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { COLLECTORS } from "../../../src/config/sections/exporter.ts";
import type { ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { createDrillRecords } from "../../../src/runs/store/drill-records.ts";
import { seeRun } from "../../support/slack-actions.ts";
import { serveProcess } from "../../support/program/serve-process.ts";
import { PASSED_DRILL } from "../../backup/fake-watch.ts";
import { requireBinary } from "../../support/binaries.ts";
import { startPrometheus } from "../../support/prometheus.ts";
import { impatient, PROBLEM_ALERTS, writeRules } from "../../support/rules.ts";
import { startDrill, type DrillOptions } from "../runbooks/drills/drill-fixture.ts";
import type { View } from "./grafana.ts";

const BOB = { id: "bob", name: "bob", role: "approver", groups: [] } as const;

const EVERY_COLLECTOR: DrillOptions = {
  entry: ({ directory, cluster }) => ({
    backups: [
      { name: "local", directory: join(directory, "backups"), refresh: "1s" },
      { name: "offsite", directory: join(directory, "offsite"), refresh: "1s" },
    ],
    nodes: cluster.nodes.map((node) => ({
      name: node.name,
      address: node.address,
      auditLog: { file: join(node.directory, "audit-file-a.log") },
    })),
  }),
  config: async ({ directory }) => {
    await mkdir(join(directory, "offsite"));
    return {
      auditLog: { callerLabels: true },
      exporter: { collectors: COLLECTORS, leaseWalk: { interval: "10s", requestsPerSecond: 20, maxLatency: 1000 } },
      schedule: [{ name: "yearly-look", runbook: "first-look", inputs: { cluster: "prod" }, when: "0 9 1 7 *" }],
    };
  },
};

export type WatchedCluster = Awaited<ReturnType<typeof watchCluster>>;

/** A real cluster of three, two replicas of sealwatch with every collector, and a Prometheus that scrapes both. */
export async function watchCluster(product: ServerProduct, scrapeSeconds: number, resources: AsyncDisposableStack) {
  const options = { product, nodes: 3, usageGaugePeriod: "3s" } as const;
  const { app, cluster, directory, configFile, env } = resources.use(await startDrill(options, EVERY_COLLECTOR));
  const local = join(directory, "backups");
  const offsite = join(directory, "offsite");

  const call = async (method: string, path: string, body?: unknown) =>
    await cluster.call(await cluster.activeNode(), method, path, body);
  const backUp = async (): Promise<void> => {
    const { address } = await cluster.activeNode();
    const name = `prod-${Date.now()}.snap`;
    await promisify(execFile)(requireBinary(product), ["operator", "raft", "snapshot", "save", join(local, name)], {
      env: { HOME: directory, VAULT_ADDR: address, VAULT_CACERT: cluster.caFile, VAULT_TOKEN: cluster.rootToken },
    });
    await cp(join(local, name), join(offsite, name));
  };
  await backUp();
  await call("POST", "sys/auth/approle", { type: "approle" });
  const role = { role_id: "shop", bind_secret_id: false, token_bound_cidrs: ["127.0.0.1/32"], token_ttl: "30m" };
  await call("POST", "auth/approle/role/shop", { ...role, token_policies: ["shop"] });
  await call("POST", "sys/mounts/kv", { type: "kv" });
  await call("POST", "sys/quotas/rate-limit/kv", { path: "kv/", rate: 1, interval: "2s" });

  const startRun = async (runbook: string, inputs: Readonly<Record<string, string>> = {}, drill = false) => {
    const origin = { surface: "cli" } as const;
    const result = await app.core.runs.start({
      runbook,
      inputs: { cluster: "prod", ...inputs },
      by: BOB,
      origin,
      drill,
    });
    if (!result.ok) throw new Error(result.why);
    return result.runId;
  };
  const waitForEnd = async (runId: string): Promise<void> => {
    await seeRun(app, runId, "ended", ({ run }) => run.status === "finished");
  };
  // Before the first scrape, because the drills are looked up only every five minutes.
  await waitForEnd(await startRun("sealed-node", { node: (await cluster.activeNode()).name }, true));
  await createDrillRecords(app.core.store.records).put("prod", "local", { ...PASSED_DRILL, startedAt: Date.now() });
  const second = resources.use(await serveProcess(configFile, env));
  const home = join(directory, "prometheus");
  await mkdir(home);
  const targets = [app, second].map(({ address }) => new URL(address).host);
  const prometheus = resources.use(
    await startPrometheus({
      directory: home,
      scrape: [{ job: "sealwatch", targets, intervalMs: scrapeSeconds * 1000 }],
      rules: await writeRules(home, await impatient([...PROBLEM_ALERTS, "SealwatchCollectorFailing"])),
    }),
  );
  const until = async (query: string): Promise<void> => {
    await waitFor(query, async () => (await prometheus.query(query))[0], { everyMs: 250 });
  };
  await until("count(sealwatch_raft_margin == 1) == 2");
  const from = Math.floor(Date.now() / 1000);

  return {
    cluster,
    until,
    backUp,
    view: (): View => ({
      prometheus: prometheus.address,
      cluster: "prod",
      from,
      to: Date.now() / 1000,
      step: scrapeSeconds,
    }),
    /** Logs in and reads a secret, `times` times each. The rate limit soon refuses the reads. */
    work: async (times: number): Promise<void> => {
      const active = await cluster.activeNode();
      for (let each = 0; each < times; each++) {
        await cluster.call(active, "POST", "auth/approle/login", { role_id: "shop" }, "");
        await cluster.call(active, "GET", "kv/shop");
      }
    },
    finishRun: async (): Promise<void> => {
      // A counter shows a rise only if the time range has a sample from before it.
      const counter = 'sealwatch_runs_finished_total{runbook="first-look",result="resolved"}';
      await until(`count(timestamp(${counter}) > ${from + 2}) == 2`);
      await waitForEnd(await startRun("first-look"));
    },
    stepDown: async (): Promise<void> => {
      await call("PUT", "sys/step-down");
      await until("min(sealwatch_cluster_leader_changes_total) > 0");
    },
    /** Seals a standby, leaves its runbook waiting for the key shares, and takes a destination away. */
    causeIncident: async (): Promise<string> => {
      const active = await cluster.activeNode();
      const { name } = cluster.nodes.find((node) => node.name !== active.name) ?? active;
      await rm(offsite, { recursive: true });
      await cluster.node(name).seal();
      await startRun("sealed-node", { node: name });
      return name;
    },
    stopScraping: async (): Promise<void> => {
      await prometheus.scrape([{ job: "sealwatch", targets, path: "/gone", intervalMs: scrapeSeconds * 1000 }]);
      await until('absent({__name__=~"sealwatch_.+"})');
    },
  };
}
