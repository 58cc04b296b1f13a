/* What the type of a mount means for a policy. Each function lists all answers that are possible. */
import { matches } from "./match-rules.ts";
import { hasChange, type AclChange, type Release } from "./releases.ts";

export type MountedPath = {
  /** Within the namespace. */
  readonly path: string;
  /** The mount that serves the path, with its path within the namespace; undefined if it is not known. */
  readonly mount: { readonly path: string; readonly type?: string | undefined } | undefined;
  /** Whether the server's own description of the endpoint calls it root-protected, if that was read. */
  readonly isDescribedAsSudo?: boolean | undefined;
};

type Patterns = readonly (readonly [patterns: string, since?: AclChange])[];

/** Vault calls these paths root-protected. A test compares them with real requests. */
const SYSTEM_SUDO: Patterns = [
  ["auth/token/accessors/ auth/token/revoke-orphan sys/seal sys/step-down sys/remount sys/raw sys/raw/*"],
  ["sys/audit sys/audit/* sys/auth/* sys/config/auditing/* sys/config/cors sys/config/ui/headers/*"],
  ["sys/rotate sys/rotate/keyring sys/rotate/root sys/plugins/catalog/* sys/internal/inspect/*"],
  ["sys/leases sys/leases/lookup/* sys/leases/revoke-force/* sys/leases/revoke-prefix/*"],
  ["sys/revoke-force/* sys/revoke-prefix/*"],
  ["sys/plugins/runtimes/catalog/* sys/reporting/scan sys/storage/raft/snapshot-auto/config/*", "sudoForVault"],
  ["sys/replication/reindex sys/replication/+/reindex sys/config/oauth-resource-server/*", "sudoForVault"],
  ["sys/replication/primary/secondary-token sys/replication/+/primary/secondary-token", "sudoForVault"],
  ["sys/internal/counters/activity/export", "sudoForActivityExport"],
  ["identity/entity/merge*", "sudoForEntityMerge"],
  ["sys/mounts/auth/+/tune", "sudoForAuthTuneAndKeyExport"],
];

const PKI_SUDO: Patterns = [["root root/sign-self-issued"], ["keys/+/export", "sudoForAuthTuneAndKeyExport"]];

/** The built-in plugins without a root-protected path. Any other plugin may declare some. */
const WITHOUT_SUDO: ReadonlySet<string> = new Set(
  [
    "ad alicloud approle aws azure cert cf consul database gcp gcpkms generic github jwt kerberos kubernetes kv ldap",
    "mongodbatlas nomad oci oidc okta openldap pcf rabbitmq radius ssh terraform totp transit userpass",
  ].flatMap((line) => line.split(" ")),
);

/** These mounts cannot be moved, so their path tells their type. */
const FIXED_MOUNT = /^(?:sys|identity|cubbyhole|auth\/token)\//u;

export function possibleSudo({ path, mount, isDescribedAsSudo }: MountedPath, release: Release): readonly boolean[] {
  const isAmong = (patterns: Patterns, rest: string): boolean =>
    patterns.some(
      ([list, since]) =>
        list.split(" ").some((pattern) => matches(pattern, rest)) && (since === undefined || hasChange(release, since)),
    );
  if (isDescribedAsSudo === true) return [true];
  if (FIXED_MOUNT.test(path)) return [isAmong(SYSTEM_SUDO, path)];
  if (mount?.type === "pki") return [isAmong(PKI_SUDO, path.slice(mount.path.length))];
  if (isDescribedAsSudo === false || WITHOUT_SUDO.has(mount?.type ?? "")) return [false];
  const mayBePki = [1, 2, 3].some((count) => isAmong(PKI_SUDO, path.split("/").slice(-count).join("/")));
  return mount !== undefined || mayBePki ? [false, true] : [false];
}

/** For each auth method, the folders whose names it stores in lower case. */
const NAME_FOLDERS = {
  vault: new Map([
    ...["approle", "aws", "azure", "gcp", "kubernetes", "scep", "tpm"].map((type) => [type, ["role/"]] as const),
    ["userpass", ["users/"]],
    ["cert", ["certs/", "crls/"]],
    ["github", ["map/teams/", "map/users/"]],
  ] as readonly (readonly [string, readonly string[]])[]),
  openbao: new Map([
    ["approle", ["role/"]],
    ["kubernetes", ["role/"]],
    ["userpass", ["users/"]],
    ["cert", ["certs/", "crls/"]],
  ]),
} as const;

const SYSTEM_FOLDERS = {
  vault: "sys/policy/ sys/policies/acl/ sys/policies/rgp/ sys/policies/egp/ identity/entity/name/ identity/group/name/",
  openbao: "sys/policy/ sys/policies/acl/",
} as const;

/** The path that the server compares with the rules. */
export function possibleSpellings(
  request: MountedPath & { readonly operation: string },
  release: Release,
): readonly string[] {
  const { path, operation } = request;
  const isTrimmed = hasChange(release, "noFinalSlash") && path.endsWith("/") && !["list", "scan"].includes(operation);
  return withLowerCaseName({ ...request, path: isTrimmed ? path.slice(0, -1) : path }, release);
}

function withLowerCaseName({ path, mount }: MountedPath, release: Release): readonly string[] {
  if (!hasChange(release, "lowerCaseNames") || path === path.toLowerCase()) return [path];
  const { product } = release;
  if (SYSTEM_FOLDERS[product].split(" ").some((folder) => path.startsWith(folder))) return [path.toLowerCase()];
  if (!path.startsWith("auth/") || FIXED_MOUNT.test(path)) return [path];
  if (mount?.type === undefined) return [path, path.toLowerCase()];
  const folder = NAME_FOLDERS[product].get(mount.type)?.find((each) => path.startsWith(mount.path + each));
  if (folder === undefined) return [path];
  const [name = "", ...rest] = path.slice(mount.path.length + folder.length).split("/");
  return [mount.path + folder + [name.toLowerCase(), ...rest].join("/")];
}
