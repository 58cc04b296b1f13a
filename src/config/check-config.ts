import type { DocumentPath } from "../lib/document/positions.ts";
import { suggestion } from "../lib/nearest.ts";
import { NOBODY } from "../people/access/person.ts";
import type { Config } from "./schema.ts";
import { DESTINATION_KINDS, type Backup } from "./sections/backup/backup.ts";
import type { AwsKeys } from "./sections/backup/s3.ts";
import type { ClusterConfig } from "./sections/cluster.ts";
import type { Slack } from "./sections/slack.ts";

/** An error refuses the configuration; a warning is only shown. */
export type ConfigProblem = {
  readonly path: DocumentPath;
  readonly on?: "key" | "value";
  readonly rule: string;
  readonly severity: "error" | "warning";
  readonly message: string;
};

type Named = { readonly path: DocumentPath; readonly value: string | undefined };

/** Refuses duplicate names, ids and addresses, and programs and calls that name an unknown cluster. */
export function checkNames({
  clusters,
  probes,
  exec,
  calls,
  schedule,
  access,
  signIn,
}: Config): readonly ConfigProblem[] {
  return [
    ...duplicates(
      "cluster",
      clusters.map(({ name }, index) => ({ path: ["clusters", index, "name"], value: name })),
    ),
    ...clusters.flatMap(({ nodes, backups, clients }, index) => [
      ...duplicates("node of this cluster", field(["clusters", index, "nodes"], nodes, "name")),
      ...duplicates("node of this cluster", field(["clusters", index, "nodes"], nodes, "address")),
      ...duplicates("node of this cluster", field(["clusters", index, "nodes"], nodes, "raftNodeId")),
      ...duplicates("backup of this cluster", field(["clusters", index, "backups"], backups, "name")),
      ...duplicates("token", field(["clusters", index, "clients", "tokens"], clients?.tokens ?? [], "name")),
      ...duplicates("canary", field(["clusters", index, "clients", "canaries"], clients?.canaries ?? [], "name")),
    ]),
    ...duplicates("schedule", field(["schedule"], schedule, "name")),
    ...duplicates("probe", field(["probes"], probes, "name")),
    ...duplicates("program", field(["exec"], exec, "name")),
    ...duplicates("call", field(["calls"], calls, "name")),
    ...Object.entries({ exec, calls })
      .flatMap(([section, items]) =>
        items.flatMap(({ clusters: named = [] }, index) =>
          named.flatMap((name, at) => unknownName("cluster", name, [section, index, "clusters", at], clusters)),
        ),
      )
      .map((problem) => ({ ...problem, rule: "unknown-cluster" })),
    ...checkPeople(access, signIn?.proxy !== undefined),
  ];
}

function checkPeople({ people, groups, oidc }: Config["access"], hasProxy: boolean): readonly ConfigProblem[] {
  const named = (key: "name" | "slack" | "cli" | "oidc" | "email"): readonly Named[] =>
    field(["access", "people"], people, key);
  // E-mail addresses and the names from a proxy are compared without regard to case.
  const sameCase = (value: string | undefined): string | undefined =>
    hasProxy || oidc?.subjectClaim === "email" ? value?.toLowerCase() : value;
  return [
    ...duplicates("person", named("name")),
    ...duplicates("person", withoutNone(named("slack"))),
    ...duplicates("person", named("cli")),
    ...duplicates(
      "person",
      withoutNone(named("oidc")).map(({ path, value }) => ({ path, value: sameCase(value) })),
    ),
    ...duplicates(
      "person",
      named("email").map(({ path, value }) => ({ path, value: value?.toLowerCase() })),
    ),
    ...duplicates("group", field(["access", "groups"], groups, "name")),
  ];
}

/** Several people may declare that they have no such id. */
function withoutNone(named: readonly Named[]): readonly Named[] {
  return named.filter(({ value }) => value !== NOBODY);
}

export function field<K extends string>(
  base: DocumentPath,
  items: readonly { readonly [key in K]?: string | undefined }[],
  key: K,
): readonly Named[] {
  return items.map((item, index) => ({ path: [...base, index, key], value: item[key] }));
}

