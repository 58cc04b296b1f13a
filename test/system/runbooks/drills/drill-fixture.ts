import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { stringify } from "yaml";
import { createCleanup, startReadyApp, type ReadyApp } from "../../../../src/app/app.ts";
import { createLogger } from "../../../../src/app/logger.ts";
import { systemClock } from "../../../../src/app/system.ts";
import { policyText } from "../../../../src/cli/subcommands/policy.ts";
import type { OpenBaoCluster } from "../../../../src/demo/openbao/openbao.ts";
import { startSlackStandIn, type SlackStandIn } from "../../../../src/demo/slack/stand-in.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { settingsOf } from "../../acceptance/night-fixture.ts";
import { call } from "../../../cli/captured-io.ts";
import { copyRunbooks } from "../../../support/copy-runbooks.ts";
import { openBaoForTest, type TestClusterOptions } from "../../../support/openbao.ts";
import { ACCESS, USERS } from "../../../support/slack-people.ts";
import { sendAlert, type Webhook } from "../../../support/send-alert.ts";
import { temporaryDirectory } from "../../../support/temporary-directory.ts";

/** What a drill is made of, besides the cluster. */
export type DrillOptions = {
  /** Addresses under which sealwatch reaches the nodes, by name, where they are not their own. */
  readonly addresses?: (cluster: OpenBaoCluster) => Readonly<Record<string, string>>;
  /** The only runbooks that are offered, and so permitted; default: all, which take longer to load. */
  readonly runbooks?: readonly string[];
  /** Default `0s`, because a drill scrapes whenever it wants to see something. */
  readonly readInterval?: string;
  /** More keys of the configuration file's top level. */
  readonly config?: (resources: { readonly directory: string; readonly cluster: OpenBaoCluster }) => object;
  /** More keys of the cluster's entry. */
  readonly entry?: (resources: { readonly directory: string; readonly cluster: OpenBaoCluster }) => object;
  /** Sets up what sealwatch needs besides the cluster, once the configuration is written. It is stopped before the cluster. */
  readonly prepare?: (cluster: OpenBaoCluster, settings: Settings) => Promise<AsyncDisposable>;
};

type Settings = Awaited<ReturnType<typeof settingsOf>>;

/** sealwatch in this process, a real cluster, and the stand-in for Slack. */
export type DrillFixture = AsyncDisposable & {
  readonly app: ReadyApp;
  readonly cluster: OpenBaoCluster;
  readonly slack: SlackStandIn;
  readonly directory: string;
  readonly log: () => string;
  readonly configFile: string;
  /** The program's environment. Its token for the cluster is `VAULT`. */
  readonly env: Record<string, string>;
  /** Stops the program; gives what starts it again at its address, with what `configFile` and `env` hold by then. */
  readonly stopApp: () => Promise<() => Promise<void>>;
  /** Reads `/metrics`, as Prometheus does: sealwatch polls the cluster, and remembers what it saw. */
  readonly scrape: () => Promise<string>;
  /** Where Alertmanager sends its alerts. */
  readonly webhook: Webhook;
  /** Calls the program in a terminal of its own, with the same configuration; gives what it printed. */
  readonly terminal: (...args: readonly string[]) => Promise<string>;
  /** Every secret of this fixture: none may appear anywhere. */
  readonly secrets: () => readonly string[];
  /** Says as Alertmanager that an alert with these labels fires or is resolved; cluster and severity are added. */
  readonly alert: (status: "firing" | "resolved", labels: Readonly<Record<string, string>>) => Promise<void>;
};

const ENV = {
  SLACK_BOT: "xoxb-canary-bot-token-0001",
  SLACK_APP: "xapp-canary-app-token-0001",
  WEBHOOK: "canary-webhook-token-0001",
} as const;

const ANY_PORT = "127.0.0.1:0";

