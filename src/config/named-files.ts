/*
 * Lists the files, directories, programs and secrets that a configuration names. check-files.ts looks for them.
 */
import { dirname } from "node:path";
import type { DocumentPath } from "../lib/document/positions.ts";
import { exhaustive } from "../lib/exhaustive.ts";
import { readJsonSecret, readSecret, readToken } from "../lib/files/read-secret.ts";
import type { TlsFiles } from "../lib/files/tls-files.ts";
import { headerSource, type HttpSettings } from "../lib/http-settings.ts";
import { loginsOf } from "./check-config.ts";
import type { Config } from "./schema.ts";
import { AZURE_SECRETS } from "./sections/backup/azure.ts";
import type { AwsKeys } from "./sections/backup/s3.ts";
import type { ClusterConfig } from "./sections/cluster.ts";
import type { SecretSource } from "./sections/values.ts";

/** A file or secret that the configuration names, and how bad it is if it is missing. */
export type ConfigReference<T> = {
  readonly path: DocumentPath;
  readonly value: T | undefined;
  readonly severity: "error" | "warning";
};

export function tokensOf({ clusters, access }: Config): readonly ConfigReference<SecretSource>[] {
  return [
    ...clusters.flatMap(({ token, operatorToken }, index): ConfigReference<SecretSource>[] => [
      { path: ["clusters", index, "token"], value: token, severity: "warning" },
      { path: ["clusters", index, "operatorToken"], value: operatorToken, severity: "warning" },
    ]),
    ...clusters.flatMap(({ clients }, index) =>
      (clients?.canaries ?? []).map(({ token }, at) =>
        warning(["clusters", index, "clients", "canaries", at, "token"], token),
      ),
    ),
    ...takesOf(clusters).map(({ path, take }): ConfigReference<SecretSource> => ({
      path: [...path, "token"],
      value: take?.token,
      severity: "warning",
    })),
    ...access.people.map(({ token }, index): ConfigReference<SecretSource> => ({
      path: ["access", "people", index, "token"],
      value: token,
      severity: "warning",
    })),
  ];
}

export function secretsOf({
  clusters,
  store,
  slack,
  alertmanager,
  signIn,
}: Config): readonly ConfigReference<SecretSource>[] {
  return [
    ...loginsOf(clusters).flatMap(({ path, value }) => secretsOfAuth(value, path)),
    ...clusters.flatMap(({ backups }, index) =>
      backups.flatMap(({ s3 }, at) => awsSecretsOf(s3, ["clusters", index, "backups", at, "s3"])),
    ),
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

function signInSecretsOf(signIn: Config["signIn"]): readonly ConfigReference<SecretSource>[] {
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
export function secretsOfAuth(
  auth: ClusterConfig["auth"],
  path: DocumentPath,
): readonly ConfigReference<SecretSource>[] {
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
export function awsSecretsOf(keys: AwsKeys | undefined, path: DocumentPath): readonly ConfigReference<SecretSource>[] {
  return (["accessKeyId", "secretAccessKey", "sessionToken"] as const).map((key) =>
    warning([...path, key], keys?.[key]),
  );
}

/** Only warnings, as for S3. */
export function cloudSecretsOf({ clusters }: Config) {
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

export function tlsFilesOf({ clusters, store }: Config): readonly ConfigReference<TlsFiles>[] {
  return [
    ...clusters.map(({ tls }, index): ConfigReference<TlsFiles> => ({
      path: ["clusters", index, "tls"],
      value: tls,
      severity: "error",
    })),
    ...clusters.flatMap(({ backups }, index) =>
      backups.map(({ s3 }, at): ConfigReference<TlsFiles> => ({
        path: ["clusters", index, "backups", at, "s3"],
        value: s3,
        severity: "warning",
      })),
    ),
    ...clusters.map(({ clients }, index) => warning(["clusters", index, "clients", "tls"], clients?.tls)),
    ...loginsOf(clusters).map(({ path, value }) => warning(path, value?.method === "cert" ? value : undefined)),
    { path: ["store", "postgres", "tls"], value: store.postgres?.tls, severity: "error" },
  ];
}

export function directoriesOf({ clusters, exec, investigations }: Config): readonly ConfigReference<string>[] {
  const backups = clusters.flatMap((cluster, index) =>
    cluster.backups.map(({ directory }, at) => ({
      path: ["clusters", index, "backups", at, "directory"],
      value: directory,
    })),
  );
  return [
    ...backups,
    ...exec.map(({ directory }, index) => ({ path: ["exec", index, "directory"], value: directory })),
    // The first list creates the directory itself.
    { path: ["investigations", "directory"], value: investigations && dirname(investigations.directory) },
  ].map((entry) => ({ ...entry, severity: "warning" }));
}

/** Only warnings: a volume may provide the program later, and it is checked again before approval is requested. */
export function programsOf({ exec }: Config): readonly ConfigReference<string>[] {
  return exec.flatMap(({ argv, verify }, index): ConfigReference<string>[] => [
    { path: ["exec", index, "argv", 0], value: argv[0], severity: "warning" },
    { path: ["exec", index, "verify", "argv", 0], value: verify?.argv[0], severity: "warning" },
  ]);
}

export function warning<T>(path: DocumentPath, value: T | undefined): ConfigReference<T> {
  return { path, value, severity: "warning" };
}

/** Only warnings: only some runbooks and people need an outside service, and its files are read for each request. */
export function filesOfServices({ prometheus, alertmanager, access, probes, calls }: Config) {
  const services: readonly ConfigReference<HttpSettings>[] = [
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
export function filesOfCalls({ calls }: Config) {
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

/** Only warnings: discovery and listings retry, and the listed nodes are watched meanwhile. */
export function kubeconfigsOf({ clusters }: Config): readonly ConfigReference<string>[] {
  const holders = clusters.flatMap(({ discovery, kubernetes, backups }, index) => [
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
