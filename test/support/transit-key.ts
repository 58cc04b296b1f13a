import type { OpenBaoCluster } from "../../src/demo/openbao/openbao.ts";
import { post, transitKeyName } from "./seals.ts";

/**
 * Makes the KMS refuse to decrypt, like a disabled cloud key. A node that restarts then stays sealed and retries every
 * 5 s. (If the KMS cluster is stopped instead, the node does not even start: it tries the key first and exits with 1.)
 */
export async function disableTransitKey(kms: OpenBaoCluster, clusterName: string): Promise<void> {
  const path = `transit/keys/${transitKeyName(clusterName)}`;
  await post(kms, `${path}/rotate`, {});
  await post(kms, `${path}/config`, { min_decryption_version: await latestVersion(kms, path) });
}

/** Waiting nodes then unseal by themselves within 5 s. */
export async function enableTransitKey(kms: OpenBaoCluster, clusterName: string): Promise<void> {
  await post(kms, `transit/keys/${transitKeyName(clusterName)}/config`, { min_decryption_version: 1 });
}

async function latestVersion(kms: OpenBaoCluster, path: string): Promise<number> {
  const { body } = await kms.call(await kms.activeNode(), "GET", path);
  return (body as { readonly data: { readonly latest_version: number } }).data.latest_version;
}
