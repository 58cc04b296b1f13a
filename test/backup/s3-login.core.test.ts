import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { inspect } from "node:util";
import { describe, expect, it } from "@jest/globals";
import { openDestinationClient } from "../../src/app/backups.ts";
import { Backup } from "../../src/config/sections/backup/backup.ts";
import { createCertificateAuthority } from "../../src/demo/openbao/certificates.ts";
import { startNode } from "../support/program/child.ts";
import { describeWith } from "../support/real.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { serveHttp } from "./fault-server.ts";

const never = new AbortController().signal;
const ROLE = "arn:aws:iam::123456789012:role/backups";
const KEYS = { accessKeyId: { env: "ID" }, secretAccessKey: { env: "SECRET" } };
const ENV = { ID: "AKIACANARY", SECRET: "canary-secret", TOKEN: "canary-session" };

/** Responds as STS and as an empty bucket, and records each request with its caller. */
function amazon({ lastsMs = 3_600_000, refuses = false } = {}) {
  const requests: Record<string, string | undefined>[] = [];
  const handle = async (response: ServerResponse, request: IncomingMessage): Promise<void> => {
    const form = Object.fromEntries(new URLSearchParams(await text(request)));
    const { Action = "List", RoleArn, ExternalId, WebIdentityToken } = form;
    const { authorization = "", "x-amz-security-token": token } = request.headers;
    const by = /Credential=([^/]+)/u.exec(authorization)?.[1];
    requests.push({ Action, by, token: token?.toString(), RoleArn, ExternalId, WebIdentityToken });
    if (Action === "List")
      return void response.end("<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>");
    if (refuses)
      return void response
        .writeHead(403)
        .end(
          `<ErrorResponse><Error><Code>AccessDenied</Code><Message>${authorization}</Message></Error></ErrorResponse>`,
        );
    const keys = `<AccessKeyId>ASIA${requests.length}</AccessKeyId><SecretAccessKey>canary</SecretAccessKey><SessionToken>session-${requests.length}</SessionToken>`;
    const expiration = `<Expiration>${new Date(Date.now() + lastsMs).toISOString()}</Expiration>`;
    response.end(
      `<${Action}Response><${Action}Result><Credentials>${keys}${expiration}</Credentials></${Action}Result></${Action}Response>`,
    );
  };
  return {
    asked: requests,
    answer: (response: ServerResponse, request: IncomingMessage) => void handle(response, request),
  };
}

const backupAt = (endpoint: string, s3: object) =>
  Backup.parse({ name: "s3", s3: { bucket: "backups", endpoint, stsEndpoint: endpoint, forcePathStyle: true, ...s3 } });

describe("the login to S3", () => {
  it("sends the session token of temporary keys", async () => {
    const { asked: requests, answer: handle } = amazon();
    await using server = await serveHttp(handle);

    await openDestinationClient(backupAt(server.endpoint, { ...KEYS, sessionToken: { env: "TOKEN" } }), {
      env: ENV,
    }).list(never);

    expect(requests).toEqual([{ Action: "List", by: "AKIACANARY", token: "canary-session" }]);
  });

  it("assumes a role with the keys and the external id, once for several listings", async () => {
    const { asked: requests, answer: handle } = amazon();
    await using server = await serveHttp(handle);
    const destination = openDestinationClient(
      backupAt(server.endpoint, { ...KEYS, roleArn: ROLE, externalId: "ours" }),
      { env: ENV },
    );

    await destination.list(never);
    await destination.list(never);

    const listed = { Action: "List", by: "ASIA1", token: "session-1" };
    expect(requests).toEqual([
      { Action: "AssumeRole", by: "AKIACANARY", RoleArn: ROLE, ExternalId: "ours" },
      listed,
      listed,
    ]);
  });

  it("assumes the role again before its credentials expire, with the keys as they are then", async () => {
    const { asked: requests, answer: handle } = amazon({ lastsMs: 200_000 });
    await using server = await serveHttp(handle);
    const env = { ...ENV };
    const destination = openDestinationClient(backupAt(server.endpoint, { ...KEYS, roleArn: ROLE }), { env });
    await destination.list(never);
    env.ID = "AKIAROTATED";

    await destination.list(never);

    expect(requests.slice(-2)).toMatchObject([
      { Action: "AssumeRole", by: "AKIAROTATED" },
      { Action: "List", by: `ASIA${requests.length - 1}` },
    ]);
  });

  it("says that STS refused the role, not that the bucket did, and repeats no key", async () => {
    await using server = await serveHttp(amazon({ refuses: true }).answer);
    const destination = openDestinationClient(backupAt(server.endpoint, { ...KEYS, roleArn: ROLE }), { env: ENV });

    const failure = await destination.list(never).catch((error: unknown) => error);

    expect(failure).toMatchObject({
      reason: "denied",
      message: expect.stringContaining(
        `: STS refused the role ${ROLE} (403 AccessDenied); check the credentials, the role's trust policy`,
      ),
    });
    expect(inspect(failure, { depth: 9, showHidden: true })).not.toMatch(/canary/iu);
  });
});

