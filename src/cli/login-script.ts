import { isAbsolute } from "node:path";
import { trimSlashes } from "../lib/slashes.ts";
import type { Settings } from "../app/load-settings.ts";
import { isExporterOnly } from "../config/exporter-only.ts";
import type { Auth } from "../config/sections/auth.ts";
import type { ClusterConfig } from "../config/sections/cluster.ts";
import { renderPolicy } from "../vocabulary/vault-policy.ts";
import { chooseCluster } from "./choose-cluster.ts";
import { EXIT, type Io } from "./io.ts";
import { BAO_FALLBACK, isReadOnly, mintingCommands, mintings, policyRules, programOf } from "./subcommands/policy.ts";

export type LoginFlags = {
  readonly cluster?: string;
  /** `NAMESPACE/NAME` */
  readonly serviceAccount?: string;
  readonly audience?: string;
};

type Method = "kubernetes" | "approle";

/** A login, and the part of `sealwatch policy` that its token needs. An AppRole is named after its role id. */
type Login = Extract<Auth, { method: Method }> & { readonly role: string; readonly part: keyof typeof POLICY_NAMES };

export const POLICY_NAMES = {
  all: "sealwatch",
  operator: "sealwatch-operator",
  snapshots: "sealwatch-snapshots",
} as const;

type ScriptOptions = {
  /**
   * The Kubernetes service account. If it is set, the script is for `method: kubernetes`, and otherwise for `approle`.
   */
  readonly account: { readonly namespace: string; readonly name: string; readonly audience: string } | undefined;
  /** The script refuses to run on another cluster. */
  readonly clusterId: string | undefined;
};

/** `sealwatch policy kubernetes-auth` and `approle-auth`: a shell script that prepares one cluster for those logins. */
export function printLoginScript(io: Io, settings: Settings, method: Method, flags: LoginFlags): number {
  const refuse = (why: string): number => {
    io.err(`sealwatch policy: ${why}`);
    return EXIT.badInput;
  };
  if ((settings.leftOut ?? []).length > 0 || settings.findings.length > 0)
    return refuse("the policies would lack the permissions that the broken parts need; correct the errors above first");
  const cluster = chooseCluster(settings, flags.cluster);
  if (typeof cluster === "string") return refuse(cluster);
  const account = accountOf(flags);
  if (method === "kubernetes" && account === undefined)
    return refuse("name the service account that logs in: --service-account NAMESPACE/NAME");
  const why = whyNoScript(cluster, method);
  if (why !== undefined) return refuse(why);
  const alone = { ...settings, config: { ...settings.config, clusters: [cluster] } };
  io.out(loginScript(alone, { account, clusterId: cluster.clusterId }));
  return EXIT.fine;
}

function accountOf({ serviceAccount = "", audience = "" }: LoginFlags): ScriptOptions["account"] {
  const { namespace, name } = /^(?<namespace>[a-z0-9-]+)\/(?<name>[a-z0-9.-]+)$/u.exec(serviceAccount)?.groups ?? {};
  return namespace === undefined || name === undefined ? undefined : { namespace, name, audience };
}

function whyNoScript(cluster: ClusterConfig, method: Method): string | undefined {
  const roles = rolesOf(cluster, method);
  if (roles.length === 0)
    return `cluster ${cluster.name} has no login with \`method: ${method}\`; configure \`auth\` first`;
  if (roles.some((alike) => alike.length > 1 && alike.some(({ part }) => part === "operator")))
    return "`operator.auth` shares its role with a login that is kept, which could then act; give it its own";
  if (roles.flat().some((login) => login.method === "approle" && !("file" in login.secretId)))
    return "the script saves each secret id in a file; write `secretId: { file: … }`";
  return undefined;
}

/**
 * The logins, grouped by their Vault role. The restore drill's login is left out, because the drill's isolated server
 * could not verify that login.
 */
function rolesOf({ auth, operator, backups, namespace }: ClusterConfig, method: Method): readonly (readonly Login[])[] {
  const all = [
    ["all", auth],
    ["operator", operator?.auth],
    ...backups.map(({ take }) => ["snapshots", take?.auth] as const),
  ] as const;
  const logins = all.flatMap(([part, login]): Login[] => {
    if ((login?.method !== "kubernetes" && login?.method !== "approle") || login.method !== method) return [];
    const role = login.method === "approle" ? login.roleId : login.role;
    return [{ ...login, role, namespace: login.namespace ?? namespace, part }];
  });
  return [...Map.groupBy(logins, (login) => [login.namespace, login.mount, login.role].join(" ")).values()];
}

