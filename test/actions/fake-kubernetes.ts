import type { WorkloadSettings } from "../../src/kubernetes/workload.ts";
import { simulateKubernetes, type SimulatedKubernetes } from "../../src/sandbox/kubernetes/simulated-workload.ts";
import { defaultConditions, type Conditions } from "../../src/sandbox/kubernetes/state.ts";

export const IMAGE = "hashicorp/vault:1.21.4";

export type FakeKubernetes = Partial<Conditions> & {
  readonly settings?: Partial<WorkloadSettings>;
  /** Pods that are not ready. */
  readonly unready?: readonly string[];
};

/** The StatefulSet `server`, whose pods server-0 to server-2 are the nodes vault-0 to vault-2 of a fake cluster. */
export function createFakeKubernetes({
  settings,
  unready = [],
  ...conditions
}: FakeKubernetes = {}): SimulatedKubernetes {
  const pods = new Map([0, 1, 2].map((ordinal) => [`vault-${ordinal}`, `server-${ordinal}`]));
  const selfHealing = [{ kind: "argocd", namespace: "argocd", name: "vault" }] as const;
  const images = new Map<string, string>();
  return simulateKubernetes(
    {
      namespace: "secrets",
      statefulSet: "server",
      dataVolume: "data",
      readOnly: false,
      selfHealing,
      pods,
      ...settings,
    },
    {
      conditions: { ...defaultConditions(3, IMAGE), ...conditions },
      servers: {
        inspect: (pod) => ({ isRunning: true, isUnsealed: !unready.includes(pod), image: images.get(pod) ?? IMAGE }),
        stop: async () => {},
        start: async (pod, { image }) => void images.set(pod, image),
      },
    },
  );
}
