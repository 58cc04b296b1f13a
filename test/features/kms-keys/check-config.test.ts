import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { parse } from "yaml";
import { loadConfig } from "../../../src/config/load.ts";
import { packageRoot } from "../../../src/lib/package/files.ts";
import { fakeDisk } from "../../config/fake-disk.ts";

async function load(key: object) {
  const nodes = [{ name: "a", address: "https://a.example:8200" }];
  const clusters = [{ name: "prod", nodes, kmsKeys: [{ name: "unseal", ...key }] }];
  const readers = fakeDisk({ "/etc/sealwatch/sealwatch.yaml": JSON.stringify({ clusters }) });
  return await loadConfig({ file: "/etc/sealwatch/sealwatch.yaml", env: { SET: "secret" }, readers });
}

const SET = { env: "SET" };
const UNSET = { env: "UNSET" };
const KEY = "projects/p/locations/l/keyRings/r/cryptoKeys/k";
const aws = (more = {}) => ({ aws: { keyId: "alias/vault", region: "eu-central-1", ...more } });
const gcp = (more = {}) => ({ gcp: { keyName: KEY, ...more } });
const azure = (more = {}) => ({ azure: { vaultUrl: "https://acme.vault.example", keyName: "unseal", ...more } });
const transit = (more = {}) => ({ transit: { address: "https://kms.example", keyName: "k", token: SET, ...more } });
const pkcs11 = (more = {}) => ({ pkcs11: { library: "/lib/hsm.so", tokenLabel: "vault", ...more } });

describe("keys of auto-unseal in the configuration", () => {
  it("accepts the manual's example of each provider", async () => {
    const manual = await readFile(join(packageRoot, "docs/kms.md"), "utf8");
    const examples = (manual.match(/^ *(?:aws|gcp|azure|transit|pkcs11): \{.*$/gmu) ?? []).map(
      (line) => parse(line) as object,
    );

    expect(await Promise.all(examples.map(async (key) => (await load(key)).ok))).toEqual([
      true,
      true,
      true,
      true,
      true,
    ]);
  });

  it.each([
    [{}, "a key needs a provider"],
    [{ ...aws(), ...gcp() }, "keep `aws` or `gcp`"],
    [aws({ accessKeyId: SET }), "belong together"],
    [aws({ sessionToken: SET }), "`sessionToken` needs"],
    [aws({ externalId: "x" }), "`externalId` needs `roleArn`"],
    [gcp({ keyName: `${KEY}/cryptoKeyVersions/1` }), "without a version"],
    [gcp({ credentialsFile: "key.json", accessToken: SET }), "keep `credentialsFile` or `accessToken`"],
    [azure({ vaultUrl: "https://acme.vault.example/keys/unseal" }), "it has a path"],
    [azure({ vaultUrl: "http://acme.vault.example" }), "only sent over TLS"],
    [azure({ vaultUrl: "acme" }), "must be an address"],
    [azure({ clientSecret: SET }), "give its `tenantId` and `clientId`"],
    [transit({ keyName: "transit/keys/k" }), "without its mount"],
    [transit({ mountPath: "../sys" }), "the path of a mount"],
    [{ ...pkcs11(), roundTrip: true }, "never logs in"],
    [pkcs11({ pin: SET }), "pin"],
  ])("refuses %j", async (key, expected) => {
    expect(await load(key)).toMatchObject({
      findings: expect.arrayContaining([expect.objectContaining({ message: expect.stringContaining(expected) })]),
    });
  });

  it.each([
    [gcp({ accessToken: UNSET }), "UNSET"],
    [gcp({ credentialsFile: "/run/key.json" }), "/run/key.json"],
    [azure({ tenantId: "t", clientId: "c", clientSecret: UNSET }), "UNSET"],
    [transit({ token: UNSET }), "UNSET"],
    [transit({ tls: { caFile: "/run/ca.pem" } }), "/run/ca.pem"],
    [pkcs11(), "/lib/hsm.so"],
    [pkcs11(), "/usr/bin/pkcs11-tool"],
  ])("only warns that %j lacks %s", async (key, expected) => {
    expect(await load(key)).toMatchObject({
      ok: true,
      warnings: expect.arrayContaining([expect.objectContaining({ message: expect.stringContaining(expected) })]),
    });
  });
});
