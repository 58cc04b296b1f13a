import { join, resolve } from "node:path";
import { apiBaseOf, sameServer } from "../lib/address.ts";
import type { TlsFiles } from "../lib/files/tls-files.ts";
import type { ConfigProblem } from "./check-config.ts";
import type { ConfigReaders } from "./readers.ts";
import { Config } from "./schema.ts";
import type { ClusterConfig } from "./sections/cluster.ts";
import { NodeAddress } from "./sections/values.ts";

export type Environment = Readonly<Record<string, string | undefined>>;

/** The variables of the `vault` and `bao` clients, without their prefix. `BAO_` wins over `VAULT_`, as for `bao`. */
const NAMES = [
  "ADDR",
  "TOKEN",
  "CACERT",
  "CACERT_BYTES",
  "CAPATH",
  "CLIENT_CERT",
  "CLIENT_KEY",
  "TLS_SERVER_NAME",
  "NAMESPACE",
  "SKIP_VERIFY",
] as const;

type Name = (typeof NAMES)[number];
type Severity = ConfigProblem["severity"];
type Setting = { readonly variable: string; readonly value: string };
/** `server` is the address that the variable belongs to: the `ADDR` with the same prefix, or else the other one. */
type FoundVariable = Setting & { readonly server: Setting | undefined };
type Variables = Readonly<Partial<Record<Name, FoundVariable>>>;

type FromEnvironment = Pick<ClusterConfig, "namespace" | "token" | "tls">;

export const IMPLICIT_CLUSTER = "default";

/**
 * Without a configuration file, a report may use the server's own cluster name, but the store always uses `default`.
 */
export function storedName({ isImplicit }: Pick<Config, "isImplicit">, cluster: string): string {
  return isImplicit === true ? IMPLICIT_CLUSTER : cluster;
}

/**
 * Builds a configuration with one cluster, `default`, from the `VAULT_*` and `BAO_*` variables; undefined if they name
 * no server. With no file to fall back on, a variable that cannot be honoured is an error instead of a warning.
 */
export function configFromEnvironment(env: Environment): CompletedConfig | undefined {
  if (variablesOf(env).ADDR === undefined) return undefined;
  return withEnvironment(
    { ...Config.parse({ clusters: [{ name: IMPLICIT_CLUSTER }] }), isImplicit: true },
    env,
    "error",
  );
}

/**
 * If no variable has a token, uses the token that `vault login` or `bao login` saved. NEVER use this with a
 * configuration file: the people listed in the file could then act with that token.
 */
export async function withSavedToken(
  filled: CompletedConfig,
  env: Environment,
  readers: ConfigReaders,
): Promise<CompletedConfig> {
  const { HOME: home = "", BAO_TOKEN_PATH: named = "" } = env;
  if (named === "" && home === "") return filled;
  const file = named === "" ? join(home, ".vault-token") : resolve(named);
  if ((await readers.readText(file).catch(() => "")).trim() === "") return filled;
  const clusters = filled.config.clusters.map((cluster) => ({ ...cluster, token: cluster.token ?? { file } }));
  return { ...filled, config: { ...filled.config, clusters } };
}

/** A configuration completed from the environment. `address` is set if the node's address came from there. */
export type CompletedConfig = {
  readonly config: Config;
  readonly problems: readonly ConfigProblem[];
  readonly address?: string;
};

/**
 * If the file has exactly one cluster, fills its gaps from the environment; the token only if neither `token` nor
 * `auth` is set. With several clusters nothing is filled in, because the variables could mean any of them. Variables
 * that belong to another server are not used, except for its CA: VAULT_TOKEN must ONLY go to VAULT_ADDR.
 */
export function withEnvironment(config: Config, env: Environment, unmet: Severity = "warning"): CompletedConfig {
  const all = variablesOf(env);
  const [cluster, ...others] = config.clusters;
  if (cluster === undefined || Object.keys(all).length === 0) return { config, problems: [] };
  if (others.length > 0)
    return { config, problems: [problem(`${list(Object.values(all))} ignored: there are several clusters`)] };
  const source = cluster.nodes.length === 0 && cluster.discovery === undefined ? all.ADDR : undefined;
  const wrong = source === undefined ? undefined : wrongAddress(source);
  if (wrong !== undefined) return { config, problems: [problem(wrong, "error")] };
  const nodes = source === undefined ? cluster.nodes : [nodeAt(NodeAddress.parse(source.value))];
  const own = variablesOf(env, nodes);
  const given = clusterOf(own);
  const filled: ClusterConfig = {
    ...cluster,
    nodes,
    namespace: cluster.namespace ?? given.namespace,
    token: cluster.token ?? (cluster.auth === undefined ? given.token : undefined),
    tls: withExtraCa({ ...withoutUndefined(given.tls), ...withoutUndefined(cluster.tls) }, all),
  };
  const problems = [
    ...describeUnsupportedVariables(own, filled).map((message) => problem(message, unmet)),
    ...[...describeIgnoredVariables(own, filled), ...describeOtherServersVariables(all, own, filled)].map((message) =>
      problem(message),
    ),
  ];
  return {
    config: { ...config, clusters: [filled] },
    problems,
    ...(source && { address: source.value }),
  };
}

/**
 * VAULT_ADDR often names the load balancer of the listed nodes, and VAULT_CACERT their CA. It may also name another
 * cluster, so the system's CAs stay trusted.
 */
function withExtraCa(tls: ClusterConfig["tls"], { CACERT }: Variables): ClusterConfig["tls"] & TlsFiles {
  return tls.caFile !== undefined || CACERT === undefined ? tls : { ...tls, extraCaFile: resolve(CACERT.value) };
}

