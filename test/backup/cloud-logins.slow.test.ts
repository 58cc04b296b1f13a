import { createVerify, generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "@jest/globals";
import { createCertificateAuthority } from "../../src/demo/openbao/certificates.ts";
import { startNode } from "../support/program/child.ts";
import { AZURITE_ACCOUNT, startAzurite } from "../support/azurite.ts";
import { describeWith } from "../support/real.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { startTunnelProxy } from "../support/tunnel-proxy.ts";
import { serveHttp } from "./fault-server.ts";

/*
 * The SDKs read the process's environment, so each login has a process of its own. Every address that they would call
 * is set to a stand-in, and the process can connect to loopback only.
 */
const PROGRAM = `
  import { copyFileSync } from "node:fs";
  import { Socket } from "node:net";
  const { connect } = Socket.prototype;
  Socket.prototype.connect = function (...all) {
    const { host } = all.flat()[0];
    if (host !== "127.0.0.1") throw new Error("a test tried to reach " + host);
    return connect.apply(this, all);
  };
  const { openDestinationClient } = await import("./src/app/backups.ts");
  const { Backup } = await import("./src/config/sections/backup/backup.ts");
  const { list, storage } = openDestinationClient(Backup.parse(JSON.parse(process.env.BACKUP)), { env: process.env });
  const { signal } = new AbortController();
  const steps = {
    list: () => list(signal),
    write: () => storage.write("a.snap", [Buffer.alloc(2000)], { signal }),
    point: () => storage.point("latest.snap", "a.snap", { signal }),
    renew: async () => copyFileSync(process.env.RENEWED + ".new", process.env.RENEWED),
  };
  for (const step of process.env.STEPS.split(" "))
    console.log(await steps[step]().then(() => "ok", ({ reason, message }) => reason + ":" + message.split(/ at [^ ]+:(?= )/).at(-1)));
`;

const TENANT = "11111111-1111-1111-1111-111111111111";
const CLIENT = "22222222-2222-2222-2222-222222222222";
const RSA = generateKeyPairSync("rsa", { modulusLength: 2048 });

type RecordedRequest = {
  readonly url: URL;
  readonly headers: IncomingMessage["headers"];
  readonly form: URLSearchParams;
};

/** Builds a token like those of Entra ID, but without a valid signature. */
function azureToken(): string {
  const now = Math.floor(Date.now() / 1000);
  const claims = {
    aud: "https://storage.azure.com",
    iss: `https://sts.windows.net/${TENANT}/`,
    iat: now,
    nbf: now - 60,
    exp: now + 3600,
  };
  const parts = [{ alg: "RS256", typ: "JWT" }, claims].map((part) =>
    Buffer.from(JSON.stringify(part)).toString("base64url"),
  );
  return `${parts.join(".")}.canary`;
}

function isSigned(assertion: string): boolean {
  const cut = assertion.lastIndexOf(".");
  return createVerify("RSA-SHA256")
    .update(assertion.slice(0, cut))
    .verify(RSA.publicKey, assertion.slice(cut + 1), "base64url");
}

const googleToken = (name: string) => ({ access_token: `canary-of-${name}`, expires_in: 3600, token_type: "Bearer" });

/** The token services of both clouds, and a bucket without objects. */
function responseTo({ url, form }: RecordedRequest): readonly [status: number, body: object] {
  const path = url.pathname;
  if (path === "/key/token")
    return isSigned(form.get("assertion") ?? "") ? [200, googleToken("key")] : [400, { error: "invalid_grant" }];
  if (path === "/sts/token")
    return form.get("subject_token") === "canary-subject"
      ? [200, googleToken("pool")]
      : [400, { error: "invalid_grant" }];
  if (path === "/computeMetadata/v1/instance/service-accounts/default/token") return [200, googleToken("machine")];
  if (path === "/storage/v1/b/bucket/o") return [200, { kind: "storage#objects" }];
  const entra = `${url.origin}/${TENANT}`;
  if (path.endsWith("/openid-configuration")) {
    const endpoints = {
      token_endpoint: `${entra}/oauth2/v2.0/token`,
      authorization_endpoint: `${entra}/oauth2/v2.0/authorize`,
    };
    return [200, { ...endpoints, issuer: `${entra}/v2.0`, jwks_uri: `${entra}/keys` }];
  }
  const token = { access_token: azureToken(), token_type: "Bearer", expires_in: 3600 };
  if (path.endsWith("/oauth2/v2.0/token")) {
    const proof = form.get("client_secret") ?? form.get("client_assertion");
    if (proof === "canary-right" && form.get("client_id") === CLIENT) return [200, token];
    return [401, { error: "invalid_client", error_description: `AADSTS7000215: Invalid client secret ${proof}` }];
  }
  if (path.startsWith("/metadata/identity/oauth2/token") && url.searchParams.get("client_id") === CLIENT)
    return [
      200,
      {
        ...token,
        expires_on: String(Math.floor(Date.now() / 1000) + 3600),
        resource: url.searchParams.get("resource"),
      },
    ];
  return [400, { error: "invalid_request", error_description: "Identity not found" }];
}

describeWith(["azurite", "openssl"], "logins to Google and Azure", () => {
  const resources = new AsyncDisposableStack();
  let requests: RecordedRequest[] = [];
  let directory: string;
  let standIn: string;
  let azurite: { readonly endpoint: string; readonly newContainer: () => Promise<string> };
  let standIns: Record<string, string>;

  const handle = async (response: ServerResponse, request: IncomingMessage): Promise<void> => {
    const { headers, method } = request;
    const one = { url: new URL(request.url ?? "", standIn), headers, form: new URLSearchParams(await text(request)) };
    requests.push(one);
    if (one.url.pathname.startsWith("/copies/")) {
      const size = method === "HEAD" ? { "content-length": 2000 } : {};
      return void response.writeHead(method === "HEAD" ? 200 : 201, { "x-ms-request-id": "1", ...size }).end();
    }
    const [status, body] = responseTo(one);
    response
      .writeHead(status, { "content-type": "application/json", "metadata-flavor": "Google" })
      .end(JSON.stringify(body));
  };

  beforeAll(async () => {
    directory = resources.use(await temporaryDirectory()).path;
    const { caFile, issue } = await createCertificateAuthority(directory, "clouds");
    const certificate = await issue("login");
    const [cert, key] = [await readFile(certificate.certFile), await readFile(certificate.keyFile)];
    const server = createServer({ cert, key }, (request, response) => void handle(response, request));
    await once(server.listen(0, "127.0.0.1"), "listening");
    resources.defer(() => void server.close());
    standIn = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const metadata = resources.use(await serveHttp((response, request) => void handle(response, request))).endpoint;
    const { endpoint, createContainer } = resources.use(await startAzurite({ ...certificate, caFile }));
    azurite = { endpoint, newContainer: async () => (await createContainer()).containerName };
    standIns = {
      // So that neither `gcloud` nor `az` is found, nor their logins.
      PATH: directory,
      HOME: directory,
      NODE_EXTRA_CA_CERTS: caFile,
      GCE_METADATA_HOST: new URL(metadata).host,
      METADATA_SERVER_DETECTION: "assume-present",
      AZURE_AUTHORITY_HOST: standIn,
      AZURE_POD_IDENTITY_AUTHORITY_HOST: metadata,
    };
  });
  beforeEach(() => void (requests = []));
  afterAll(async () => await resources.disposeAsync());

  /** Returns one line for each step's result. Anything else that an SDK prints would appear as extra lines. */
  const runSteps = async (
    destination: object,
    steps: string,
    env: Record<string, string> = {},
  ): Promise<readonly string[]> => {
    const task = { BACKUP: JSON.stringify({ name: "cloud", ...destination }), STEPS: steps };
    await using child = startNode(["--input-type=module", "--eval", PROGRAM], { ...standIns, ...task, ...env });
    expect([await child.ended, child.output()]).toEqual([0, expect.not.stringContaining("canary")]);
    return child.output().trim().split("\n");
  };
  const file = async (name: string, content: string | object): Promise<string> => {
    await writeFile(join(directory, name), typeof content === "string" ? content : JSON.stringify(content, null, 2));
    return join(directory, name);
  };
  const requestsTo = (end: string) => requests.filter(({ url }) => url.pathname.replace(/\/$/u, "").endsWith(end));

  describe("Google", () => {
    const gcs = (more: object = {}) => ({ gcs: { bucket: "bucket", endpoint: standIn, ...more } });
    const tokensSent = () => requestsTo("/b/bucket/o").map(({ headers }) => headers.authorization);
    const keyOf = ({ privateKey }: typeof RSA) => ({
      type: "service_account",
      client_email: "backups@project.iam.example",
      private_key: privateKey.export({ type: "pkcs8", format: "pem" }),
      token_uri: `${standIn}/key/token`,
    });
    const externalAccount = async () => ({
      type: "external_account",
      audience: "//iam.example/projects/1/locations/global/workloadIdentityPools/pool/providers/kubernetes",
      subject_token_type: "urn:ietf:params:oauth:token-type:jwt",
      token_url: `${standIn}/sts/token`,
      credential_source: { file: await file("subject", "canary-subject") },
    });

    it("uses the metadata server by default, and caches its token", async () => {
      expect(await runSteps(gcs(), "list list")).toEqual(["ok", "ok"]);

      expect(tokensSent()).toEqual(["Bearer canary-of-machine", "Bearer canary-of-machine"]);
      expect(requestsTo("/default/token")).toHaveLength(1);
    });

    it("takes the file that GOOGLE_APPLICATION_CREDENTIALS names, and says so if it cannot", async () => {
      const RENEWED = await file("default.json", "canary");
      await file("default.json.new", await externalAccount());

      expect(await runSteps(gcs(), "list renew list", { GOOGLE_APPLICATION_CREDENTIALS: RENEWED, RENEWED })).toEqual([
        expect.stringMatching(/^denied: there are no usable credentials in GOOGLE_APPLICATION_CREDENTIALS/u),
        "ok",
        "ok",
      ]);
      expect(tokensSent()).toEqual(["Bearer canary-of-pool"]);
    });

    it("signs with a service account's key, takes a renewed one at once, and logs in through the proxy", async () => {
      await using proxy = await startTunnelProxy();
      const RENEWED = await file("key.json", keyOf(generateKeyPairSync("rsa", { modulusLength: 2048 })));
      await file("key.json.new", keyOf(RSA));

      expect(
        await runSteps(gcs({ credentialsFile: RENEWED }), "list renew list", { RENEWED, HTTPS_PROXY: proxy.host }),
      ).toEqual([
        expect.stringMatching(/^denied: the login was refused \(400 invalid_grant\); check that the key/u),
        "ok",
        "ok",
      ]);
      expect(tokensSent()).toEqual(["Bearer canary-of-key"]);
      expect(proxy.tunnels).toHaveLength(3);
    });

    it("exchanges the token of an external account, and says so if the file is something else", async () => {
      const RENEWED = await file("pool.json", await externalAccount());
      await file("pool.json.new", { installed: { client_secret: "canary" } });

      expect(await runSteps(gcs({ credentialsFile: RENEWED }), "list renew list", { RENEWED })).toEqual([
        "ok",
        "ok",
        expect.stringMatching(/^denied: gcs.credentialsFile is neither a service account's key nor an external/u),
      ]);
      expect(tokensSent()).toEqual(["Bearer canary-of-pool"]);
    });
  });

  describe("Azure", () => {
    const azure = async (more: object = {}) => ({
      azure: { account: AZURITE_ACCOUNT, container: await azurite.newContainer(), endpoint: azurite.endpoint, ...more },
    });

    it("exchanges the token of a workload identity, once", async () => {
      const injected = {
        AZURE_TENANT_ID: TENANT,
        AZURE_CLIENT_ID: CLIENT,
        AZURE_FEDERATED_TOKEN_FILE: await file("federated", "canary-right"),
      };

      expect(await runSteps(await azure(), "write list", injected)).toEqual(["ok", "ok"]);
      expect(requestsTo("/v2.0/token")).toHaveLength(1);
    });

    it("requests the managed identity that clientId names", async () => {
      expect(await runSteps(await azure({ clientId: CLIENT }), "write list")).toEqual(["ok", "ok"]);
    });

    it("says that there is no identity", async () => {
      expect(await runSteps(await azure(), "list")).toEqual([
        expect.stringMatching(/^denied: neither the environment nor a workload identity nor a managed identity gives/u),
      ]);
    });

    it("names Entra ID's error for a wrong client secret, and takes a renewed one at once", async () => {
      const RENEWED = await file("secret", "canary-wrong");
      await file("secret.new", "canary-right\n");
      const application = { tenantId: TENANT, clientId: CLIENT, clientSecret: { file: RENEWED } };

      expect(await runSteps(await azure(application), "list renew list", { RENEWED })).toEqual([
        expect.stringMatching(/^denied: Entra ID refused the login \(AADSTS7000215\)/u),
        "ok",
        "ok",
      ]);
    });

    // azurite ignores this header, which Azure documents for Put Block From URL.
    it("gives the server the token with which it reads the source of a copy", async () => {
      const destination = await azure({ clientId: CLIENT, endpoint: standIn, container: "copies" });

      expect(await runSteps(destination, "point")).toEqual(["ok"]);

      const { headers } = requests.find(({ url }) => url.searchParams.get("comp") === "block") ?? {};
      expect(headers?.["x-ms-copy-source"]).toBe(`${standIn}/copies/a.snap`);
      expect(headers?.["x-ms-copy-source-authorization"]).toMatch(/^Bearer .+[.]canary$/u);
    });
  });
});
