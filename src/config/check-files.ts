import { FailureError } from "../lib/failure.ts";
import { readSecret, readToken } from "../lib/files/read-secret.ts";
import { parsePems, readPemTexts, type TlsFiles } from "../lib/files/tls-files.ts";
import type { ConfigProblem } from "./check-config.ts";
import {
  cloudSecretsOf,
  directoriesOf,
  filesOfCalls,
  filesOfServices,
  kubeconfigsOf,
  programsOf,
  secretsOf,
  tlsFilesOf,
  tokensOf,
  type ConfigReference,
} from "./named-files.ts";
import type { ConfigReaders } from "./readers.ts";
import type { Config } from "./schema.ts";
import type { SecretSource } from "./sections/values.ts";

export type FileCheckDependencies = {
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
  const found = await Promise.all([
    ...[...tokensOf(config), ...ofServices.tokens].map(
      async (named) => await checkSecret(named, readToken, dependencies),
    ),
    ...[...secretsOf(config), ...ofServices.secrets].map(
      async (named) => await checkSecret(named, readSecret, dependencies),
    ),
    ...cloudSecretsOf(config).map(async ({ read, ...named }) => await checkSecret(named, read, dependencies)),
    ...kubeconfigsOf(config).map(async (named) => await checkFile(named, dependencies)),
    ...[...directoriesOf(config), ...ofCalls.directories].map(
      async (named) => await checkDirectory(named, dependencies),
    ),
    ...[...programsOf(config), ...ofCalls.programs].map(async (named) => await checkProgram(named, dependencies)),
  ]);
  return [
    ...found.flat(),
    ...[...tlsFilesOf(config), ...ofServices.tls].flatMap((named) => checkTlsFiles(named, dependencies)),
  ];
}

export async function checkSecret(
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

export function checkTlsFiles(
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

export async function checkFile(
  { path, value, severity }: ConfigReference<string>,
  { readers }: FileCheckDependencies,
): Promise<readonly ConfigProblem[]> {
  if (value === undefined || (await readers.exists(value))) return [];
  return [{ path, rule: "unreadable-file", severity, message: `the file ${value} is not there` }];
}

export async function checkDirectory(
  { path, value, severity }: ConfigReference<string>,
  { readers }: FileCheckDependencies,
): Promise<readonly ConfigProblem[]> {
  if (value === undefined || (await readers.isDirectory(value))) return [];
  return [{ path, rule: "missing-directory", severity, message: `the directory ${value} is not there` }];
}

export async function checkProgram(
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
