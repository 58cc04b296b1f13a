import type { BackupStorage } from "../backup/destination-client.ts";
import { createAzureStorage } from "../backup/destinations/azure.ts";
import { createGcsStorage } from "../backup/destinations/gcs.ts";
import type { Azure } from "../config/sections/backup/azure.ts";
import type { Gcs } from "../config/sections/backup/gcs.ts";
import type { SecretSource } from "../config/sections/values.ts";
import { readJsonSecret, readSecret, readToken, type SecretEnvironment } from "../lib/files/read-secret.ts";

export function openGcs(
  { credentialsFile, accessToken, ...settings }: Gcs,
  environment: SecretEnvironment,
): BackupStorage {
  return createGcsStorage({
    ...settings,
    readCredentials:
      credentialsFile === undefined
        ? undefined
        : async () => await readJsonSecret({ file: credentialsFile }, environment),
    readAccessToken: accessToken && (async () => await readToken(accessToken, environment)),
    proxies: environment.env,
  });
}

export function openAzure(
  { accountKey, sasToken, clientSecret, ...settings }: Azure,
  environment: SecretEnvironment,
): BackupStorage {
  const readerOf = (source: SecretSource | undefined) => source && (async () => await readSecret(source, environment));
  return createAzureStorage({
    ...settings,
    readAccountKey: readerOf(accountKey),
    readSasToken: readerOf(sasToken),
    readClientSecret: readerOf(clientSecret),
    proxies: environment.env,
  });
}
