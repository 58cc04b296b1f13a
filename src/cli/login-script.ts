import type { Settings } from "../app/load-settings.ts";
import type { Auth } from "../config/sections/auth.ts";
import type { ClusterConfig } from "../config/sections/cluster.ts";
import { renderPolicy } from "../lib/vault-policy.ts";
import { chooseCluster } from "./choose-cluster.ts";
import { EXIT, type Io } from "./io.ts";
import { BAO_FALLBACK, mintingCommands, mintings, policyRules, programOf } from "./subcommands/policy.ts";

export type LoginFlags = {
  readonly cluster?: string;
  /** `NAMESPACE/NAME` */
  readonly serviceAccount?: string;
  readonly audience?: string;
};

/** A login with `method: kubernetes`, and the part of `sealwatch policy` that its token needs. */
type Login = Extract<Auth, { method: "kubernetes" }> & { readonly part: keyof typeof POLICY_NAMES };

const POLICY_NAMES = {
  all: "sealwatch",
  operator: "sealwatch-operator",
  snapshots: "sealwatch-snapshots",
} as const;

/** `sealwatch policy kubernetes-auth`: a shell script that prepares one cluster for the logins of a service account. */
export function printLoginScript(io: Io, settings: Settings, flags: LoginFlags): number {
  const refuse = (why: string): number => {
    io.err(`sealwatch policy: ${why}`);
    return EXIT.badInput;
  };
  if ((settings.leftOut ?? []).length > 0 || settings.findings.length > 0)
    return refuse("the policies would lack the permissions that the broken parts need; correct the errors above first");
  const cluster = chooseCluster(settings, flags.cluster);
  if (typeof cluster === "string") return refuse(cluster);
  const account = /^(?<namespace>[a-z0-9-]+)\/(?<name>[a-z0-9.-]+)$/u.exec(flags.serviceAccount ?? "")?.groups;
  if (account === undefined) return refuse("name the service account that logs in: --service-account NAMESPACE/NAME");
  const logins = loginsOf(cluster);
  if (logins.length === 0)
    return refuse(`cluster ${cluster.name} has no login with \`method: kubernetes\`; configure \`auth\` first`);
  const roles = [...Map.groupBy(logins, ({ namespace, mount, role }) => [namespace, mount, role].join(" ")).values()];
  if (roles.some((alike) => alike.length > 1 && alike.some(({ part }) => part === "operator")))
    return refuse("`operator.auth` shares its role with a login that is kept, which could then act; give it its own");
  const bound = [
    `bound_service_account_names=${account["name"]}`,
    `bound_service_account_namespaces=${account["namespace"]}`,
    `audience=${quote(flags.audience ?? "")}`,
  ];
  io.out(script({ ...settings, config: { ...settings.config, clusters: [cluster] } }, roles, bound));
  return EXIT.fine;
}

/** A restore drill gets no role, because its isolated copy could not check the login. */
function loginsOf({ auth, operator, backups, namespace }: ClusterConfig): readonly Login[] {
  const all = [
    ["all", auth],
    ["operator", operator?.auth],
    ...backups.map(({ take }) => ["snapshots", take?.auth] as const),
  ] as const;
  return all.flatMap(([part, login]) =>
    login?.method === "kubernetes" ? [{ ...login, namespace: login.namespace ?? namespace, part }] : [],
  );
}

/** `settings` has one cluster, and each entry of `roles` has the logins that share a role. */
function script(settings: Settings, roles: readonly (readonly Login[])[], bound: readonly string[]): string {
  const { clusters } = settings.config;
  const program = programOf(clusters);
  const parts = roles.flatMap((logins) => {
    const [login] = logins;
    if (login === undefined) return [];
    const { namespace = "", mount, role, part } = login;
    const needed = [...new Set(logins.map((each) => each.part))];
    const policies = needed.map(
      (each) =>
        `${program} policy write ${POLICY_NAMES[each]} - <<'EOF'\n${renderPolicy(policyRules(settings, each))}EOF\n`,
    );
    const minting = part === "operator" ? mintings(settings).map((each) => mintingCommands(each, program)) : [];
    const fields = [
      ...bound,
      `token_policies=${needed.map((each) => POLICY_NAMES[each]).join(",")}`,
      part === "operator" ? OPERATOR_TOKEN : KEPT_TOKEN,
    ];
    return [
      `export ${program.toUpperCase()}_NAMESPACE=${quote(namespace)}\nprepare_auth ${quote(mount.replaceAll(/^\/+|\/+$/gu, ""))}\n`,
      ...policies,
      ...minting,
      `${program} write ${quote(`auth/${mount}/role/${role}`)} \\\n  ${fields.join(" \\\n  ")}\n`,
    ];
  });
  return [preamble(clusters[0]?.name ?? "", program), ...parts].join("\n").trimEnd();
}

/** sealwatch renews this token, and logs in again when it has ended. The `default` policy lets it renew. */
const KEPT_TOKEN = "token_ttl=1h token_max_ttl=24h token_no_default_policy=false token_type=service";

/** It lives for one approved call. Tokens with a number of uses, and batch tokens, mint nothing. */
const OPERATOR_TOKEN = "token_ttl=5m token_max_ttl=5m token_no_default_policy=true token_type=service token_num_uses=0";

function preamble(cluster: string, program: string): string {
  return `#!/bin/sh
# Lets sealwatch log in to the cluster ${cluster}. Read it, then run it where \`${program}\` is logged in as an administrator.
# Run it again when the configuration or the runbooks change: it replaces the policies and roles below.
#
# A new auth method is set up for servers that run in the same Kubernetes, and may review tokens (system:auth-delegator).
# For others, set KUBERNETES_HOST, KUBERNETES_CA_FILE and KUBERNETES_REVIEWER_FILE, which has a token that may.
set -eu
${program === "vault" ? BAO_FALLBACK : ""}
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
`;
}

function quote(word: string): string {
  return /^[\w./-]+$/u.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}