/** The settings must contain exactly one cluster. The exporter alone gets no rights for runbooks. */
export function loginScript(given: Settings, { account, clusterId }: ScriptOptions): string {
  const { clusters } = given.config;
  const isUnused = isExporterOnly(given.config) && clusters.every(({ operator }) => operator === undefined);
  const settings = isUnused ? { ...given, runbooks: new Map() } : given;
  const program = programOf(clusters);
  const roles = clusters.flatMap((cluster) => rolesOf(cluster, account === undefined ? "approle" : "kubernetes"));
  const isMovable = roles.flatMap(secretFilesOf).some((file) => !isAbsolute(file));
  return [
    head(clusters[0]?.name ?? "", program),
    ...(clusterId === undefined || clusterId === "" ? [] : [clusterGuard(clusterId, program)]),
    account === undefined ? approleFunctions(program, isMovable) : kubernetesFunctions(program),
    roleFunctions(program),
    // The read login comes last, because a running server takes its first success for the end of the setup.
    ...roles.toReversed().flatMap((logins) => roleCommands(settings, logins, account)),
  ]
    .join("\n")
    .trimEnd();
}

function secretFilesOf(logins: readonly Login[]): readonly string[] {
  const files = logins.flatMap((login) =>
    login.method === "approle" && "file" in login.secretId ? login.secretId.file : [],
  );
  return [...new Set(files)];
}

function roleCommands(
  settings: Settings,
  logins: readonly Login[],
  account: ScriptOptions["account"],
): readonly string[] {
  const [login] = logins;
  if (login === undefined) return [];
  const program = programOf(settings.config.clusters);
  const { namespace = "", role, part } = login;
  const mount = trimSlashes(login.mount);
  const path = shellWord(`auth/${mount}/role/${role}`);
  const needed = [...new Set(logins.map((each) => each.part))];
  const fields = [
    ...(account === undefined ? [] : ["$binding", `audience=${shellWord(account.audience)}`]),
    `token_policies=${needed.map((each) => POLICY_NAMES[each]).join(",")}"$others"`,
    part === "operator" ? OPERATOR_TOKEN : renewableToken(needed.includes("all") && isReadOnly(settings.config)),
  ];
  return [
    `export ${program.toUpperCase()}_NAMESPACE=${shellWord(namespace)}\nprepare_auth ${shellWord(mount)}`,
    ...(account === undefined ? [] : [`binding=$(binding_of ${path} ${account.name} ${account.namespace})`]),
    `others=$(other_policies ${path})\n`,
    ...needed.map(
      (each) =>
        `${program} policy write ${POLICY_NAMES[each]} - <<'EOF'\n${renderPolicy(policyRules(settings, each))}EOF\n`,
    ),
    ...(part === "operator" ? mintings(settings).map((each) => mintingCommands(each, program)) : []),
    `${account === undefined ? "once_loaded " : ""}${program} write ${path} \\\n  ${fields.join(" \\\n  ")}\n`,
    ...secretFilesOf(logins).map((file) => `prepare_login ${path} ${shellWord(role)} ${shellWord(file)}\n`),
  ];
}

/**
 * The role settings for a token that sealwatch renews, and replaces when it has expired. The right to renew comes from
 * the token's own policy if `hasOwnRules` is set, and otherwise from the `default` policy.
 */
function renewableToken(hasOwnRules: boolean): string {
  return `token_ttl=1h token_max_ttl=24h token_no_default_policy=${hasOwnRules} token_type=service`;
}

/**
 * The role settings for the operator's token, which lives for one approved call. It is a service token with unlimited
 * uses, because batch tokens and tokens with a use limit cannot create child tokens.
 */
const OPERATOR_TOKEN = "token_ttl=5m token_max_ttl=5m token_no_default_policy=true token_type=service token_num_uses=0";

function head(cluster: string, program: string): string {
  return `#!/bin/sh
# Lets sealwatch log in to the cluster ${cluster}. Read it, then run it where \`${program}\` is logged in as an administrator.
# It can run again, and then replaces the policies below. A role keeps the policies that you have added to it.
# When the configuration or the runbooks change, \`sealwatch policy approle-auth\` or \`kubernetes-auth\` prints it anew.
set -eu
${program === "vault" ? BAO_FALLBACK : VAULT_FALLBACK}`;
}

const VAULT_FALLBACK = `# Where only Vault's binary is installed, it is used instead of OpenBao's.
if ! command -v bao >/dev/null && command -v vault >/dev/null; then
  bao() { VAULT_NAMESPACE=\${BAO_NAMESPACE-} vault "$@"; }
fi
`;

function clusterGuard(clusterId: string, program: string): string {
  return `answer=$(${program} status -format=json) || { echo "Nothing was changed: the server is sealed or cannot be asked." >&2; exit 1; }
case $answer in
  *${shellWord(JSON.stringify(clusterId))}*) ;;
  *) echo "Nothing was changed: this shell's address points to another cluster." >&2; exit 1 ;;
esac
`;
}

