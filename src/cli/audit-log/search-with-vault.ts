/* The searches that call Vault: for hashed values, and for the list of tokens to revoke. */
import type { ConfigSettings } from "../../app/load-settings.ts";
import { systemClock } from "../../app/system.ts";
import { HASH_PREFIX } from "../../audit-log/audit-record.ts";
import { createDirectoryLists } from "../../audit-log/directory-lists.ts";
import { hashValue, prepareValueSearch, withOtherDevices } from "../../audit-log/hash-values.ts";
import {
  findChildren,
  resolveAccessors,
  resolveWithAnyDevice,
  type ResolvedAccessors,
  type ResolveOptions,
} from "../../audit-log/live-tokens.ts";
import { STDIN } from "../../audit-log/open-log.ts";
import { makeRevocationList } from "../../audit-log/revocation-list.ts";
import type { Actor } from "../../audit-log/access-tally.ts";
import type { ClusterConfig } from "../../config/sections/cluster.ts";
import { FailureError, refusal } from "../../lib/failure.ts";
import { MAX_REVOKED } from "../../vocabulary/revocation-list.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { SearchFlags } from "./parse-search.ts";
import type { Progress } from "./progress.ts";
import { printResult, readLogs, type Reading, type SearchContext } from "./read-logs.ts";
import { readPipedToken, readValues } from "./read-values.ts";
import { clean, saltAdvice, wrongDevice, type SearchResult } from "./render-result.ts";
import { chooseCluster } from "../choose-cluster.ts";
import { EXIT, type Io } from "../io.ts";
import { onActiveNode, type TargetCluster } from "../on-active-node.ts";

export async function searchWithVault(
  context: SearchContext,
  settings: ConfigSettings,
  { flags, search, progress }: Reading,
): Promise<number> {
  const { io } = context;
  const cluster = await withOwnToken(context, clusterOf(settings, flags.cluster), flags.tokenFile);
  const values = await hashValues(context, cluster, flags);
  const result = await readLogs(context, { flags, search, progress, values });
  printResult(io, result, flags.json);
  const { device = "", list: name } = flags;
  const writtenBy = result.values?.writtenBy;
  if (writtenBy !== undefined) {
    io.err(`sealwatch audit-log search: ${wrongDevice(device, writtenBy)}`);
    return EXIT.failed;
  }
  if (name === undefined) return EXIT.fine;
  const { mostTokens } = search;
  return await writeList(io, context.signal, { ...result, name, device, mostTokens, cluster, settings, progress });
}

/** Runs before any log is read, so that a wrong device or token is reported at once. */
async function hashValues(
  { signal, stdin }: SearchContext,
  cluster: TargetCluster,
  { hashOf, device }: SearchFlags,
): Promise<Reading["values"]> {
  if (device === undefined) return undefined;
  const list = hashOf === undefined ? undefined : await readValues(hashOf, stdin);
  return await withActiveNode(cluster, signal, async (node) => {
    if (list !== undefined)
      return { ...(await prepareValueSearch({ node, device, signal }, list.values)), header: list.header };
    await hashValue({ node, device, signal }, "sealwatch");
    return undefined;
  });
}

/**
 * The variable that holds a token from stdin. It is set only in a copy of the environment, for the cluster's client.
 */
const PIPED_TOKEN = "STANDARD_INPUT";

/** With `--token-file`, the investigator's own token replaces the cluster's logins. */
async function withOwnToken(
  { env, stdin }: SearchContext,
  config: ClusterConfig,
  file: string | undefined,
): Promise<TargetCluster> {
  if (file === undefined) return { config, env };
  const anonymous = { ...config, auth: undefined, operator: undefined };
  if (file !== STDIN) return { config: { ...anonymous, token: { file } }, env };
  const token = await readPipedToken(stdin);
  return { config: { ...anonymous, token: { env: PIPED_TOKEN } }, env: { ...env, [PIPED_TOKEN]: token } };
}

/** Finds a cluster by name, or the only one if no name is given. Throws reason `not-found`. */
function clusterOf(settings: ConfigSettings, name: string | undefined): ClusterConfig {
  const chosen = chooseCluster(settings, name);
  if (typeof chosen !== "string") return chosen;
  throw new FailureError({ reason: "not-found", retryable: false, message: `cannot choose a cluster: ${chosen}` });
}

async function withActiveNode<T>(
  cluster: TargetCluster,
  signal: AbortSignal,
  task: (node: VaultNode) => Promise<T>,
): Promise<T> {
  try {
    return await onActiveNode(cluster, signal, task);
  } catch (error) {
    if (!(error instanceof FailureError) || error.reason !== "denied") throw error;
    const message = `${error.message}. Give --token-file a valid token with the rights that \`sealwatch policy investigation\` prints`;
    throw new FailureError({ reason: "denied", retryable: false, message }, { cause: error });
  }
}

