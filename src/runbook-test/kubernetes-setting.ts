import { z } from "zod";
import { SELF_HEALER_KINDS } from "../vocabulary/kubernetes-role.ts";

const Names = z.array(z.string().min(1));

/** The new state of the simulated Kubernetes. Omitted fields keep their value. */
export const KubernetesChange = z.strictObject({
  api: z.enum(["up", "down"]).optional().describe("Whether the API server answers; at first up."),
  deny: Names.optional().describe("What the Role lacks, such as `create pods/eviction`; at first nothing."),
  version: z.string().min(1).optional().describe("The version that a new pod runs; at first that of the cluster."),
  replicas: z.int().min(0).max(9).optional().describe("It is scaled, but not by the run."),
  strategy: z
    .enum(["OnDelete", "RollingUpdate"])
    .optional()
    .describe("At first OnDelete. No rolling update is played."),
  paused: z.boolean().optional().describe("sealwatch paused the rollout in an earlier run."),
  livenessProbe: z.boolean().optional().describe("The pods have one; it restarts nothing here."),
  ordered: z.boolean().optional().describe("The StatefulSet says that it makes its pods one after the other."),
  whenScaled: z.enum(["Retain", "Delete"]).optional().describe("What scaling down does to claims; at first Retain."),
  managers: z
    .array(z.enum(["Argo CD", "Flux", "an operator"]))
    .optional()
    .describe("What the StatefulSet's labels say manages it; at first nothing."),
  owner: z
    .string()
    .optional()
    .describe("The StatefulSet's controller, like `vault.vault.banzaicloud.com/vault`. It changes nothing here."),
  unsealer: z.string().optional().describe("The name of an unsealing sidecar. It unseals nothing here."),
  healing: z.enum(["active", "stopped"]).optional().describe("All of `selfHealing`; `stopped` by an earlier run."),
  maxUnavailable: z
    .union([z.int().min(0), z.literal("none")], "a number, or `none`")
    .optional()
    .describe("Of the PodDisruptionBudget; at first what raft can lose."),
  stranded: Names.optional().describe("Nodes whose host is unavailable: their pods, once deleted, stay terminating."),
  broken: Names.optional().describe("Nodes whose next pod does not start."),
  recreate: Names.optional().describe("The pods of these nodes are deleted and recreated, but not by the run."),
  pressures: Names.optional().describe("Conditions of every host, such as `DiskPressure`."),
  log: Names.optional().describe("The lines in the log of every pod."),
  events: z.record(z.string(), z.string()).optional().describe("Warnings about every pod: messages by their reason."),
});
export type KubernetesChange = z.infer<typeof KubernetesChange>;

export const KubernetesSetting = KubernetesChange.extend({
  readOnly: z.boolean().optional().describe("As in the configuration."),
  selfHealing: z.array(z.enum(SELF_HEALER_KINDS)).optional().describe("The kinds under `selfHealing`; default: none."),
});
export type KubernetesSetting = z.infer<typeof KubernetesSetting>;
