import { execFile } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { parse, parseAllDocuments, stringify } from "yaml";
import { systemClock } from "../../../src/app/system.ts";
import { startSlackStandIn } from "../../support/slack/stand-in.ts";
import type { Grant } from "../../../src/vocabulary/kubernetes-role.ts";
import { helmWith } from "../helm/render.ts";
import { startKubernetesApi } from "../../support/kubernetes-api.ts";
import { createPodNetwork } from "../../support/kubernetes/pod-network.ts";
import { startPods } from "../../support/kubernetes/pods.ts";
import { createServiceAccount } from "../../support/kubernetes/service-account.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { ROLE, startPostgresql } from "../../support/postgresql.ts";
import { ACCESS, USERS } from "../../support/slack-people.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { extractRelease } from "./extract-release.ts";

const LOCATION = { namespace: "vault", statefulSet: "vault" };
const SECRETS = { BOT: "xoxb-canary-bot-token-0001", APP: "xapp-canary-app-token-0001", POSTGRES: ROLE.password };

export type Servers = Awaited<ReturnType<typeof startServers>>;
export type Installation = Awaited<ReturnType<typeof install>>;

/** Three nodes in pods, and a database. */
export async function startServers(stack: AsyncDisposableStack, product: "vault" | "openbao") {
  const api = stack.use(await startKubernetesApi());
  const podNetwork = await createPodNetwork(LOCATION.namespace, LOCATION.statefulSet);
  const cluster = stack.use(await openBaoForTest({ product, nodes: 3, podNetwork }));
  return {
    cluster,
    port: podNetwork.port,
    pods: stack.use(await startPods(api, cluster, LOCATION)),
    account: await createServiceAccount(api, "sealwatch", "sealwatch"),
    postgresql: stack.use(await startPostgresql()),
  };
}

type Setup = { readonly version: string; readonly commit: string; readonly store: string };

/** Sets a release up with exactly the policy, the Roles and the Slack scopes that it asks for. */
export async function install(stack: AsyncDisposableStack, servers: Servers, { version, commit, store }: Setup) {
  const { path: directory } = stack.use(await temporaryDirectory());
  await extractRelease(commit, directory);
  const readYaml = async (path: string) => parse(await readFile(join(directory, path), "utf8"));
  const slack = stack.use(
    await startSlackStandIn({
      users: USERS,
      channel: { id: "C0VAULT", name: "vault" },
      botToken: SECRETS.BOT,
      appToken: SECRETS.APP,
      clock: systemClock,
      scopes: (await readYaml("docs/slack-manifest.yaml")).oauth_config.scopes.bot,
    }),
  );
  const { cluster, account } = servers;
  const entry = { tls: { caFile: cluster.caFile }, token: { env: "VAULT" } };
  const config = {
    listen: "127.0.0.1:0",
    store: store === "SQLite" ? { path: join(directory, "runs.db") } : await createDatabase(servers),
    clusters: [{ ...clusterEntry(servers, version, account.kubeconfigFile), ...entry }],
    slack: { appToken: { env: "APP" }, botToken: { env: "BOT" }, channel: "C0VAULT", apiUrl: slack.apiUrl },
    access: { people: ACCESS },
  };
  const [file, program] = [join(directory, "sealwatch.yaml"), join(directory, "src/main.ts")];
  await writeFile(file, stringify(config));
  const env = { ...SECRETS, VAULT: "none yet" };
  const runReleased = async (...args: readonly string[]) =>
    (await promisify(execFile)(process.execPath, [program, ...args, "--config", file], { env })).stdout;
  env.VAULT = await cluster.createToken(await runReleased("policy", "all"));
  const defaults = await readYaml("helm/sealwatch/values.yaml");
  const values = { ...defaults, config: { clusters: [clusterEntry(servers, version)] } };
  await account.grant(await grantsOfChart(join(directory, "helm/sealwatch"), values));
  return { directory, file, program, env, slack, values, runReleased };
}

function clusterEntry({ port }: Servers, version: string, kubeconfigFile?: string) {
  const { namespace } = LOCATION;
  return {
    name: "prod",
    discovery: { type: "kubernetes", namespace, port, serverName: "vault.vault.svc", kubeconfigFile },
    ...(version !== "0.1.0" && { kubernetes: { ...LOCATION, kubeconfigFile } }),
  };
}

async function createDatabase({ postgresql }: Servers) {
  const { host, port } = postgresql;
  const login = { user: ROLE.user, password: { env: "POSTGRES" }, tls: { mode: "disable" } };
  return { postgres: { host, port, database: await postgresql.createDatabase(), ...login } };
}

type Rule = { apiGroups: string[]; resources: string[]; verbs: Grant["verb"][]; resourceNames?: string[] };

async function grantsOfChart(chart: string, values: object): Promise<readonly Grant[]> {
  return parseAllDocuments(await helmWith(values, ["template", "sealwatch", chart]))
    .map((document) => document.toJS())
    .filter((manifest) => manifest?.kind.endsWith("Role"))
    .flatMap(({ metadata, rules }) => rules.flatMap((rule: Rule) => grantsOfRule(rule, metadata.namespace)));
}

function grantsOfRule({ apiGroups: [apiGroup = ""], resources, verbs, resourceNames }: Rule, namespace?: string) {
  return resources
    .flatMap((resource) => verbs.map((verb) => ({ verb, apiGroup, resource, namespace })))
    .flatMap((grant) => resourceNames?.map((name) => ({ ...grant, name })) ?? [grant]);
}
