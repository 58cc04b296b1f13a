import { resolve } from "node:path";
import type { z } from "zod";
import type { Config } from "../../config/schema.ts";
import { TELEMETRY_STANZA } from "../telemetry-advice.ts";
import { commentedYaml, type Comments } from "./commented-yaml.ts";
import type { Plan } from "./plan.ts";
import { raftPathOf } from "./raft-path.ts";
import type { LogFiles } from "./local-servers.ts";
import type { NodeEntry } from "./read-cluster.ts";

type ConfigInput = z.input<typeof Config>;
type ClusterInput = ConfigInput["clusters"][number];

/** The names of the files in `secrets/`, which with Helm are the keys of one Secret. */
export const SECRETS = {
  webhook: "webhook-token",
  logs: "log-push-token",
  session: "session-key",
  slackApp: "slack-app-token",
  slackBot: "slack-bot-token",
  caFile: "vault-ca.pem",
  certFile: "vault-client.pem",
  keyFile: "vault-client-key.pem",
} as const;

/** The name of the release, its service account and its Secret. */
export const RELEASE = "sealwatch";

/** The audience of the service account's token. It keeps Vault from using that token at the Kubernetes API. */
export const AUDIENCE = "vault";

function secret({ helm }: Plan, name: string): { readonly file: string } {
  return { file: helm === undefined ? `secrets/${name}` : `/etc/sealwatch/secrets/${RELEASE}/${name}` };
}

export function configurationOf(plan: Plan): ConfigInput {
  return plan.isExporterOnly ? exporterConfigurationOf(plan) : fullConfigurationOf(plan);
}

/** Turns off the collectors that need many paths in the policy, and the licence's where there is no licence. */
function exporterConfigurationOf(plan: Plan): ConfigInput {
  const { helm, listen, externalUrl, prometheus, found, clientAddress } = plan;
  const { operator: _operator, kubernetes: _kubernetes, ...cluster } = clusterOf(plan);
  return {
    ...(helm === undefined && { listen }),
    externalUrl,
    clusters: [{ ...cluster, childNamespaces: undefined, clients: { address: clientAddress, pkiMounts: [] } }],
    exporter: {
      collectors: { ceremonies: false, quotas: false, ...(!found.version.includes("+ent") && { license: false }) },
    },
    ...(prometheus !== undefined && { prometheus: { url: prometheus } }),
  };
}

function fullConfigurationOf(plan: Plan): ConfigInput {
  const { helm, listen, externalUrl, prometheus, alertmanager, slackChannel } = plan;
  const api = alertmanager === undefined ? {} : { api: { urls: [alertmanager] } };
  return {
    ...(helm === undefined && { listen, store: { path: "sealwatch.db" } }),
    externalUrl,
    clusters: [clusterOf(plan)],
    exporter: { passthrough: { mode: "active" } },
    ...(prometheus !== undefined && { prometheus: { url: prometheus } }),
    ...(plan.hasWebhook && { alertmanager: { token: secret(plan, SECRETS.webhook), ...api } }),
    ...(slackChannel !== undefined && {
      slack: {
        channel: slackChannel,
        appToken: secret(plan, SECRETS.slackApp),
        botToken: secret(plan, SECRETS.slackBot),
        ...(!plan.hasDirectMessages && { directMessages: false }),
      },
    }),
    ...(plan.logShipper !== undefined && { serverLogs: { push: { token: secret(plan, SECRETS.logs) } } }),
    investigations: { directory: helm === undefined ? "investigations" : "/var/lib/sealwatch/investigations" },
    signIn: { sessionKey: secret(plan, SECRETS.session) },
    access: accessOf(plan),
  };
}

