import { execFile } from "node:child_process";
import { basename, dirname } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { openKey } from "../../../../src/features/kms-keys/open-keys.ts";
import { KmsKey } from "../../../../src/features/kms-keys/config.ts";
import type { OpenBaoCluster } from "../../../../src/demo/openbao/openbao.ts";
import { closedAddress, kmsContract, readOnce, type Situation } from "../../../support/contracts/kms.contract.ts";
import { requireBinary } from "../../../support/binaries.ts";
import { openBaoForTest } from "../../../support/openbao.ts";
import { describeOnBoth } from "../../../support/real.ts";

const READ = 'path "transit/keys/*" { capabilities = ["read"] }';
const USE = ["encrypt", "decrypt"].map((verb) => `path "transit/${verb}/*" { capabilities = ["update"] }`).join("\n");

describeOnBoth(["openbao", "vault"], "a transit key", (product) => {
  let server: OpenBaoCluster;
  let env: Record<string, string>;
  let made = 0;
  const call = async (method: string, path: string, body?: object): Promise<void> => {
    const { statusCode } = await server.call(await server.activeNode(), method, path, body);
    if (statusCode >= 300) throw new Error(`cannot call ${path}: the server said ${statusCode}`);
  };
  const createKey = async (settings: object = {}): Promise<string> => {
    const keyName = `key-${++made}`;
    await call("POST", `transit/keys/${keyName}`, settings);
    return keyName;
  };
  const open = (keyName: string, more: object = {}) => {
    const at = { address: server.nodes[0]?.address, mountPath: "transit/", tls: { caFile: server.caFile } };
    const transit = { ...at, keyName, token: { env: "USER" }, ...more };
    return openKey(KmsKey.parse({ name: "unseal", transit, roundTrip: true }), { env });
  };
  const retireFirstVersion = async (keyName: string): Promise<void> => {
    await call("POST", `transit/keys/${keyName}/rotate`, {});
    await call("POST", `transit/keys/${keyName}/config`, { min_decryption_version: 2 });
  };
  /** Runs a printed command as the key's owner would. */
  const run = async (command = ""): Promise<void> => {
    const binary = requireBinary(product);
    const login = { PATH: dirname(binary), VAULT_TOKEN: server.rootToken, VAULT_CACERT: server.caFile };
    expect(command).toMatch(new RegExp(`^${basename(binary)} write -address=https://127`, "u"));
    await promisify(execFile)("/bin/sh", ["-c", command], { env: login });
  };

  beforeAll(async () => {
    server = await openBaoForTest({ product, nodes: 1 });
    await call("POST", "sys/mounts/transit", { type: "transit" });
    env = {
      USER: await server.createToken(`${READ}\n${USE}`),
      READER: await server.createToken(READ),
      OTHER: await server.createToken(USE),
    };
  });
  afterAll(async () => await server[Symbol.asyncDispose]());

  const keyThatIs = async (situation: Situation) => {
    const keyName = await createKey();
    switch (situation) {
      case "disabled":
        await retireFirstVersion(keyName);
        return open(keyName, { version: 1 });
      case "missing":
        await call("POST", `transit/keys/${keyName}/config`, { deletion_allowed: true });
        await call("DELETE", `transit/keys/${keyName}`);
        return open(keyName);
      case "throttled":
        await call("POST", "sys/quotas/rate-limit/one", { path: `transit/keys/${keyName}`, rate: 1, interval: "1h" });
        await call("GET", `transit/keys/${keyName}`);
        return open(keyName);
      case "unreachable":
        return open(keyName, { address: await closedAddress() });
      case "denied":
        return open(keyName, { token: { env: "OTHER" } });
      default:
        return open(keyName, situation === "forbidden" ? { token: { env: "READER" } } : {});
    }
  };
  kmsContract({ keyThatIs, never: ["pending-deletion"], secrets: () => Object.values(env) });

  it("reports its rotation, versions that no longer decrypt, and that it may be deleted", async () => {
    const keyName = await createKey({ auto_rotate_period: "24h" });
    await retireFirstVersion(keyName);
    await call("POST", `transit/keys/${keyName}/config`, { deletion_allowed: true });

    const { says, description: { rotatedAt = 0, rotatesAt } = {} } = await readOnce(open(keyName));

    expect(says).toMatch(/is enabled; its min_decryption_version is 2, .*; its deletion is allowed/u);
    expect(Math.abs(Date.now() - rotatedAt)).toBeLessThan(600_000);
    expect(rotatesAt).toBe(rotatedAt + 86_400_000);
  });

  it("decrypts with a retired version again after the command that sealwatch gives", async () => {
    const key = await keyThatIs("disabled");

    await run((await readOnce(key)).command);

    expect(await readOnce(key)).toMatchObject({ condition: "enabled", roundTrip: "worked" });
  });

  it.each([
    { name: "an RSA key", type: "rsa-2048", more: {}, condition: "enabled" },
    { name: "a key that only signs", type: "ed25519", more: {}, condition: "unavailable" },
    { name: "a version that it never had", type: "aes256-gcm96", more: { version: 2 }, condition: "missing" },
    { name: "another mount", type: "aes256-gcm96", more: { mountPath: "transit/keys/x" }, condition: "missing" },
  ])("finds $name $condition", async ({ type, more, condition }) => {
    expect(await readOnce(open(await createKey({ type }), more))).toMatchObject({ condition });
  });

  if (product === "openbao")
    it("is disabled while it is soft-deleted, until the command that sealwatch gives", async () => {
      const keyName = await createKey();
      await call("DELETE", `transit/keys/${keyName}/soft-delete`);

      const deleted = await readOnce(open(keyName));
      await run(deleted.command);

      expect(deleted).toMatchObject({ condition: "disabled", says: expect.stringContaining("soft-deleted") });
      expect(await readOnce(open(keyName))).toMatchObject({ condition: "enabled", roundTrip: "worked" });
    });

  it("is unavailable while its server is sealed", async () => {
    const key = open(await createKey());
    await server.nodes[0]?.seal();

    expect(await readOnce(key)).toMatchObject({ condition: "unavailable", failure: { reason: "sealed" } });
  });
});
