import type { DocumentPath } from "../lib/document/positions.ts";
import { exhaustive } from "../lib/exhaustive.ts";
import { FailureError } from "../lib/failure.ts";
import { readJsonSecret, readSecret, readToken } from "../lib/files/read-secret.ts";
import { parsePems, readPemTexts, type TlsFiles } from "../lib/files/tls-files.ts";
import { headerSource, type HttpSettings } from "../lib/http-settings.ts";
import { loginsOf, type ConfigProblem } from "./check-config.ts";
import { filesOfKmsKeys } from "./check-kms-keys.ts";
import type { ConfigReaders } from "./readers.ts";
import type { Config } from "./schema.ts";
import { AZURE_SECRETS } from "./sections/backup/azure.ts";
import type { AwsKeys } from "./sections/backup/s3.ts";
import type { ClusterConfig } from "./sections/cluster.ts";
import type { SecretSource } from "./sections/values.ts";

type World = { readonly env: Readonly<Record<string, string | undefined>>; readonly readers: ConfigReaders };
type Named<T> = { readonly path: DocumentPath; readonly value: T | undefined; readonly severity: "error" | "warning" };

/**
 * Checks that the files and variables named in the configuration exist. What sealwatch cannot work without is an error.
 * These are only warnings:
 * - A cluster's token: a sidecar cannot fetch it while Vault is sealed, which is when sealwatch is needed most.
 * - Backup destinations: they may be mounted or get their keys later, and a metric reports that they are missing.
 * - Programs and the directory of investigations: only some runbooks need them.
 */
export async function checkFiles(config: Config, world: World): Promise<readonly ConfigProblem[]> {
  const ofCalls = filesOfCalls(config);
  const ofServices = filesOfServices(config);
  const ofKeys = filesOfKmsKeys(config);
  const found = await Promise.all([
    ...[...tokensOf(config), ...ofServices.tokens].map(async (named) => await checkSecret(named, readToken, world)),
    ...[...secretsOf(config), ...ofServices.secrets].map(async (named) => await checkSecret(named, readSecret, world)),
    ...[...cloudSecretsOf(config), ...ofKeys.secrets].map(
      async ({ read, ...named }) => await checkSecret(named, read, world),
    ),
    ...[...kubeconfigsOf(config), ...ofKeys.libraries].map(async (named) => await checkFile(named, world)),
    ...[...directoriesOf(config), ...ofCalls.directories].map(async (named) => await checkDirectory(named, world)),
    ...config.clusters.map(async ({ restoreDrill }, index) => await checkDrillFiles(restoreDrill, index, world)),
    ...[...programsOf(config), ...ofCalls.programs, ...ofKeys.programs].map(
      async (named) => await checkProgram(named, world),
    ),
  ]);
  return [
    ...found.flat(),
    ...[...tlsFilesOf(config), ...ofServices.tls, ...ofKeys.tls].flatMap((named) => checkTlsFiles(named, world)),
  ];
}

function tokensOf({ clusters, access }: Config): readonly Named<SecretSource>[] {
  return [
    ...clusters.flatMap(({ token, operatorToken }, index): Named<SecretSource>[] => [
      { path: ["clusters", index, "token"], value: token, severity: "warning" },
      { path: ["clusters", index, "operatorToken"], value: operatorToken, severity: "warning" },
    ]),
    ...takesOf(clusters).map(({ path, take }): Named<SecretSource> => ({
      path: [...path, "token"],
      value: take?.token,
      severity: "warning",
    })),
    ...access.people.map(({ token }, index): Named<SecretSource> => ({
      path: ["access", "people", index, "token"],
      value: token,
      severity: "warning",
    })),
  ];
}

function secretsOf({ clusters, store, slack, alertmanager, signIn }: Config): readonly Named<SecretSource>[] {
  return [
    ...loginsOf(clusters).flatMap(({ path, value }) => secretsOfAuth(value, path)),
    ...awsSecretsOf(clusters),
    { path: ["store", "postgres", "password"], value: store.postgres?.password, severity: "error" },
    { path: ["slack", "appToken"], value: slack?.appToken, severity: "error" },
    { path: ["slack", "signingSecret"], value: slack?.signingSecret, severity: "error" },
    { path: ["slack", "botToken"], value: slack?.botToken, severity: "error" },
    { path: ["slack", "deletionToken"], value: slack?.deletionToken, severity: "error" },
    ...signInSecretsOf(signIn),
    { path: ["alertmanager", "token"], value: alertmanager?.token, severity: "error" },
    { path: ["alertmanager", "basicAuth", "password"], value: alertmanager?.basicAuth?.password, severity: "error" },
  ];
}

function signInSecretsOf(signIn: Config["signIn"]): readonly Named<SecretSource>[] {
  return [
    { path: ["signIn", "sessionKey"], value: signIn?.sessionKey, severity: "error" },
    { path: ["signIn", "oidc", "clientSecret"], value: signIn?.oidc?.clientSecret, severity: "error" },
    { path: ["signIn", "proxy", "secret"], value: signIn?.proxy?.secret, severity: "error" },
  ];
}

