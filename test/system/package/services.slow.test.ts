/* The SDKs are bundled, and no other test runs them in that form. Each gets its endpoint and its credentials. */
import { execFile } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { createServer } from "node:https";
import { join, relative } from "node:path";
import { promisify } from "node:util";
import { PutObjectCommand } from "@aws-sdk/client-s3";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { Client } from "@modelcontextprotocol/client";
import { StdioClientTransport } from "@modelcontextprotocol/client/stdio";
import { systemClock } from "../../../src/app/system.ts";
import { createCertificateAuthority } from "../../../src/demo/openbao/certificates.ts";
import { startSlackStandIn } from "../../support/slack/stand-in.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { packageRoot } from "../../../src/lib/package/files.ts";
import { serveProcess } from "../../support/program/serve-process.ts";
import { copyCheckout } from "../acceptance/reader-shell.ts";
import { makeSnapshot } from "../../backup/make-snapshot.ts";
import { handleAsClouds, GCP_KEY, TENANT, VAULT_HOST } from "../../features/kms-keys/providers/key-vault.ts";
import { createMotoKey, REGION } from "../../features/kms-keys/providers/moto-key.ts";
import { AZURITE_ACCOUNT, AZURITE_KEY, startAzurite } from "../../support/azurite.ts";
import { startFakeGcs } from "../../support/fake-gcs.ts";
import { startKubernetesApi } from "../../support/kubernetes-api.ts";
import { MOTO_KEYS, startMoto } from "../../support/moto.ts";
import { ROLE, startPostgresql } from "../../support/postgresql.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { startTunnelProxy } from "../../support/tunnel-proxy.ts";
import { install, LOCAL_TARBALL, pack } from "./printed-installs.ts";

const SNAPSHOT = makeSnapshot();
const AWS_KEYS = { accessKeyId: { env: "KEY_ID" }, secretAccessKey: { env: "SECRET_KEY" } };
const SECRETS = {
  KEY_ID: MOTO_KEYS.accessKeyId,
  SECRET_KEY: MOTO_KEYS.secretAccessKey,
  AZURE_KEY: AZURITE_KEY,
  ENTRA_SECRET: "canary-right",
  GCS_TOKEN: "canary-access-token",
  PG_PASSWORD: ROLE.password,
  SLACK_BOT: "xoxb-canary-bot-token-0001",
  SLACK_APP: "xapp-canary-app-token-0001",
};

/** Loaded before the program, so that it can connect to loopback only. */
const FENCE = `const { Socket } = require("node:net");
const { connect } = Socket.prototype;
Socket.prototype.connect = function (...all) {
  const [first, second] = all.flat();
  const host = first.host ?? second;
  if (host !== "127.0.0.1") throw new Error("a test tried to reach " + host);
  return connect.apply(this, all);
};`;

async function startAws(stack) {
  const { endpoint, client, createBucket } = stack.use(await startMoto());
  await createBucket("backups");
  await client.send(new PutObjectCommand({ Bucket: "backups", Key: "a.snap", Body: SNAPSHOT }));
  stack.use(await createMotoKey(endpoint, "alias/unseal"));
  const role = { roleArn: "arn:aws:iam::123456789012:role/sealwatch", stsEndpoint: endpoint };
  return {
    backup: { name: "s3", s3: { bucket: "backups", endpoint, forcePathStyle: true, ...AWS_KEYS, ...role } },
    key: { name: "aws", aws: { keyId: "alias/unseal", region: REGION, endpoint, ...AWS_KEYS } },
  };
}

async function startAzureBlobs(stack) {
  const { endpoint, createContainer } = stack.use(await startAzurite());
  const container = await createContainer();
  await container.getBlockBlobClient("a.snap").uploadData(SNAPSHOT);
  const login = { account: AZURITE_ACCOUNT, accountKey: { env: "AZURE_KEY" } };
  return { name: "azure", azure: { endpoint, container: container.containerName, ...login } };
}

async function startGcs(stack) {
  const { endpoint, createBucket, put } = stack.use(await startFakeGcs());
  const bucket = await createBucket();
  await put(bucket, "a.snap", SNAPSHOT);
  return { name: "gcs", gcs: { endpoint, bucket, accessToken: { env: "GCS_TOKEN" } } };
}

/** Stand-ins for Key Vault, Cloud KMS and their logins. */
async function startKeyServices(stack, directory) {
  const { caFile, issue } = await createCertificateAuthority(directory, "clouds");
  const { certFile, keyFile } = await issue(VAULT_HOST);
  const tls = { cert: await readFile(certFile), key: await readFile(keyFile) };
  const server = stack.use(createServer(tls, (request, response) => void handleAsClouds(request, response)));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const proxy = stack.use(await startTunnelProxy());
  const { port } = server.address();
  const endpoint = `https://127.0.0.1:${port}`;
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const account = { client_email: "a@acme.example", private_key: privateKey.export({ type: "pkcs8", format: "pem" }) };
  const credentialsFile = join(directory, "google.json");
  await writeFile(
    credentialsFile,
    JSON.stringify({ type: "service_account", ...account, token_uri: `${endpoint}/google/token` }),
  );
  const login = { tenantId: TENANT, clientId: TENANT, clientSecret: { env: "ENTRA_SECRET" } };
  return {
    keys: [
      { name: "gcp", gcp: { keyName: GCP_KEY, endpoint, credentialsFile } },
      { name: "azure", azure: { vaultUrl: `https://${VAULT_HOST}:${port}`, keyName: "unseal", ...login } },
    ],
    env: {
      NODE_EXTRA_CA_CERTS: caFile,
      AZURE_AUTHORITY_HOST: endpoint,
      HTTPS_PROXY: `http://${proxy.host}`,
      NO_PROXY: "127.0.0.1",
    },
  };
}