export function duplicates(what: string, named: readonly Named[]): readonly ConfigProblem[] {
  const seen = new Set<string>();
  return named.flatMap(({ path, value }) => {
    if (value === undefined) return [];
    if (!seen.has(value)) {
      seen.add(value);
      return [];
    }
    const message = `another ${what} has "${value}" already; each ${String(path.at(-1))} must be unique`;
    return [configError(path, "duplicate-name", message)];
  });
}

/** Refuses what the schema accepts but makes no sense, such as both or neither of two alternatives. */
export function checkChoices({ clusters, store }: Config): readonly ConfigProblem[] {
  const twoStores = store.path !== undefined && store.postgres !== undefined;
  return [
    ...(twoStores ? [choiceProblem(["store", "postgres"], "`path` is given already; keep `path` or `postgres`")] : []),
    ...clusters.flatMap((cluster, index) => checkCluster(cluster, ["clusters", index])),
    ...loginsOf(clusters)
      .filter(({ value, tls }) => value?.method === "cert" && (value.certFile ?? tls.certFile) === undefined)
      .map(({ path }) => choiceProblem(path, NO_CERTIFICATE)),
  ];
}

const NO_CERTIFICATE = "a `cert` login needs `certFile` and `keyFile`, here or in the cluster's `tls`";
const NO_READ_CREDENTIAL =
  "`operator` only makes the approved call: most checks before and after it need `token` or `auth`, and neither is given";
const TWO_OPERATORS =
  "`operatorToken` is given already; keep `operator` (a token for each approved call) or `operatorToken` (one for all)";

function checkCluster(cluster: ClusterConfig, path: DocumentPath) {
  const { nodes, discovery, token, auth, operator, operatorToken, backups } = cluster;
  const noNodes = nodes.length === 0 && discovery === undefined;
  const raftAlone = nodes.length === 0 && discovery?.type === "raft";
  const both = token !== undefined && auth !== undefined;
  const bothOperate = operator !== undefined && operatorToken !== undefined;
  return [
    ...(noNodes
      ? [choiceProblem(path, "this cluster has no nodes: list them under `nodes`, or say where with `discovery`")]
      : []),
    ...(raftAlone
      ? [choiceProblem([...path, "discovery"], "raft discovery needs a node to ask: list at least one under `nodes`")]
      : []),
    ...(both ? [choiceProblem([...path, "auth"], "`token` is given already; keep `token` or `auth`")] : []),
    ...(bothOperate ? [choiceProblem([...path, "operator"], TWO_OPERATORS)] : []),
    ...(operator !== undefined && token === undefined && auth === undefined
      ? [{ ...choiceProblem([...path, "operator"], NO_READ_CREDENTIAL), severity: "warning" } as const]
      : []),
    ...checkReadOnly(cluster, path),
    ...backups.flatMap((backup, at) => checkBackup(backup, [...path, "backups", at])),
    ...backups.flatMap((backup, at) => checkTake(backup, cluster, [...path, "backups", at])),
  ];
}

function checkReadOnly({ readOnly, operator, operatorToken, kubernetes }: ClusterConfig, path: DocumentPath) {
  if (readOnly !== true) return [];
  const refuse = (key: string, fix: string) =>
    choiceProblem(
      [...path, key],
      `this lets sealwatch change a cluster that has \`readOnly\`; ${fix}, or remove \`readOnly\``,
    );
  return [
    ...(operator === undefined ? [] : [refuse("operator", "remove `operator`")]),
    ...(operatorToken === undefined ? [] : [refuse("operatorToken", "remove `operatorToken`")]),
    ...(kubernetes !== undefined && !kubernetes.readOnly
      ? [refuse("kubernetes", "set `kubernetes.readOnly: true` too")]
      : []),
  ];
}

type Login = { readonly path: DocumentPath; readonly value: ClusterConfig["auth"] } & Pick<ClusterConfig, "tls">;

/** The logins for reading, for the operator, for snapshots and of canaries. */
export function loginsOf(clusters: Config["clusters"]): readonly Login[] {
  return clusters.flatMap(({ auth, operator, backups, tls, clients }, index) => [
    { path: ["clusters", index, "auth"], value: auth, tls },
    { path: ["clusters", index, "operator", "auth"], value: operator?.auth, tls },
    ...backups.map(({ take }, at) => ({
      path: ["clusters", index, "backups", at, "take", "auth"],
      value: take?.auth,
      tls,
    })),
    ...(clients?.canaries ?? []).map((canary, at) => ({
      path: ["clusters", index, "clients", "canaries", at, "auth"],
      value: canary.auth,
      tls: clients?.tls ?? tls,
    })),
  ]);
}

