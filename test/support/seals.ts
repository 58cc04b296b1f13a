import { randomBytes } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { exhaustive } from "../../src/lib/exhaustive.ts";
import { refusal } from "../../src/lib/failure.ts";
import type { OpenBaoResponse, OpenBaoCluster, ShamirSeal } from "../../src/demo/openbao/openbao.ts";

/** Only OpenBao has `static`. With `transit`, another cluster is the KMS. */
export type OpenBaoSeal =
  | ShamirSeal
  | { readonly type: "static" }
  | {
      readonly type: "transit";
      readonly from: OpenBaoCluster;
      /** How often the leader tries the key, such as `1s`. Only OpenBao heeds it; default: every 10 minutes. */
      readonly checkEvery?: string;
    };

/** Creates what the seal needs (a key file, or key and token in the KMS cluster) and returns the `seal` stanza. */
export async function prepareSeal(seal: OpenBaoSeal, directory: string, clusterName: string): Promise<string> {
  switch (seal.type) {
    case "shamir":
      return "";
    case "static":
      return prepareStatic(directory);
    case "transit":
      return prepareTransit(seal.from, clusterName, seal.checkEvery);
    default:
      return exhaustive(seal);
  }
}

async function prepareStatic(directory: string): Promise<string> {
  const keyFile = join(directory, "static-seal.key");
  await writeFile(keyFile, randomBytes(32), { mode: 0o600 });
  return stanza("static", { current_key_id: "sandbox-1", current_key: `file://${keyFile}` });
}

async function prepareTransit(kms: OpenBaoCluster, clusterName: string, checkEvery?: string): Promise<string> {
  const token = await createTransitKey(kms, clusterName);
  return stanza("transit", {
    address: (await kms.activeNode()).address,
    token,
    key_name: transitKeyName(clusterName),
    mount_path: "transit/",
    ...(kms.caFile === "" ? {} : { tls_ca_cert: kms.caFile }),
    ...(checkEvery === undefined
      ? {}
      : { health_check_interval: checkEvery, health_check_interval_unhealthy: checkEvery }),
  });
}

function stanza(type: string, values: Readonly<Record<string, string>>): string {
  const lines = Object.entries(values).map(([key, value]) => `  ${key} = ${JSON.stringify(value)}`);
  return `seal ${JSON.stringify(type)} {\n${lines.join("\n")}\n}`;
}

export function transitKeyName(clusterName: string): string {
  return `unseal-${clusterName}`;
}

/** Mounts transit in the KMS cluster, creates the key, and returns a token that can encrypt and decrypt with it. */
async function createTransitKey(kms: OpenBaoCluster, clusterName: string): Promise<string> {
  const key = transitKeyName(clusterName);
  // 400 is "path is already in use": transit was already mounted for another cluster.
  await post(kms, "sys/mounts/transit", { type: "transit" }, [204, 400]);
  await post(kms, `transit/keys/${key}`, {});
  const paths = [`transit/encrypt/${key}`, `transit/decrypt/${key}`, "auth/token/renew-self"];
  return kms.createToken(paths.map((path) => `path "${path}" { capabilities = ["update"] }`).join("\n"));
}

export async function post(
  kms: OpenBaoCluster,
  path: string,
  body: unknown,
  expected: readonly number[] = [200, 204],
): Promise<OpenBaoResponse> {
  const active = await kms.activeNode();
  const response = await kms.call(active, "POST", path, body);
  if (expected.includes(response.statusCode)) return response;
  throw refusal(
    `cannot write ${path} on ${active.name}: answered ${response.statusCode}; the KMS cluster must be unsealed`,
  );
}
