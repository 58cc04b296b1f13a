/*
 * Every client of the program, each querying one server once and giving its error message when it fails. As a process,
 * `node clients.ts ADDRESS` lets each query below its own name: Node reads the system's CAs once, at its start.
 */
import { createPrometheusClient } from "../../../src/alerting/prometheus.ts";
import { systemClock } from "../../../src/app/system.ts";
import { createS3Destination } from "../../../src/backup/destinations/s3.ts";
import { createAwsKey } from "../../../src/features/kms-keys/providers/aws.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { Secret } from "../../../src/lib/secret.ts";
import { createIdTokens } from "../../../src/people/identity/id-tokens.ts";
import { createSlackDirectory } from "../../../src/slack/user-groups.ts";
import { createVaultTransport } from "../../../src/vault/transport.ts";
import { createHttpProbes } from "../../../src/web/server/probes.ts";

type Way = { readonly caFile?: string; readonly proxies?: Record<string, string> };
type SendRequest = () => Promise<unknown>;

const signal = new AbortController().signal;
const secret = new Secret("secret");
const timeoutMs = 30_000;
const ID_TOKEN = new Secret(`${Buffer.from('{"alg":"RS256"}').toString("base64url")}.e30.AA`);

export const CLIENTS = {
  Vault: (address: string, { caFile }: Way): SendRequest => {
    const transport = createVaultTransport({ node: { name: "vault-0", address }, tls: { caFile }, tokens: {} });
    return async () => await transport.request({ method: "GET", path: "sys/leader", token: "none", timeoutMs });
  },
  Prometheus: (url: string, way: Way): SendRequest => {
    const client = createPrometheusClient({ url, timeoutMs, ...way });
    return async () => await client.query("up", { signal });
  },
  probe: (url: string, { caFile }: Way): SendRequest => {
    const probes = createHttpProbes([{ name: "site", url, caFile, timeout: timeoutMs }], systemClock);
    return async () => await probes.probe("site", { signal });
  },
  issuer: (issuer: string, { caFile, proxies = {} }: Way): SendRequest => {
    const oidc = { issuer, caFile, audience: "a", subjectClaim: "sub", groupsClaim: "groups", maxAge: 1000 };
    const tokens = createIdTokens({ oidc, clock: systemClock, proxies, timeoutMs });
    return async () => await tokens.verify(ID_TOKEN);
  },
  S3: (endpoint: string, { proxies }: Way): SendRequest => {
    const location = {
      name: "s3",
      bucket: "b",
      prefix: "",
      suffix: ".snap",
      region: "us-east-1",
      forcePathStyle: true,
    };
    const readCredentials = async () => await Promise.resolve({ accessKeyId: secret, secretAccessKey: secret });
    const destination = createS3Destination({ ...location, endpoint, proxies, readCredentials });
    return async () => await destination.list(signal);
  },
  KMS: (endpoint: string, { proxies }: Way): SendRequest => {
    const readCredentials = async () => await Promise.resolve({ accessKeyId: secret, secretAccessKey: secret });
    const key = createAwsKey({ name: "k", keyId: "alias/k", region: "us-east-1", endpoint, proxies, readCredentials });
    return async () => await key.describe(signal);
  },
  Slack: (address: string, { proxies }: Way): SendRequest => {
    const directory = createSlackDirectory({
      botToken: secret,
      apiUrl: `${address}/api/`,
      proxies,
      logger: silentLogger,
      timeoutMs,
    });
    return async () => await directory.members("S0000001");
  },
};

export async function errorMessageOf(send: SendRequest): Promise<string> {
  return await send().then(JSON.stringify, (error: Error) => error.message);
}

if (process.argv[1] === import.meta.filename) {
  const [address = ""] = process.argv.slice(2);
  for (const [name, open] of Object.entries(CLIENTS)) await errorMessageOf(open(`${address}/${name}`, {}));
  process.exit();
}
