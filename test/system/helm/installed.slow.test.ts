import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { connect } from "node:tls";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { stringify } from "yaml";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { HASH, makeCertificate, PASSWORD, type Pair } from "../../config/web-files.ts";
import { startKubernetesApi, type KubernetesApi } from "../../support/kubernetes-api.ts";
import { startPrometheus, type ScrapeJob } from "../../support/prometheus.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory, type TemporaryDirectory } from "../../support/temporary-directory.ts";
import { defineKinds } from "./custom-kinds.ts";
import { helm } from "./helm.ts";
import { filesOf, runTestPod, startPod, type Pod } from "./pod.ts";
import { CHART, cluster, helmWith } from "./render.ts";

type SecretKey = { readonly name: string; readonly key: string };
type Endpoint = {
  readonly port: string;
  readonly path: string;
  readonly scheme?: string;
  readonly basicAuth?: { readonly username: SecretKey; readonly password: SecretKey };
  readonly tlsConfig?: {
    readonly serverName?: string;
    readonly ca?: { readonly secret: SecretKey };
    readonly cert?: { readonly secret: SecretKey };
    readonly keySecret?: SecretKey;
  };
};

const MONITORS = "/apis/monitoring.coreos.com/v1/namespaces/watch/servicemonitors";
const SECRETS = "/api/v1/namespaces/watch/secrets";

let api: KubernetesApi;
let directory: TemporaryDirectory;
let ca: Pair;

/** Gives the keys of a Secret as cert-manager writes one, for a certificate with this subject and alternative name. */
async function issue(name: string, host: string): Promise<Record<string, string>> {
  const { cert, key } = await makeCertificate(directory.path, { name, san: `DNS:${host}`, by: ca });
  return {
    "tls.crt": await readFile(cert, "utf8"),
    "tls.key": await readFile(key, "utf8"),
    "ca.crt": await readFile(ca.cert, "utf8"),
  };
}

const ofPrometheus = (key: string): SecretKey => ({ name: "prometheus", key });

/** Installs a release with TLS and a password, as the chart's README describes it. */
async function install(release: string, clientAuth: object, clientTls: object): Promise<void> {
  const tls = `/etc/sealwatch/secrets/${release}-tls`;
  const web = {
    tls_server_config: { cert_file: `${tls}/tls.crt`, key_file: `${tls}/tls.key`, ...clientAuth },
    basic_auth_users: { prometheus: HASH },
  };
  const certificate = await issue("first", `${release}.watch.svc`);
  await api.admin("POST", SECRETS, { metadata: { name: `${release}-tls` }, stringData: certificate });
  await api.admin("POST", SECRETS, { metadata: { name: release }, stringData: { "web.yaml": stringify(web) } });
  const values = {
    config: {
      clusters: [{ name: "prod", nodes: [{ name: "vault-0", address: "http://127.0.0.1:1" }] }],
      exporter: { webConfigFile: `/etc/sealwatch/secrets/${release}/web.yaml`, collectors: ["node"] },
    },
    secrets: [{ secretName: release }, { secretName: `${release}-tls` }],
    serviceMonitor: {
      enabled: true,
      tlsConfig: { ca: { secret: ofPrometheus("ca.crt") }, ...clientTls },
      basicAuth: { username: ofPrometheus("username"), password: ofPrometheus("password") },
    },
  };
  const file = join(directory.path, "values.yaml");
  await writeFile(file, stringify(values));
  const where = ["--kubeconfig", api.adminKubeconfig, "--namespace", "watch"];
  const { exitCode, stderr } = await helm(["install", release, "helm/sealwatch", ...where, "--values", file]);
  if (exitCode !== 0) throw new Error(stderr);
}

/** Makes of the stored ServiceMonitor the job that the Prometheus operator makes of it. */
async function jobOf(release: string, pod: Pod): Promise<ScrapeJob> {
  const { spec } = (await api.admin("GET", `${MONITORS}/${release}`)) as { spec: { endpoints: [Endpoint] } };
  const [{ port, path, scheme, basicAuth, tlsConfig }] = spec.endpoints;
  const textOf = async (at: SecretKey | undefined): Promise<string | undefined> =>
    at && (await filesOf(api, "watch", { secret: { secretName: at.name } }))[at.key];
  const fileOf = async (at: SecretKey | undefined): Promise<string | undefined> => {
    if (at === undefined) return undefined;
    const file = join(directory.path, `${at.name}_${at.key}`);
    await writeFile(file, (await textOf(at)) ?? "");
    return file;
  };
  const protection = {
    scheme,
    basic_auth: basicAuth && { username: await textOf(basicAuth.username), password: await textOf(basicAuth.password) },
    tls_config: {
      server_name: tlsConfig?.serverName,
      ca_file: await fileOf(tlsConfig?.ca?.secret),
      cert_file: await fileOf(tlsConfig?.cert?.secret),
      key_file: await fileOf(tlsConfig?.keySecret),
    },
  };
  return { job: release, targets: [pod.hostOf(port)], path, protection };
}

