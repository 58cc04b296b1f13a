import { randomUUID } from "node:crypto";
import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { stringify } from "yaml";
import { policyFor } from "../actions/policy.ts";
import { actions, checks } from "../actions/registry.ts";
import { createCleanup, startReadyApp, type ReadyApp } from "../app/app.ts";
import { declarations } from "../app/core.ts";
import { loadWithShipped } from "../app/load-settings.ts";
import { systemClock, systemIds } from "../app/system.ts";
import { loadConfig } from "../config/load.ts";
import { createCollectors } from "../exporter/registry.ts";
import { formatFinding } from "../lib/finding.ts";
import type { Logger } from "../lib/logger.ts";
import { builtinRunbooks } from "../runbook/catalog/layout.ts";
import { mergePolicy, type PolicyRule } from "../vocabulary/vault-policy.ts";
import { snapshotArchive } from "../sandbox/vault/routes/raft.ts";
import { startAlerting } from "./alerting.ts";
import { CLUSTER, SECOND_CLUSTER, startDemoOpenBao, startDemoSimulation, type DemoCluster } from "./demo-cluster.ts";
import { createDemoDirectory } from "./demo-directory.ts";
import { createFaults } from "./faults.ts";
import { PERSON_HEADER, startPageServer, WEB_PATH } from "./page-server.ts";
import { readPageState } from "./page-state.ts";
import { startSecondCluster, type SecondCluster } from "./second-cluster.ts";
import { startDemoSlack, type DemoSlack } from "./slack/stand-in.ts";

export const PEOPLE = { alice: "U0ALICE", bob: "U0BOB", carol: "U0CAROL", dave: "U0DAVE" } as const;

/** Everything that the demo runs. It all listens on loopback. */
export type DemoEnvironment = AsyncDisposable & {
  readonly app: ReadyApp;
  readonly cluster: DemoCluster;
  readonly slack: DemoSlack;
  readonly configFile: string;
  /** The page with the chat and the faults. */
  readonly pageUrl: string;
};

type DemoSetup = {
  readonly vaultBin: string | undefined;
  readonly upgradeBin?: string | undefined;
  /** The port of the page; 0 for a free one. */
  readonly port: number;
  readonly logger: Logger;
};

/** Starts two clusters, sealwatch itself, stand-ins for Slack, Prometheus and Alertmanager, and the page for them all. */
export async function startDemoEnvironment(options: DemoSetup): Promise<DemoEnvironment> {
  const cleanup = createCleanup();
  try {
    const page = await startPageServer(options.port);
    cleanup.add(async () => await page[Symbol.asyncDispose]());
    const directory = createDemoDirectory();
    cleanup.add(directory.remove);
    const policy = await fullPolicy();
    const cluster =
      options.vaultBin === undefined
        ? await startDemoSimulation(directory.path, policy)
        : await startDemoOpenBao(options.vaultBin, directory.path, policy, options.upgradeBin);
    cleanup.add(async () => await cluster[Symbol.asyncDispose]());
    const application = setInterval(() => void cluster.secret.read().catch(() => undefined), 500);
    cleanup.add(() => clearInterval(application));
    const secrets = {
      SLACK_BOT: `xoxb-${systemIds.next("demo")}`,
      SLACK_APP: `xapp-${systemIds.next("demo")}`,
      WEBHOOK: systemIds.next("webhook"),
      VAULT: cluster.token,
      SIGN_IN: randomUUID(),
    };
    const second = await startSecondCluster(policy, cluster.token);
    cleanup.add(async () => await second[Symbol.asyncDispose]());
    const slack = await startChat(secrets);
    cleanup.add(async () => await slack[Symbol.asyncDispose]());
    const externalUrl = page.address + WEB_PATH;
    const configFile = await writeConfig({
      directory: directory.path,
      cluster,
      second,
      slack,
      externalUrl,
    });
    const loading = await loadConfig({ file: configFile, env: secrets });
    if (!loading.ok) throw new Error(loading.findings.map(formatFinding).join("\n"));
    const app = await startReadyApp({
      settings: { file: configFile, config: loading.config },
      env: secrets,
      logger: options.logger,
    });
    cleanup.add(app.stop);
    const alerting = startAlerting({ address: app.address, externalUrl, token: secrets.WEBHOOK, everyMs: 500 });
    cleanup.add(async () => await alerting[Symbol.asyncDispose]());
    page.show({
      faults: createFaults({ cluster, second, backupFile: backupFileOf(directory.path, CLUSTER) }),
      state: async () => await readPageState(app, alerting),
      slackAddress: slack.pageUrl,
      sealwatchAddress: app.address,
      proxySecret: secrets.SIGN_IN,
    });
    return { app, cluster, slack, configFile, pageUrl: `${page.address}/demo/`, [Symbol.asyncDispose]: cleanup.run };
  } catch (error) {
    await cleanup.run();
    throw error;
  }
}