/** The script needs no program but the shell and the product's CLI. */
function roleFunctions(program: string): string {
  return `# Prints one of a role's lists, with a comma before each item. Prints nothing if the role is new.
list_of() {
  if ! answer=$(${program} read -format=json -field="$2" "$1" 2>&1); then
    case $answer in *"No value found"*) return 0 ;; esac
    echo "$answer" >&2
    return 1
  fi
  echo "$answer" | while IFS='"' read -r _ item _; do
    [ -z "$item" ] || printf ,%s "$item"
  done
}

# Prints the policies that a role has besides those that this script assigns.
other_policies() (
  all=$(list_of "$1" token_policies) || exit
  set -f
  IFS=,
  for policy in $all; do
    case $policy in
      "" | ${Object.values(POLICY_NAMES).join(" | ")}) ;;
      *) printf ,%s "$policy"; echo "$1 keeps its policy $policy." >&2 ;;
    esac
  done
)
`;
}

function approleFunctions(program: string, isMovable: boolean): string {
  return `# Never changes a method that is there, because others may log in by it. A new one has no user lockout:
# role ids are not secret, so five bad logins by anyone would lock sealwatch out.
prepare_auth() {
  methods=$(${program} auth list -format=json)
  case $methods in *"\\"$1/\\":"*) return 0 ;; esac
  ${program} auth enable -path="$1" approle
  echo '{ "user_lockout_config": { "lockout_disable": true } }' | ${program} write "sys/auth/$1/tune" -
}

# An OpenBao standby answers 404 for a moment while it loads a method that was just enabled or tuned.
once_loaded() {
  for _ in 1 2 3 4 5; do
    "$@" 2>/dev/null && return 0
    sleep 1
  done
  "$@"
}

# Keeps a secret id that still works. A new one goes straight into a file that only you can read.
prepare_login() {
  once_loaded ${program} write "$1/role-id" role_id="$2"
  file=${isMovable ? '$(dirname -- "$0")/$3' : "$3"}
  if [ -s "$file" ]; then
    known=$(tr -d '[:space:]' <"$file" | ${program} write -format=json "$1/secret-id/lookup" secret_id=- 2>/dev/null) || true
    case $known in *'"secret_id_accessor"'*) return 0 ;; esac
  fi
  umask 077
  mkdir -p -- "$(dirname -- "$file")"
  rm -f -- "$file.new"
  once_loaded ${program} write -force -field=secret_id "$1/secret-id" >"$file.new"
  mv -- "$file.new" "$file"
}
`;
}

function kubernetesFunctions(program: string): string {
  return `# A new auth method is set up for servers that run in the same Kubernetes, and may review tokens (system:auth-delegator).
# For others, set KUBERNETES_HOST, KUBERNETES_CA_FILE and KUBERNETES_REVIEWER_FILE, which has a token that may.
# Never changes a method that is configured, because others may log in by it.
prepare_auth() {
  methods=$(${program} auth list -format=json)
  case $methods in
    *"\\"$1/\\":"*) ;;
    *) ${program} auth enable -path="$1" kubernetes ;;
  esac
  if answer=$(${program} read "auth/$1/config" 2>&1); then return; fi
  case $answer in
    *"No value found"*) ;;
    *) echo "$answer" >&2; exit 1 ;;
  esac
  ${program} write "auth/$1/config" kubernetes_host="\${KUBERNETES_HOST:-https://kubernetes.default.svc}" \\
    \${KUBERNETES_CA_FILE:+"kubernetes_ca_cert=@$KUBERNETES_CA_FILE" disable_local_ca_jwt=true} \\
    \${KUBERNETES_REVIEWER_FILE:+"token_reviewer_jwt=@$KUBERNETES_REVIEWER_FILE"}
}

# Binds only a new role. Replacing a role's service accounts would lock them out, and a role admits each of its
# names in each of its namespaces, so adding one could admit others too.
binding_of() {
  names=$(list_of "$1" bound_service_account_names) && spaces=$(list_of "$1" bound_service_account_namespaces) || return
  if [ -z "$names" ]; then
    echo "bound_service_account_names=$2 bound_service_account_namespaces=$3"
    return
  fi
  case "$names," in *",$2,"* | *",*,"*) case "$spaces," in *",$3,"* | *",*,"*) return ;; esac ;; esac
  echo "$1 was not changed: it is bound to other service accounts than $3/$2." >&2
  echo "Choose another role in sealwatch's configuration, or delete this role if nothing uses it any more." >&2
  return 1
}
`;
}

export function shellWord(word: string): string {
  return /^[\w./-]+$/u.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}
