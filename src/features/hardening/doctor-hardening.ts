import { loginDependencies, openClusters } from "../../app/clusters.ts";
import { peekClusters } from "../../app/diagnose.ts";
import { hardeningLimits } from "./config.ts";
import { readHardening } from "./read-hardening.ts";
import type { ConfigSettings } from "../../app/load-settings.ts";
import { systemClock } from "../../app/system.ts";
import type { ClusterConfig } from "../../config/sections/cluster.ts";
import { summarizeListing } from "../../diagnosis/facts/backups.ts";
import { evaluateHardening, kindOfDestination, type EvaluatedPoint } from "./checklist.ts";
import { POINT_STATES, type Destination, type PointState, type FixStep } from "./point.ts";
import { formatDuration } from "../../lib/duration.ts";
import { silentLogger, type LogFacts } from "../../lib/logger.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import { leftOutClusters, whyNoCluster } from "../../cli/choose-cluster.ts";
import { examineBackups, type BackupExam } from "../../cli/doctor/examine.ts";
import { EXIT, table } from "../../cli/io.ts";
import type { Cli } from "../../cli/options.ts";

type HardeningFlags = {
  readonly cluster: string | undefined;
  readonly tokenFile: string | undefined;
  readonly json: boolean;
};

/** A row of `sealwatch doctor --hardening --json`. Scripts read it: keys may be added, but never renamed or removed. */
export type HardeningRow = EvaluatedPoint & { readonly cluster: string };

/** `isRead` is false if the server refused or failed the reads of tokens or policies. */
type Checked = { readonly rows: readonly HardeningRow[]; readonly isRead: boolean };

/** Exit code 1 if a point is bad, or if the cluster could not be read. What no read can show leaves it at 0. */
export async function doctorHardening(cli: Cli, settings: ConfigSettings, flags: HardeningFlags): Promise<number> {
  const { io, env } = cli;
  const chosen = settings.config.clusters.filter(({ name }) => flags.cluster === undefined || name === flags.cluster);
  const refusal = whyRefused(chosen, settings, flags);
  if (refusal !== undefined) {
    io.err(`sealwatch doctor: ${refusal}`);
    return EXIT.badInput;
  }
  const { tokenFile: file } = flags;
  const wanted = chosen.map((config) =>
    file === undefined ? config : { ...config, token: { file }, auth: undefined },
  );
  const printLog = (message: string, facts?: LogFacts): void =>
    io.err(`${String(facts?.["cluster"] ?? "sealwatch")}: ${message}: ${String(facts?.["why"] ?? "")}`);
  const { identityMemory, recalled } = peekClusters({ store: settings.config.store, clusters: wanted }, env);
  const logger = { ...silentLogger, warn: printLog, error: printLog };
  const clusters = openClusters(wanted, { env, identityMemory, login: loginDependencies(env, silentLogger), logger });
  try {
    await recalled;
    await clusters.discover();
    const evaluated = wanted.map(async (config) => {
      const cluster = clusters.byName.get(config.name);
      return cluster === undefined ? [] : await checkCluster(cli, settings, { config, cluster });
    });
    const checked = (await Promise.all(evaluated)).flat();
    const rows = checked.flatMap((each) => each.rows);
    if (flags.json) io.out(JSON.stringify(rows, undefined, 2));
    else for (const line of render(rows)) io.out(line);
    const isLeftOut = flags.cluster === undefined && leftOutClusters(settings).length > 0;
    const isIncomplete = isLeftOut || checked.some(({ isRead }) => !isRead);
    return isIncomplete || rows.some(({ state }) => state === "bad") ? EXIT.failed : EXIT.fine;
  } finally {
    await clusters.close();
  }
}

function whyRefused(
  chosen: readonly ClusterConfig[],
  settings: ConfigSettings,
  { cluster = "", tokenFile }: HardeningFlags,
): string | undefined {
  const names = settings.config.clusters.map(({ name }) => name);
  if (chosen.length > 1 && tokenFile !== undefined)
    return `the token of --token-file must go to one cluster only; name it: ${names.join(", ")}`;
  return chosen.length > 0 ? undefined : whyNoCluster(settings, cluster);
}

/** A shorter walk is not announced. */
const LONG_WALK_MS = 3000;

async function checkCluster(
  { io, env, signal }: Cli,
  { config: { exporter, store } }: ConfigSettings,
  examined: { readonly config: ClusterConfig; readonly cluster: VaultCluster },
): Promise<Checked> {
  const { config, cluster } = examined;
  const limits = hardeningLimits(exporter);
  const onWalk = (what: string, requests: number): void => {
    const ms = (requests * 1000) / limits.requestsPerSecond;
    if (ms > LONG_WALK_MS) io.err(`${config.name}: reading ${requests} ${what} takes at least ${formatDuration(ms)}`);
  };
  const [reading, backups] = await Promise.all([
    readHardening(cluster, { config, limits, env, signal, onWalk }),
    examineBackups(examined, store, env),
  ]);
  const evidence = { ...reading, destinations: backups.map(destinationOf), now: systemClock.now() };
  return {
    rows: evaluateHardening(evidence).map((evaluated) => ({ cluster: config.name, ...evaluated })),
    isRead: "value" in reading.policies && "value" in reading.rootTokens,
  };
}

function destinationOf({ config, listing, lastDrill }: BackupExam): Destination {
  const found = "failure" in listing ? { why: listing.failure.message } : summarizeListing(listing.value);
  return { destination: config.name, intervalMs: config.interval, found, kind: kindOfDestination(config), lastDrill };
}

const MARKS: Readonly<Record<PointState, string>> = {
  good: "good",
  bad: "BAD",
  unknown: "UNKNOWN",
  "not-applicable": "n/a",
};

function render(rows: readonly HardeningRow[]): readonly string[] {
  const blocks = [...Map.groupBy(rows, ({ cluster }) => cluster)].flatMap(([cluster, points]) => [
    cluster,
    ...table(points.map(({ state, point, seen }) => [`  ${MARKS[state]}`, point, seen])),
    "",
    ...points.flatMap(({ point, mend }) =>
      mend.length === 0 ? [] : [`To fix ${point} of ${cluster}:`, ...mend.flatMap(stepLines), ""],
    ),
  ]);
  const totals = POINT_STATES.map((each) => `${rows.filter(({ state }) => state === each).length} ${each}`);
  return [...blocks, totals.join(", ").replace("not-", "not ")];
}

/** A command of several lines is not indented: a pasted here-document would not end. */
function stepLines({ text, command, config }: FixStep): readonly string[] {
  const lines = (command ?? config)?.split("\n") ?? [];
  const indent = command !== undefined && lines.length > 1 ? "" : "      ";
  return [`  → ${text}`, ...lines.map((line) => `${indent}${line}`)];
}