function checkBackup(backup: Backup, path: DocumentPath): ConfigProblem[] {
  const either = (kinds: readonly string[]) => kinds.map((kind) => `\`${kind}\``).join(" or ");
  const given = DESTINATION_KINDS.filter((kind) => backup[kind] !== undefined);
  if (given.length === 0)
    return [choiceProblem(path, `a backup needs a destination: give ${either(DESTINATION_KINDS)}`)];
  if (given.length > 1) return [choiceProblem(path, `keep ${either(given)}: a backup has one destination`)];
  const { s3 } = backup;
  return s3 === undefined ? [] : checkAwsKeys(s3, [...path, "s3"]);
}

function checkTake(
  { take, interval }: ClusterConfig["backups"][number],
  cluster: ClusterConfig,
  path: DocumentPath,
): ConfigProblem[] {
  if (take === undefined) return [];
  if (take.token !== undefined && take.auth !== undefined)
    return [choiceProblem([...path, "take", "auth"], "`token` is given already; keep `token` or `auth`")];
  const warn = (key: string, message: string): ConfigProblem => ({
    ...choiceProblem([...path, key], message),
    severity: "warning",
  });
  const noLogin = [take.token, take.auth, cluster.token, cluster.auth].every((login) => login === undefined);
  return [
    ...(noLogin ? [warn("take", "a snapshot needs a login: give `token` or `auth`")] : []),
    ...(interval < take.every
      ? [warn("interval", "it is shorter than `take.every`, so backups will count as stale; leave it out")]
      : []),
  ];
}

export function checkAwsKeys({ accessKeyId, secretAccessKey }: AwsKeys, path: DocumentPath): ConfigProblem[] {
  if ((accessKeyId === undefined) === (secretAccessKey === undefined)) return [];
  return [choiceProblem(path, "`accessKeyId` and `secretAccessKey` belong together; give both or neither")];
}

function choiceProblem(path: DocumentPath, message: string): ConfigProblem {
  return configError(path, "choice", message);
}

/**
 * Checks that the mode has its credential, that `channels` names known clusters, and that reminders precede escalation.
 */
export function checkSlack({
  slack,
  clusters,
  alertmanager,
}: Pick<Config, "slack" | "clusters" | "alertmanager">): readonly ConfigProblem[] {
  if (slack === undefined) return [];
  const unknown = Object.keys(slack.channels).flatMap((name) =>
    unknownName("cluster", name, ["slack", "channels", name], clusters),
  );
  const order = "people are reminded first: `escalateAfter` must be longer than `remindAfter`";
  const missesSilences = slack.postProblems === true && alertmanager !== undefined && alertmanager.api === undefined;
  const silences = "`postProblems` cannot respect silences without Alertmanager's API: add `alertmanager.api`";
  return [
    ...checkMode(slack),
    ...(missesSilences ? [choiceProblem(["slack", "postProblems"], silences)] : []),
    ...unknown.map((problem) => ({ ...problem, on: "key" as const })),
    ...(slack.escalateAfter > slack.remindAfter ? [] : [choiceProblem(["slack", "escalateAfter"], order)]),
  ];
}

const NEEDED = { socket: "appToken", http: "signingSecret" } as const;

function checkMode({ mode, ...slack }: Slack): readonly ConfigProblem[] {
  const needed = NEEDED[mode];
  const other = mode === "socket" ? "signingSecret" : "appToken";
  const missing = `mode ${mode} needs \`${needed}\`${slack[other] === undefined ? "" : `; \`${other}\` is for mode ${mode === "socket" ? "http" : "socket"}`}`;
  return slack[needed] === undefined ? [{ ...choiceProblem(["slack"], missing), on: "key" }] : [];
}

export function unknownName(
  what: string,
  name: string,
  path: DocumentPath,
  known: readonly { readonly name: string }[],
): readonly ConfigProblem[] {
  const names = known.map((entry) => entry.name);
  if (names.includes(name)) return [];
  return [configError(path, "unknown-name", `there is no ${what} "${name}"${suggestion(name, names)}`)];
}

export function configError(path: DocumentPath, rule: string, message: string): ConfigProblem {
  return { path, rule, severity: "error", message };
}