/** The variables that are set. With `nodes`, those that belong to another server are left out. */
function variablesOf(env: Environment, nodes?: ClusterConfig["nodes"]): Variables {
  const read = (variable: string): Setting | undefined => {
    const value = env[variable] ?? "";
    return value === "" ? undefined : { variable, value };
  };
  const isOurs = ({ server }: FoundVariable): boolean =>
    server === undefined || (nodes?.some(({ address }) => sameServer(address, server.value)) ?? true);
  const found = NAMES.flatMap((name): [Name, FoundVariable][] => {
    const candidates = ["BAO", "VAULT"].flatMap((prefix) => {
      const setting = read(`${prefix}_${name}`);
      const server = read(`${prefix}_ADDR`) ?? read("BAO_ADDR") ?? read("VAULT_ADDR");
      return setting === undefined ? [] : [{ ...setting, server }];
    });
    const first = candidates.find(isOurs);
    return first === undefined ? [] : [[name, first]];
  });
  return Object.fromEntries(found);
}

/** The address without password and query. Undefined if it is not an http(s) URL, because it could then be a secret. */
function shownAddress(address: string): string | undefined {
  return /^\s*https?:/iu.test(address) && URL.canParse(address) ? apiBaseOf(address) : undefined;
}

/** The message does not repeat the address, which may contain a password. */
function wrongAddress({ variable, value }: Setting): string | undefined {
  const [issue] = NodeAddress.safeParse(value).error?.issues ?? [];
  if (issue === undefined) return undefined;
  return issue.code === "custom"
    ? `${variable} is refused: ${issue.message}`
    : `${variable} must be an address like https://vault-0.example:8200`;
}

function nodeAt(address: string): ClusterConfig["nodes"][number] {
  return { name: new URL(address).hostname, address };
}

/** A relative path in a variable is resolved from the current folder, as `vault` and `bao` do. */
function clusterOf({ TOKEN, CACERT, CLIENT_CERT, CLIENT_KEY, TLS_SERVER_NAME, NAMESPACE }: Variables): FromEnvironment {
  const pathOf = (found: FoundVariable | undefined): string | undefined => found && resolve(found.value);
  return {
    namespace: NAMESPACE?.value,
    // Keep the variable's name, not its value: the token is only read when it is sent.
    token: TOKEN === undefined ? undefined : { env: TOKEN.variable },
    tls: {
      caFile: pathOf(CACERT),
      certFile: pathOf(CLIENT_CERT),
      keyFile: pathOf(CLIENT_KEY),
      serverName: TLS_SERVER_NAME?.value,
    },
  };
}

/** Explains which variables sealwatch does not honour, and why. */
function describeUnsupportedVariables({ SKIP_VERIFY, CAPATH }: Variables, { tls }: ClusterConfig): readonly string[] {
  return [
    ...(SKIP_VERIFY === undefined || /^(?:0|f|false)$/iu.test(SKIP_VERIFY.value)
      ? []
      : [
          `${SKIP_VERIFY.variable} is refused: anyone impersonating the node would get the token; ` +
            "unset it, and name the CA in VAULT_CACERT or the certificate's name in VAULT_TLS_SERVER_NAME",
        ]),
    ...(CAPATH === undefined || tls.caFile !== undefined
      ? []
      : [`${CAPATH.variable} is not read: join its files into one and name that in VAULT_CACERT`]),
  ];
}

/** Never an error, because the system may trust the same CA anyway. */
function describeIgnoredVariables({ CACERT_BYTES }: Variables, { tls }: ClusterConfig): readonly string[] {
  if (CACERT_BYTES === undefined || tls.caFile !== undefined) return [];
  return [`${CACERT_BYTES.variable} is not read: write it into a file and name that in VAULT_CACERT or tls.caFile`];
}

/** Names the variables that would have filled a gap in the cluster, but belong to another server. */
function describeOtherServersVariables(all: Variables, own: Variables, cluster: ClusterConfig): readonly string[] {
  const { token, auth, namespace, tls } = cluster;
  const keys: readonly (readonly [Name, string, unknown])[] = [
    ["TOKEN", "token", token ?? auth],
    ["NAMESPACE", "namespace", namespace],
    ["CACERT_BYTES", "tls.caFile", tls.caFile],
    ["CAPATH", "tls.caFile", tls.caFile],
    ["CLIENT_CERT", "tls.certFile", tls.certFile],
    ["CLIENT_KEY", "tls.keyFile", tls.keyFile],
    ["TLS_SERVER_NAME", "tls.serverName", tls.serverName],
  ];
  const unused = keys.flatMap(([name, key, value]) => {
    const found = all[name];
    const isUnused = found?.server !== undefined && own[name] === undefined && value === undefined;
    return isUnused ? [{ ...found, key, where: whereOf(found.server) }] : [];
  });
  return [...Map.groupBy(unused, ({ where }) => where)].map(
    ([where, settings]) =>
      `${list(settings)} not used: cluster ${cluster.name} lists no node at ${where}; ` +
      `if it is the same cluster, set ${[...new Set(settings.map(({ key }) => key))].join(", ")} in the configuration`,
  );
}

function whereOf({ variable, value }: Setting): string {
  return `${variable} (${shownAddress(value) ?? "no http or https address"})`;
}

function list(settings: readonly Setting[]): string {
  return `${settings.map(({ variable }) => variable).join(", ")} ${settings.length === 1 ? "is" : "are"}`;
}

function problem(message: string, severity: Severity = "warning"): ConfigProblem {
  return { path: ["clusters"], on: "key", rule: "environment", severity, message };
}

function withoutUndefined<T extends object>(value: T): Partial<T> {
  return Object.fromEntries(Object.entries(value).filter(([, each]) => each !== undefined)) as Partial<T>;
}