async function startCronJob(stack) {
  const api = stack.use(await startKubernetesApi());
  const pod = { restartPolicy: "Never", containers: [{ name: "save", image: "save" }] };
  const spec = { schedule: "0 3 * * *", jobTemplate: { spec: { template: { spec: pod } } } };
  await api.admin("POST", "/api/v1/namespaces", { metadata: { name: "vault" } });
  await api.admin("POST", "/apis/batch/v1/namespaces/vault/cronjobs", { metadata: { name: "snapshot" }, spec });
  return { name: "job", cronJob: { namespace: "vault", name: "snapshot", kubeconfigFile: api.adminKubeconfig } };
}

const NEEDS = ["moto", "azurite", "fake-gcs-server", "kube-apiserver", "etcd", "postgresql", "openssl"];

describeWith(NEEDS, "the installed tarball reaches", () => {
  const stack = new AsyncDisposableStack();
  let served, postgres, database, main, file, env;

  beforeAll(async () => {
    const { path } = stack.use(await temporaryDirectory());
    await pack(path, await copyCheckout(path));
    main = join((await install(LOCAL_TARBALL, path)).modules, "sealwatch/dist/main.js");
    const aws = await startAws(stack);
    const clouds = await startKeyServices(stack, path);
    const backups = [aws.backup, await startAzureBlobs(stack), await startGcs(stack), await startCronJob(stack)];
    postgres = stack.use(await startPostgresql());
    database = await postgres.createDatabase();
    const tokens = { botToken: SECRETS.SLACK_BOT, appToken: SECRETS.SLACK_APP };
    const channel = { id: "C0VAULT", name: "vault" };
    const { apiUrl } = stack.use(await startSlackStandIn({ users: [], channel, ...tokens, clock: systemClock }));
    const { host, port } = postgres;
    const nodes = [{ name: "vault-0", address: "http://127.0.0.1:1" }];
    const config = {
      listen: "127.0.0.1:0",
      store: { postgres: { host, port, database, password: { env: "PG_PASSWORD" }, tls: { mode: "disable" } } },
      clusters: [{ name: "prod", nodes, backups, kmsKeys: [aws.key, ...clouds.keys] }],
      slack: { appToken: { env: "SLACK_APP" }, botToken: { env: "SLACK_BOT" }, channel: channel.id, apiUrl },
    };
    file = join(path, "sealwatch.json");
    await writeFile(file, JSON.stringify(config));
    await writeFile(join(path, "fence.cjs"), FENCE);
    env = { ...SECRETS, ...clouds.env, NODE_OPTIONS: `--require=${join(path, "fence.cjs")}` };
    served = stack.use(await serveProcess(file, env, { program: relative(packageRoot, main) }));
  }, 900_000);
  afterAll(async () => await stack.disposeAsync());

  const verified = (name) =>
    `sealwatch_backup_verification_result{vault_cluster="prod",destination="${name}",result="verified"} 1`;
  const keyRead = (name) => `sealwatch_kms_key_read_success{vault_cluster="prod",key="${name}"} 1`;

  it.each([
    ["S3, with a role", verified("s3")],
    ["Azure Blob Storage", verified("azure")],
    ["Google Cloud Storage", verified("gcs")],
    ["AWS KMS", keyRead("aws")],
    ["Cloud KMS, with a service account", keyRead("gcp")],
    ["Key Vault, through Entra ID", keyRead("azure")],
    ["Kubernetes", 'sealwatch_backup_listing_success{vault_cluster="prod",destination="job"} 1'],
    ["Slack", "sealwatch_slack_connected 1"],
  ])("%s", async (_service, sample) => {
    const scrape = async () => (await (await fetch(`${served.address}/metrics`)).text()).split("\n");
    const found = await waitFor(sample, async () => (await scrape()).find((line) => line === sample), {
      everyMs: 500,
    }).catch(() => served.output());
    expect(found).toBe(sample);
  });

  it("PostgreSQL", async () => {
    const tables = await postgres.execute(database, "select tablename from pg_tables where schemaname = 'sealwatch'");
    expect(tables.length).toBeGreaterThan(3);
  });

  it("an assistant", async () => {
    const client = new Client({ name: "test", version: "1" });
    stack.defer(async () => await client.close());
    await client.connect(new StdioClientTransport({ command: process.execPath, args: [main, "mcp", "-c", file], env }));
    expect((await client.listTools()).tools.length).toBeGreaterThan(3);
  });

  it.each(["s3", "azure", "gcs"])("%s, to fetch a snapshot", async (destination) => {
    const target = `${file}.${destination}.snap`;
    const args = [main, "snapshot", "fetch", "-c", file, "--from", destination, "--snapshot", "a.snap", target];
    await promisify(execFile)(process.execPath, args, { env });
    expect((await readFile(target)).equals(SNAPSHOT)).toBe(true);
  });
});
