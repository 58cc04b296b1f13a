import { readFile, writeFile } from "node:fs/promises";
import { startReadyApp, type ReadyApp } from "../../../src/app/app.ts";
import { createLogger } from "../../../src/app/logger.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { call } from "../../cli/captured-io.ts";
import { sendAlert, type Webhook } from "../send-alert.ts";
import { install, type Cluster, type Installation, type InstallOptions } from "./install.ts";
import { settingsOf, usableSettingsOf } from "./settings.ts";

/** sealwatch in this process, with its installation. */
export type Program<C> = Installation<C> & {
  /** The instance that was started last. */
  readonly app: ReadyApp;
  readonly log: () => string;
  /**
   * Stops sealwatch, and returns a function that restarts it at the same address. The restart reads `configFile` and
   * `env` again.
   */
  readonly stopApp: () => Promise<() => Promise<void>>;
  /** Reads `/metrics`, as Prometheus does: sealwatch polls the cluster, and remembers what it saw. */
  readonly scrape: () => Promise<string>;
  /** Where Alertmanager sends its alerts. */
  readonly webhook: Webhook;
  /** Runs a subcommand with the same configuration, and returns what it printed. */
  readonly terminal: (...args: readonly string[]) => Promise<string>;
  /**
   * Sends a firing or resolved alert with these labels, as Alertmanager would. It adds the cluster and severity labels.
   */
  readonly alert: (status: "firing" | "resolved", labels: Readonly<Record<string, string>>) => Promise<void>;
};

/** Installs and starts the whole program beside a cluster, which it then owns. `serveProcess` runs it as a process. */
export async function startProgram<C extends Cluster>(cluster: C, options?: InstallOptions<C>): Promise<Program<C>> {
  await using stack = new AsyncDisposableStack();
  const installation = stack.use(await install(cluster, options));
  const { configFile, env } = installation;
  const { app, log, stopApp } = await startRestartable(configFile, env);
  stack.defer(app.stop);
  await waitForReadiness(app);
  const webhook = { address: app.address, token: env.WEBHOOK };
  const owned = stack.move();
  return {
    ...installation,
    app,
    log,
    stopApp,
    scrape: async () => await (await fetch(`${app.address}/metrics`)).text(),
    webhook,
    terminal: async (...args) => (await call([...args, "--config", configFile], env)).out,
    alert: async (status, labels) =>
      await sendAlert(webhook, status, { vault_cluster: "prod", severity: "critical", ...labels }),
    [Symbol.asyncDispose]: async () => await owned.disposeAsync(),
  };
}

async function startRestartable(
  file: string,
  env: Readonly<Record<string, string>>,
): Promise<Pick<Program<Cluster>, "app" | "log" | "stopApp">> {
  const lines: string[] = [];
  const logger = createLogger("debug", { write: (line: string) => void lines.push(line) });
  const start = async (load: typeof usableSettingsOf) =>
    await startReadyApp({ settings: await load(file, env), env, logger });
  let running = await start(settingsOf);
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
    await writeFile(file, text.replace("listen: 127.0.0.1:0\n", `listen: ${new URL(app.address).host}\n`));
    running = await start(usableSettingsOf);
    await waitForReadiness(app);
  };
  return { app, log: () => lines.join(""), stopApp: async () => await app.stop().then(() => startAgain) };
}

/** A command that is typed before Slack is connected reaches nobody. */
async function waitForReadiness({ address }: ReadyApp): Promise<void> {
  await waitFor("readiness", async () => (await fetch(`${address}/-/ready`)).ok || undefined);
}