type Listing = SearchResult & {
  readonly name: string;
  /** The audit device that wrote the log. If it is empty, each device's salt is tried. */
  readonly device: string;
  readonly mostTokens: number;
  readonly cluster: TargetCluster;
  readonly settings: ConfigSettings;
  readonly progress: Progress;
};

/** Matches the accessors from the log with live tokens, saves the list, and returns the exit code. */
async function writeList(io: Io, signal: AbortSignal, listing: Listing): Promise<number> {
  const { found, filter, cluster, settings, name, mostTokens, progress } = listing;
  const { investigations } = settings.config;
  if (investigations === undefined)
    throw refusal(`cannot save the list ${name}: no directory is configured; set investigations.directory`);
  const sought = found.actors.filter((actor) => actor.wanted && actor.accessor !== "");
  const wanted = sought.map(({ accessor }) => accessor);
  const { device, resolved, children, doubts } = await withActiveNode(cluster, signal, async (node) => {
    const resolveOptions = { node, device: listing.device, signal, wanted, mostTokens, onProgress: progress.hashing };
    const resolution = await resolveWithAnyDevice(resolveOptions);
    // Child tokens are left out only if the list is too long. Otherwise each is listed, so that its revocation is
    // verified.
    const isLong = resolution.living.size > MAX_REVOKED;
    return {
      device: resolution.device,
      resolved: resolution,
      doubts: await checkSalt(resolveOptions, resolution, name),
      children: isLong ? await findChildren(resolveOptions, found.actors, resolution) : new Set<string>(),
    };
  });
  const actors = found.actors.filter(({ accessor }) => !children.has(accessor));
  const { from, to } = filter;
  const parts = { cluster: cluster.config.name, name, madeAt: systemClock.now(), device, from, to, resolved };
  const list = makeRevocationList({ ...parts, found: { ...found, actors } });
  const { file, digest } = await createDirectoryLists(investigations.directory).save(list);
  const living = list.items.length;
  io.err(`${file}: ${living} living tokens to revoke, ${list.unresolved.length} actors without one; ${digest}`);
  for (const note of [...doubts, ...namespaceNotes(sought, resolved, cluster)]) io.err(note);
  if (children.size > 0) io.err(`${children.size} more are children of these and end with them`);
  if ([...resolved.living.values()].includes(resolved.own))
    io.err("the token used for this search is one of them and was left out");
  if (living > MAX_REVOKED)
    io.err(`vault.revoke-list takes at most ${MAX_REVOKED} tokens: narrow the search, or revoke by prefix`);
  if (found.requests === 0 || found.actors.some((actor) => actor.wanted)) return EXIT.fine;
  io.err(
    "the list is empty: the records only mention what you searched for; choose a token above with --accessor, and list again under another name",
  );
  return EXIT.failed;
}

/**
 * With the wrong device's salt, every token would look expired. Throws if another device's salt finds a live token;
 * otherwise returns a warning if the salt is still in doubt.
 */
async function checkSalt(
  resolveOptions: ResolveOptions,
  { living }: ResolvedAccessors,
  list: string,
): Promise<readonly string[]> {
  if (living.size > 0 || !resolveOptions.wanted.some((accessor) => accessor.startsWith(HASH_PREFIX))) return [];
  if (resolveOptions.device === "")
    return [
      "no audit device's salt finds a living token among them: all have expired or were revoked, or the log is from another cluster, or its device was enabled again since",
    ];
  const others = await withOtherDevices(
    resolveOptions,
    async (other) => await resolveAccessors({ ...resolveOptions, ...other }),
  );
  const [writtenBy] = [...(others ?? [])].find(([, resolved]) => resolved.living.size > 0) ?? [];
  if (writtenBy !== undefined)
    throw refusal(`cannot make the list ${list}: ${wrongDevice(resolveOptions.device, writtenBy)}`);
  const advice = saltAdvice(others === undefined ? undefined : [...others.keys()]);
  return [
    `the salt of the device ${resolveOptions.device} finds no living token among them, which is also the case if all have expired or were revoked; ${advice}`,
  ];
}

/** Vault lists the tokens of one namespace only, so tokens seen in others could not be checked. */
function namespaceNotes(
  sought: readonly Actor[],
  { living }: ResolvedAccessors,
  { config }: TargetCluster,
): readonly string[] {
  const compared = config.namespace === undefined ? "" : `${config.namespace.replaceAll(/^\/|\/$/gu, "")}/`;
  const elsewhere = sought.filter(({ accessor, namespace }) => !living.has(accessor) && namespace !== compared);
  if (elsewhere.length === 0) return [];
  const names = [...new Set(elsewhere.map(({ namespace }) => clean(namespace) || "root"))].join(", ");
  return [
    `${elsewhere.length} of the actors without one may still live: they were seen in the namespace ${names}, and only the tokens of ${compared || "root"} were compared; revoke them there`,
  ];
}
