import { readDocument, sortFindings, unreadableFile } from "../lib/document/read-document.ts";
import { errorCode } from "../lib/failure.ts";
import { readPersonalToken } from "../lib/files/read-secret.ts";
import { formatFinding, type Finding } from "../lib/finding.ts";
import { withBackupsFromEnvironment } from "./backups-from-environment.ts";
import { checkAccess } from "./check-access.ts";
import { checkCalls } from "./check-calls.ts";
import { checkClouds } from "./check-clouds.ts";
import { checkChoices, checkNames, checkSlack, type ConfigProblem } from "./check-config.ts";
import { checkDestinations, withOthersPrefixes } from "./check-destinations.ts";
import { checkFeatures } from "./check-features.ts";
import { checkFiles } from "./check-files.ts";
import { checkHostCalls } from "./check-host-calls.ts";
import { checkStatefulSets } from "./check-stateful-sets.ts";
import { DEFAULT_CONFIG_FILE } from "./default-file.ts";
import { configFromEnvironment, withEnvironment, withSavedToken, type CompletedConfig } from "./environment.ts";
import { resolveStorePath, resolvePaths } from "./paths.ts";
import { diskReaders, type ConfigReaders } from "./readers.ts";
import { Config } from "./schema.ts";
import { chooseSecretSource } from "./sections/values.ts";
import { findPartialConfig, type PartialConfig } from "./partial-config.ts";

/** Only this folder reads `env`. The readers default to the disk. */
export type ConfigSource = {
  readonly file: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly readers?: ConfigReaders;
  /** Further checks. Their problems get a line and column like all others. */
  readonly validateFurther?: (config: Config) => Promise<readonly ConfigProblem[]>;
};

/**
 * A configuration with its warnings, or all of its errors. Warnings are about things that may appear later, such as a
 * backup directory that is not mounted yet. `rest` is the part that sealwatch can start with despite the errors.
 */
export type ConfigLoadResult =
  | { readonly ok: true; readonly config: Config; readonly warnings: readonly Finding[] }
  | { readonly ok: false; readonly findings: readonly Finding[]; readonly rest?: PartialConfig };

const DEFAULTS = { readers: diskReaders, validateFurther: () => Promise.resolve([]) };

/**
 * Loads and checks the configuration: its schema, its names, and the files and variables that it refers to. `BAO_*` and
 * `VAULT_*` fill the gaps of a single cluster, or define the whole cluster if the default file does not exist. All
 * paths in the result are absolute. Never throws.
 */
export async function loadConfig(given: ConfigSource): Promise<ConfigLoadResult> {
  const source = { ...DEFAULTS, ...given };
  const text = await source.readers.readText(source.file).catch((error: unknown) => error);
  if (typeof text !== "string") return await loadWithoutFile(source, text);
  const loading = await loadStrictly(source, text);
  if (loading.ok) return loading;
  const rest = await findPartialConfig(
    source.file,
    text,
    async (config, hasAllClusters) => await complete(config, source, hasAllClusters),
  );
  return rest === undefined ? loading : { ...loading, rest };
}

type Source = Required<ConfigSource>;

async function loadStrictly(source: Source, text: string): Promise<ConfigLoadResult> {
  const { file } = source;
  const reading = readDocument({ file, text, schema: Config, choose: chooseSecretSource });
  if (!reading.ok) return reading;
  const { config, problems } = await complete(reading.value, source, true);
  return toLoadResult(config, problems, ({ path, on, rule, message }) => ({
    file,
    ...reading.positions.at(path, { on: on ?? "value" }),
    rule,
    message,
  }));
}

async function loadWithoutFile(source: Source, why: unknown): Promise<ConfigLoadResult> {
  const { file } = source;
  const fallback = file === DEFAULT_CONFIG_FILE && errorCode(why) === "ENOENT";
  const loading = fallback ? await loadImplicitConfig(source) : undefined;
  const advice = fallback ? "; name another with --config, or a server in VAULT_ADDR" : "; name another with --config";
  return loading ?? { ok: false, findings: [unreadableFile(file, why, advice)] };
}

/** The cluster that the `vault` or `bao` command would connect to; undefined if no variable names a server. */
export async function loadImplicitConfig(given: Omit<ConfigSource, "file">): Promise<ConfigLoadResult | undefined> {
  const source = { ...DEFAULTS, ...given, file: DEFAULT_CONFIG_FILE };
  const found = configFromEnvironment(source.env);
  if (found === undefined) return undefined;
  const { config, problems } = await validate(
    withBackupsFromEnvironment(await withSavedToken(found, source.env, source.readers), source.env),
    source,
    undefined,
  );
  return toLoadResult(config, problems, ({ path, rule, message }) => ({
    file: "environment",
    line: 1,
    column: 1,
    rule,
    message: path.length > 2 ? `${path.slice(2).map(String).join(".")}: ${message}` : message,
  }));
}

/**
 * Resolves paths, applies the environment and runs the checks. The environment is skipped if a cluster was left out
 * (`hasAllClusters` is false), because the variables may be meant for that cluster.
 */
async function complete(written: Config, source: Source, hasAllClusters: boolean): Promise<CompletedConfig> {
  const config = resolvePaths(written, source.file);
  const filled = hasAllClusters
    ? withBackupsFromEnvironment(withEnvironment(config, source.env), source.env)
    : { config, problems: [] };
  return await validate(filled, source, source.file);
}

async function validate(
  filled: CompletedConfig,
  { env, readers, validateFurther }: Source,
  file: string | undefined,
): Promise<CompletedConfig> {
  // A cluster with a bad address has no nodes. Reporting that as well would mislead.
  if (filled.problems.some(({ severity }) => severity === "error")) return filled;
  const resolvedStore = await resolveStorePath(filled.config.store, { file, address: filled.address, env, readers });
  const config = { ...filled.config, clusters: withOthersPrefixes(filled.config.clusters), store: resolvedStore.store };
  // So that every subcommand recognises them in what people type.
  await Promise.all(config.access.people.map(async ({ token }) => await readPersonalToken(token, { env, readers })));
  const problems = [
    ...filled.problems,
    ...resolvedStore.problems,
    ...checkNames(config),
    ...checkDestinations(config),
    ...checkStatefulSets(config.clusters),
    ...checkChoices(config),
    ...checkCalls(config),
    ...checkHostCalls(config),
    ...checkClouds(config),
    ...checkAccess(config),
    ...checkSlack(config),
    ...(config.schedule.length === 0 ? [] : (await import("./timetable.ts")).checkTimings(config.schedule)),
    ...(await checkFiles(config, { env, readers })),
    ...(await checkFeatures(config, { env, readers })),
    ...(await validateFurther(config)),
  ];
  return { config, problems };
}

function toLoadResult(
  config: Config,
  problems: readonly ConfigProblem[],
  findingOf: (problem: ConfigProblem) => Finding,
): ConfigLoadResult {
  const of = (wanted: ConfigProblem["severity"]) =>
    sortFindings(problems.filter(({ severity }) => severity === wanted).map(findingOf));
  const findings = of("error");
  return findings.length > 0 ? { ok: false, findings } : { ok: true, config, warnings: of("warning") };
}

export function allFindings(loading: ConfigLoadResult): readonly Finding[] {
  if (loading.ok) return loading.warnings;
  const all = [...loading.findings, ...(loading.rest?.warnings ?? [])];
  return [...new Map(all.map((finding) => [formatFinding(finding), finding])).values()];
}
