import type { Simulate } from "../feature.ts";
import type { DeliverySource } from "./evaluation/source.ts";
import type { InjectorReport, SyncReport } from "./kubernetes/report.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { FailureError } from "../../lib/failure.ts";
import type { Change } from "../../runbook-test/change.ts";

type State = Change["delivery"];

const ADDRESS = "https://vault.vault.svc:8200";

export const simulate: Simulate = (_setting, { environment: { cluster, time } }) => {
  const state = (): State => cluster.changes.findLast(({ delivery }) => delivery !== undefined)?.delivery;
  return {
    sources: () => ({ delivery: simulatedDelivery(state(), time.clock.now()) }),
    services: { refreshDelivery: async () => await simulatedRefresh(state()) },
  };
};

/** An Agent Injector, and External Secrets with one store and one secret. */
function simulatedDelivery(state: State, at: Timestamp): DeliverySource | undefined {
  if (state === undefined) return undefined;
  const report = { at, injector: injectorIn(state), syncs: [syncIn(state)] };
  return {
    tools: ["injector", "externalSecrets"],
    addresses: [ADDRESS],
    latest: async () => await Promise.resolve(report),
  };
}

async function simulatedRefresh(state: State): Promise<void> {
  const message = "the Kubernetes API timed out";
  if (state === "times out") await Promise.reject(new FailureError({ reason: "timeout", retryable: true, message }));
}

function injectorIn(state: State): InjectorReport {
  return {
    controller: { kind: "Deployment", namespace: "vault", name: "vault-agent-injector" },
    deployment: { replicas: 1, available: state === "injector down" ? 0 : 1, hasAutoTls: true },
    webhookName: "vault-agent-injector-cfg",
    webhook: { refusesPods: false, caExpiresAt: state === "no ca" ? undefined : Infinity },
    unread: [],
  };
}

function syncIn(state: State): SyncReport {
  const store = { kind: "ClusterSecretStore", namespace: "", name: "vault" };
  const failure = (when: State, message: string) => (state === when ? { message } : undefined);
  const objects = [
    { ...store, isSecret: false, address: ADDRESS, uses: [], notReady: failure("store fails", "permission denied") },
    {
      kind: "ExternalSecret",
      namespace: "shop",
      name: "database",
      isSecret: true,
      uses: [store],
      notReady: failure("secret fails", "no such path"),
    },
  ];
  return {
    tool: "externalSecrets",
    controller: { kind: "Deployment", namespace: "external-secrets", name: "external-secrets" },
    deployment: { replicas: 1, available: 1 },
    objects: state === "no store" ? [] : objects,
    unread: [],
  };
}
