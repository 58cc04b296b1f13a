import type { DocumentPath } from "../lib/document/positions.ts";
import { FailureError } from "../lib/failure.ts";
import { readSecret, readToken } from "../lib/files/read-secret.ts";
import { parsePems, readPemTexts, type TlsFiles } from "../lib/files/tls-files.ts";
import type { ConfigProblem } from "./check-config.ts";
import { filesOfKmsKeys } from "./check-kms-keys.ts";
import {
  cloudSecretsOf,
  directoriesOf,
  filesOfCalls,
  filesOfServices,
  kubeconfigsOf,
  programsOf,
  secretsOf,
  secretsOfAuth,
  tlsFilesOf,
  tokensOf,
  type ConfigReference,
} from "./named-files.ts";
import type { ConfigReaders } from "./readers.ts";
import type { Config } from "./schema.ts";
import type { ClusterConfig } from "./sections/cluster.ts";
import type { SecretSource } from "./sections/values.ts";

type FileCheckDependencies = {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly readers: ConfigReaders;
};

/**
 * Checks that the files and variables named in the configuration exist. What sealwatch cannot work without is an error.
 * These are only warnings:
 * - A cluster's token: a sidecar cannot fetch it while Vault is sealed, which is when sealwatch is needed most.
 * - Backup destinations: they may be mounted or get their keys later, and a metric reports that they are missing.
 * - Programs and the directory of investigations: only some runbooks need them.
 */
export async function checkFiles(
  config: Config,
  dependencies: FileCheckDependencies,
): Promise<readonly ConfigProblem[]> {
  const ofCalls = filesOfCalls(config);
  const ofServices = filesOfServices(config);
  const ofKeys = filesOfKmsKeys(config);
  const found = await Promise.all([
    ...[...tokensOf(config), ...ofServices.tokens].map(
      async (named) => await checkSecret(named, readToken, dependencies),
    ),
    ...[...secretsOf(config), ...ofServices.secrets].map(
      async (named) => await checkSecret(named, readSecret, dependencies),
    ),
    ...[...cloudSecretsOf(config), ...ofKeys.secrets].map(
      async ({ read, ...named }) => await checkSecret(named, read, dependencies),
    ),
    ...[...kubeconfigsOf(config), ...ofKeys.libraries].map(async (named) => await checkFile(named, dependencies)),
    ...[...directoriesOf(config), ...ofCalls.directories].map(
      async (named) => await checkDirectory(named, dependencies),
    ),
    ...config.clusters.map(async ({ restoreDrill }, index) => await checkDrillFiles(restoreDrill, index, dependencies)),
    ...[...programsOf(config), ...ofCalls.programs, ...ofKeys.programs].map(
      async (named) => await checkProgram(named, dependencies),
    ),
  ]);
  return [
    ...found.flat(),
    ...[...tlsFilesOf(config), ...ofServices.tls, ...ofKeys.tls].flatMap((named) => checkTlsFiles(named, dependencies)),
  ];
}

async function checkSecret(
  { path, value, severity }: ConfigReference<SecretSource>,
  read: typeof readSecret,
  dependencies: FileCheckDependencies,
): Promise<readonly ConfigProblem[]> {
  if (value === undefined) return [];
  try {
    await read(value, dependencies);
    return [];
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    return [{ path, rule: "unreadable-secret", severity, message: error.message }];
  }
}

function checkTlsFiles(
  { path, value = {}, severity }: ConfigReference<TlsFiles>,
  { readers }: FileCheckDependencies,
): readonly ConfigProblem[] {
  const pems = parsePems(value, readPemTexts(value, readers.readPem));
  if (pems.ok) return [];
  return pems.problems.map(({ key, message }) => ({
    path: [...path, key],
    rule: "unreadable-file",
    severity,
    message,
  }));
}

async function checkFile(
  { path, value, severity }: ConfigReference<string>,
  { readers }: FileCheckDependencies,
): Promise<readonly ConfigProblem[]> {
  if (value === undefined || (await readers.exists(value))) return [];
  return [{ path, rule: "unreadable-file", severity, message: `the file ${value} is not there` }];
}

/** Only warnings: the drill may run on another machine, and it checks them again before it begins. */
async function checkDrillFiles(
  drill: ClusterConfig["restoreDrill"],
  cluster: number,
  dependencies: FileCheckDependencies,
): Promise<readonly ConfigProblem[]> {
  if (drill === undefined) return [];
  const base = ["clusters", cluster, "restoreDrill"];
  const named = <T>(value: T | undefined, ...at: DocumentPath): ConfigReference<T> => ({
    path: [...base, ...at],
    value,
    severity: "warning",
  });
  const found = await Promise.all([
    checkSecret(named(drill.token, "token"), readToken, dependencies),
    ...secretsOfAuth(drill.auth, [...base, "auth"]).map(
      async (each) => await checkSecret(each, readSecret, dependencies),
    ),
    checkProgram(named(drill.program?.includes("/") === true ? drill.program : undefined, "program"), dependencies),
    checkFile(named(drill.sealFile, "sealFile"), dependencies),
    ...drill.files.map(async (file, at) => await checkFile(named(file, "files", at), dependencies)),
    checkDirectory(named(drill.directory, "directory"), dependencies),
    checkDirectory(named(drill.pluginDirectory, "pluginDirectory"), dependencies),
  ]);
  return found.flat();
}

async function checkDirectory(
  { path, value, severity }: ConfigReference<string>,
  { readers }: FileCheckDependencies,
): Promise<readonly ConfigProblem[]> {
  if (value === undefined || (await readers.isDirectory(value))) return [];
  return [{ path, rule: "missing-directory", severity, message: `the directory ${value} is not there` }];
}

async function checkProgram(
  { path, value, severity }: ConfigReference<string>,
  { readers }: FileCheckDependencies,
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
