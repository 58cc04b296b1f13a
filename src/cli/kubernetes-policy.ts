import { stringify } from "yaml";
import { kubernetesNeedsFor } from "../actions/policy.ts";
import { registryFor } from "../actions/registry.ts";
import type { Settings } from "../app/load-settings.ts";
import { podLogLocation } from "../app/log-targets.ts";
import type { Config } from "../config/schema.ts";
import type { ClusterConfig } from "../config/sections/cluster.ts";
import { FEATURES } from "../features/index.ts";
import { grantsFor, ownObjectsOf, PERMISSIONS, type Grant } from "../vocabulary/kubernetes-role.ts";
import { withIncluded } from "../runbook/catalog/load.ts";

type InUse = Pick<Settings, "runbooks" | "config">;

/** The Kubernetes permissions that sealwatch needs for one cluster, with the runbooks in use, and no more. */
export function kubernetesGrants({ runbooks, config }: InUse, name: string): readonly Grant[] {
  const cluster = config.clusters.find((each) => each.name === name);
  if (cluster === undefined) return [];
  const { kubernetes } = cluster;
  const sources = { runbooks: withIncluded(runbooks), ...registryFor(config.calls) };
  return distinct([
    ...discoveryGrants(cluster),
    ...podLogGrants(cluster, config),
    ...cronJobGrants(cluster),
    ...FEATURES.flatMap((feature) => feature.kubernetesGrants?.(cluster, config) ?? []),
    ...(kubernetes === undefined
      ? []
      : grantsFor(kubernetesNeedsFor(sources, kubernetes), kubernetes, ownObjectsOf(kubernetes, cluster))),
  ]);
}

function discoveryGrants({ discovery }: ClusterConfig): readonly Grant[] {
  if (discovery?.type !== "kubernetes") return [];
  const { namespace } = discovery;
  return (["list", "watch"] as const).map((verb) => ({ verb, apiGroup: "", resource: "pods", namespace }));
}

function podLogGrants(cluster: ClusterConfig, config: Config): readonly Grant[] {
  const { namespace } = podLogLocation(cluster, config) ?? {};
  if (namespace === undefined) return [];
  // Discovery alone does not tell the names of the pods.
  const own = cluster.kubernetes && ownObjectsOf(cluster.kubernetes, cluster);
  return grantsFor([PERMISSIONS.getPod, PERMISSIONS.getLog], { namespace, statefulSet: "", selfHealing: [] }, own);
}

function cronJobGrants({ backups }: ClusterConfig): readonly Grant[] {
  return backups.flatMap(({ cronJob }) =>
    cronJob === undefined
      ? []
      : [{ verb: "get", apiGroup: "batch", resource: "cronjobs", namespace: cronJob.namespace, name: cronJob.name }],
  );
}

function distinct(grants: readonly Grant[]): readonly Grant[] {
  const keyOf = ({ namespace, apiGroup, resource, name, verb }: Grant) =>
    [namespace, apiGroup, resource, name, verb].join(" ");
  const byKey = new Map(grants.map((grant) => [keyOf(grant), grant]));
  return [...byKey].sort(([left], [right]) => (left < right ? -1 : 1)).map(([, grant]) => grant);
}

/** A Role for each namespace, and a ClusterRole for what belongs to none. */
export function rolesOf(grants: readonly Grant[]): readonly object[] {
  return [...Map.groupBy(distinct(grants), ({ namespace }) => namespace)].map(([namespace, inside]) => ({
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: namespace === undefined ? "ClusterRole" : "Role",
    metadata: { name: "sealwatch", ...(namespace !== undefined && { namespace }) },
    rules: rulesOf(inside),
  }));
}

/** The objects of one resource share a rule if they have the same verbs. */
function rulesOf(grants: readonly Grant[]): readonly object[] {
  const objects = [
    ...Map.groupBy(grants, ({ apiGroup, resource, name }) => [apiGroup, resource, name].join(" ")).values(),
  ].flatMap((alike) => alike.slice(0, 1).map((grant) => ({ ...grant, verbs: alike.map(({ verb }) => verb) })));
  const groups = Map.groupBy(objects, ({ apiGroup, resource, name, verbs }) =>
    [apiGroup, resource, name === undefined, verbs].join(" "),
  );
  return [...groups.values()].flatMap((alike) =>
    alike.slice(0, 1).map(({ apiGroup, resource, name, verbs }) => ({
      apiGroups: [apiGroup],
      resources: [resource],
      ...(name !== undefined && { resourceNames: alike.map((each) => each.name) }),
      verbs,
    })),
  );
}

export function kubernetesRoles(settings: InUse): readonly object[] {
  return rolesOf(settings.config.clusters.flatMap(({ name }) => kubernetesGrants(settings, name)));
}

export function kubernetesRolesText(settings: InUse): string {
  const header = "# sealwatch policy kubernetes: exactly what the configuration and the runbooks in use need";
  const roles = kubernetesRoles(settings);
  if (roles.length === 0) return `${header}\n# nothing: no cluster uses Kubernetes\n`;
  const note = "# bind each to sealwatch's service account; the Helm chart makes the same Roles and their bindings";
  return `${header}\n${note}\n${roles.map((role) => `---\n${stringify(role)}`).join("")}`;
}
