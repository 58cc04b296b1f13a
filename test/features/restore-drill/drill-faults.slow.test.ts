import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { copyFile, readdir, readFile, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { PutObjectCommand } from "@aws-sdk/client-s3";
import { afterAll, beforeAll, describe, expect, it, jest } from "@jest/globals";
import { stringify } from "yaml";
import type { DrillResult } from "../../../src/features/restore-drill/result.ts";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { renderPolicy } from "../../../src/vocabulary/vault-policy.ts";
import { restoreDrillPolicy } from "../../../src/features/restore-drill/endpoints.ts";
import { startAuditCollector } from "../../support/audit-collector.ts";
import { AZURITE_ACCOUNT, AZURITE_KEY, startAzurite } from "../../support/azurite.ts";
import { requireBinary } from "../../support/binaries.ts";
import { startFakeGcs } from "../../support/fake-gcs.ts";
import { MOTO_KEYS, startMoto } from "../../support/moto.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { startPostgresql } from "../../support/postgresql.ts";
import { describeOnBoth, describeWith } from "../../support/real.ts";
import { disableTransitKey, enableTransitKey } from "../../support/transit-key.ts";
import { startTunnelProxy } from "../../support/tunnel-proxy.ts";
import { CANARY, startDrillSource, unsealCommandIn, type DrillSource } from "./drill-source.ts";
import { snapshotExpiredLease } from "./expired-lease.ts";

jest.setTimeout(300_000);

const MAIN = fileURLToPath(new URL("../../../src/main.ts", import.meta.url));

function outcome({ passed, stages }: DrillResult): string {
  const { name, text } = stages.find(({ ok }) => !ok) ?? {};
  return passed ? "passed" : `${name}: ${text}`;
}

/** The processes that have this directory mounted: those in the sandboxes of its drills. */
async function processesUsing(directory: string): Promise<readonly string[]> {
  const ids = (await readdir("/proc")).filter((name) => /^\d+$/u.test(name));
  const mounts = await Promise.all(
    ids.map(async (id) => await readFile(`/proc/${id}/mountinfo`, "utf8").catch(() => "")),
  );
  // A mount names its source from the root of its file system, and the temporary directory may be such a root.
  return ids.filter((_id, at) => mounts[at]?.includes(relative(tmpdir(), directory)));
}

describe("restore drills", () => {
  describeOnBoth(["vault", "openbao", "bwrap", "openssl"], "with a transit seal", (product) => {
    const resources = new AsyncDisposableStack();
    let kms: OpenBaoCluster;
    let source: DrillSource;
    let stanza: string;
    let approle: { readonly roleId: string; readonly secretId: string };

    beforeAll(async () => {
      kms = resources.use(await openBaoForTest({ nodes: 1, namePrefix: "kms" }));
      source = resources.use(await startDrillSource(product, { kms }));
      stanza = await readFile(join(source.directory, "seal.hcl"), "utf8");
      await source.write("sys/auth/approle", { type: "approle" });
      await source.write("sys/policies/acl/drill", { policy: renderPolicy(restoreDrillPolicy([CANARY])) });
      await source.write("auth/approle/role/drill", { token_policies: "drill", role_id: "drill" });
      const issued = (await source.write("auth/approle/role/drill/secret-id", {})) as { data: { secret_id: string } };
      approle = { roleId: "drill", secretId: issued.data.secret_id };
      await source.takeSnapshot("nightly.snap");
    });
    afterAll(async () => await resources.disposeAsync());

    const sealFile = async (text: string): Promise<string> => {
      const file = join(source.directory, "other-seal.hcl");
      await writeFile(file, text);
      return file;
    };

    it("fails when the key can no longer decrypt the snapshot", async () => {
      await disableTransitKey(kms, "sandbox");
      const result = await source.drill();
      await enableTransitKey(kms, "sandbox");
      expect(outcome(result)).toMatch(
        /^unseal: the scratch server cannot unseal: its seal says ".*too old.*check the key/u,
      );
    });

    it("fails when the seal names another key", async () => {
      await kms.call(await kms.activeNode(), "POST", "transit/keys/other", {});
      const other = stanza.replace("unseal-sandbox", "other").replace(/token = ".*"/u, `token = "${kms.rootToken}"`);
      const result = await source.drill({ settings: { sealFile: await sealFile(other) } });
      expect(outcome(result)).toMatch(/^unseal: .*its seal says ".*message authentication failed/u);
    });

    it("fails when the seal cannot read its CA, and says which settings to check", async () => {
      expect(outcome(await source.drill({ settings: { files: [] } }))).toMatch(
        /^start: .*ca\.pem.*sealFile, env, files and allow/u,
      );
    });

    it("reaches a KMS by name only if it is allowed, and only with a certificate for that name", async () => {
      // This proxy stands for the name service: it leads every name to loopback.
      await using proxy = await startTunnelProxy();
      const { port } = new URL((await kms.activeNode()).address);
      const [, token = ""] = /token = "(.*)"/u.exec(stanza) ?? [];
      const drillVia = async (host: string, allow: readonly string[]) => {
        const file = await sealFile(stanza.replace("127.0.0.1", host).replace(/token = .*/u, ""));
        const env = { HTTPS_PROXY: proxy.host, VAULT_TOKEN: token };
        return outcome(await source.drill({ settings: { sealFile: file, allow, env: ["VAULT_TOKEN"] }, env }));
      };
      expect(await drillVia("kms-0", [])).toContain(
        `it asked for kms-0:${port}, which restoreDrill.allow does not list`,
      );
      expect(proxy.tunnels).toEqual([]);
      expect(await drillVia("impostor", [`impostor:${port}`])).toMatch(
        /^start: .*certificate is valid for .*not impostor/u,
      );
      expect(await drillVia("kms-0", [`kms-0:${port}`])).toBe("passed");
    });

    it("logs in to the copy with AppRole, and fails without the canary", async () => {
      const auth = { method: "approle", roleId: approle.roleId, secretId: { env: "SECRET_ID" } };
      await source.write("sys/policies/acl/drill", { policy: "# the copy has the old rules" });
      const passing = await source.drill({
        settings: { token: undefined, auth },
        env: { SECRET_ID: approle.secretId },
      });
      expect(outcome(passing)).toBe("passed");
      const settings = { token: { env: "ROOT" }, canary: { path: "never-written" } };
      const failing = await source.drill({ settings, env: { ROOT: source.cluster.rootToken } });
      expect(outcome(failing)).toMatch(/^canary: the copy has no secret\/metadata\/never-written/u);
    });

    it("fails with a token that is younger than the snapshot, and says so", async () => {
      const env = { YOUNG: await source.cluster.createToken(renderPolicy(restoreDrillPolicy([CANARY]))) };
      const result = await source.drill({ settings: { token: { env: "YOUNG" } }, env });
      expect(outcome(result)).toMatch(/^compare: nothing can be read from the copy: .*knows only the tokens/u);
    });

    it("fails on the snapshot of another cluster with the same key", async () => {
      await using other = await startDrillSource(product, { kms });
      await copyFile(await other.takeSnapshot("other.snap"), join(source.backups, "other"));
      expect(outcome(await source.drill({ snapshot: "other" }))).toMatch(
        /^prove: the snapshot is of the cluster with id/u,
      );
    });

    it("fails on the other product's server", async () => {
      const program = requireBinary(product === "vault" ? "openbao" : "vault");
      expect(outcome(await source.drill({ settings: { program } }))).toMatch(/^start: the snapshot is \w+'s, but/u);
    });

    it("runs two drills at once, and restores more than a request may otherwise hold", async () => {
      for (let at = 0; at < 120; at++)
        await source.write(`plain/bulk-${at}`, { value: randomBytes(300_000).toString("base64") });
      const { size } = await stat(await source.takeSnapshot("large"));
      expect(size).toBeGreaterThan(32 * 1024 * 1024);
      const results = await Promise.all([source.drill({ snapshot: "large" }), source.drill()]);
      expect(results.map(outcome)).toEqual(["passed", "passed"]);
    });
  });

  describeOnBoth(["vault", "vault-previous", "openbao", "openbao-previous", "bwrap"], "with Shamir", (product) => {
    let source: DrillSource;
    beforeAll(async () => {
      source = await startDrillSource(product, { seal: { type: "shamir", shares: 1, threshold: 1 } });
      await source.takeSnapshot("nightly.snap");
    });
    afterAll(async () => await source[Symbol.asyncDispose]());

    // An older Vault serves the data, and only its history reveals the downgrade. An older OpenBao cannot become active on it.
    it("fails on an older server", async () => {
      const result = await source.drill({ settings: { program: requireBinary(`${product}-previous`) } });
      const why = product === "vault" ? "wrote the snapshot" : "prod runs";
      expect(outcome(result)).toMatch(new RegExp(`^prove: .*, older than the [\\d.]+ that ${why}`, "u"));
    });

    it("fails when the right shares do not come in time", async () => {
      const shares = [randomBytes(32).toString("base64")];
      const result = await source.drill({ shares, settings: { unsealWithin: "3s" } });
      expect(outcome(result)).toMatch(/^unseal: after 3s the copy had 0 of the 1 key shares/u);
      expect(result.waitedMs).toBeGreaterThanOrEqual(3000);
    });

    it("destroys the server and records nothing when it is stopped", async () => {
      const stop = new AbortController();
      const records = { get: async () => undefined, put: jest.fn(async () => {}) };
      const progress = (text: string): void => (unsealCommandIn(text) === undefined ? undefined : stop.abort());
      await expect(source.drill({ shares: [], signal: stop.signal, progress, records })).rejects.toMatchObject({
        reason: "aborted",
      });
      expect([...(await processesUsing(source.scratch)), ...(await readdir(source.scratch))]).toEqual([]);
      expect(records.put).not.toHaveBeenCalled();
    });

    it.each(["SIGTERM", "SIGKILL"] as const)(
      "leaves no server after %s, and no data after the next drill",
      async (signal) => {
        const config = join(source.directory, "sealwatch.yaml");
        await writeFile(config, stringify({ store: { path: "sealwatch.db" }, clusters: [source.settings] }));
        const args = [MAIN, "drill", "restore", "--from=nightly", `--config=${config}`];
        const child = spawn(process.execPath, args, {
          env: { PATH: process.env["PATH"] },
          stdio: ["ignore", "ignore", "pipe"],
        });
        let said = "";
        child.stderr.on("data", (piece: Buffer) => (said += piece.toString()));
        try {
          await waitFor("the call for shares", async () => unsealCommandIn(said), { timeoutMs: 120_000 });
          expect(await processesUsing(source.scratch)).not.toEqual([]);
        } finally {
          child.kill(signal);
        }
        await once(child, "close");
        await waitFor(
          "the sandbox's end",
          async () => (await processesUsing(source.scratch)).length === 0 || undefined,
        );
        expect(await readdir(source.scratch)).toHaveLength(signal === "SIGKILL" ? 1 : 0);
        await source.drill({ snapshot: "missing.snap" });
        expect(await readdir(source.scratch)).toEqual([]);
      },
    );
  });

  describeOnBoth(["vault", "openbao", "bwrap", "postgresql"], "without isolation from the database", (product) => {
    it("the copy does revoke the expired lease", async () => {
      await using database = await startPostgresql();
      await using source = await startDrillSource(product);
      const userExists = await snapshotExpiredLease(source, database);
      expect(await userExists()).toBe(true);
      const beforeComparing = async () =>
        await waitFor("the revocation", async () => !(await userExists()) || undefined);
      await source.drill({ settings: { allow: [`${database.host}:${database.port}`] }, beforeComparing });
      expect(await userExists()).toBe(false);
    });
  });

  describeWith(["vault", "bwrap"], "of Vault's audit devices", () => {
    it("write to no file and no socket of production; a socket device alone fails the drill", async () => {
      await using collector = await startAuditCollector();
      await using source = await startDrillSource("vault", { audit: [collector.device] });
      const file = join(source.directory, "audit.log");
      await source.write("sys/audit/absolute", { type: "file", options: { file_path: file } });
      for (const name of ["file-a", "file-b"]) await source.write(`sys/audit/${name}`, undefined, "DELETE");
      await source.takeSnapshot("with-file");
      await source.write("sys/audit/absolute", undefined, "DELETE");
      await source.takeSnapshot("socket-only");
      await source.cluster.stop();
      const written = async () => [collector.bytes(), (await stat(file)).size];
      const first = await source.drill({ snapshot: "socket-only" });
      const before = await written();
      expect(outcome(first)).toMatch(/^compare: .*none of its audit devices can write in isolation/u);
      expect(outcome(await source.drill({ snapshot: "with-file" }))).toBe("passed");
      expect(await written()).toEqual(before);
    });
  });

  describeWith(["vault-2", "bwrap"], "into a newer server", () => {
    it("restores Vault 1 into Vault 2", async () => {
      await using source = await startDrillSource("vault");
      await source.takeSnapshot("nightly.snap");
      const result = await source.drill({ settings: { program: requireBinary("vault-2") } });
      expect(result.summary).toMatch(/^nightly\.snap was restored into Vault 2\./u);
    });
  });

  describeOnBoth(["vault", "openbao", "bwrap", "moto", "azurite", "fake-gcs-server"], "from a bucket", (product) => {
    const KEY = "prod/nightly.snap";
    let source: DrillSource;
    let snapshot: Buffer;
    beforeAll(async () => {
      source = await startDrillSource(product);
      snapshot = await readFile(await source.takeSnapshot("nightly.snap"));
    });
    afterAll(async () => await source[Symbol.asyncDispose]());

    const drillFrom = async (destination: object, env: Record<string, string>, named?: string) =>
      await source.drill({ cluster: { backups: [{ name: "nightly", ...destination }] }, env, snapshot: named });

    it("of S3, by the file's name", async () => {
      await using moto = await startMoto();
      await moto.createBucket("backups");
      await moto.client.send(new PutObjectCommand({ Bucket: "backups", Key: KEY, Body: snapshot }));
      const keys = { accessKeyId: { env: "accessKeyId" }, secretAccessKey: { env: "secretAccessKey" } };
      const s3 = { bucket: "backups", prefix: "prod/", endpoint: moto.endpoint, forcePathStyle: true, ...keys };
      expect(await drillFrom({ s3 }, MOTO_KEYS, "nightly.snap")).toMatchObject({ passed: true, snapshot: KEY });
    });

    it("of Google Cloud Storage", async () => {
      await using server = await startFakeGcs();
      const bucket = await server.createBucket();
      await server.put(bucket, KEY, snapshot);
      const gcs = { bucket, prefix: "prod/", endpoint: server.endpoint, accessToken: { env: "TOKEN" } };
      expect(await drillFrom({ gcs }, { TOKEN: "any" })).toMatchObject({ passed: true, snapshot: KEY });
    });

    it("of Azure Blob Storage, by the whole key", async () => {
      await using azurite = await startAzurite();
      const container = await azurite.createContainer();
      await container.uploadBlockBlob(KEY, snapshot, snapshot.length);
      const where = { account: AZURITE_ACCOUNT, container: container.containerName, endpoint: azurite.endpoint };
      const azure = { ...where, prefix: "prod/", accountKey: { env: "KEY" } };
      expect(await drillFrom({ azure }, { KEY: AZURITE_KEY }, KEY)).toMatchObject({ passed: true, snapshot: KEY });
    });
  });
});
