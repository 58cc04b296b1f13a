import { z } from "zod";
import type { Pod } from "../../kubernetes/workload.ts";
import { PERMISSIONS } from "../../vocabulary/kubernetes-role.ts";
import { defineCheck } from "../action.ts";
import { asSentence } from "../sentence.ts";
import { KUBERNETES_LIMITS, podNameOf, workloadOf } from "../shared/kubernetes/workload.ts";

export const kubernetesPod = defineCheck({
  name: "kubernetes.pod",
  summary: "Read the state of a node's pod",
  input: z.strictObject({ node: z.string().describe("The name of the node.") }),
  output: z.object({
    found: z.boolean().describe("The pod exists. If not, the other outputs but `name` and `summary` are empty or 0."),
    name: z.string().describe("The pod's name."),
    uid: z.string().describe("Distinguishes this pod from an earlier or later one of the same name."),
    phase: z.string().describe("`Pending`, `Running`, `Succeeded`, `Failed` or `Unknown`."),
    ready: z.boolean().describe("Kubernetes calls it ready. With the official charts, a sealed node is not."),
    terminating: z.boolean().describe("It was deleted, and has not gone yet."),
    waiting: z.string().describe("Why the server does not run, such as `CrashLoopBackOff`; empty if none is given."),
    restarts: z.int().describe("How often the server's container was restarted in this pod."),
    last_exit: z.string().describe("How the container last exited, like `OOMKilled, code 137`; empty if it never did."),
    image: z.string().describe("The image of the server's container."),
    host: z.string().describe("The Kubernetes node that it is on; empty until it is scheduled."),
    summary: z.string().describe("All of that as a sentence without a full stop."),
  }),
  sentence: (result) => asSentence(result.summary),
  policy: [],
  kubernetes: [PERMISSIONS.getPod],
  ...KUBERNETES_LIMITS,
  read: async (context, { node }) => {
    const name = podNameOf(context, node);
    const pod = await workloadOf(context).pod(name, context);
    if (pod === undefined) return { ...ABSENT, name, summary: `There is no pod ${name}` };
    const { uid, phase, isReady: ready, isTerminating: terminating, waiting, restarts, image, host } = pod;
    const state = { uid, phase, ready, terminating, waiting, restarts, image, host };
    return { found: true, name, ...state, last_exit: lastExitOf(pod), summary: describe(pod) };
  },
});

const ABSENT = {
  found: false,
  uid: "",
  phase: "",
  ready: false,
  terminating: false,
  waiting: "",
  restarts: 0,
  last_exit: "",
  image: "",
  host: "",
};

function lastExitOf({ lastExit }: Pod): string {
  if (lastExit === undefined) return "";
  return [lastExit.reason, `code ${lastExit.code}`].filter(Boolean).join(", ");
}

function describe(pod: Pod): string {
  const { name, phase, host, waiting, restarts } = pod;
  const state = pod.isTerminating ? "Terminating" : phase;
  return [
    `The pod ${name} is ${state}${waiting === "" ? "" : ` (${waiting})`}${host === "" ? "" : ` on ${host}`}`,
    pod.isReady ? "ready" : "not ready",
    ...(restarts === 0 ? [] : [restarts === 1 ? "restarted once" : `restarted ${restarts} times`]),
    ...(pod.lastExit === undefined ? [] : [`last exited with ${lastExitOf(pod)}`]),
  ].join(", ");
}
