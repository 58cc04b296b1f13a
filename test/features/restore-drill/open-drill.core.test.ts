import { mkdir, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import { stringify } from "yaml";
import { findMissingDrillPrerequisites } from "../../../src/features/restore-drill/open-drill.ts";
import { allFindings, loadConfig } from "../../../src/config/load.ts";
import { Cluster } from "../../../src/config/sections/cluster.ts";
import { call } from "../../cli/captured-io.ts";
import { startClusterFiles, type ClusterFiles } from "../../cli/cluster-files.ts";
import { requireBinary } from "../../support/binaries.ts";
import { describeWith } from "../../support/real.ts";

let files: ClusterFiles;
beforeAll(async () => void (files = await startClusterFiles()));
afterAll(async () => await files[Symbol.asyncDispose]());

const inside = (name: string): string => join(files.directory, name);

const clusterWith = (restoreDrill: object, more: object = {}) => ({
  name: "prod",
  nodes: files.cluster.nodes.map(({ name, address }) => ({ name, address })),
  token: { env: "TOKEN" },
  backups: [{ name: "nightly", directory: files.directory }],
  restoreDrill,
  ...more,
});

async function configWith(...clusters: readonly object[]): Promise<string> {
  await writeFile(files.config, stringify({ store: { path: files.store }, clusters }));
  return files.config;
}

/** A directory for PATH with these shell scripts. */
async function programs(name: string, scripts: Readonly<Record<string, string>>): Promise<string> {
  await mkdir(inside(name));
  for (const [program, script] of Object.entries(scripts))
    await writeFile(join(inside(name), program), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return inside(name);
}

async function lacks(restoreDrill: object, more: object = {}, path = ""): Promise<string> {
  const config = Cluster.parse(clusterWith(restoreDrill, more));
  return (await findMissingDrillPrerequisites(config, "nightly", { env: { PATH: path, TOKEN: "token" } })).join("\n");
}

describe("what a restore drill lacks", () => {
  it("is isolation and the product's program on a bare machine", async () => {
    expect(await lacks({}, { product: "openbao" })).toMatch(
      /^bwrap is not on PATH.*bubblewrap.*\nbao is not on PATH.*$/u,
    );
  });

  it("is user namespaces if bwrap refuses", async () => {
    const path = await programs("no-namespaces", { bwrap: "echo 'bwrap: No permissions' >&2; exit 1", vault: "" });
    expect(await lacks({}, {}, path)).toMatch(
      /^bwrap cannot isolate a server here \("bwrap: No permissions"\); allow/u,
    );
  });

  it.each([
    [{ sealFile: "/nowhere/seal.hcl" }, {}, "cannot read the seal file /nowhere/seal.hcl (ENOENT)"],
    [{ files: ["/tmp"] }, {}, "/tmp is not a file"],
    [{ env: ["AWS_REGION"] }, {}, "the variable AWS_REGION is not set"],
    [{ pluginDirectory: "/nowhere" }, {}, "correct restoreDrill.pluginDirectory"],
    [{ directory: "/nowhere" }, {}, "/nowhere is not a directory that this user may write"],
    [{ token: { env: "UNSET" } }, {}, "cannot read the secret from variable UNSET"],
    [{}, { token: undefined }, "there is no token for reading the copy"],
    [{}, { token: undefined, auth: { method: "kubernetes", role: "a" } }, "cannot ask Kubernetes"],
    [{}, { backups: [{ name: "nightly", directory: "/tmp", opaque: true }] }, "the backups in nightly are opaque"],
    [{}, { backups: [{ name: "nigthly", directory: "/tmp" }] }, 'did you mean "nigthly"'],
  ])("is named for %j and %j", async (restoreDrill, cluster, expected) => {
    expect(await lacks(restoreDrill, cluster)).toContain(expected);
  });

  it("is a shorter directory if the socket's path would not fit", async () => {
    await mkdir(inside("d".repeat(70)));
    expect(await lacks({ directory: inside("d".repeat(70)) })).toContain("too long for the server's socket");
  });
});

describeWith(["bwrap", "openbao"], "on a machine with bubblewrap, a restore drill", () => {
  const env = { PATH: process.env["PATH"] ?? "", TOKEN: "token" };

  it("lacks the program itself if PATH has only a script that starts it", async () => {
    const path = await programs("wrapped", { bao: `exec ${requireBinary("openbao")} "$@"` });
    expect(await lacks({}, { product: "openbao" }, `${path}:${env.PATH}`)).toMatch(/^\S+ does not answer as Vault or/u);
  });

  it("fails with exit code 1 if there is no backup, and says that no store has the result", async () => {
    const config = await configWith(clusterWith({ program: requireBinary("openbao"), directory: files.directory }));
    const { code, out, err } = await call(["drill", "restore", "--from=nightly", "--json", `--config=${config}`], env);
    expect(code).toBe(1);
    expect(JSON.parse(out)).toMatchObject({
      passed: false,
      snapshot: "",
      summary: expect.stringContaining("no backup in"),
    });
    expect(err).toContain("the result was not recorded");
    expect((await readdir(files.directory)).filter((name) => /^sealwatch(?:-drill|\.db)/u.test(name))).toEqual([]);
  });
});

describe("sealwatch drill restore", () => {
  it("refuses with exit code 2 without isolation", async () => {
    const config = await configWith(clusterWith({}));
    const { code, out, err } = await call(["drill", "restore", "--from=nightly", `--config=${config}`], {
      TOKEN: "token",
    });
    expect({ code, out }).toEqual({ code: 2, out: "" });
    expect(err).toContain("cannot start a restore drill of prod: bwrap is not on PATH");
  });

  it("does not guess among several clusters", async () => {
    const config = await configWith(clusterWith({}), clusterWith({}, { name: "test", backups: [] }));
    const { code, err } = await call(["drill", "restore", "--from=nightly", `--config=${config}`], { TOKEN: "token" });
    expect({ code, err }).toEqual({
      code: 2,
      err: "sealwatch: there are several clusters; name one with --cluster: prod, test",
    });
  });
});

describe("the settings of a restore drill", () => {
  const load = async (restoreDrill: object) =>
    await loadConfig({ file: await configWith(clusterWith(restoreDrill)), env: { TOKEN: "token" } });
  const said = async (restoreDrill: object): Promise<string> => {
    const loading = await load(restoreDrill);
    const messages = allFindings(loading).map(({ message }) => message);
    return `${loading.ok ? "warning" : "error"}: ${messages.join("\n")}`;
  };

  it("take paths from the configuration's folder, and a program without a slash from PATH", async () => {
    const read = async (restoreDrill: object) => {
      const loading = await load(restoreDrill);
      return loading.ok ? loading.config.clusters[0]?.restoreDrill : undefined;
    };
    expect(await read({ program: "bin/bao", sealFile: "seal.hcl", files: ["ca.pem"] })).toMatchObject({
      program: inside("bin/bao"),
      sealFile: inside("seal.hcl"),
      files: [inside("ca.pem")],
    });
    expect(await read({ program: "bao" })).toMatchObject({ program: "bao" });
  });

  it.each([
    [{ allow: ["https://kms.example"] }, /^error: .*one host and its port/u],
    [{ allow: ["*.example:443"] }, /^error: .*one host and its port/u],
    [{ canary: { path: "app/*" } }, /^error: .*without `\.\.` or a wildcard/u],
    [
      { token: { env: "TOKEN" }, auth: { method: "jwt", role: "a", jwt: { env: "TOKEN" } } },
      /^error: .*keep `token` or `auth`/u,
    ],
    [
      { pod: { namespace: "drills" }, sealFile: "seal.hcl" },
      /^error: a Pod gets nothing from this machine; use `pod\.seal`/u,
    ],
    [{ pod: { namespace: "drills", env: [{ name: "A" }] } }, /^error: give either `value` or `secret`$/u],
    [{ pod: { namespace: "drills", env: [{ name: "VAULT_ADDR", value: "a" }] } }, /^error: the key holders' command/u],
    [{ pod: { namespace: "drills", pluginDirectory: '/a"b' } }, /^error: .*an absolute path in the Pod/u],
    [{ sealFile: "missing.hcl" }, /^warning: the file .*missing\.hcl is not there$/u],
  ])("are checked: %j", async (restoreDrill, expected) => {
    expect(await said(restoreDrill)).toMatch(expected);
  });

  it("never let the copy reach a node of its own cluster", async () => {
    const allow = files.cluster.nodes.slice(0, 1).map(({ address }) => new URL(address).host);
    expect(await said({ allow })).toMatch(/^error: this is a node of the cluster itself/u);
  });

  it.each([
    [{ kubernetes: { namespace: "vault", statefulSet: "vault" } }],
    [{ discovery: { type: "kubernetes", namespace: "vault" } }],
  ])("never put a Pod into the namespace of any cluster's nodes: %j", async (other) => {
    const file = await configWith(
      clusterWith({ pod: { namespace: "vault" } }),
      clusterWith({}, { name: "test", ...other }),
    );
    const findings = allFindings(await loadConfig({ file, env: { TOKEN: "token" } }));
    expect(findings.map(({ message }) => message)).toContainEqual(
      expect.stringContaining("a cluster's nodes run there"),
    );
  });

  it("give `sealwatch policy drill` the canary's metadata, and never its value", async () => {
    const config = await configWith(clusterWith({ canary: { mount: "team/kv", path: "canary" } }));
    const { out } = await call(["policy", "drill", `--config=${config}`]);
    expect(out.split("\n").filter((line) => line.includes("team/kv"))).toEqual([
      'path "team/kv/metadata/canary" { capabilities = ["read"] }',
    ]);
  });
});
