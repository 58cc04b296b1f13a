import { registryFor } from "../../../actions/registry.ts";
import type { Settings } from "../../../app/load-settings.ts";
import { isForChildNamespaces, type PolicyRule } from "../../../vocabulary/vault-policy.ts";
import { kubernetesGrants } from "../../kubernetes-policy.ts";
import { POLICY_NAMES } from "../../login-script.ts";
import { isReadOnly, mintings, policyRules } from "../../subcommands/policy.ts";
import { bullets, code, codes, table } from "./markdown.ts";

/** The sections on the policies that the script writes, and on the Roles that the chart creates. */
export function rightsSections(settings: Settings): readonly string[] {
  return [...readingSection(settings), ...changingSection(settings), ...kubernetesSection(settings)];
}

/** Groups the readable Vault paths into topics, by their prefixes. A path that matches no topic is listed in full. */
const TOPICS: readonly (readonly [string, readonly string[]])[] = [
  [
    "Nodes, raft and the hosts",
    [
      "sys/ha-status",
      "sys/storage/raft/autopilot/state",
      "sys/storage/raft/configuration",
      "sys/host-info",
      "sys/config/state/sanitized",
      "sys/license/status",
    ],
  ],
  ["Metrics, running requests and the server's log", ["sys/metrics", "sys/in-flight-req", "sys/monitor"]],
  [
    "Mounts, auth methods, audit devices and quotas",
    ["sys/mounts", "sys/auth", "auth/+/config", "sys/audit", "sys/quotas/", "sys/namespaces/", "sys/locked-users"],
  ],
  [
    "The progress of key ceremonies, without any key",
    ["sys/key-status", "sys/generate-root", "sys/rekey", "sys/rotate/"],
  ],
  ["Leases and tokens, without their values", ["sys/leases", "auth/token/lookup-accessor"]],
  ["Policies, entities and groups", ["sys/policies/acl/", "identity/"]],
  ["PKI issuers and roles, without private keys", ["pki/", "pki_int/", "pki-int/"]],
  ["The names of database connections, without their URLs", ["database/config/"]],
  [
    "Its own token",
    ["auth/token/lookup-self", "auth/token/renew-self", "auth/token/revoke-self", "sys/capabilities-self"],
  ],
];

const NAMESPACES_NOTE =
  "The rules that begin with `+/` repeat some of these paths for child namespaces. They also match a secret with such a name, as in `kv/sys/mounts`.";

function readingSection(settings: Settings): readonly string[] {
  const rules = policyRules(settings, "all");
  const own = rules.filter((rule) => !isForChildNamespaces(rule));
  const has = (start: string): boolean => own.some(({ path }) => path.startsWith(start));
  const others = own.filter(({ path }) => !TOPICS.some(([, starts]) => starts.some((start) => path.startsWith(start))));
  const rows = [
    ...TOPICS.flatMap(([topic, starts]) => (starts.some(has) ? [[topic, codes(starts.filter(has))]] : [])),
    ...(others.length === 0 ? [] : [["Others", codes(others.map(({ path }) => path))]]),
  ];
  const updated = own.filter(({ capabilities }) => capabilities.includes("update")).map(({ path }) => path);
  return [
    "## What sealwatch can read",
    `sealwatch always holds a token with the policy ${code(POLICY_NAMES.all)}, ${isReadOnly(settings.config) ? "and no other" : "and with Vault's `default` policy"}.`,
    table(["What", "Paths that begin with"], rows),
    `Vault demands \`update\` for ${codes(updated)}, which only look something up or concern this token.`,
    ...(own.length < rules.length ? [NAMESPACES_NOTE] : []),
  ];
}

function changingSection(settings: Settings): readonly string[] {
  const title = "## What sealwatch can change";
  if (isReadOnly(settings.config))
    return [
      title,
      "**Nothing.** When a runbook reaches a change, it shows the command after the approval, and a person runs it with their own login.",
    ];
  const { actions } = registryFor(settings.config.calls);
  const rows = mintings(settings).flatMap(({ policies }) =>
    policies.map(({ name, action, rules }) => {
      const { summary = action, danger = "" } = actions.get(action) ?? {};
      return [summary, danger, code(name), describeRules(rules)];
    }),
  );
  return [
    title,
    `Each call needs an approval. A second login, with the policy ${code(POLICY_NAMES.operator)}, then mints a token with one of the policies below, and revokes it afterwards. Whoever steals that login can use all of them. \`init --watch-only\` leaves all of this out.`,
    table(["Call", "Danger", "Policy", "Rights"], rows),
  ];
}

function describeRules(rules: readonly PolicyRule[]): string {
  const own = rules.filter((rule) => !isForChildNamespaces(rule));
  const text = own.map(({ path, capabilities }) => `${capabilities.join(", ")} ${code(path)}`).join("; ");
  return own.length < rules.length ? `${text}, also in child namespaces` : text;
}

const READING_VERBS: ReadonlySet<string> = new Set(["get", "list", "watch"]);

function kubernetesSection(settings: Settings): readonly string[] {
  const grants = settings.config.clusters.flatMap(({ name }) => kubernetesGrants(settings, name));
  if (grants.length === 0) return [];
  const reading = grants.filter(({ verb }) => READING_VERBS.has(verb)).map(({ resource }) => resource);
  const changing = grants
    .filter(({ verb }) => !READING_VERBS.has(verb))
    .map(({ verb, resource }) => `${verb} ${resource}`);
  const namespaces = new Set(grants.map(({ namespace = "the whole cluster" }) => namespace));
  return [
    "## Its rights in Kubernetes",
    `The chart's Roles apply to ${codes(namespaces)}.`,
    bullets([
      `It reads ${codes(new Set(reading))}.`,
      changing.length === 0
        ? "It can change nothing."
        : `After an approval it uses ${codes(new Set(changing))}. The service account has these rights at all times.`,
    ]),
  ];
}
