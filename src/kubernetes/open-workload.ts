import { PERMISSIONS, type Grant } from "../vocabulary/kubernetes-role.ts";
import type { KubernetesLogin } from "./client.ts";
import { selects } from "../vocabulary/label-selector.ts";
import { requestFor } from "./changes.ts";
import { retryingConflicts } from "./conflicts.ts";
import { toBudget, toClaim, toEvent, toHost, toPod, toStatefulSet } from "./objects.ts";
import { createRequests, type Request } from "./request.ts";
import { readSelfHealer } from "./self-healers.ts";
import type {
  Budget,
  Claim,
  Host,
  Labels,
  Log,
  LogQuery,
  ObjectEvent,
  Pod,
  StatefulSet,
  Workload,
  WorkloadSettings,
} from "./workload.ts";

type Settings = WorkloadSettings & { readonly container?: string | undefined };

/** Sends nothing yet. */
export function openWorkload(settings: Settings, login: KubernetesLogin): Workload {
  const { read, readUnless, change } = createRequests(login);
  const { namespace } = settings;
  const reads: Omit<Workload, "settings" | "change"> = {
    statefulSet: async (options) => await read(getStatefulSet(settings), options),
    pod: async (name, options) => await readUnless([404], getPod(name, settings), options),
    pods: async (statefulSet, options) => await read(listPods(statefulSet, settings), options),
    events: async (name, options) => await read(listEvents(name, namespace), options),
    // The kubelet returns 400 for a container that has not run.
    log: async (query, options) => await readUnless([400, 404], getLog(query, namespace), options),
    claims: async (options) => await read(listClaims(namespace), options),
    budgets: async (labels, options) => await read(listBudgets(labels, namespace), options),
    host: async (name, options) => await readUnless([404], getHost(name), options),
    selfHealer: async (healer, options) => await read(readSelfHealer(healer), options),
    may: async (grant, options) => await read(reviewAccess(grant), options),
  };
  const send: Workload["change"] = async (wanted, options) => await change(requestFor(wanted, namespace), options);
  return {
    settings,
    ...reads,
    change: retryingConflicts(send, reads),
    command: (wanted) => requestFor(wanted, namespace).command(),
  };
}

function getStatefulSet({ namespace, statefulSet: name, container, dataVolume }: Settings): Request<StatefulSet> {
  return {
    task: `read the StatefulSet ${name}`,
    grant: { ...PERMISSIONS.getStatefulSet, namespace, name },
    send: async (client, configuration) =>
      toStatefulSet(await new client.AppsV1Api(configuration).readNamespacedStatefulSet({ namespace, name }), {
        container,
        dataVolume,
      }),
  };
}

function getPod(name: string, { namespace, container }: Settings): Request<Pod> {
  return {
    task: `read the pod ${name}`,
    grant: { ...PERMISSIONS.getPod, namespace },
    send: async (client, configuration) =>
      toPod(await new client.CoreV1Api(configuration).readNamespacedPod({ namespace, name }), container),
  };
}

function listPods({ name, uid, selector }: StatefulSet, { namespace, container }: Settings): Request<readonly Pod[]> {
  const labelSelector = Object.entries(selector)
    .map((pair) => pair.join("="))
    .join(",");
  return {
    task: `list the pods of the StatefulSet ${name}`,
    grant: { ...PERMISSIONS.listPods, namespace },
    send: async (client, configuration) => {
      const { items } = await new client.CoreV1Api(configuration).listNamespacedPod({ namespace, labelSelector });
      return items
        .map((item) => toPod(item, container))
        .filter(({ ownerUid }) => ownerUid === uid)
        .sort((left, right) => left.name.localeCompare(right.name, "en", { numeric: true }));
    },
  };
}

function listEvents(name: string, namespace: string): Request<readonly ObjectEvent[]> {
  return {
    task: `list the events of ${name}`,
    grant: { ...PERMISSIONS.listEvents, namespace },
    send: async (client, configuration) => {
      const fieldSelector = `involvedObject.name=${name}`;
      return (await new client.CoreV1Api(configuration).listNamespacedEvent({ namespace, fieldSelector })).items.map(
        toEvent,
      );
    },
  };
}

/** How much of a log is read, because all of it is in memory at once. */
const LOG_LIMITS = { tailLines: 5000, limitBytes: 4_000_000 } as const;

function getLog(
  { pod: name, sinceTime, tailLines = LOG_LIMITS.tailLines, ...query }: LogQuery,
  namespace: string,
): Request<Log> {
  return {
    task: `read the log of the pod ${name}`,
    grant: { ...PERMISSIONS.getLog, namespace, name },
    send: async (client, configuration) => {
      // The client has no parameter for it.
      const since: (typeof configuration.middleware)[number] = {
        pre: (request) => {
          if (sinceTime !== undefined) request.setQueryParam("sinceTime", new Date(sinceTime).toISOString());
          return new client.Observable(Promise.resolve(request));
        },
        post: (response) => new client.Observable(Promise.resolve(response)),
      };
      const api = new client.CoreV1Api({ ...configuration, middleware: [...configuration.middleware, since] });
      const text = await api.readNamespacedPodLog({ namespace, name, ...query, ...LOG_LIMITS, tailLines });
      const isTooLong = Buffer.byteLength(text) >= LOG_LIMITS.limitBytes;
      const lines = text.split(/\r?\n/u);
      // A line that the limit cut may end in a part of a secret, which no redaction would recognise.
      if (isTooLong || lines.at(-1) === "") lines.pop();
      return { lines, isCut: isTooLong || lines.length >= tailLines };
    },
  };
}

function listClaims(namespace: string): Request<readonly Claim[]> {
  return {
    task: `list the volume claims of namespace ${namespace}`,
    grant: { ...PERMISSIONS.listClaims, namespace },
    send: async (client, configuration) =>
      (await new client.CoreV1Api(configuration).listNamespacedPersistentVolumeClaim({ namespace })).items.map(toClaim),
  };
}

function listBudgets(labels: Labels, namespace: string): Request<readonly Budget[]> {
  return {
    task: `list the disruption budgets of namespace ${namespace}`,
    grant: { ...PERMISSIONS.listBudgets, namespace },
    send: async (client, configuration) => {
      const { items } = await new client.PolicyV1Api(configuration).listNamespacedPodDisruptionBudget({ namespace });
      return items.filter(({ spec }) => spec?.selector !== undefined && selects(spec.selector, labels)).map(toBudget);
    },
  };
}

function getHost(name: string): Request<Host> {
  return {
    task: `read the Kubernetes node ${name}`,
    grant: PERMISSIONS.getHost,
    send: async (client, configuration) => toHost(await new client.CoreV1Api(configuration).readNode({ name })),
  };
}

function reviewAccess({ verb, apiGroup: group, resource: path, namespace = "", name = "" }: Grant): Request<boolean> {
  const [resource = "", subresource = ""] = path.split("/");
  const body = { spec: { resourceAttributes: { verb, group, resource, subresource, namespace, name } } };
  return {
    task: "ask what sealwatch may do",
    grant: { verb: "create", apiGroup: "authorization.k8s.io", resource: "selfsubjectaccessreviews" },
    send: async (client, configuration) =>
      (await new client.AuthorizationV1Api(configuration).createSelfSubjectAccessReview({ body })).status?.allowed ===
      true,
  };
}