/** Starts a drill: the program may do exactly what `sealwatch policy` prints, and nothing more. */
export async function startDrill(
  clusterOptions: TestClusterOptions,
  options: DrillOptions = {},
): Promise<DrillFixture> {
  const cleanup = createCleanup();
  try {
    const { path: directory, ...home } = await temporaryDirectory();
    cleanup.add(async () => await home[Symbol.asyncDispose]());
    const cluster = await openBaoForTest({ clusterName: "prod", ...clusterOptions });
    cleanup.add(async () => await cluster[Symbol.asyncDispose]());
    const slack = await startSlackStandIn({
      users: USERS,
      channel: { id: "C0VAULT", name: "vault" },
      botToken: ENV.SLACK_BOT,
      appToken: ENV.SLACK_APP,
      clock: systemClock,
    });
    cleanup.add(async () => await slack[Symbol.asyncDispose]());
    const file = await writeConfig({ directory, cluster, slack }, options);
    const env: Record<string, string> = { ...ENV, VAULT: "none yet" };
    const settings = await settingsOf(file, env);
    env["VAULT"] = await cluster.createToken(policyText(settings, "all"));
    const prepared = await options.prepare?.(cluster, settings);
    cleanup.add(async () => await prepared?.[Symbol.asyncDispose]());
    const { app, log, stopApp } = await startProgram(file, env);
    cleanup.add(app.stop);
    await waitForReadiness(app);
    const webhook = { address: app.address, token: ENV.WEBHOOK };
    return {
      app,
      cluster,
      slack,
      directory,
      log,
      configFile: file,
      env,
      stopApp,
      scrape: async () => await (await fetch(`${app.address}/metrics`)).text(),
      webhook,
      terminal: async (...args) => (await call([...args, "--config", file], env)).out,
      secrets: () => [...Object.values(env), cluster.rootToken, ...cluster.unsealKeys],
      alert: async (status, labels) =>
        await sendAlert(webhook, status, { vault_cluster: "prod", severity: "critical", ...labels }),
      [Symbol.asyncDispose]: cleanup.run,
    };
  } catch (error) {
    await cleanup.run();
    throw error;
  }
}

/** `app` stands for the program that was started last. */
async function startProgram(
  file: string,
  env: Readonly<Record<string, string>>,
): Promise<Pick<DrillFixture, "app" | "log" | "stopApp">> {
  const lines: string[] = [];
  const logger = createLogger("debug", { write: (line: string) => void lines.push(line) });
  const start = async () => await startReadyApp({ settings: await settingsOf(file, env), env, logger });
  let running = await start();
  const app: ReadyApp = {
    address: running.address,
    parts: () => running.parts(),
    ready: async () => await running.ready(),
    reload: async () => await running.reload(),
    stop: async () => await running.stop(),
    get core() {
      return running.core;
    },
    get slack() {
      return running.slack;
    },
  };
  const startAgain = async (): Promise<void> => {
    const text = await readFile(file, "utf8");
    await writeFile(file, text.replace(`listen: ${ANY_PORT}\n`, `listen: ${new URL(app.address).host}\n`));
    running = await start();
    await waitForReadiness(app);
  };
  return { app, log: () => lines.join(""), stopApp: async () => await app.stop().then(() => startAgain) };
}

/** A command that is typed before Slack is connected reaches nobody. */
async function waitForReadiness({ address }: ReadyApp): Promise<void> {
  await waitFor("readiness", async () => ((await fetch(`${address}/-/ready`)).ok ? true : undefined));
}

type DrillResources = { readonly directory: string; readonly cluster: OpenBaoCluster; readonly slack: SlackStandIn };

async function writeConfig(resources: DrillResources, options: DrillOptions): Promise<string> {
  const { addresses, runbooks, config, entry, readInterval = "0s" } = options;
  const { directory, cluster, slack } = resources;
  const elsewhere = addresses?.(cluster) ?? {};
  await mkdir(join(directory, "backups"));
  const file = join(directory, "sealwatch.yaml");
  const more: { readonly exporter?: object } = config?.(resources) ?? {};
  const text = stringify({
    listen: ANY_PORT,
    store: { path: join(directory, "sealwatch.db") },
    ...(runbooks && { runbooks: { directory: await copyRunbooks(runbooks, join(directory, "runbooks")) } }),
    clusters: [
      {
        name: "prod",
        nodes: cluster.nodes.map(({ name, address }) => ({ name, address: elsewhere[name] ?? address })),
        ...(cluster.caFile === "" ? {} : { tls: { caFile: cluster.caFile } }),
        token: { env: "VAULT" },
        backups: [{ name: "local", directory: join(directory, "backups") }],
        ...entry?.(resources),
      },
    ],
    alertmanager: { token: { env: "WEBHOOK" } },
    slack: { appToken: { env: "SLACK_APP" }, botToken: { env: "SLACK_BOT" }, channel: "C0VAULT", apiUrl: slack.apiUrl },
    access: {
      people: ACCESS,
    },
    ...more,
    exporter: { readInterval, ...more.exporter },
  });
  await writeFile(file, text);
  return file;
}
