import { hostname } from "node:os";
import { afterAll, beforeAll, expect, it, jest } from "@jest/globals";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { call } from "../../cli/captured-io.ts";
import { startKubernetesApi, type KubernetesApi } from "../../support/kubernetes-api.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { describeOnBoth } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { prepareCheck } from "./checked-cluster.ts";

jest.setTimeout(400_000);

const ZONE = "topology.kubernetes.io/zone";
const PODS = "/api/v1/namespaces/vault/pods";

describeOnBoth(["vault", "openbao", "etcd", "kube-apiserver"], "the hardening point failure-domains", (product) => {
  const stack = new AsyncDisposableStack();
  let server: OpenBaoCluster;
  let checked: Awaited<ReturnType<typeof prepareCheck>>;

  beforeAll(async () => {
    const { path } = stack.use(await temporaryDirectory());
    // Only OpenBao has permanent non-voters.
    const size = product === "vault" ? ({ nodes: 3 } as const) : ({ nodes: 5, nonVoters: 2 } as const);
    server = stack.use(await openBaoForTest({ product, ...size, tls: false }));
    checked = await prepareCheck(server, path);
  });
  afterAll(async () => await stack.disposeAsync());

  const until = async (state: string, seen: string) =>
    await waitFor(`${state}: ${seen}`, async () => {
      const { points } = await checked.check();
      expect(points["failure-domains"]).toMatchObject({ state, seen: expect.stringContaining(seen) });
      return true;
    });
  const place = async (zones: readonly (string | number)[]) =>
    await checked.configure({
      nodes: checked.nodes.map((node, at) => ({ ...node, host: node.name, zone: zones[at] })),
    });

  it("takes the hosts that the servers report, unless the configuration names them", async () => {
    await until("bad", `host ${hostname().toLowerCase()} ends the quorum: it has 3 of 3 voters`);
    await place(["a", "b"]);
    await until("unknown", "the zone of vault-2");
    await place([1, 2, 3, 1, 1]);
    await until("good", "3 voters on 3 hosts in 3 zones");
  });

  it("reads pods with the printed Role, and Kubernetes nodes only after the opt-in", async () => {
    await using api = await startKubernetesApi();
    const { admin } = api;
    await admin("POST", "/api/v1/namespaces", { metadata: { name: "vault" } });
    const schedule = async (name: string, nodeName: string | undefined, labels = {}): Promise<void> => {
      await admin("DELETE", `${PODS}/${name}?gracePeriodSeconds=0`).catch(() => undefined);
      const metadata = { name, labels: { component: "server", "app.kubernetes.io/name": "vault", ...labels } };
      await admin("POST", PODS, { metadata, spec: { nodeName, containers: [{ name: "vault", image: "vault" }] } });
    };
    const setZone = async (host: string, zone: string) =>
      await admin("PATCH", `/api/v1/nodes/${host}`, { metadata: { labels: { [ZONE]: zone } } });
    const runAs = async (account: string, key: string, source: object, exporter = {}): Promise<void> => {
      await admin("POST", "/api/v1/namespaces/vault/serviceaccounts", { metadata: { name: account } });
      const kubeconfigFile = await api.kubeconfigOf("vault", account);
      const cluster = { nodes: checked.nodes, [key]: { ...source, namespace: "vault", kubeconfigFile } };
      await checked.configure(cluster, exporter);
      await bindPrintedRoles(api, account, checked.configFile);
    };
    for (const name of ["a", "b", "c"]) await admin("POST", "/api/v1/nodes", { metadata: { name } });
    for (const [index, host] of ["a", "b", "b"].entries()) await schedule(`vault-${index}`, host);

    await runAs("plain", "discovery", { type: "kubernetes" });
    await until("bad", "host b ends the quorum");
    await schedule("vault-2", undefined);
    await until("unknown", "the host of vault-2");
    await schedule("vault-2", "c");
    for (const [host, zone] of Object.entries({ a: "east", b: "west", c: "east" })) await setZone(host, zone);
    await until("unknown", "`get` of `nodes`");

    await runAs("opted-in", "discovery", { type: "kubernetes" }, { hardening: { kubernetesNodes: true } });
    await until("bad", "zone east ends the quorum");
    await setZone("c", "north");
    await until("good", "3 zones");

    await runAs("stateful-set", "kubernetes", { statefulSet: "vault" });
    await until("good", "3 zones");

    for (const [index, host] of ["a", "b", "c"].entries()) await schedule(`vault-${index}`, host, { [ZONE]: host });
    await runAs("pod-labels", "discovery", { type: "kubernetes" });
    await until("good", "3 zones");
  });

  it("counts only voters, and is unknown once their zone is lost", async () => {
    await place(["A", "b", "a", "c", "d"]);
    await until("bad", "zone a ends the quorum: it has 2 of 3 voters");

    for (const name of ["vault-0", "vault-2"]) await server.node(name).kill();

    await until("unknown", "active");
  });
});

async function bindPrintedRoles({ admin }: KubernetesApi, name: string, configFile: string): Promise<void> {
  const { out } = await call(["policy", "kubernetes", "--json", "--config", configFile]);
  for (const { kind, rules } of JSON.parse(out) as { kind: string; rules: object[] }[]) {
    const path = `/apis/rbac.authorization.k8s.io/v1/${kind === "Role" ? "namespaces/vault/role" : "clusterrole"}`;
    const subjects = [{ kind: "ServiceAccount", name, namespace: "vault" }];
    await admin("POST", `${path}s`, { metadata: { name }, rules });
    await admin("POST", `${path}bindings`, { metadata: { name }, roleRef: { kind, name }, subjects });
  }
}
