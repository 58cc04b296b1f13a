import { z } from "zod";
import { SELF_HEALER_RESOURCES, type SelfHealer } from "../vocabulary/kubernetes-role.ts";
import { asMergePatch, kubectl, type ChangeRequest, type Request } from "./request.ts";
import type { SelfHealerState } from "./workload.ts";

/** Holds a self-healer's setting while sealwatch has stopped it. */
const STOPPED_FROM = "sealwatch/stopped-from";

const SelfHealerResponse = z.object({
  metadata: z.object({ resourceVersion: z.string(), annotations: z.record(z.string(), z.string()).optional() }),
  spec: z
    .object({
      syncPolicy: z.object({ automated: z.looseObject({ enabled: z.boolean().nullish() }).nullish() }).nullish(),
      suspend: z.boolean().optional(),
      replicas: z.int().optional(),
    })
    .default({}),
});

type Kind = {
  /** Undefined for an operator, which is switched through its Deployment's scale. */
  readonly version: string | undefined;
  readonly read: (spec: z.infer<typeof SelfHealerResponse>["spec"]) => {
    readonly isActive: boolean;
    readonly setting: unknown;
  };
  readonly stopped: unknown;
  readonly spec: (setting: unknown) => object;
};

const flux = (version: string): Kind => ({
  version,
  read: ({ suspend }) => ({ isActive: suspend !== true, setting: suspend ?? null }),
  stopped: true,
  spec: (suspend) => ({ suspend }),
});

const KINDS: Readonly<Record<SelfHealer["kind"], Kind>> = {
  argocd: {
    version: "v1alpha1",
    // Without `selfHeal` too, the next commit would be synced.
    read: ({ syncPolicy }) => {
      const automated = syncPolicy?.automated ?? null;
      return { isActive: automated !== null && automated.enabled !== false, setting: automated };
    },
    stopped: null,
    spec: (automated) => ({ syncPolicy: { automated } }),
  },
  "flux-helm-release": flux("v2"),
  "flux-kustomization": flux("v1"),
  operator: {
    version: undefined,
    read: ({ replicas = 0 }) => ({ isActive: replicas > 0, setting: replicas }),
    stopped: 0,
    spec: (replicas) => ({ replicas }),
  },
};

/** A scale has no room for an annotation, so an operator comes back with one replica. */
const OPERATOR_REPLICAS = "1";

export function readSelfHealer(healer: SelfHealer): Request<SelfHealerState> {
  const { kind, namespace, name } = healer;
  const { apiGroup: group, resource: plural } = SELF_HEALER_RESOURCES[kind];
  const { version, read } = KINDS[kind];
  return {
    task: `read ${plural} ${name}`,
    grant: { verb: "get", ...SELF_HEALER_RESOURCES[kind], namespace, name },
    send: async (client, configuration) => {
      const response: unknown = await (version === undefined
        ? new client.AppsV1Api(configuration).readNamespacedDeploymentScale({ namespace, name })
        : new client.CustomObjectsApi(configuration).getNamespacedCustomObject({
            group,
            version,
            plural,
            namespace,
            name,
          }));
      const { metadata, spec } = SelfHealerResponse.parse(response);
      const { isActive, setting } = read(spec);
      const saved = version === undefined ? OPERATOR_REPLICAS : metadata.annotations?.[STOPPED_FROM];
      return {
        kind,
        namespace,
        name,
        resourceVersion: metadata.resourceVersion,
        isActive,
        setting: JSON.stringify(setting),
        stoppedFrom: isActive ? undefined : saved,
      };
    },
  };
}

export function switchSelfHealer(healer: SelfHealerState, to: "stop" | "restore"): ChangeRequest {
  const { kind, namespace, name, resourceVersion } = healer;
  const { apiGroup: group, resource: plural } = SELF_HEALER_RESOURCES[kind];
  const { version, stopped, spec } = KINDS[kind];
  const annotations = { [STOPPED_FROM]: to === "stop" ? healer.setting : null };
  const wanted = (): object => spec(to === "stop" ? stopped : JSON.parse(healer.stoppedFrom ?? healer.setting));
  return {
    task: `${to} ${plural} ${name}`,
    command: () =>
      version === undefined
        ? kubectl("patch deployment", namespace, name, { spec: wanted() })
        : kubectl(`patch ${plural}.${group}`, namespace, name, { metadata: { annotations }, spec: wanted() }),
    grant: { verb: "patch", ...SELF_HEALER_RESOURCES[kind], namespace, name },
    send: async (client, configuration): Promise<unknown> => {
      const body = {
        metadata: { resourceVersion, ...(version !== undefined && { annotations }) },
        spec: wanted(),
      };
      const target = { namespace, name, body };
      return await (version === undefined
        ? new client.AppsV1Api(configuration).patchNamespacedDeploymentScale(target, asMergePatch(client))
        : new client.CustomObjectsApi(configuration).patchNamespacedCustomObject(
            { group, version, plural, ...target },
            asMergePatch(client),
          ));
    },
  };
}