const LISTER = `
  const { openDestinationClient } = await import("./src/app/backups.ts");
  const place = openDestinationClient(JSON.parse(process.env.BACKUP), { env: process.env });
  for (const _ of [1, 2]) await place.list(new AbortController().signal).catch(({ message }) => console.log(message));
`;

/** Lists twice in a process whose credential chain finds only these variables, and calls no metadata service. */
async function listWithChain(backup: Backup, home: string, variables: Record<string, string>): Promise<string> {
  const env = { BACKUP: JSON.stringify(backup), HOME: home, AWS_EC2_METADATA_DISABLED: "true", ...variables };
  await using child = startNode(["--no-warnings", "--input-type=module", "--eval", LISTER], env);
  await child.ended;
  return child.output();
}

describe("the SDK's credential chain", () => {
  it("logs in with a web identity, and assumes the configured role from there", async () => {
    const { asked: requests, answer: handle } = amazon();
    await using server = await serveHttp(handle);
    await using home = await temporaryDirectory();
    await writeFile(join(home.path, "token"), "the-pod");

    const output = await listWithChain(
      backupAt(server.endpoint, { roleArn: ROLE, stsEndpoint: undefined }),
      home.path,
      {
        AWS_ENDPOINT_URL_STS: server.endpoint,
        AWS_ROLE_ARN: `${ROLE}-of-pod`,
        AWS_WEB_IDENTITY_TOKEN_FILE: join(home.path, "token"),
      },
    );

    const listed = { Action: "List", by: "ASIA2", token: "session-2" };
    expect(output).toBe("");
    expect(requests).toEqual([
      { Action: "AssumeRoleWithWebIdentity", RoleArn: `${ROLE}-of-pod`, WebIdentityToken: "the-pod" },
      { Action: "AssumeRole", by: "ASIA1", token: "session-1", RoleArn: ROLE },
      listed,
      listed,
    ]);
  });

  it("takes keys from the environment, and says when it finds none", async () => {
    const { asked: requests, answer: handle } = amazon();
    await using server = await serveHttp(handle);
    await using home = await temporaryDirectory();
    const backup = backupAt(server.endpoint, {});

    await listWithChain(backup, home.path, { AWS_ACCESS_KEY_ID: "AKIAENV", AWS_SECRET_ACCESS_KEY: "canary" });

    expect(await listWithChain(backup, home.path, {})).toContain("there are no credentials in the environment");
    expect(requests.map(({ by }) => by)).toEqual(["AKIAENV", "AKIAENV"]);
  });
});

describeWith(["openssl"], "a server with a certificate of a private CA", () => {
  it("is trusted by s3.caFile, as S3 and as STS", async () => {
    await using directory = await temporaryDirectory();
    const authority = await createCertificateAuthority(directory.path, "storage");
    const { certFile, keyFile } = await authority.issue("s3");
    const { asked: requests, answer: handle } = amazon();
    const certificate = { cert: await readFile(certFile), key: await readFile(keyFile) };
    await using server = createServer(certificate, (request, response) => handle(response, request));
    await once(server.listen(0, "127.0.0.1"), "listening");
    const endpoint = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const list = async (more: object) =>
      await openDestinationClient(backupAt(endpoint, { ...KEYS, roleArn: ROLE, ...more }), { env: ENV }).list(never);

    await expect(list({})).rejects.toThrow(`the role ${ROLE} failed: its certificate is from an unknown CA`);
    await list({ caFile: authority.caFile });

    expect(requests.map(({ Action }) => Action)).toEqual(["AssumeRole", "List"]);
  });
});
