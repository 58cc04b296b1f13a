import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { systemTimers } from "../../../src/app/system.ts";
import { policyText } from "../../../src/cli/subcommands/policy.ts";
import { findFreePorts } from "../../../src/demo/openbao/free-ports.ts";
import type { OpenBaoCluster, ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import type { SlackStandIn } from "../../support/slack/stand-in.ts";
import { Secret } from "../../../src/lib/secret.ts";
import { openPostgresStore } from "../../../src/runs/store/postgres/open.ts";
import type { Store } from "../../../src/runs/store/store.ts";
import { settingsOf } from "../../support/program/settings.ts";
import { startAlertmanager, type RunningAlertmanager } from "../../support/alertmanager.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { portsOfWorker } from "../../support/ports.ts";
import { ROLE, startPostgresql, type RunningPostgresql } from "../../support/postgresql.ts";
import { startPrometheus, type RunningPrometheus } from "../../support/prometheus.ts";
import { impatient, writeRules } from "../../support/rules.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { SECRETS, startSlack } from "../../support/program/install.ts";
import { newSecretId, rootTools, type RootTools } from "../../vault/minting/operator-fixture.ts";
import { writeRunbooks } from "./configuration.ts";
import { startRelay } from "./relay.ts";
import { createReplica, type Replica } from "./replica.ts";

/** Two replicas with all that surrounds them in production. Only Slack is not real. */
export type ChaosFixture = AsyncDisposable & {
  readonly replicas: readonly [Replica, Replica];
  readonly cluster: OpenBaoCluster;
  readonly asRoot: RootTools["asRoot"];
  readonly postgresql: RunningPostgresql;
  /** The replicas' store, read beside them. */
  readonly store: Store;
  readonly slack: SlackStandIn;
  readonly prometheus: RunningPrometheus;
  readonly alertmanager: RunningAlertmanager;
  /** The replicas' secrets. */
  readonly env: Readonly<Record<string, string>>;
};

export async function startChaosFixture(product: ServerProduct): Promise<ChaosFixture> {
  await using stack = new AsyncDisposableStack();
  const { path: directory } = stack.use(await temporaryDirectory());
  const cluster = stack.use(await openBaoForTest({ product, nodes: 3, clusterName: "prod", tls: false }));
  const postgresql = stack.use(await startPostgresql({ durable: true }));
  const database = { name: await postgresql.createDatabase(), port: postgresql.port };
  const slack = stack.use(await startSlack());
  await writeRunbooks(directory);

  const env = { ...SECRETS, POSTGRES: ROLE.password, VAULT: "not made yet", SECRET_ID: "not made yet" };
  const ports = await findFreePorts(2, portsOfWorker());
  const replicaAt = async (port = 0) =>
    stack.use(await createReplica({ directory, cluster, env, port, product, database, slackUrl: slack.apiUrl }));
  const replicas = [await replicaAt(ports[0]), await replicaAt(ports[1])] as const;
  const tools = rootTools(cluster, directory);
  Object.assign(env, await grantPrintedPolicies(cluster, tools, await settingsOf(replicas[0].configFile, env)));
  await Promise.all(replicas.map(async ({ start }) => await start()));

  const store = await openStore(database);
  stack.defer(store.close);
  const watchers = await startWatchers(stack, directory, ports);
  const owned = stack.move();
  const dispose = async (): Promise<void> => await owned.disposeAsync();
  return {
    replicas,
    cluster,
    asRoot: tools.asRoot,
    postgresql,
    store,
    slack,
    ...watchers,
    env,
    [Symbol.asyncDispose]: dispose,
  };
}

/** sealwatch gets what `sealwatch policy` prints, and nothing more. The mount `auth/lent` has leases to revoke. */
async function grantPrintedPolicies(
  cluster: OpenBaoCluster,
  tools: RootTools,
  settings: Parameters<typeof policyText>[0],
) {
  for (const mount of ["approle", "lent"]) await tools.asRoot("POST", `sys/auth/${mount}`, { type: "approle" });
  await tools.asRoot("POST", "auth/lent/role/client", {
    role_id: "client",
    bind_secret_id: false,
    token_bound_cidrs: "127.0.0.1/32",
  });
  await tools.asRoot("PUT", "sys/policies/acl/sealwatch-login", { policy: policyText(settings, "operator") });
  await tools.paste(policyText(settings, "actions"));
  await tools.loginRole();
  return { VAULT: await cluster.createToken(policyText(settings, "all")), SECRET_ID: await newSecretId(tools) };
}

async function openStore({ name, port }: { readonly name: string; readonly port: number }): Promise<Store> {
  const readPassword = async () => new Secret(ROLE.password);
  const connection = { host: "127.0.0.1", port, database: name, user: ROLE.user };
  return await openPostgresStore({ ...connection, readPassword, tls: { mode: "disable" }, timers: systemTimers });
}

/** Prometheus scrapes each replica; Alertmanager reaches either, as through a Service. */
async function startWatchers(stack: AsyncDisposableStack, directory: string, ports: readonly number[]) {
  const homes = { alertmanager: join(directory, "alertmanager"), prometheus: join(directory, "prometheus") };
  for (const home of Object.values(homes)) await mkdir(home);
  const service = stack.use(await startRelay(ports));
  const alertmanager = stack.use(
    await startAlertmanager({
      directory: homes.alertmanager,
      webhookUrl: `http://127.0.0.1:${service.port}/alertmanager`,
      bearerToken: SECRETS.WEBHOOK,
      groupBy: ["alertname", "vault_cluster"],
      groupInterval: "10s",
    }),
  );
  const prometheus = stack.use(
    await startPrometheus({
      directory: homes.prometheus,
      scrape: [{ job: "sealwatch", targets: ports.map((port) => `127.0.0.1:${port}`), intervalMs: 5000 }],
      rules: await writeRules(homes.prometheus, await impatient()),
      alertmanager: alertmanager.address,
    }),
  );
  return { alertmanager, prometheus };
}