function takesOf(clusters: Config["clusters"]) {
  return clusters.flatMap(({ backups }, index) =>
    backups.map(({ take }, at) => ({ path: ["clusters", index, "backups", at, "take"], take })),
  );
}

/** Only warnings: the kubelet or an agent may write these files later, and they are read at each login. */
function secretsOfAuth(auth: ClusterConfig["auth"], path: DocumentPath): readonly Named<SecretSource>[] {
  switch (auth?.method) {
    case undefined:
    case "cert":
      return [];
    case "approle":
      return [{ path: [...path, "secretId"], value: auth.secretId, severity: "warning" }];
    case "kubernetes":
      return [{ path: [...path, "jwtFile"], value: { file: auth.jwtFile }, severity: "warning" }];
    case "jwt":
      return [{ path: [...path, "jwt"], value: auth.jwt, severity: "warning" }];
    default:
      return exhaustive(auth);
  }
}

/** Only warnings: a metric reports a bucket or a key that cannot be read yet. */
function awsSecretsOf(clusters: Config["clusters"]): readonly Named<SecretSource>[] {
  const holders = clusters.flatMap(
    ({ backups, kmsKeys = [] }, index): { path: DocumentPath; keys: AwsKeys | undefined }[] => [
      ...backups.map(({ s3 }, at) => ({ path: ["clusters", index, "backups", at, "s3"], keys: s3 })),
      ...kmsKeys.map(({ aws }, at) => ({ path: ["clusters", index, "kmsKeys", at, "aws"], keys: aws })),
    ],
  );
  return holders.flatMap(({ path, keys }) =>
    (["accessKeyId", "secretAccessKey", "sessionToken"] as const).map((key): Named<SecretSource> => ({
      path: [...path, key],
      value: keys?.[key],
      severity: "warning",
    })),
  );
}

/** Only warnings, as for S3. */
function cloudSecretsOf({ clusters }: Config) {
  return clusters.flatMap(({ backups }, index) =>
    backups.flatMap(({ gcs, azure }, at) => {
      const named = (keys: DocumentPath, value: SecretSource | undefined, read = readSecret) =>
        ({ path: ["clusters", index, "backups", at, ...keys], value, severity: "warning", read }) as const;
      const file = gcs?.credentialsFile;
      return [
        named(["gcs", "credentialsFile"], file === undefined ? undefined : { file }, readJsonSecret),
        named(["gcs", "accessToken"], gcs?.accessToken, readToken),
        ...AZURE_SECRETS.map((key) => named(["azure", key], azure?.[key])),
      ];
    }),
  );
}

function tlsFilesOf({ clusters, store }: Config): readonly Named<TlsFiles>[] {
  return [
    ...clusters.map(({ tls }, index): Named<TlsFiles> => ({
      path: ["clusters", index, "tls"],
      value: tls,
      severity: "error",
    })),
    ...clusters.flatMap(({ backups }, index) =>
      backups.map(({ s3 }, at): Named<TlsFiles> => ({
        path: ["clusters", index, "backups", at, "s3"],
        value: s3,
        severity: "warning",
      })),
    ),
    ...loginsOf(clusters).map(({ path, value }) => warning(path, value?.method === "cert" ? value : undefined)),
    { path: ["store", "postgres", "tls"], value: store.postgres?.tls, severity: "error" },
  ];
}

function directoriesOf({ clusters, exec, investigations }: Config): readonly Named<string>[] {
  const backups = clusters.flatMap((cluster, index) =>
    cluster.backups.map(({ directory }, at) => ({
      path: ["clusters", index, "backups", at, "directory"],
      value: directory,
    })),
  );
  return [
    ...backups,
    ...exec.map(({ directory }, index) => ({ path: ["exec", index, "directory"], value: directory })),
    { path: ["investigations", "directory"], value: investigations?.directory },
  ].map((place) => ({ ...place, severity: "warning" }));
}

/** Only warnings: a volume may provide the program later, and it is checked again before approval is requested. */
function programsOf({ exec }: Config): readonly Named<string>[] {
  return exec.flatMap(({ argv, verify }, index): Named<string>[] => [
    { path: ["exec", index, "argv", 0], value: argv[0], severity: "warning" },
    { path: ["exec", index, "verify", "argv", 0], value: verify?.argv[0], severity: "warning" },
  ]);
}

function warning<T>(path: DocumentPath, value: T | undefined): Named<T> {
  return { path, value, severity: "warning" };
}

