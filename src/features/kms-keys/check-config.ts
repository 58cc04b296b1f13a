import {
  checkFile,
  checkProgram,
  checkSecret,
  checkTlsFiles,
  type FileCheckDependencies,
} from "../../config/check-files.ts";
import { awsSecretsOf } from "../../config/named-files.ts";
import type { DocumentPath } from "../../lib/document/positions.ts";
import { readJsonSecret, readSecret, readToken } from "../../lib/files/read-secret.ts";
import { KEY_PROVIDERS } from "../../vocabulary/key-condition.ts";
import { checkAwsKeys, configError, duplicates, field, type ConfigProblem } from "../../config/check-config.ts";
import type { Config } from "../../config/schema.ts";
import type { KmsKey } from "./config.ts";
import type { SecretSource } from "../../config/sections/values.ts";

type Mistake = readonly [at: DocumentPath, message: string];

export async function checkConfig(
  config: Config,
  dependencies: FileCheckDependencies,
): Promise<readonly ConfigProblem[]> {
  const { secrets, libraries, programs, tls } = filesOfKmsKeys(config);
  const missing = await Promise.all([
    ...secrets.map(async ({ read, ...named }) => await checkSecret(named, read, dependencies)),
    ...libraries.map(async (named) => await checkFile(named, dependencies)),
    ...programs.map(async (named) => await checkProgram(named, dependencies)),
  ]);
  return [
    ...config.clusters.flatMap(({ kmsKeys = [] }, index) => [
      ...duplicates("key of this cluster", field(["clusters", index, "kmsKeys"], kmsKeys, "name")),
      ...kmsKeys.flatMap(({ aws = {} }, at) => checkAwsKeys(aws, ["clusters", index, "kmsKeys", at, "aws"])),
    ]),
    ...checkKmsKeys(config),
    ...missing.flat(),
    ...tls.flatMap((named) => checkTlsFiles(named, dependencies)),
  ];
}

/** Checks that each of `kmsKeys` has one provider, and that this has one complete login. */
function checkKmsKeys({ clusters }: Config): readonly ConfigProblem[] {
  return clusters.flatMap(({ kmsKeys = [] }, index) =>
    kmsKeys.flatMap((key, at) =>
      [...mistakesOfProvider(key), ...mistakesOfLogin(key)].map(([below, message]) =>
        configError(["clusters", index, "kmsKeys", at, ...below], "choice", message),
      ),
    ),
  );
}

function* mistakesOfProvider(key: KmsKey): Generator<Mistake> {
  const either = (names: readonly string[]): string => names.map((name) => `\`${name}\``).join(" or ");
  const given = KEY_PROVIDERS.filter((provider) => key[provider] !== undefined);
  if (given.length === 0) yield [[], `a key needs a provider: give ${either(KEY_PROVIDERS)}`];
  if (given.length > 1) yield [[], `keep ${either(given)}: a key has one provider`];
  if (key.pkcs11 !== undefined && key.roundTrip === true)
    yield [["roundTrip"], "a round trip needs the token's PIN, and sealwatch never logs in to an HSM; remove it"];
}

function* mistakesOfLogin({ aws, gcp, azure }: KmsKey): Generator<Mistake> {
  const { accessKeyId, sessionToken, roleArn, externalId } = aws ?? {};
  if (sessionToken !== undefined && accessKeyId === undefined)
    yield [["aws", "sessionToken"], "`sessionToken` needs `accessKeyId` and `secretAccessKey`"];
  if (externalId !== undefined && roleArn === undefined) yield [["aws", "externalId"], "`externalId` needs `roleArn`"];
  if (gcp?.credentialsFile !== undefined && gcp.accessToken !== undefined)
    yield [["gcp"], "keep `credentialsFile` or `accessToken`: a key has one login"];
  if (azure?.clientSecret !== undefined && (azure.tenantId === undefined || azure.clientId === undefined))
    yield [["azure"], "`clientSecret` belongs to an application; give its `tenantId` and `clientId`"];
}

/** Only warnings: a metric reports a key that cannot be read yet. */
function filesOfKmsKeys({ clusters }: Config) {
  const named = <T>(below: DocumentPath, pick: (key: KmsKey) => T | undefined) =>
    clusters.flatMap(({ kmsKeys = [] }, index) =>
      kmsKeys.map((key, at) => {
        const path: DocumentPath = ["clusters", index, "kmsKeys", at, ...below];
        return { path, value: pick(key), severity: "warning" as const };
      }),
    );
  const secret = (below: DocumentPath, read: typeof readSecret, pick: (key: KmsKey) => SecretSource | undefined) =>
    named(below, pick).map((each) => ({ ...each, read }));
  return {
    secrets: [
      ...named(["aws"], ({ aws }) => aws).flatMap(({ path, value }) =>
        awsSecretsOf(value, path).map((each) => ({ ...each, read: readSecret })),
      ),
      ...secret(["gcp", "credentialsFile"], readJsonSecret, ({ gcp }) =>
        gcp?.credentialsFile === undefined ? undefined : { file: gcp.credentialsFile },
      ),
      ...secret(["gcp", "accessToken"], readToken, ({ gcp }) => gcp?.accessToken),
      ...secret(["azure", "clientSecret"], readSecret, ({ azure }) => azure?.clientSecret),
      ...secret(["transit", "token"], readToken, ({ transit }) => transit?.token),
    ],
    tls: named(["transit", "tls"], ({ transit }) => transit?.tls),
    libraries: named(["pkcs11", "library"], ({ pkcs11 }) => pkcs11?.library),
    programs: named(["pkcs11", "program"], ({ pkcs11 }) => pkcs11?.program),
  };
}
