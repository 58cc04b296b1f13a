import { writeFile, readFile } from "node:fs/promises";
import { join } from "node:path";
import { rootCertificates } from "node:tls";
import { expect } from "@jest/globals";
import type { StatusReport } from "../../../src/diagnosis/reports/status-report.ts";
import type { OpenBaoCluster, ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { call } from "../../cli/captured-io.ts";
import { startAuditCollector } from "../../support/audit-collector.ts";
import { startRequestLoop } from "../../support/request-loop.ts";
import { startDrill, type DrillFixture } from "../runbooks/drills/drill-fixture.ts";
import { startBackend, type Backend, type SteadyEnvironment, type SteadyFault } from "./steady-faults.ts";

const READINGS = 20;
const SCRAPE_MS = 15_000;

export type SteadyFixture = AsyncDisposable &
  Pick<SteadyEnvironment, "collector" | "backend"> & { drill: DrillFixture };

/** A cluster with writing, reading and logging-in clients, and sealwatch with its default intervals. */
export async function startSteadyFixture(product: ServerProduct): Promise<SteadyFixture> {
  await using stack = new AsyncDisposableStack();
  const backend = stack.use(await startBackend());
  const collector = stack.use(await startAuditCollector());
  const options = { readInterval: undefined, entry: () => ({ backups: [] }) };
  const drill = stack.use(
    await startDrill({ product, nodes: 3, tls: false, links: true, audit: [collector.device] }, options),
  );
  await writeTerminalConfigs(drill);
  stack.use(await startClients(drill.cluster, backend));
  const scrapes = setInterval(() => void drill.scrape().catch(() => undefined), SCRAPE_MS);
  stack.defer(() => clearInterval(scrapes));
  const owned = stack.move();
  return { drill, backend, collector, [Symbol.asyncDispose]: async () => await owned.disposeAsync() };
}

/** A terminal logs in for each command, as with the configuration from `init`. One of the two has no store. */
async function writeTerminalConfigs({ cluster, configure, configFile, directory, env }: DrillFixture): Promise<void> {
  const leader = await cluster.activeNode();
  const { body } = await cluster.call(leader, "GET", "auth/token/lookup-self", undefined, env.VAULT);
  await cluster.call(leader, "POST", "sys/auth/approle", { type: "approle" });
  await cluster.call(leader, "POST", "auth/approle/role/sealwatch", { token_policies: body.data.policies });
  await cluster.call(leader, "POST", "auth/approle/role/sealwatch/role-id", { role_id: "sealwatch" });
  env.SECRET_ID = (await cluster.call(leader, "POST", "auth/approle/role/sealwatch/secret-id", {})).body.data.secret_id;
  const auth = { method: "approle", roleId: "sealwatch", secretId: { env: "SECRET_ID" } };
  const login = { "clusters.0.token": undefined, "clusters.0.auth": auth };
  const stores = { shared: {}, alone: { "store.path": join(directory, "none", "sealwatch.db") } };
  for (const [name, store] of Object.entries(stores))
    await writeFile(join(directory, `${name}.yaml`), await readFile(await configure({ ...login, ...store })));
  await configure({});
  expect(await readFile(configFile, "utf8")).not.toContain("approle");
}

async function startClients(cluster: OpenBaoCluster, backend: Backend): Promise<AsyncDisposable> {
  const leader = await cluster.activeNode();
  await cluster.call(leader, "POST", "sys/mounts/team", { type: "kv" });
  await cluster.call(leader, "POST", "team/shop", { answer: "42" });
  await cluster.call(leader, "POST", "sys/auth/kubernetes", { type: "kubernetes" });
  await cluster.call(leader, "POST", "auth/kubernetes/config", {
    kubernetes_host: backend.address,
    kubernetes_ca_cert: rootCertificates[0],
    disable_local_ca_jwt: true,
  });
  const role = { bound_service_account_names: "*", bound_service_account_namespaces: "*", token_type: "batch" };
  await cluster.call(leader, "POST", "auth/kubernetes/role/shop", role);
  const token = await cluster.createToken(`path "team/*" { capabilities = ["create", "update", "read"] }`);
  const [address, ...fallbacks] = [leader, ...cluster.nodes].map((node) => node.address);
  const client = { address, fallbacks, token, parallel: 1, pauseMs: 400, timeoutMs: 30_000 };
  const login = JSON.stringify({ role: "shop", jwt: serviceAccountToken() });
  expect((await cluster.call(leader, "POST", "auth/kubernetes/login", JSON.parse(login), "")).statusCode).toBe(200);
  return startRequestLoop(
    { ...client, method: "POST", path: "team/written", body: '{"number":"#"}' },
    { ...client, method: "GET", path: "team/shop", body: "" },
    { ...client, method: "POST", path: "auth/kubernetes/login", body: login, token: "" },
  );
}

/** The signature is fake, because Vault leaves its verification to the backend. */
function serviceAccountToken(): string {
  const account = { namespace: "shop", serviceaccount: { name: "api", uid: "1" } };
  const parts = [{ alg: "RS256" }, { sub: "system:serviceaccount:shop:api", "kubernetes.io": account }, "signature"];
  return parts.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
}

type Reading = { readonly condition: string; readonly problems: readonly string[]; readonly answer: string };

async function readStatus({ directory, env }: DrillFixture, config: string): Promise<Reading> {
  const { out } = await call(["status", "--json", "--login", "--config", join(directory, `${config}.yaml`)], env);
  const [{ condition, problems, next }] = JSON.parse(out) as StatusReport[];
  return {
    condition,
    problems: problems.map(({ problem }) => problem).filter((name) => !UNRELATED.has(name)),
    answer: `${next?.title ?? ""} ${next?.advice ?? ""}`.trim(),
  };
}

/** Problems to ignore, because every test cluster has them. */
const UNRELATED = new Set(["unfixed-version", "stale-backup"]);

/** The problems that `serve` has found at its last poll. */
async function problemsOfServer({ scrape }: DrillFixture): Promise<readonly string[]> {
  const found = (await scrape()).matchAll(/^sealwatch_problem\{.*problem="([^"]+)".*\} 1$/gmu);
  return [...found].map(([, name]) => name).filter((name) => !UNRELATED.has(name));
}

async function readIncidents(drill: DrillFixture): Promise<readonly { readonly state: string }[]> {
  return JSON.parse(await drill.terminal("incidents", "--json"));
}

/** Makes the fault, and reads it twenty times, in four terminals at once. Two of them lack the server's store. */
export async function readSteadily({ drill, collector, backend }: SteadyFixture, fault: SteadyFault) {
  const { cluster } = drill;
  const patiently = { timeoutMs: 180_000, everyMs: 2000 };
  await waitFor("a quiet cluster", async () => (await problemsOfServer(drill)).length === 0 || undefined, patiently);
  const leader = await cluster.activeNode();
  const environment = {
    cluster,
    leader,
    standbys: cluster.nodes.filter((node) => node !== leader),
    collector,
    backend,
  };
  const expected = fault.answer(environment);
  const repair = await fault.make(environment);
  try {
    const isAnswered = async () => expected.test((await readStatus(drill, "shared")).answer) || undefined;
    await waitFor("a problem", async () => (await problemsOfServer(drill))[0], patiently);
    await waitFor(`the answer ${expected}`, isAnswered, { ...patiently, timeoutMs: 60_000 }).catch(() => undefined);
    const readings: Reading[] = [];
    const configs = ["shared", "alone", "shared", "alone"].map((name) => (fault.needsHistory ? "shared" : name));
    while (readings.length < READINGS)
      readings.push(...(await Promise.all(configs.map(async (config) => await readStatus(drill, config)))));
    const withoutStore = fault.needsHistory ? [await readStatus(drill, "alone")] : [];
    // A problem must last a while before it opens an incident, and the readings can be over sooner.
    const isOpen = async () => (await readIncidents(drill)).some(({ state }) => state === "open") || undefined;
    await waitFor("an open incident", isOpen, { ...patiently, timeoutMs: 60_000 }).catch(() => undefined);
    return { readings, withoutStore, expected, incidents: await readIncidents(drill) };
  } finally {
    await repair();
  }
}