/** Only warnings: only some runbooks and people need an outside service, and its files are read for each request. */
function filesOfServices({ prometheus, alertmanager, access, probes, calls }: Config) {
  const services: readonly Named<HttpSettings>[] = [
    warning(["prometheus"], prometheus),
    warning(["alertmanager", "api"], alertmanager?.api),
    warning(["access", "oidc"], access.oidc),
    ...access.groups.map(({ onCall }, index) => warning(["access", "groups", index, "onCall"], onCall)),
    ...probes.map((probe, index) => warning(["probes", index], probe)),
    ...calls.flatMap(({ http, deliver, proof }, index) => [
      warning(["calls", index, "http"], http),
      warning(["calls", index, "deliver"], deliver),
      warning(["calls", index, "proof", "http"], proof?.http),
    ]),
  ];
  return {
    tls: services,
    tokens: services.map(({ path, value }) => warning([...path, "token"], value?.token)),
    secrets: services.flatMap(({ path, value: { basicAuth, proxy, headers = {} } = {} }) => [
      warning([...path, "basicAuth", "password"], basicAuth?.password),
      warning([...path, "proxy"], typeof proxy === "string" ? undefined : proxy),
      ...Object.entries(headers).map(([name, header]) =>
        warning([...path, "headers", name], typeof header === "string" ? undefined : headerSource(header)),
      ),
    ]),
  };
}

/** Only warnings: only some runbooks need a call, and its files are checked again before approval is requested. */
function filesOfCalls({ calls }: Config) {
  const programs = calls.flatMap(({ program, proof }, index) => [
    warning(["calls", index, "program"], program),
    warning(["calls", index, "proof", "program"], proof?.program),
  ]);
  return {
    directories: programs.map(({ path, value }) => warning([...path, "directory"], value?.directory)),
    programs: programs.map(({ path, value }) =>
      warning(
        [...path, "argv", 0],
        value?.argv.find((each, index) => index === 0 && each.startsWith("/")),
      ),
    ),
  };
}

async function checkSecret(
  { path, value, severity }: Named<SecretSource>,
  read: typeof readSecret,
  world: World,
): Promise<readonly ConfigProblem[]> {
  if (value === undefined) return [];
  try {
    await read(value, world);
    return [];
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    return [{ path, rule: "unreadable-secret", severity, message: error.message }];
  }
}

function checkTlsFiles({ path, value = {}, severity }: Named<TlsFiles>, { readers }: World): readonly ConfigProblem[] {
  const pems = parsePems(value, readPemTexts(value, readers.readPem));
  if (pems.ok) return [];
  return pems.problems.map(({ key, message }) => ({
    path: [...path, key],
    rule: "unreadable-file",
    severity,
    message,
  }));
}

/** Only warnings: discovery and listings retry, and the listed nodes are watched meanwhile. */
function kubeconfigsOf({ clusters }: Config): readonly Named<string>[] {
  const holders = clusters.flatMap(({ discovery, kubernetes, backups, restoreDrill }, index) => [
    { path: ["clusters", index, "restoreDrill", "pod"], of: restoreDrill?.pod },
    { path: ["clusters", index, "kubernetes"], of: kubernetes },
    { path: ["clusters", index, "discovery"], of: discovery?.type === "kubernetes" ? discovery : undefined },
    ...backups.map(({ cronJob }, at) => ({ path: ["clusters", index, "backups", at, "cronJob"], of: cronJob })),
  ]);
  return holders.map(({ path, of }) => ({
    path: [...path, "kubeconfigFile"],
    value: of?.kubeconfigFile,
    severity: "warning",
  }));
}

async function checkFile(
  { path, value, severity }: Named<string>,
  { readers }: World,
): Promise<readonly ConfigProblem[]> {
  if (value === undefined || (await readers.exists(value))) return [];
  return [{ path, rule: "unreadable-file", severity, message: `the file ${value} is not there` }];
}

/** Only warnings: the drill may run on another machine, and it checks them again before it begins. */
async function checkDrillFiles(
  drill: ClusterConfig["restoreDrill"],
  cluster: number,
  world: World,
): Promise<readonly ConfigProblem[]> {
  if (drill === undefined) return [];
  const base = ["clusters", cluster, "restoreDrill"];
  const named = <T>(value: T | undefined, ...at: DocumentPath): Named<T> => ({
    path: [...base, ...at],
    value,
    severity: "warning",
  });
  const found = await Promise.all([
    checkSecret(named(drill.token, "token"), readToken, world),
    ...secretsOfAuth(drill.auth, [...base, "auth"]).map(async (each) => await checkSecret(each, readSecret, world)),
    checkProgram(named(drill.program?.includes("/") === true ? drill.program : undefined, "program"), world),
    checkFile(named(drill.sealFile, "sealFile"), world),
    ...drill.files.map(async (file, at) => await checkFile(named(file, "files", at), world)),
    checkDirectory(named(drill.directory, "directory"), world),
    checkDirectory(named(drill.pluginDirectory, "pluginDirectory"), world),
  ]);
  return found.flat();
}

async function checkDirectory(
  { path, value, severity }: Named<string>,
  { readers }: World,
): Promise<readonly ConfigProblem[]> {
  if (value === undefined || (await readers.isDirectory(value))) return [];
  return [{ path, rule: "missing-directory", severity, message: `the directory ${value} is not there` }];
}

async function checkProgram(
  { path, value, severity }: Named<string>,
  { readers }: World,
): Promise<readonly ConfigProblem[]> {
  if (value === undefined || (await readers.isProgram(value))) return [];
  return [
    {
      path,
      rule: "missing-program",
      severity,
      message: `the program ${value} is not there, or may not be run by this user`,
    },
  ];
}
