import { inspect } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import { createAwsKey } from "../../../../src/features/kms-keys/providers/aws.ts";
import { Secret } from "../../../../src/lib/secret.ts";
import { serveHttp } from "../../../backup/fault-server.ts";
import { MOTO_KEYS, startMoto, type RunningMoto } from "../../../support/moto.ts";
import { describeWith } from "../../../support/real.ts";
import { createMotoKey, REGION } from "./moto-key.ts";

const never = new AbortController().signal;

async function read(endpoint: string, keyId = "alias/vault", signal = never, rotation = false) {
  const keys = {
    accessKeyId: new Secret(MOTO_KEYS.accessKeyId),
    secretAccessKey: new Secret(MOTO_KEYS.secretAccessKey),
  };
  const readCredentials = async () => await Promise.resolve(keys);
  return await createAwsKey({ name: "unseal", keyId, region: REGION, endpoint, rotation, readCredentials }).describe(
    signal,
  );
}

describeWith(["moto"], "a key of AWS KMS", () => {
  let moto: RunningMoto;
  beforeAll(async () => void (moto = await startMoto()));
  afterAll(async () => await moto[Symbol.asyncDispose]());

  it("is found by its id, its ARN and its alias", async () => {
    using key = await createMotoKey(moto.endpoint, "alias/found");

    for (const keyId of [key.id, key.arn, "alias/found"])
      expect(await read(moto.endpoint, keyId)).toMatchObject({ state: "enabled", deletionAt: undefined });
  });

  it("has a time while its deletion is pending, and stays disabled when that is cancelled", async () => {
    using key = await createMotoKey(moto.endpoint, "alias/doomed");

    const deletionAt = await key.scheduleDeletion();
    expect(deletionAt).toBeGreaterThan(Date.now());
    expect(await read(moto.endpoint, "alias/doomed")).toMatchObject({ state: "pending-deletion", deletionAt });
    await key.cancelDeletion();
    expect(await read(moto.endpoint, "alias/doomed")).toMatchObject({ state: "disabled", deletionAt: undefined });
  });

  it.each(["alias/other", "1234abcd-12ab-34cd-56ef-1234567890ab"])("is not found as %s", async (keyId) => {
    await expect(read(moto.endpoint, keyId)).rejects.toMatchObject({
      reason: "not-found",
      message: expect.stringContaining(`cannot read the state of key ${keyId} in AWS KMS ${REGION} at 127.0.0.1:`),
    });
  });
});

const respondingWith = async (status: number, body: string) =>
  await serveHttp((response) => void response.writeHead(status).end(body));

/** AWS repeats parts of the request in some messages. */
const refusal = (type: string): string => JSON.stringify({ __type: type, message: JSON.stringify(MOTO_KEYS) });

describe("a response of AWS KMS", () => {
  it.each([
    { said: "Updating", state: "enabled" },
    { said: "PendingReplicaDeletion", state: "pending-deletion" },
    { said: "PendingImport", state: "unavailable" },
    { said: "AStateOfTomorrow", state: "unavailable" },
  ])("that says $said means $state", async ({ said, state }) => {
    await using server = await respondingWith(200, JSON.stringify({ KeyMetadata: { KeyId: "k", KeyState: said } }));

    expect(await read(server.endpoint)).toMatchObject({ state, deletionAt: undefined });
  });

  it.each([
    { name: "a missing right", status: 400, body: refusal("AccessDeniedException"), reason: "denied" },
    { name: "unknown credentials", status: 400, body: refusal("UnrecognizedClientException"), reason: "denied" },
    { name: "throttling", status: 400, body: refusal("ThrottlingException"), reason: "rate-limited" },
    { name: "a fault of its own", status: 500, body: refusal("KMSInternalException"), reason: "server-error" },
    { name: "a proxy's refusal", status: 403, body: "<html>Forbidden</html>", reason: "denied" },
    { name: "a proxy's welcome", status: 200, body: "<html>Welcome</html>", reason: "invalid-answer" },
    { name: "no key", status: 200, body: "{}", reason: "invalid-answer" },
    {
      name: "megabytes",
      status: 200,
      body: JSON.stringify({ KeyMetadata: { KeyState: "Enabled", Description: "x".repeat(2_000_000) } }),
      reason: "invalid-answer",
    },
  ])("with $name is a failure that holds no credentials", async ({ status, body, reason }) => {
    await using server = await respondingWith(status, body);

    const failure: unknown = await read(server.endpoint).catch((error: unknown) => error);

    expect(failure).toMatchObject({ reason, message: expect.stringMatching(/^cannot read .+: .+; .+/u) });
    expect(inspect(failure, { depth: null })).not.toMatch(/canary/iu);
  });

  it("has the expiry of imported material and the next rotation, of which moto knows nothing", async () => {
    const payload = { KeyMetadata: { KeyId: "k", KeyState: "Enabled", ValidTo: 2e9 }, NextRotationDate: 1.9e9 };
    await using server = await respondingWith(200, JSON.stringify(payload));

    expect(await read(server.endpoint, "k", never, true)).toMatchObject({ expiresAt: 2e12, rotatesAt: 1.9e12 });
  });

  it("that never comes, because nothing listens, is unreachable", async () => {
    const server = await respondingWith(200, "{}");
    await server[Symbol.asyncDispose]();

    await expect(read(server.endpoint)).rejects.toMatchObject({ reason: "unreachable", retryable: true });
  });

  it("is no longer awaited after an abort", async () => {
    const controller = new AbortController();
    await using server = await serveHttp(() => controller.abort());

    await expect(read(server.endpoint, "alias/vault", controller.signal)).rejects.toMatchObject({ reason: "timeout" });
  });
});
