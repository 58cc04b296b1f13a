import { describe, expect, it } from "@jest/globals";
import { kmsKeys } from "../../../src/actions/checks/kms-keys.ts";
import { KMS_TIMEOUT_MS, createKeyServices, createKeyWatches } from "../../../src/features/kms-keys/open-keys.ts";
import { KmsKey } from "../../../src/features/kms-keys/config.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { serveHttp } from "../../backup/fault-server.ts";

const KEYS = { accessKeyId: { env: "ID" }, secretAccessKey: { env: "SECRET" } };

const key = (name: string, endpoint: string) =>
  KmsKey.parse({ name, aws: { keyId: "alias/vault", region: "eu-central-1", endpoint, ...KEYS } });

describe("the question to the key services", () => {
  it("gives up on the description and the round trip before a runbook's step gives up on it", () => {
    expect(kmsKeys.readWithinMs).toBeGreaterThan(2 * KMS_TIMEOUT_MS);
  });
});

describe("the watches of KMS keys", () => {
  it("query with the configured keys, and a reload keeps what an unchanged one knows", async () => {
    const signed: string[] = [];
    await using server = await serveHttp((response, { headers }) => {
      signed.push(headers.authorization ?? "");
      response.end('{"KeyMetadata":{"KeyState":"Disabled"}}');
    });
    const [unchanged, old, added] = ["kept", "old", "added"].map((name) => key(name, server.endpoint)) as [
      KmsKey,
      KmsKey,
      KmsKey,
    ];
    const env = { ID: "AKIACONFIGURED", SECRET: "secret" };
    const watches = createKeyWatches([{ name: "prod", kmsKeys: [unchanged, old] }], { env }, silentLogger);
    watches.all[0]?.start();
    await waitFor("the key's state", async () => watches.all[0]?.reading().description);

    watches.follow([{ name: "prod", kmsKeys: [unchanged, added] }, { name: "shamir" }]);
    const known = watches.all.map((watch) => [watch.key, watch.reading().description?.state]);
    watches.follow([]);

    expect(known).toEqual([
      ["kept", "disabled"],
      ["added", undefined],
    ]);
    expect(signed).toEqual([expect.stringMatching(/Credential=AKIACONFIGURED\/\d+\/eu-central-1\/kms\//u)]);
  });
});

describe("the key services of the check", () => {
  const { signal } = new AbortController();
  const env = { ID: "AKIACONFIGURED", SECRET: "secret" };

  it("query anew for each request, about the currently configured keys", async () => {
    await using server = await serveHttp((response) => void response.end('{"KeyMetadata":{"KeyState":"Disabled"}}'));
    const config = { clusters: [{ name: "prod", kmsKeys: [key("old", server.endpoint)] }] };
    const { request } = createKeyServices(config, { env });

    const before = await request("prod", { signal });
    config.clusters = [{ name: "prod", kmsKeys: [key("new", server.endpoint)] }];

    expect([...before, ...(await request("prod", { signal })), ...(await request("stage", { signal }))]).toMatchObject([
      { name: "old", condition: "disabled" },
      { name: "new", condition: "disabled" },
    ]);
  });

  it("end at an abort, and do not call that an unreachable service", async () => {
    const controller = new AbortController();
    await using server = await serveHttp(() => controller.abort());
    const { request } = createKeyServices(
      { clusters: [{ name: "prod", kmsKeys: [key("a", server.endpoint)] }] },
      { env },
    );

    await expect(request("prod", controller)).rejects.toMatchObject({ reason: "aborted" });
  });

  it("never call a key missing, which pages, because a file of sealwatch is", async () => {
    await using server = await serveHttp((response) => void response.writeHead(500).end());
    const { endpoint } = server;
    const file = "/nowhere/secret";
    const transit = { address: endpoint.replace("http", "https"), keyName: "k", token: { env: "SECRET" } };
    const kmsKeys = [
      { aws: { keyId: "k", region: "eu-central-1", endpoint, ...KEYS, secretAccessKey: { file } } },
      { gcp: { keyName: "projects/p/locations/l/keyRings/r/cryptoKeys/k", endpoint, accessToken: { file } } },
      { azure: { vaultUrl: transit.address, keyName: "k", tenantId: "t", clientId: "c", clientSecret: { file } } },
      { transit: { ...transit, token: { file } } },
      { transit: { ...transit, tls: { caFile: file } } },
    ].map((provider) => KmsKey.parse({ name: "unseal", ...provider }));

    const reports = await createKeyServices({ clusters: [{ name: "prod", kmsKeys }] }, { env }).request("prod", {
      signal,
    });

    expect(reports.map(({ condition, says }) => [condition, says])).toEqual(
      kmsKeys.map(() => [expect.stringMatching(/^(?:denied|unknown)$/u), expect.stringContaining(file)]),
    );
  });
});
