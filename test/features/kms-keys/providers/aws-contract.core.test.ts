import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { openKey } from "../../../../src/features/kms-keys/open-keys.ts";
import { KmsKey } from "../../../../src/features/kms-keys/config.ts";
import { serveHttp } from "../../../backup/fault-server.ts";
import { closedAddress, kmsContract, readOnce, type Situation } from "../../../support/contracts/kms.contract.ts";
import { MOTO_KEYS, startMoto } from "../../../support/moto.ts";
import { describeWith } from "../../../support/real.ts";
import { createMotoKey, REGION } from "./moto-key.ts";

const ROLE = "arn:aws:iam::123456789012:role/sealwatch";

describeWith(["moto"], "a configured key of AWS KMS", () => {
  const resources = new AsyncDisposableStack();
  let endpoint: string;
  let made = 0;
  beforeAll(async () => void ({ endpoint } = resources.use(await startMoto())));
  afterAll(async () => await resources.disposeAsync());

  const createKey = async () => {
    const alias = `alias/key-${++made}`;
    return { alias, ...resources.use(await createMotoKey(endpoint, alias)) };
  };
  const open = (keyId: string, more: object = {}) => {
    const keys = { accessKeyId: { env: "accessKeyId" }, secretAccessKey: { env: "secretAccessKey" } };
    const aws = { keyId, region: REGION, endpoint, ...keys, ...more };
    return openKey(KmsKey.parse({ name: "unseal", aws, roundTrip: true }), { env: MOTO_KEYS });
  };
  /**
   * A proxy in front of moto, which has no throttling and no key policies. It refuses one operation as the KMS
   * documentation describes.
   */
  const refusing = async (operation: string, type: string) => {
    const requests: string[] = [];
    const server = await serveHttp((response, request) => {
      const headers = request.headers as Record<string, string>;
      requests.push(headers["authorization"] ?? "");
      if (headers["x-amz-target"] === `TrentService.${operation}`)
        response.writeHead(400).end(JSON.stringify({ __type: type, message: JSON.stringify(MOTO_KEYS) }));
      else
        void text(request)
          .then(async (body) => await fetch(endpoint, { method: "POST", headers, body }))
          .then(async (upstream) => response.writeHead(upstream.status).end(await upstream.text()));
    });
    return { endpoint: resources.use(server).endpoint, asked: requests };
  };
  const REFUSALS: Partial<Record<Situation, readonly [operation: string, type: string]>> = {
    denied: ["DescribeKey", "AccessDeniedException"],
    forbidden: ["Decrypt", "AccessDeniedException"],
    throttled: ["DescribeKey", "ThrottlingException"],
  };

  kmsContract({
    keyThatIs: async (situation) => {
      const key = await createKey();
      const refusal = REFUSALS[situation];
      if (refusal !== undefined) return open(key.alias, { endpoint: (await refusing(...refusal)).endpoint });
      if (situation === "unreachable") return open(key.alias, { endpoint: await closedAddress() });
      if (situation === "disabled") await key.disable();
      if (situation === "pending-deletion") await key.scheduleDeletion();
      return open(situation === "missing" ? "alias/none" : key.alias);
    },
  });

  it("names the key by its ARN in the commands, which take no alias", async () => {
    const key = await createKey();
    await key.scheduleDeletion();

    const flags = `--region ${REGION} --key-id ${key.arn}`;
    expect((await readOnce(open(key.alias))).command).toBe(
      `aws kms cancel-key-deletion ${flags} && aws kms enable-key ${flags}`,
    );
  });

  it("reads the rotation only when configured, and keeps the state when that is denied", async () => {
    const { alias } = await createKey();
    const denying = { endpoint: (await refusing("GetKeyRotationStatus", "AccessDeniedException")).endpoint };

    expect(await readOnce(open(alias, denying))).toMatchObject({ condition: "enabled", hasFailure: false });
    expect(await readOnce(open(alias, { ...denying, rotation: true }))).toMatchObject({
      condition: "enabled",
      says: expect.stringContaining("allow it kms:GetKeyRotationStatus and kms:ListKeyRotations"),
    });
  });

  it("dates from its creation, and then from its last rotation", async () => {
    const key = await createKey();
    const rotatedAt = async () => (await readOnce(open(key.alias, { rotation: true }))).description?.rotatedAt;

    const created = await rotatedAt();
    const rotated = await key.rotate();

    expect([created, await rotatedAt()]).toEqual([key.createdAt, rotated]);
    expect(rotated).toBeGreaterThan(key.createdAt ?? Infinity);
  });

  it("is called with the credentials of the role", async () => {
    const { alias } = await createKey();
    const kms = await refusing("nothing", "");

    const role = { endpoint: kms.endpoint, roleArn: ROLE, stsEndpoint: endpoint };
    expect(await readOnce(open(alias, role))).toMatchObject({ condition: "enabled", roundTrip: "worked" });
    expect(kms.asked).toEqual(Array.from({ length: 3 }, () => expect.stringContaining("Credential=ASIA")));
  });

  it.each([
    { status: 403, condition: "denied", words: `STS refused the role ${ROLE}` },
    { status: 500, condition: "unreachable", words: "failed at STS" },
  ])("does not blame the key when STS says $status", async ({ status, condition, words }) => {
    const body = `<ErrorResponse><Error><Code>No</Code><Message>${MOTO_KEYS.accessKeyId}</Message></Error></ErrorResponse>`;
    await using sts = await serveHttp((response) => void response.writeHead(status).end(body));

    const read = await readOnce(open("alias/any", { roleArn: ROLE, stsEndpoint: sts.endpoint }));

    expect(read).toMatchObject({ condition, says: expect.stringContaining(words) });
    expect(read.says).not.toMatch(/canary/iu);
  });
});
