import { utimes } from "node:fs/promises";
import { systemClock } from "../app/system.ts";
import type { SimulatedCluster } from "../sandbox/vault/simulated-cluster.ts";
import { CLUSTER, loseTlsKey, SECOND_CLUSTER, type DemoCluster } from "./demo-cluster.ts";

/** A button of the demo's page. With `undo` it is a switch; without `node` it is about the whole cluster. */
type Fault = {
  readonly cluster: string;
  readonly node?: string;
  readonly name: string;
  readonly make: () => Promise<void> | void;
  /** The name of the same node's switch that it turns on as well. */
  readonly implies?: string;
  readonly undo?: { readonly name: string; readonly make: () => Promise<void> | void };
};

export type Faults = {
  /** The buttons as they are now: a fault that is on has the name of its repair. */
  readonly buttons: () => readonly {
    readonly id: number;
    readonly cluster: string;
    readonly node?: string;
    readonly name: string;
    readonly isOn: boolean;
  }[];
  readonly press: (id: number) => Promise<void>;
};

type Targets = { readonly cluster: DemoCluster; readonly second: SimulatedCluster; readonly backupFile: string };

export function createFaults(targets: Targets): Faults {
  const all = [
    ...targets.cluster.nodes.flatMap(({ name }) => nodeFaults(targets.cluster, name)),
    ...clusterFaults(targets),
  ];
  const on = new Set<number>();
  return {
    buttons: () =>
      all.map(({ cluster, node, name, undo }, id) => ({
        id,
        cluster,
        ...(node !== undefined && { node }),
        name: on.has(id) ? (undo?.name ?? name) : name,
        isOn: on.has(id),
      })),
    press: async (id) => {
      const fault = all[id];
      await (on.has(id) ? fault?.undo : fault)?.make();
      if (!on.has(id) && fault?.implies !== undefined)
        on.add(all.findIndex(({ node, name }) => node === fault.node && name === fault.implies));
      if (!on.delete(id) && fault?.undo !== undefined) on.add(id);
    },
  };
}

function nodeFaults(cluster: DemoCluster, node: string): readonly Fault[] {
  let shares = 0;
  const faults: readonly Omit<Fault, "cluster" | "node">[] = [
    { name: "Seal", make: async () => await cluster.seal(node) },
    { name: "Enter a share", make: async () => await cluster.enterShare(node, shares++ % cluster.threshold) },
    {
      name: "Kill",
      make: async () => await cluster.kill(node),
      undo: { name: "Start", make: async () => await cluster.start(node) },
    },
    {
      name: "Lose TLS key",
      implies: "Kill",
      make: async () => await loseTlsKey(cluster, node),
      undo: { name: "Restore TLS key", make: async () => await cluster.setTlsKey(node, true) },
    },
    {
      name: "Freeze",
      make: () => cluster.freeze(node, true),
      undo: { name: "Thaw", make: () => cluster.freeze(node, false) },
    },
    {
      name: "Cut off",
      make: () => cluster.cutOff(node, true),
      undo: { name: "Reconnect", make: () => cluster.cutOff(node, false) },
    },
    { name: `Install ${cluster.newVersion}`, make: () => cluster.install(node) },
    { name: "Destroy", implies: "Kill", make: async () => await cluster.destroy(node) },
  ];
  return faults.map((fault) => ({ ...fault, cluster: CLUSTER, node }));
}

const WEEK_MS = 7 * 86_400_000;

function clusterFaults({ cluster, second, backupFile }: Targets): readonly Fault[] {
  const age = async (milliseconds: number): Promise<void> => {
    const at = new Date(systemClock.now() - milliseconds);
    await utimes(backupFile, at, at);
  };
  const leases = (total: number): void => second.setLeases({ total, irrevocable: {} });
  return [
    {
      cluster: CLUSTER,
      name: "Delete a secret",
      make: cluster.secret.delete,
      undo: { name: "Undelete it", make: cluster.secret.undelete },
    },
    {
      cluster: CLUSTER,
      name: "Stale backup",
      make: async () => await age(WEEK_MS),
      undo: { name: "New backup", make: async () => await age(0) },
    },
    {
      cluster: SECOND_CLUSTER,
      name: "KMS gone",
      make: () => second.setKms(false),
      undo: { name: "KMS back", make: () => second.setKms(true) },
    },
    {
      cluster: SECOND_CLUSTER,
      name: "Flood of leases",
      make: () => leases(180_000),
      undo: { name: "Few leases", make: () => leases(1200) },
    },
    {
      cluster: SECOND_CLUSTER,
      name: "Slow disk",
      make: () => second.setSlowness("disks"),
      undo: { name: "Fast disk", make: () => second.setSlowness("none") },
    },
  ];
}
