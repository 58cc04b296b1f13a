import { describe, expect, it } from "@jest/globals";
import { clusterProblems } from "../../src/actions/checks/cluster-problems.ts";
import { startReadyApp } from "../../src/app/app.ts";
import { openClusters } from "../../src/app/clusters.ts";
import { createPollCluster } from "../../src/app/diagnose.ts";
import { systemClock as clock, systemTimers as timers } from "../../src/app/system.ts";
import type { ReportRow } from "../../src/cli/subcommands/doctor.ts";
import type { StatusReport } from "../../src/diagnosis/reports/status-report.ts";
import { createDiagnosis } from "../../src/diagnosis/diagnosis.ts";
import { silentLogger as logger } from "../../src/lib/logger.ts";
import type { SimulatedCluster } from "../../src/sandbox/vault/simulated-cluster.ts";
import { createSlackInsight } from "../../src/slack/read-insight.ts";
import type { VaultCluster } from "../../src/vault/cluster.ts";
import { loadSettings } from "../app/load-settings.ts";
import { call } from "../cli/captured-io.ts";
import { startClusterFiles } from "../cli/cluster-files.ts";
import { fakeBot, type } from "../slack/fake-bot.ts";

const INCIDENTS: readonly { readonly name: string; readonly make: (cluster: SimulatedCluster) => unknown }[] = [
  { name: "a sealed node", make: (cluster) => cluster.seal("vault-2") },
  { name: "a node whose process does not run", make: async (cluster) => await cluster.stop("vault-2") },
  { name: "a node that does not answer", make: (cluster) => cluster.freeze("vault-2") },
  {
    name: "a majority that is sealed",
    make: (cluster) => {
      for (const name of ["vault-1", "vault-2"]) cluster.seal(name);
    },
  },
];

describe("all interfaces use the same wording", () => {
  it.each(INCIDENTS)("about $name, wherever it is reported", async ({ make }) => {
    await using files = await startClusterFiles({ listen: "127.0.0.1:0" });
    await make(files.cluster);
    const says = await saidByStatus(files.config);
    expect(says.length).toBeGreaterThan(0);
    const texts = {
      doctor: await saidByDoctor(files.config),
      web: await saidByWeb(files.config),
      ...(await withCluster(files.config, async (cluster) => ({
        slack: await saidBySlack(cluster),
        check: await saidByCheck(cluster),
      }))),
    };
    for (const [surface, text] of Object.entries(texts))
      expect({ place: surface, missing: says.filter((sentence) => !text.includes(sentence)) }).toEqual({
        place: surface,
        missing: [],
      });
  });
});

async function saidByStatus(config: string): Promise<readonly string[]> {
  const { out } = await call(["status", "--json", "--config", config]);
  return (JSON.parse(out) as readonly StatusReport[]).flatMap(({ problems: found }) => found.map(({ says }) => says));
}

async function saidByDoctor(config: string): Promise<string> {
  const { out } = await call(["doctor", "--json", "--config", config]);
  return (JSON.parse(out) as readonly ReportRow[]).map(({ seen }) => seen).join("\n");
}

async function saidByWeb(config: string): Promise<string> {
  const loading = await loadSettings(config, {});
  if (!loading.ok) throw new Error("the configuration is not good");
  const app = await startReadyApp({ settings: loading.settings, env: {}, logger });
  const page = await (await fetch(app.address)).text();
  await app.stop();
  return page.replaceAll("&#39;", "'").replaceAll("&quot;", '"');
}

async function saidBySlack(cluster: VaultCluster): Promise<string> {
  const insight = createSlackInsight({
    clusters: [cluster],
    poll: createPollCluster(createDiagnosis(), clock),
    backups: [],
    collectors: [],
    isOn: () => false,
    runs: { summaries: async () => [] },
    catalog: () => new Map(),
    clock,
    timers,
    logger,
  });
  return await type(fakeBot({ clusters: [cluster], insight }), "status prod");
}

async function saidByCheck(cluster: VaultCluster): Promise<string> {
  const { signal } = new AbortController();
  const services = { diagnose: createPollCluster(createDiagnosis(), clock) };
  const { says } = await clusterProblems.read({ cluster, services, signal, clock }, {});
  return says as string;
}

async function withCluster<T>(config: string, work: (cluster: VaultCluster) => Promise<T>): Promise<T> {
  const loading = await loadSettings(config, {});
  if (!loading.ok) throw new Error("the configuration is not good");
  const identityMemory = { load: () => undefined, save: () => {} };
  const clusters = openClusters(loading.settings.config.clusters, { env: {}, identityMemory, logger });
  const [cluster] = clusters.all;
  if (cluster === undefined) throw new Error("no cluster is configured");
  const result = await work(cluster);
  await clusters.close();
  return result;
}