async function startChat(secrets: { readonly SLACK_BOT: string; readonly SLACK_APP: string }): Promise<DemoSlack> {
  return await startDemoSlack({
    users: Object.entries(PEOPLE).map(([name, id]) => ({ id, name })),
    channel: { id: "C0VAULT", name: "vault" },
    botToken: secrets.SLACK_BOT,
    appToken: secrets.SLACK_APP,
    clock: systemClock,
  });
}

/** The policy that `sealwatch policy` prints for the demo's configuration. */
async function fullPolicy(): Promise<readonly PolicyRule[]> {
  const { runbooks } = await loadWithShipped({ directory: builtinRunbooks, declarations });
  const collectors = createCollectors({ backups: [] });
  const sources = { runbooks: [...runbooks.values()].map(({ runbook }) => runbook), checks, actions };
  return mergePolicy([...collectors.flatMap((collector) => collector.policy), ...policyFor(sources)]);
}

type DemoConfigInputs = {
  readonly directory: string;
  readonly cluster: DemoCluster;
  readonly second: SecondCluster;
  readonly slack: DemoSlack;
  readonly externalUrl: string;
};

function backupFileOf(directory: string, cluster: string): string {
  return join(directory, "backups", cluster, "demo.snap");
}

async function clusterEntry(directory: string, name: string, nodes: readonly object[]): Promise<object> {
  const backup = backupFileOf(directory, name);
  await mkdir(dirname(backup), { recursive: true });
  await writeFile(backup, snapshotArchive(1));
  return {
    name,
    nodes,
    token: { env: "VAULT" },
    backups: [{ name: "demo", directory: dirname(backup), refresh: "2s" }],
  };
}

async function writeConfig({ directory, cluster, second, slack, externalUrl }: DemoConfigInputs): Promise<string> {
  const file = join(directory, "sealwatch.yaml");
  const nodes = cluster.nodes.map(({ name, address, logFile, auditFile }) => ({
    name,
    address,
    log: { file: logFile },
    auditLog: { file: auditFile },
  }));
  const config = {
    listen: "127.0.0.1:0",
    store: { path: join(directory, "sealwatch.db") },
    clusters: [
      {
        ...(await clusterEntry(directory, CLUSTER, nodes)),
        ...(cluster.caFile === "" ? {} : { tls: { caFile: cluster.caFile } }),
      },
      await clusterEntry(directory, SECOND_CLUSTER, second.nodes),
    ],
    exporter: { readInterval: "0s" },
    externalUrl,
    signIn: {
      sessionKey: { env: "SIGN_IN" },
      proxy: { userHeader: PERSON_HEADER, secret: { env: "SIGN_IN" } },
      anonymous: "everything",
    },
    alertmanager: { token: { env: "WEBHOOK" } },
    slack: { appToken: { env: "SLACK_APP" }, botToken: { env: "SLACK_BOT" }, channel: "C0VAULT", apiUrl: slack.apiUrl },
    access: {
      people: [
        { name: "alice", role: "responder", slack: PEOPLE.alice, oidc: "alice" },
        { name: "bob", role: "approver", slack: PEOPLE.bob, oidc: "bob" },
        { name: "carol", role: "approver", slack: PEOPLE.carol, oidc: "carol" },
        { name: "dave", role: "viewer", slack: PEOPLE.dave, oidc: "dave" },
      ],
    },
  };
  await writeFile(file, stringify(config));
  return file;
}
