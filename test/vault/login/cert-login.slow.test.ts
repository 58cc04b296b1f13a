import { spawn } from "node:child_process";
import { once } from "node:events";
import { copyFile, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, jest } from "@jest/globals";
import { stringify } from "yaml";
import { loginDependencies } from "../../../src/app/clusters.ts";
import { Cluster } from "../../../src/config/sections/cluster.ts";
import { createCertificateAuthority } from "../../../src/demo/openbao/certificates.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { createVaultCluster } from "../../../src/vault/create-cluster.ts";
import { call } from "../../cli/captured-io.ts";
import { requireBinary } from "../../support/binaries.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { describeOnBoth } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";

jest.setTimeout(180_000);

describeOnBoth(["vault", "openbao", "openssl"], "the cert login", (product) => {
  let bao;
  let directory;
  let authority;
  const logins = {};
  const put = async (path, body) =>
    expect((await bao.call(await bao.activeNode(), "PUT", path, body)).statusCode).toBeLessThan(300);
  const clusterWith = (keys) => ({
    name: "prod",
    nodes: bao.nodes.map(({ name, address }) => ({ name, address })),
    tls: { caFile: bao.caFile },
    ...keys,
  });
  const sealwatch = async (keys, ...args) => {
    const file = join(directory.path, "sealwatch.yaml");
    await writeFile(file, stringify({ store: { path: join(directory.path, "a.db") }, clusters: [clusterWith(keys)] }));
    return (await call([...args, "--config", file], { SECRET: "a" })).out;
  };
  const doctor = async (keys) => {
    const rows = JSON.parse(await sealwatch(keys, "doctor", "--json"));
    return (wanted) =>
      rows
        .filter(({ rule }) => rule === wanted)
        .map(({ level, seen, fix }) => `${level}: ${seen} → ${fix}`)
        .join("\n");
  };

  beforeAll(async () => {
    bao = await openBaoForTest({ nodes: 1, tls: true, product });
    directory = await temporaryDirectory();
    authority = await createCertificateAuthority(join(directory.path, "clients"), "clients");
    for (const role of ["reader", "operator"])
      logins[role] = { method: "cert", role, ...(await authority.issue(role)) };
    const both = { auth: logins.reader, operator: { auth: logins.operator } };
    await put("sys/auth/cert", { type: "cert" });
    await put("sys/policies/acl/reader", { policy: await sealwatch(both, "policy", "exporter") });
    await put("sys/policies/acl/operator", { policy: await sealwatch(both, "policy", "operator") });
    const certificate = await readFile(authority.caFile, "utf8");
    for (const [name, role, ttl] of [
      ["reader", "reader", "10m"],
      ["brief", "reader", "6s"],
      ["operator", "operator", "10m"],
    ])
      await put(`auth/cert/certs/${name}`, {
        certificate,
        allowed_common_names: role,
        token_policies: role,
        token_ttl: ttl,
      });
    const binary = requireBinary(product);
    const env = {
      PATH: process.env["PATH"],
      VAULT_ADDR: bao.nodes[0].address,
      VAULT_CACERT: bao.caFile,
      VAULT_TOKEN: bao.rootToken,
    };
    const script = `vault() { '${binary}' "$@"; }; bao() { vault "$@"; }\n${await sealwatch(both, "policy", "actions")}`;
    await writeFile(join(directory.path, "actions.sh"), script);
    expect(
      await once(spawn("bash", ["-e", join(directory.path, "actions.sh")], { env, stdio: "ignore" }), "exit"),
    ).toEqual([0, null]);
  });
  afterAll(async () => {
    await bao[Symbol.asyncDispose]();
    await directory[Symbol.asyncDispose]();
  });

  it("reads with one certificate and mints with another", async () => {
    const said = await doctor({ auth: logins.reader, operator: { auth: logins.operator } });
    expect(said("token")).toMatch(/^ok: logged in by cert/u);
    expect(said("permissions")).toMatch(/^ok/u);
    expect(said("operator")).toMatch(/^ok: a token was minted and revoked/u);
  });

  it("takes the cluster's client certificate and any role by default", async () => {
    const { certFile, keyFile } = logins.operator;
    const said = await doctor({ auth: { method: "cert" }, tls: { caFile: bao.caFile, certFile, keyFile } });
    expect(said("token")).toMatch(/^ok: logged in by cert/u);
  });

  it("does not let the reader's certificate be the operator, and names the operator's key", async () => {
    const said = await doctor({ auth: logins.reader, operator: { auth: { ...logins.reader, role: "operator" } } });
    expect(said("token")).toMatch(/^ok/u);
    expect(said("operator")).toMatch(
      /^problem: [^\n]*the login was refused[^\n]*certificate in clusters\[\]\.operator\.auth[^\n]*$/u,
    );
  });

  it("renews its token, and goes on reading after its certificate was renewed", async () => {
    const files = { certFile: join(directory.path, "own.pem"), keyFile: join(directory.path, "own.key") };
    const install = async (pair) =>
      await Promise.all(["certFile", "keyFile"].map(async (key) => await copyFile(pair[key], files[key])));
    await install(logins.reader);
    const config = Cluster.parse(clusterWith({ auth: { method: "cert", role: "brief", ...files } }));
    const cluster = createVaultCluster(config, {
      env: {},
      identityMemory: { load: () => undefined, save: () => {} },
      login: loginDependencies({}, silentLogger),
    });
    const readUntil = async (isDone) => {
      do await cluster.nodes[0].raftConfiguration();
      while (
        !(await waitFor("a change", async () => isDone(cluster.authStats()) || undefined, { timeoutMs: 200 }).catch(
          () => false,
        ))
      );
    };
    try {
      await readUntil(({ renewals, renewalFailures }) => renewals + renewalFailures > 0);
      expect(cluster.authStats()).toMatchObject({ logins: 1, renewals: 1, renewalFailures: 0 });
      await install(await authority.issue("reader"));
      await readUntil(({ logins: count, renewals }) => count > 1 || renewals > 3);
      expect(cluster.authStats().loginFailures).toBe(0);
    } finally {
      await cluster.close();
    }
  });

  it("by an agent that writes the token's file is no warning", async () => {
    const [sink, settings] = [join(directory.path, "sink"), join(directory.path, "agent.json")];
    const { certFile, keyFile } = logins.reader;
    const vault = { address: bao.nodes[0].address, ca_cert: bao.caFile, client_cert: certFile, client_key: keyFile };
    const login = {
      method: [{ type: "cert", config: { name: "reader" } }],
      sinks: [{ sink: { type: "file", config: { path: sink } } }],
    };
    await writeFile(settings, JSON.stringify({ vault, auto_auth: login }));
    const agent = spawn(requireBinary(product), ["agent", `-config=${settings}`], { stdio: "ignore" });
    try {
      await waitFor("the agent's renewal", async () => {
        const { body } = await bao.call(
          bao.nodes[0],
          "GET",
          "auth/token/lookup-self",
          undefined,
          await readFile(sink, "utf8"),
        );
        return body.data.last_renewal_time;
      });
      expect((await doctor({ token: { file: sink } }))("token")).toMatch(/^ok: .*agent/u);
    } finally {
      agent.kill();
    }
  });
});