/** Runs `helm test`, with the Service leading to `host`. Gives helm's exit code and what the test's pod printed. */
async function helmTest(release: string, host: string): Promise<{ exitCode: number; log: string }> {
  const [{ exitCode }, log] = await Promise.all([
    helm(["test", release, "--kubeconfig", api.adminKubeconfig, "--namespace", "watch"]),
    runTestPod(api, "watch", `${release}-test`, host),
  ]);
  return { exitCode, log };
}

async function subjectAt(host: string): Promise<string | undefined> {
  const socket = connect({ host: "127.0.0.1", port: Number(host.split(":")[1]), rejectUnauthorized: false });
  await once(socket, "secureConnect");
  const subject = socket.getPeerX509Certificate()?.subject;
  socket.destroy();
  return subject;
}

describeWith(["etcd", "kube-apiserver", "openssl", "helm", "prometheus"], "the chart in a real Kubernetes API", () => {
  beforeAll(async () => {
    [api, directory] = await Promise.all([startKubernetesApi(), temporaryDirectory()]);
    ca = await makeCertificate(directory.path, { name: "ca" });
    await api.admin("POST", "/api/v1/namespaces", { metadata: { name: "watch" } });
    await defineKinds(api, ["ServiceMonitor"]);
    const stringData = { ...(await issue("client", "prometheus")), username: "prometheus", password: PASSWORD };
    await api.admin("POST", SECRETS, { metadata: { name: "prometheus" }, stringData });
  });
  afterAll(async () => {
    await api[Symbol.asyncDispose]();
    await directory[Symbol.asyncDispose]();
  });

  it.each([
    { name: "TLS and a password", release: "sealwatch", clientAuth: {}, clientTls: {} },
    {
      name: "client certificates too",
      release: "sealwatch-mutual",
      clientAuth: {
        client_auth_type: "RequireAndVerifyClientCert",
        client_ca_file: "/etc/sealwatch/secrets/sealwatch-mutual-tls/ca.crt",
      },
      clientTls: { cert: { secret: ofPrometheus("tls.crt") }, keySecret: ofPrometheus("tls.key") },
    },
  ])("passes its probes and `helm test`, is scraped and takes a renewed Secret with $name", async (row) => {
    const { release } = row;
    await install(release, row.clientAuth, row.clientTls);
    await using pod = await startPod(api, "watch", release);

    expect(await pod.probe()).toEqual([200, 200, 200]);
    expect(pod.output()).not.toContain("client refused");
    expect((await fetch(`http://${pod.hostOf("health")}/metrics`)).status).toBe(404);
    expect(await helmTest(release, pod.hostOf("http"))).toEqual({
      exitCode: 0,
      log: `sealwatch is ready at https://${pod.hostOf("http")}/-/ready\n`,
    });
    await expect(api.admin("GET", `/api/v1/namespaces/watch/pods/${release}-test`)).rejects.toThrow("404");

    await using data = await temporaryDirectory();
    const scrape = [await jobOf(release, pod)];
    await using prometheus = await startPrometheus({ directory: data.path, rules: [], scrape });
    const scraped = await waitFor("a scrape", async () => (await prometheus.query("sealwatch_node_up"))[0]);
    expect(scraped.metric).toMatchObject({ job: release, vault_node: "vault-0" });

    const renewed = await issue("renewed", `${release}.watch.svc`);
    await api.admin("PATCH", `${SECRETS}/${release}-tls`, { stringData: renewed });
    await pod.sync();
    expect(await subjectAt(pod.hostOf("http"))).toBe("CN=renewed");
    expect(await pod.probe()).toEqual([200, 200, 200]);
  });

  it("starts before an optional Secret exists, uses it once it does, and fails `helm test` when it is gone", async () => {
    const values = {
      config: { clusters: [cluster()], alertmanager: { token: { file: "/etc/sealwatch/secrets/later/token" } } },
      secrets: [{ secretName: "later", optional: true }],
      fullnameOverride: "early",
    };
    await helmWith(values, ["install", "early", CHART, "--kubeconfig", api.adminKubeconfig, "--namespace", "watch"]);
    let host: string;
    {
      await using pod = await startPod(api, "watch", "early");
      host = pod.hostOf("http");
      expect(await helmTest("early", host)).toMatchObject({ exitCode: 0 });

      await api.admin("POST", SECRETS, { metadata: { name: "later" }, stringData: { token: "made-later" } });
      await pod.sync();
      const send = async (token: string): Promise<number> => {
        const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
        return (await fetch(`http://${host}/alertmanager`, { method: "POST", headers, body: "{}" })).status;
      };
      // The body is no alert, which sealwatch says only to a sender with the right token.
      await waitFor("the token accepted", async () => ((await send("made-later")) === 400 ? true : undefined));
      expect(await send("another")).toBe(401);
    }

    expect(await helmTest("early", host)).toEqual({ exitCode: 1, log: expect.stringContaining("ECONNREFUSED") });
  });
});
