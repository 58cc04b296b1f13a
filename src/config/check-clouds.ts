import type { DocumentPath } from "../lib/document/positions.ts";
import type { ConfigProblem } from "./check-config.ts";
import type { Config } from "./schema.ts";
import { AZURE_SECRETS, type Azure } from "./sections/backup/azure.ts";
import type { Gcs } from "./sections/backup/gcs.ts";

/** Checks that each Google Cloud or Azure destination has one complete login. */
export function checkClouds({ clusters }: Config): readonly ConfigProblem[] {
  const refuse = (path: DocumentPath, message: string | undefined): ConfigProblem[] =>
    message === undefined ? [] : [{ path, rule: "choice", severity: "error", message }];
  return clusters.flatMap(({ backups }, index) =>
    backups.flatMap(({ gcs, azure }, at) => [
      ...refuse(["clusters", index, "backups", at, "gcs"], gcs && mistakeOfGcs(gcs)),
      ...refuse(["clusters", index, "backups", at, "azure"], azure && mistakeOfAzure(azure)),
    ]),
  );
}

function mistakeOfGcs({ credentialsFile, accessToken }: Gcs): string | undefined {
  if (credentialsFile === undefined || accessToken === undefined) return undefined;
  return "keep `credentialsFile` or `accessToken`: a bucket has one login";
}

function mistakeOfAzure(azure: Azure): string | undefined {
  const { tenantId, clientId, endpoint } = azure;
  const secrets = AZURE_SECRETS.filter((key) => azure[key] !== undefined);
  if (secrets.length > 1) return `keep ${secrets.map((key) => `\`${key}\``).join(" or ")}: a container has one login`;
  const [secret] = secrets;
  if (secret === "accountKey" || secret === "sasToken") {
    if (tenantId === undefined && clientId === undefined) return undefined;
    return `\`${secret}\` logs in without \`tenantId\` and \`clientId\`; remove them`;
  }
  if (secret === "clientSecret" && (tenantId === undefined || clientId === undefined))
    return "`clientSecret` belongs to an application; give its `tenantId` and `clientId`";
  if (endpoint === undefined || new URL(endpoint).protocol === "https:") return undefined;
  return "a token of Entra ID is only sent over TLS; give an https `endpoint`, or `accountKey` or `sasToken`";
}
