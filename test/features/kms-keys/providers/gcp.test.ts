/* NOT RECORDED: the server here responds in the shape of Cloud KMS's REST reference, and has never met the real one. */
import type { IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import { afterEach, describe, expect, it } from "@jest/globals";
import { openKey } from "../../../../src/features/kms-keys/open-keys.ts";
import { KmsKey } from "../../../../src/features/kms-keys/config.ts";
import { serveHttp } from "../../../backup/fault-server.ts";
import { closedAddress, kmsContract, readOnce, type Situation } from "../../../support/contracts/kms.contract.ts";
import { textWith } from "../../../support/text-matchers.ts";

const KEY = "projects/acme/locations/europe-west3/keyRings/vault/cryptoKeys/unseal";
const TOKEN = "canary-access-token";
const FLAGS = "--key unseal --keyring vault --location europe-west3 --project acme";

type FakeResponse = readonly [status: number, body: object];

/** An error response that repeats the token, as a proxy's might. */
const refusal = (code: number, status: string, details: object[] = []): FakeResponse => [
  code,
  { error: { code, status, message: `Bearer ${TOKEN}`, details } },
];
const version = (number: number, state: string) => ({
  name: `${KEY}/cryptoKeyVersions/${number}`,
  state,
  createTime: "2026-10-01T08:00:00.045123456Z",
  ...(state === "DESTROY_SCHEDULED" && { destroyTime: "2027-01-25T08:00:00Z" }),
});
const key = (state: string): FakeResponse => [
  200,
  { name: KEY, purpose: "ENCRYPT_DECRYPT", primary: version(3, state), nextRotationTime: "2026-12-30T08:00:00Z" },
];

type Service = { readonly key: FakeResponse; readonly use?: FakeResponse };

async function responseTo(request: IncomingMessage, service: Service): Promise<FakeResponse> {
  if (request.headers.authorization !== `Bearer ${TOKEN}`) return refusal(401, "UNAUTHENTICATED");
  const payload = JSON.parse((await text(request)) || "{}") as Record<string, string>;
  switch (`${request.method} ${request.url}`) {
    case `GET /v1/${KEY}`:
      return service.key;
    case `GET /v1/${KEY}/cryptoKeyVersions/1`:
      return [200, version(1, "DESTROY_SCHEDULED")];
    case `POST /v1/${KEY}:encrypt`:
      return service.use ?? [200, { name: `${KEY}/cryptoKeyVersions/3`, ciphertext: `CiQA${payload["plaintext"]}` }];
    case `POST /v1/${KEY}:decrypt`:
      return [200, { plaintext: payload["ciphertext"]?.slice(4), usedPrimary: true }];
    default:
      return refusal(404, "NOT_FOUND");
  }
}

let servers = new AsyncDisposableStack();
afterEach(async () => {
  await servers.disposeAsync();
  servers = new AsyncDisposableStack();
});

async function keyAt(service: Service, more: object = {}, roundTrip = true) {
  const { endpoint } = servers.use(
    await serveHttp((response, request) => {
      void responseTo(request, service).then(([status, body]) => response.writeHead(status).end(JSON.stringify(body)));
    }),
  );
  const gcp = { keyName: KEY, endpoint, accessToken: { env: "TOKEN" }, ...more };
  return openKey(KmsKey.parse({ name: "unseal", gcp, roundTrip }), { env: { TOKEN } });
}

const SERVICES: Readonly<Record<Situation, Service>> = {
  enabled: { key: key("ENABLED") },
  forbidden: { key: key("ENABLED"), use: refusal(403, "PERMISSION_DENIED") },
  disabled: { key: key("DISABLED") },
  "pending-deletion": { key: key("DESTROY_SCHEDULED") },
  missing: { key: refusal(404, "NOT_FOUND") },
  denied: { key: refusal(403, "PERMISSION_DENIED") },
  throttled: { key: refusal(429, "RESOURCE_EXHAUSTED") },
  unreachable: { key: key("ENABLED") },
};

describe("a key of Google Cloud KMS, as documented", () => {
  kmsContract({
    keyThatIs: async (situation) =>
      await keyAt(SERVICES[situation], situation === "unreachable" ? { endpoint: await closedAddress() } : {}),
  });

  it("has its rotations, and is not used unless the configuration requests it", async () => {
    expect(await readOnce(await keyAt(SERVICES.forbidden, {}, false))).toMatchObject({
      roundTrip: "not-tried",
      says: textWith(
        "unseal",
        "Google Cloud KMS",
        "enabled",
        "material",
        "2026-10-01T08:00:00Z",
        "next rotation",
        "2026-12-30T08:00:00Z",
      ),
    });
  });

  it("is pending deletion when the configured version is, however well the primary one is", async () => {
    expect(await readOnce(await keyAt(SERVICES.enabled, { version: 1 }))).toMatchObject({
      condition: "pending-deletion",
      deletionAt: Date.UTC(2027, 0, 25, 8),
      command: `gcloud kms keys versions restore 1 ${FLAGS} && gcloud kms keys versions enable 1 ${FLAGS}`,
    });
  });

  it.each<[string, FakeResponse, string, string]>([
    ["a destroyed version", key("DESTROYED"), "unavailable", "its version 3 is DESTROYED"],
    ["no primary version", [200, { name: KEY, purpose: "MAC" }], "unavailable", "it has no primary version"],
    ["an outage", refusal(503, "UNAVAILABLE"), "unavailable", "the service said 503"],
    [
      "a disabled API",
      refusal(403, "PERMISSION_DENIED", [{ reason: "SERVICE_DISABLED" }]),
      "denied",
      "API is disabled",
    ],
    ["another server's answer", [200, { hello: "world" }], "unknown", "not one of this service"],
  ])("says what is meant by %s", async (_, response, condition, message) => {
    expect(await readOnce(await keyAt({ key: response }))).toMatchObject({
      condition,
      says: expect.stringContaining(message),
    });
  });

  it("fails its round trip when other bytes come back", async () => {
    const wrong = await keyAt({ ...SERVICES.enabled, use: [200, { ciphertext: "CiQAb3RoZXI=" }] });

    expect(await readOnce(wrong)).toMatchObject({ roundTrip: "failed", says: expect.stringContaining("other bytes") });
  });
});
