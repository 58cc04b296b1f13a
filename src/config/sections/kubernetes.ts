import { z } from "zod";
import { SELF_HEALER_KINDS } from "../../vocabulary/kubernetes-role.ts";
import { KubernetesName } from "./values.ts";

const SelfHealer = z.strictObject({
  kind: z
    .enum(SELF_HEALER_KINDS)
    .describe("An Application of Argo CD, a HelmRelease or Kustomization of Flux, or the Deployment of an operator."),
  namespace: KubernetesName.describe("Namespace of that object."),
  name: KubernetesName.describe("Name of that object."),
});

/** The StatefulSet whose pods are the cluster's nodes. A node's pod has the node's name, unless `pod` names another. */
export const Kubernetes = z.strictObject({
  namespace: KubernetesName.describe("Namespace of the StatefulSet."),
  statefulSet: KubernetesName.describe("Name of the StatefulSet; the official charts call it `vault` or `openbao`."),
  container: KubernetesName.optional().describe(
    "The server's container; default: `vault` or `openbao`, else the first.",
  ),
  dataVolume: KubernetesName.default("data").describe(
    "The volume claim template that holds raft's data. If `data` does not exist, the one mounted at a usual data path, like `vault-raft`. No other volume is ever deleted.",
  ),
  readOnly: z
    .boolean()
    .default(false)
    .describe("sealwatch only reads from Kubernetes, and runbooks give people the commands."),
  selfHealing: z
    .array(SelfHealer)
    .default([])
    .describe("What would undo a change of the StatefulSet, and is stopped for an emergency seal; outermost first."),
  kubeconfigFile: z.string().min(1).optional().describe("Kubeconfig; default: the pod's own service account."),
});
