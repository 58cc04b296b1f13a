import { afterEach, describe, expect, it } from "@jest/globals";
import {
  createAzureConnections,
  createAzureKey,
  type AzureConnections,
} from "../../../../src/features/kms-keys/providers/azure.ts";
import { serveHttp } from "../../../backup/fault-server.ts";
import { closedAddress, kmsContract, readOnce, type Situation } from "../../../support/contracts/kms.contract.ts";
import { textWith } from "../../../support/text-matchers.ts";
import {
  handleAsKeyVault,
  bundle,
  CREATED,
  PURGED,
  refusal,
  SOFT_DELETED,
  TOKEN,
  VAULT_HOST,
  type KeyVault,
} from "./key-vault.ts";

const NOW = Date.UTC(2026, 11, 1);
const ID = `https://${VAULT_HOST}/keys/unseal`;

let servers = new AsyncDisposableStack();
afterEach(async () => {
  await servers.disposeAsync();
  servers = new AsyncDisposableStack();
});

/** Every request goes to loopback, and the login is a fixed token; logins.core.test.ts has the real one, and TLS. */
async function keyAt(vault: KeyVault | "closed", more: object = {}) {
  const endpoint =
    vault === "closed"
      ? await closedAddress()
      : servers.use(await serveHttp((response, request) => void handleAsKeyVault(vault, request, response))).endpoint;
  const { send } = createAzureConnections({});
  const ways: AzureConnections = {
    logIn: async () => ({ getToken: async () => ({ token: TOKEN, expiresOnTimestamp: Date.now() + 3_600_000 }) }),
    send: async (request) => {
      const { pathname, search } = new URL(request.url);
      return await send({ ...request, url: `${endpoint}${pathname}${search}` });
    },
  };
  const key = { name: "unseal", vaultUrl: `https://${VAULT_HOST}`, keyName: "unseal", clock: { now: () => NOW } };
  return createAzureKey({ ...key, ...more }, ways);
}

const GONE = refusal(404, "KeyNotFound");
const FORBIDDEN = refusal(403, "Forbidden", "ForbiddenByRbac");

const VAULTS: Readonly<Record<Situation, KeyVault | "closed">> = {
  enabled: { key: bundle() },
  forbidden: { key: bundle(), use: FORBIDDEN },
  disabled: { key: bundle({ enabled: false }) },
  "pending-deletion": { key: GONE, deleted: SOFT_DELETED },
  missing: { key: GONE },
  denied: { key: FORBIDDEN },
  throttled: { key: refusal(429, "Throttled") },
  unreachable: "closed",
};

describe("a key of Azure Key Vault, as documented", () => {
  kmsContract({ keyThatIs: async (situation) => await keyAt(VAULTS[situation]) });

  it("has its purge date and the command that recovers it when it is soft-deleted", async () => {
    expect(await readOnce(await keyAt(VAULTS["pending-deletion"]))).toMatchObject({
      deletionAt: PURGED,
      command: `az keyvault key recover --id https://${VAULT_HOST}/deletedkeys/unseal`,
    });
  });

  it("is disabled, and sealwatch not denied, when the vault refuses to show a disabled key", async () => {
    const version = "a".repeat(32);

    expect(await readOnce(await keyAt({ key: refusal(403, "Forbidden", "KeyDisabled") }, { version }))).toMatchObject({
      condition: "disabled",
      command: `az keyvault key set-attributes --id ${ID}/${version} --enabled true`,
    });
  });

  it.each<[string, KeyVault, string, string]>([
    ["an expiry to come", { key: bundle({ exp: NOW / 1000 + 1 }) }, "enabled", "its expiry is at 2026-12-01T00:00:01Z"],
    ["a past expiry", { key: bundle({ exp: NOW / 1000 }) }, "unavailable", "it has expired"],
    [
      "an activation to come",
      { key: bundle({ nbf: NOW / 1000 + 1 }) },
      "unavailable",
      "its activation date is to come",
    ],
    ["its firewall", { key: refusal(403, "Forbidden", "ForbiddenByFirewall") }, "denied", "firewall"],
    ["an outage", { key: refusal(503, "ServiceUnavailable") }, "unavailable", "the vault said 503"],
    ["deleted keys that are kept from sealwatch", { key: GONE, deleted: FORBIDDEN }, "missing", "may be soft-deleted"],
    ["another server's answer", { key: [200, { hello: "world" }] }, "unknown", "not one of this service"],
  ])("says what is meant by %s", async (_, vault, condition, message) => {
    expect(await readOnce(await keyAt(vault))).toMatchObject({ condition, says: expect.stringContaining(message) });
  });

  it.each([
    { trigger: { timeAfterCreate: "P1Y2M" }, at: Date.UTC(2027, 11, 1) },
    { trigger: { timeBeforeExpiry: "P30D" }, at: Date.UTC(2027, 0, 30) },
  ])("is rotated next by $trigger", async ({ trigger, at }) => {
    const lifetimeActions = [
      { trigger: { timeBeforeExpiry: "P7D" }, action: { type: "Notify" } },
      { trigger, action: { type: "Rotate" } },
    ];
    const vault: KeyVault = { key: bundle({ exp: PURGED / 1000 }), policy: [200, { lifetimeActions }] };

    const { description } = await readOnce(await keyAt(vault, { rotation: true }));

    expect(description).toMatchObject({ rotatedAt: CREATED, rotatesAt: at, expiresAt: PURGED });
  });

  it("stays enabled when its rotation policy may not be read", async () => {
    expect(await readOnce(await keyAt({ key: bundle(), policy: FORBIDDEN }, { rotation: true }))).toMatchObject({
      condition: "enabled",
      hasFailure: true,
      says: textWith("cannot read", "rotation", ID),
    });
  });
});
