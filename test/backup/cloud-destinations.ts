import { createHash } from "node:crypto";
import type { ContainerClient } from "@azure/storage-blob";
import { createAzureStorage, type AzureOptions } from "../../src/backup/destinations/azure.ts";
import { createGcsStorage, type GcsOptions } from "../../src/backup/destinations/gcs.ts";
import type { BackupStorage } from "../../src/backup/destination-client.ts";
import { CLOUD_LIMITS, type CloudLimits } from "../../src/cloud/cloud-transport.ts";
import { Secret } from "../../src/lib/secret.ts";
import { AZURITE_ACCOUNT, AZURITE_KEY } from "../support/azurite.ts";

export const PART_BYTES = 256 * 1024;
export const QUICK: CloudLimits = { ...CLOUD_LIMITS, pauseMs: 1, partBytes: PART_BYTES };
export const GCS_TOKEN = "canary-access-token";

export const never = { signal: new AbortController().signal };

/** Bytes that differ with the seed and that no program packs. */
export function noise(bytes: number, seed = ""): Buffer {
  return createHash("shake256", { outputLength: bytes }).update(seed).digest();
}

export function secret(text: string): () => Promise<Secret> {
  return async () => await Promise.resolve(new Secret(text));
}

export function gcsAt(endpoint: string, bucket: string, more: Partial<GcsOptions> = {}): BackupStorage {
  return createGcsStorage({ endpoint, bucket, prefix: "", readAccessToken: secret(GCS_TOKEN), limits: QUICK, ...more });
}

export function azureAt(
  endpoint: string,
  { containerName: container }: Pick<ContainerClient, "containerName">,
  more: Partial<AzureOptions> = {},
): BackupStorage {
  const login = { account: AZURITE_ACCOUNT, readAccountKey: secret(AZURITE_KEY) };
  return createAzureStorage({ endpoint, container, prefix: "", ...login, limits: QUICK, ...more });
}

export async function keysOf(storage: BackupStorage, more: { readonly from?: string } = {}): Promise<string[]> {
  const keys: string[] = [];
  for await (const page of storage.pages({ ...never, ...more })) keys.push(...page.map(({ name }) => name));
  return keys;
}
