import { actions, checks } from "../../src/actions/registry.ts";
import type { OpenBaoCluster, ServerProduct } from "../../src/demo/openbao/openbao.ts";
import { openWorkload } from "../../src/kubernetes/open-workload.ts";
import type { Workload } from "../../src/kubernetes/workload.ts";
import { grantsFor, SELF_HEALER_KINDS, type Grant } from "../../src/vocabulary/kubernetes-role.ts";
import { startKubernetesApi, type KubernetesApi } from "../support/kubernetes-api.ts";
import { startPods, type Pods } from "../support/kubernetes/pods.ts";
import { createServiceAccount, type ServiceAccount } from "../support/kubernetes/service-account.ts";
import { openBaoForTest } from "../support/openbao.ts";

export type RealFixture = AsyncDisposable & {
  readonly api: KubernetesApi;
  readonly cluster: OpenBaoCluster;
  readonly pods: Pods;
  readonly account: ServiceAccount;
  /** The grants that all checks and actions declare. The service account has exactly these. */
  readonly grants: readonly Grant[];
  readonly workload: Workload;
};

const LOCATION = { namespace: "vault", statefulSet: "vault" };
const selfHealing = SELF_HEALER_KINDS.map((kind) => ({ kind, namespace: "deploy", name: "vault" }));

/** Three real nodes with a Shamir seal, as the pods of a StatefulSet with the strategy `RollingUpdate`. */
export async function startRealFixture(product: ServerProduct): Promise<RealFixture> {
  await using stack = new AsyncDisposableStack();
  const api = stack.use(await startKubernetesApi());
  const cluster = stack.use(await openBaoForTest({ product, nodes: 3 }));
  const variant = { strategy: "RollingUpdate", selfHealers: selfHealing, playsSelfHealers: false } as const;
  const pods = stack.use(await startPods(api, cluster, { ...LOCATION, ...variant }));
  const account = await createServiceAccount(api, "sealwatch", "sealwatch");
  const needs = [...checks.values(), ...actions.values()].flatMap(({ kubernetes = [] }) => kubernetes);
  const grants = grantsFor([...new Set(needs)], { ...LOCATION, selfHealing });
  await account.grant(grants);
  const workload = openWorkload(
    { ...LOCATION, selfHealing, dataVolume: "data", readOnly: false, pods: new Map() },
    { kubeconfigFile: account.kubeconfigFile, env: {} },
  );
  const owned = stack.move();
  return {
    api,
    cluster,
    pods,
    account,
    grants,
    workload,
    [Symbol.asyncDispose]: async () => await owned.disposeAsync(),
  };
}
