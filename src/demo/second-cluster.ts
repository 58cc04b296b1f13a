import { systemClock } from "../app/system.ts";
import { startSimulatedCluster } from "../sandbox/vault/simulated-cluster.ts";
import type { PolicyRule } from "../vocabulary/vault-policy.ts";
import { SECOND_CLUSTER, simulateMachines, type Machines } from "./demo-cluster.ts";

export type SecondCluster = AsyncDisposable &
  Machines & {
    readonly nodes: readonly { readonly name: string; readonly address: string }[];
    readonly setKms: (isAvailable: boolean) => void;
    /** Starts or stops a client that takes new database credentials for every request. Its leases stay. */
    readonly flood: (isOn: boolean) => void;
    readonly expireLeases: () => void;
  };

const USUAL_LEASES = 1200;

/** The flood begins above the alert's threshold, as if it had lasted for ten minutes. */
const FIRST_LEASES = 60_000;
const LEASES_PER_TICK = 25;
const TICK_MS = 250;

/** Limits the memory of a demo that is left running. */
const MAX_LEASES = 300_000;

/** Three simulated nodes of Vault with auto-unseal. `token` gets the given policy and no other permission. */
export async function startSecondCluster(policy: readonly PolicyRule[], token: string): Promise<SecondCluster> {
  const cluster = await startSimulatedCluster({
    clock: systemClock,
    names: ["pay-0", "pay-1", "pay-2"],
    clusterName: SECOND_CLUSTER,
    product: "vault",
    version: "2.2.0",
    sealType: "awskms",
    deadAfterMs: 2000,
  });
  cluster.policy(token, policy);
  let [issued, client]: [number, NodeJS.Timeout | undefined] = [0, undefined];
  const setLeases = (ids: readonly string[]): void =>
    cluster.setLeases({ ids, total: USUAL_LEASES + ids.length, irrevocable: {} });
  const issue = (length: number): void => {
    const { ids = [] } = cluster.leases();
    if (cluster.leader() === undefined || ids.length >= MAX_LEASES) return;
    setLeases(ids.concat(Array.from({ length }, () => `database/creds/reports/${(issued++).toString(36)}`)));
  };
  setLeases([]);
  return {
    ...simulateMachines(cluster, "2.2.1"),
    nodes: cluster.nodes.map(({ name, address }) => ({ name, address })),
    setKms: cluster.setKms,
    flood: (isOn) => {
      clearInterval(client);
      if (!isOn) return;
      issue(FIRST_LEASES);
      client = setInterval(() => issue(LEASES_PER_TICK), TICK_MS);
    },
    expireLeases: () => setLeases([]),
    [Symbol.asyncDispose]: async () => {
      clearInterval(client);
      await cluster.close();
    },
  };
}