function clusterOf(plan: Plan): ClusterInput {
  const { name, nodes, pods, helm, found, clientAddress } = plan;
  const { product, namespace, size } = found;
  const login = (role: string): NonNullable<ClusterInput["auth"]> =>
    helm === undefined
      ? { method: "approle", mount: "sealwatch", roleId: role, secretId: secret(plan, `${role}.secret-id`) }
      : { method: "kubernetes", role };
  const tls = tlsOf(plan);
  const isShort = typeof size === "number" && (pods !== undefined || (nodes.length > 1 && nodes.length < size));
  return {
    name,
    product,
    namespace,
    childNamespaces: found.hasNamespaces === true || undefined,
    ...(pods === undefined ? { nodes: nodes.map((node) => withLogFile(node, plan)) } : discoveryOf(pods, plan)),
    raftPath: found.raft && found.pods === undefined ? raftPathOf(found.raft, nodes) : undefined,
    ...(isShort && { expectedNodes: size }),
    ...(Object.values(tls).some((value) => value !== undefined) && { tls }),
    clients: clientAddress === undefined ? undefined : { address: clientAddress },
    auth: login("sealwatch"),
    backups: plan.backup && [plan.backup],
    ...(plan.isWatchOnly ? { readOnly: true } : { operator: { auth: login("sealwatch-operator") } }),
  };
}

/**
 * Adds the log files of a node that runs on this host. The node is matched by address, because `--node` may have
 * renamed it. With Helm nothing is added, because sealwatch's pod cannot read this host's files. The
 * exporter alone reads no logs.
 */
export function withLogFile(
  node: NodeEntry,
  { found, helm, newAuditDevice, isExporterOnly }: Plan,
): NodeEntry & LogFiles {
  const server = found.localServers?.get(found.nodes.find(({ address }) => address === node.address)?.name ?? "");
  if (helm !== undefined || isExporterOnly || server === undefined) return node;
  const { path = "stdout" } = newAuditDevice ?? {};
  return { ...node, ...server.files, ...(path !== "stdout" && { auditLog: { file: resolve(server.folder, path) } }) };
}

function discoveryOf(
  { statefulSet, namespace, isPlainHttp }: NonNullable<Plan["pods"]>,
  { found: { tls, certificateNames = [] }, isWatchOnly }: Plan,
): Pick<ClusterInput, "discovery" | "kubernetes"> {
  const serverName = tls.serverName ?? podServerName(statefulSet, certificateNames);
  return {
    discovery: { type: "kubernetes", namespace, ...(isPlainHttp ? { scheme: "http" } : { serverName }) },
    kubernetes: { namespace, statefulSet, ...(isWatchOnly && { readOnly: true }) },
  };
}

/** Only names that exist inside Kubernetes count, because the certificate may be that of an Ingress. */
function podServerName(statefulSet: string, certificateNames: readonly string[]): string {
  const usual = `{pod}.${statefulSet}-internal`;
  const names = certificateNames
    .filter((name) => name === statefulSet || /(?:-internal|\.svc|\.svc\.cluster\.local)$/u.test(name))
    .map((name) => name.replace(new RegExp(String.raw`^(?:\*|${statefulSet}-\d+)\.`, "u"), "{pod}."));
  return names.find((name) => name.startsWith(usual)) ?? names[0] ?? usual;
}

function tlsOf(plan: Plan): NonNullable<ClusterInput["tls"]> {
  const { tls } = plan.found;
  const pathOf = (key: "caFile" | "certFile" | "keyFile"): string | undefined =>
    plan.helm === undefined || tls[key] === undefined ? tls[key] : secret(plan, SECRETS[key]).file;
  return {
    caFile: pathOf("caFile"),
    certFile: pathOf("certFile"),
    keyFile: pathOf("keyFile"),
    serverName: tls.serverName,
  };
}

/**
 * Two people can pass every gate only if the starter gives one of two approvals. The first person becomes an admin,
 * because only an admin can break a lock.
 */
function accessOf(plan: Plan): NonNullable<ConfigInput["access"]> {
  const { people } = plan;
  return {
    people: people.map(({ name, slack, cli, tokenFile }, index) => ({
      name,
      role: index === 0 ? "admin" : "approver",
      slack,
      cli,
      token: secret(plan, tokenFile),
    })),
    ...(people.length === 2 && { starterMayApprove: true }),
    ...(plan.hasBreakGlass && { breakGlass: { enabled: true } }),
  };
}

