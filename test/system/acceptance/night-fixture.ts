import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { parse } from "yaml";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { packageRoot } from "../../../src/lib/package/files.ts";
import { startAlertmanager } from "../../support/alertmanager.ts";
import { openBaoForTest, type TestClusterOptions } from "../../support/openbao.ts";
import { startPrometheus, type RunningPrometheus } from "../../support/prometheus.ts";
import { impatient, writeRules } from "../../support/rules.ts";
import { install, type Installation } from "../../support/program/install.ts";
import { startDrill, type DrillFixture } from "../runbooks/drills/drill-fixture.ts";

/** An installation beside a real cluster, for a test that starts the program itself. */
export type Surroundings = Installation<OpenBaoCluster>;

/** The program, with a real Prometheus and Alertmanager around it. */
export type NightFixture = DrillFixture & { readonly prometheus: RunningPrometheus };

export async function startSurroundings(options: TestClusterOptions): Promise<Surroundings> {
  return await install(await openBaoForTest({ clusterName: "prod", ...options }), { readInterval: "0s" });
}

export async function startNight(options: TestClusterOptions): Promise<NightFixture> {
  await using stack = new AsyncDisposableStack();
  const program = stack.use(await startDrill(options));
  const { app, directory, webhook } = program;
  const alertmanagerHome = join(directory, "alertmanager");
  const prometheusHome = join(directory, "prometheus");
  await Promise.all([mkdir(alertmanagerHome), mkdir(prometheusHome)]);
  const alertmanager = stack.use(
    await startAlertmanager({
      directory: alertmanagerHome,
      webhookUrl: `${app.address}/alertmanager`,
      bearerToken: webhook.token,
      groupBy: ["alertname", "vault_cluster"],
      inhibitRules: await shippedInhibitions(),
    }),
  );
  const prometheus = stack.use(
    await startPrometheus({
      directory: prometheusHome,
      // A scrape of one second gives each call 200 ms, which may be too little on a busy machine.
      scrape: [{ job: "sealwatch", targets: [new URL(app.address).host], intervalMs: 3000 }],
      rules: await writeRules(prometheusHome, await impatient()),
      alertmanager: alertmanager.address,
    }),
  );
  const owned = stack.move();
  return { ...program, prometheus, [Symbol.asyncDispose]: async () => await owned.disposeAsync() };
}

/** The inhibitions that we ship: a sealed node is not a lost peer too. */
async function shippedInhibitions(): Promise<readonly unknown[]> {
  const example = parse(await readFile(join(packageRoot, "alerts", "alertmanager.example.yaml"), "utf8")) as {
    inhibit_rules: readonly unknown[];
  };
  return example.inhibit_rules;
}
