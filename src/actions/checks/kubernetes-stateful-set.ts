import { z } from "zod";
import { PERMISSIONS } from "../../vocabulary/kubernetes-role.ts";
import { tagOf, versionOfTag } from "../../vocabulary/version.ts";
import { defineCheck } from "../action.ts";
import { asSentence } from "../sentence.ts";
import {
  isOutdated,
  KUBERNETES_LIMITS,
  nodeNameOf,
  ordinalsWithData,
  workloadOf,
} from "../shared/kubernetes/workload.ts";

const Names = z.array(z.string());

export const kubernetesStatefulSet = defineCheck({
  name: "kubernetes.stateful-set",
  summary: "Read the StatefulSet, and which pods it has",
  input: z.strictObject({}),
  output: z.object({
    replicas: z.int().describe("How many pods it should have."),
    pods: z.int().describe("How many it has, terminating ones included."),
    ready: z.int().describe("How many of them are ready."),
    replicas_with_data: z
      .int()
      .describe("How many replicas it takes to use every data claim that exists; 0 if there is none."),
    names_with_data: Names.describe("The nodes whose data claim exists, by ordinal, whether or not their pod does."),
    image: z.string().describe("The image that a new pod gets."),
    tag: z.string().describe("The tag of that image, which is usually the version; empty if it has none."),
    version: z
      .string()
      .describe("The version that the tag names, as a node reports it: `1.21.2+ent` for `1.21.2-ent`; else empty."),
    outdated_names: Names.describe("Nodes whose pod was made from another template than a new pod would be."),
    rolling: z.boolean().describe("Its strategy is `RollingUpdate`: Kubernetes replaces outdated pods by itself."),
    paused: z.boolean().describe("`kubernetes.pause-rollout` has set its strategy to `OnDelete`."),
    ordered: z.boolean().describe("A pod is made only when those before it are ready, which a sealed node is not."),
    liveness_probe: z
      .boolean()
      .describe("The server's container has a liveness probe, which may restart a sealed node."),
    keeps_volumes: z.boolean().describe("The data is on volume claims, and scaling down keeps them."),
    managers: Names.describe("What seems to manage it: `Argo CD`, `Flux`, `an operator`."),
    at_seconds: z.int().describe("When this was read: Unix time in seconds."),
    summary: z.string().describe("Its pods, image and strategy as a sentence without a full stop."),
  }),
  sentence: (result) => asSentence(result.summary),
  policy: [],
  kubernetes: [PERMISSIONS.getStatefulSet, PERMISSIONS.listPods, PERMISSIONS.listClaims],
  ...KUBERNETES_LIMITS,
  read: async (context) => {
    const workload = workloadOf(context);
    const [set, claims] = await Promise.all([workload.statefulSet(context), workload.claims(context)]);
    const pods = await workload.pods(set, context);
    const { name, replicas, image, strategy } = set;
    const ready = pods.filter(({ isReady }) => isReady).length;
    const withData = ordinalsWithData(set, claims);
    const tag = tagOf(image);
    return {
      replicas,
      pods: pods.length,
      ready,
      replicas_with_data: (withData.at(-1) ?? -1) + 1,
      names_with_data: withData.map((ordinal) => nodeNameOf(workload, { name: `${name}-${ordinal}` })),
      image,
      tag,
      version: versionOfTag(tag),
      outdated_names: pods.filter((pod) => isOutdated(pod, set)).map((pod) => nodeNameOf(workload, pod)),
      rolling: strategy === "RollingUpdate",
      paused: set.pausedFrom !== undefined,
      ordered: set.isOrdered,
      liveness_probe: set.hasLivenessProbe,
      keeps_volumes: !set.deletesClaimsWhenScaled && set.claimTemplates.includes(set.dataVolume),
      managers: [...set.managers],
      at_seconds: Math.floor(context.clock.now() / 1000),
      summary: `The StatefulSet ${name} has ${ready} of ${replicas} pods ready, the image ${image} and the strategy ${strategy}`,
    };
  },
});
