import { describe } from "@jest/globals";
import { SELF_HEALER_KINDS } from "../../src/vocabulary/kubernetes-role.ts";
import { simulateKubernetes } from "../../src/sandbox/kubernetes/simulated-workload.ts";
import { defaultConditions } from "../../src/sandbox/kubernetes/state.ts";
import { IMAGE } from "../actions/fake-kubernetes.ts";
import { workloadContract } from "../support/contracts/workload.contract.ts";

describe("the simulated StatefulSet", () => {
  const sealed = new Set<string>();
  const selfHealing = SELF_HEALER_KINDS.map((kind) => ({ kind, namespace: "deploy", name: "vault" }));
  const { workload } = simulateKubernetes(
    { namespace: "vault", statefulSet: "vault", dataVolume: "data", readOnly: false, selfHealing, pods: new Map() },
    {
      conditions: { ...defaultConditions(3, IMAGE), strategy: "RollingUpdate" },
      servers: {
        inspect: (pod) => ({ isRunning: true, isUnsealed: !sealed.has(pod), image: IMAGE }),
        stop: async (pod) => void sealed.add(pod),
        start: async () => {},
      },
    },
  );
  workloadContract(() => ({ workload, unseal: async (pod) => void sealed.delete(pod) }));
});