const COMMENTS: Comments = {
  externalUrl: "Where people reach sealwatch. Signing in needs https, or loopback through a tunnel.",
  store: "Whoever can write the store or read secrets/ can forge approvals. Keep both to one account.",
  "clusters.0.discovery.serverName": "Pods are reached by IP address. Each one's certificate must have this name.",
  "clusters.0.childNamespaces": "The cluster has namespaces, so the policies repeat some rules for them.",
  "clusters.0.expectedNodes": "A node that is missing from this count is reported.",
  "clusters.0.raftPath": "Recovery commands use this. It was read from one node: check that it is right on every host.",
  "clusters.0.clients": "The address that clients use. If every request to it fails, the cluster is Down.",
  "clusters.0.backups": "VaultBackupStale fires after two intervals without a backup.",
  "clusters.0.auth": "This login only reads.",
  "clusters.0.readOnly": "sealwatch only watches. After an approval, a runbook shows the command for a person to run.",
  "clusters.0.operator": "This login mints a token for each approved call. None is kept.",
  exporter: `Adds the active node's own metrics to /metrics. Vault has none by default: each node needs\n${TELEMETRY_STANZA}`,
  investigations: "`sealwatch audit-log search --list` saves stolen tokens here, for a runbook to revoke.",
  access: "Each person signs in with their token. An admin may also break a cluster's lock.",
  "access.starterMayApprove":
    "A destructive call needs two approvals, so the starter gives one. Remove this with a third approver.",
  "access.breakGlass": "An admin can pass any gate alone, with a reason that is recorded.",
};

const EXPORTER_COMMENTS: Comments = {
  ...COMMENTS,
  externalUrl: "The alerts link to pages at this address.",
  "clusters.0.clients":
    "Name PKI mounts in pkiMounts to have their roles and CRLs checked. `address` is your load balancer.",
  exporter: "After you turn a collector on, give Vault the new policy: `sealwatch policy exporter`.",
};

const commentsOf = ({ isExporterOnly }: Plan): Comments => (isExporterOnly ? EXPORTER_COMMENTS : COMMENTS);

export function configurationText(plan: Plan): string {
  const head = "Written by `sealwatch init`. docs/reference/configuration.md has every key.";
  return commentedYaml(head, configurationOf(plan), commentsOf(plan));
}

/** Whether the chart needs a Secret. The exporter alone has only its TLS files in it. */
export function hasSecret({ isExporterOnly, found: { tls } }: Plan): boolean {
  return !isExporterOnly || (tls.caFile ?? tls.certFile) !== undefined;
}

const IMAGE = /^(?<repository>.+?)(?::(?<tag>[\w.-]+))?(?:@(?<digest>sha256:\w+))?$/u;

export function helmValuesText(plan: Plan): string {
  const values = {
    fullnameOverride: RELEASE,
    image: { ...IMAGE.exec(plan.helm?.image ?? "")?.groups },
    config: configurationOf(plan),
    ...(hasSecret(plan) && { secrets: [{ secretName: RELEASE }] }),
    serviceAccount: { tokenAudience: AUDIENCE },
    serviceMonitor: { enabled: true },
    prometheusRule: { enabled: true },
    ...(plan.hasWebhook && {
      alertmanagerConfig: {
        enabled: true,
        matchers: ["runbook", "vault_cluster"].map((label) => ({ name: label, matchType: "!=", value: "" })),
      },
    }),
  };
  return commentedYaml("Written by `sealwatch init`. helm/sealwatch/README.md has every value.", values, {
    ...Object.fromEntries(Object.entries(commentsOf(plan)).map(([path, text]) => [`config.${path}`, text])),
    fullnameOverride: "Vault's roles are bound to the service account of this name.",
    ...(!plan.isExporterOnly && { secrets: "Whoever can read this Secret or enter the pod can forge approvals." }),
    serviceMonitor: "These need the Prometheus operator, and the `labels` by which yours selects them.",
  });
}
