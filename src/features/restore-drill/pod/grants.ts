import type { ClusterConfig } from "../../../config/sections/cluster.ts";
import type { Grant } from "../../../vocabulary/kubernetes-role.ts";

/** A WebSocket begins with a GET, so the API server requires `get`; since Kubernetes 1.35 it requires `create` too. */
const NEEDS = [
  { apiGroup: "networking.k8s.io", resource: "networkpolicies", verbs: ["create", "list", "delete"] },
  { apiGroup: "", resource: "pods", verbs: ["create", "list", "delete"] },
  { apiGroup: "", resource: "pods/log", verbs: ["get"] },
  { apiGroup: "", resource: "pods/exec", verbs: ["get", "create"] },
  { apiGroup: "", resource: "pods/portforward", verbs: ["get", "create"] },
] as const;

/** All that a restore drill of this cluster needs from Kubernetes; nothing if it makes no Pod. */
export function scratchPodGrants({
  restoreDrill,
  kubernetes,
}: Pick<ClusterConfig, "restoreDrill" | "kubernetes">): readonly Grant[] {
  if (restoreDrill?.pod === undefined || kubernetes?.readOnly === true) return [];
  const { namespace, image } = restoreDrill.pod;
  const own = NEEDS.flatMap(({ verbs, ...what }) => verbs.map((verb): Grant => ({ verb, ...what, namespace })));
  if (image !== undefined || kubernetes === undefined) return own;
  const statefulSet = { namespace: kubernetes.namespace, name: kubernetes.statefulSet };
  return [...own, { verb: "get", apiGroup: "apps", resource: "statefulsets", ...statefulSet }];
}
