import type { V1NetworkPolicy, V1Pod } from "@kubernetes/client-node";
import { z } from "zod";
import { refusal } from "../../../lib/failure.ts";
import { describeGrant, type Grant } from "../../../vocabulary/kubernetes-role.ts";
import {
  kubernetesFailure,
  kubernetesStatusOf,
  openKubernetes,
  type KubernetesLogin,
} from "../../../kubernetes/client.ts";
import { createPodStreams, type PodStreams } from "./streams.ts";

type Creation = { readonly signal: AbortSignal; readonly dryRun?: "All" };

/** The namespace of the drills, as the API server shows it. Methods throw `FailureError`. */
export type DrillNamespace = PodStreams & {
  readonly name: string;
  readonly may: (grant: Grant, signal: AbortSignal) => Promise<boolean>;
  readonly isOpenShift: (signal: AbortSignal) => Promise<boolean>;
  /** The pod template of a StatefulSet in any namespace. */
  readonly templateOf: (namespace: string, statefulSet: string, signal: AbortSignal) => Promise<V1Pod | undefined>;
  readonly pods: (signal: AbortSignal) => Promise<readonly V1Pod[]>;
  readonly policies: (signal: AbortSignal) => Promise<readonly V1NetworkPolicy[]>;
  readonly createPod: (pod: V1Pod, options: Creation) => Promise<V1Pod>;
  readonly createPolicy: (policy: V1NetworkPolicy, options: Creation) => Promise<V1NetworkPolicy>;
  /** These two take an object that is not there as deleted. */
  readonly deletePod: (name: string, signal: AbortSignal) => Promise<void>;
  readonly deletePolicy: (name: string, signal: AbortSignal) => Promise<void>;
};

/** Sends nothing yet. */
export async function openDrillNamespace(namespace: string, login: KubernetesLogin): Promise<DrillNamespace> {
  const { client, config, until } = await openKubernetes(login, "restoreDrill.pod.kubeconfigFile");
  const { server = "", skipTLSVerify = false } = config.getCurrentCluster() ?? {};
  if (skipTLSVerify || !server.startsWith("https://"))
    throw refusal(
      "the kubeconfig does not verify the API server, which would get the snapshot and the tokens; " +
        "give it an https address and a CA",
    );
  const core = (signal: AbortSignal) => new client.CoreV1Api(until(signal));
  const networking = (signal: AbortSignal) => new client.NetworkingV1Api(until(signal));
  const failing = (verb: Grant["verb"], resource: string, where = namespace) =>
    failure({ verb, apiGroup: "", resource, namespace: where });
  return {
    ...createPodStreams(config, namespace),
    name: namespace,
    may: async ({ apiGroup: group, resource: path, ...rest }, signal) => {
      const [resource = "", subresource = ""] = path.split("/");
      const body = { spec: { resourceAttributes: { ...rest, group, resource, subresource } } };
      const review = await new client.AuthorizationV1Api(until(signal))
        .createSelfSubjectAccessReview({ body })
        .catch(failure({ verb: "create", apiGroup: "", resource: "selfsubjectaccessreviews" }));
      return review.status?.allowed === true;
    },
    isOpenShift: async (signal) => {
      const { groups } = await new client.ApisApi(until(signal))
        .getAPIVersions()
        .catch(failure({ verb: "get", apiGroup: "", resource: "/apis" }));
      return groups.some(({ name }) => name === "security.openshift.io");
    },
    templateOf: async (where, name, signal) => {
      const pending = new client.AppsV1Api(until(signal)).readNamespacedStatefulSet({ namespace: where, name });
      return (await unlessMissing(pending).catch(failing("get", "statefulsets", where)))?.spec?.template;
    },
    pods: async (signal) => (await core(signal).listNamespacedPod({ namespace }).catch(failing("list", "pods"))).items,
    policies: async (signal) => {
      const pending = networking(signal).listNamespacedNetworkPolicy({ namespace });
      return (await pending.catch(failing("list", "networkpolicies"))).items;
    },
    createPod: async (body, { signal, ...dry }) =>
      await core(signal)
        .createNamespacedPod({ namespace, body, ...dry })
        .catch(notAdmitted("pods", namespace)),
    createPolicy: async (body, { signal, ...dry }) =>
      await networking(signal)
        .createNamespacedNetworkPolicy({ namespace, body, ...dry })
        .catch(notAdmitted("networkpolicies", namespace)),
    deletePod: async (name, signal) => {
      await unlessMissing(core(signal).deleteNamespacedPod({ namespace, name })).catch(failing("delete", "pods"));
    },
    deletePolicy: async (name, signal) => {
      const pending = networking(signal).deleteNamespacedNetworkPolicy({ namespace, name });
      await unlessMissing(pending).catch(failing("delete", "networkpolicies"));
    },
  };
}

function failure(grant: Grant): (error: unknown) => never {
  return (error) => {
    throw kubernetesFailure({ task: `${grant.verb} ${grant.resource}`, needs: describeGrant(grant) }, error);
  };
}

async function unlessMissing<T>(pending: Promise<T>): Promise<T | undefined> {
  return await pending.catch((error: unknown) => {
    if (kubernetesStatusOf(error) !== 404) throw error;
    return undefined;
  });
}

const Rejection = z.object({
  code: z.literal([400, 403, 404, 422]),
  body: z.string().transform((text, context) => {
    try {
      return z.object({ message: z.string() }).parse(JSON.parse(text)).message;
    } catch {
      context.addIssue("no Status");
      return z.NEVER;
    }
  }),
});

/**
 * Only the response distinguishes a missing Role from a quota or an admission rule. It may quote the object, which has
 * no secret.
 */
function notAdmitted(resource: string, namespace: string): (error: unknown) => never {
  return (error) => {
    const said = Rejection.safeParse(error).data?.body;
    if (said === undefined) return failure({ verb: "create", apiGroup: "", resource, namespace })(error);
    throw refusal(
      `cannot create ${resource} in namespace ${namespace}: Kubernetes says "${said.slice(0, 400)}"; ` +
        "correct restoreDrill.pod, or the rules of that namespace",
    );
  };
}
