import { utimes } from "node:fs/promises";
import { systemClock } from "../app/system.ts";
import { CLUSTER, loseTlsKey, SECOND_CLUSTER, type DemoCluster, type Machines } from "./demo-cluster.ts";
import type { SecondCluster } from "./second-cluster.ts";

/** A button of the demo's page. With `undo` it is a switch; without `node` it is about the whole cluster. */
type Fault = {
  readonly cluster: string;
  readonly node?: string;
  readonly name: string;
  readonly make: () => Promise<void> | void;
  /** The same node's switches that it turns on or off as well, by name. */
  readonly implies?: Readonly<Record<string, boolean>>;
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

type Targets = { readonly cluster: DemoCluster; readonly second: SecondCluster; readonly backupFile: string };

export function createFaults(targets: Targets): Faults {
  const { cluster: first, second } = targets;
  const all: readonly Fault[] = [
    ...first.nodes.flatMap(({ name: node }) =>
      [...shamirFaults(first, node), ...nodeFaults(first, node)].map((fault) => ({ ...fault, cluster: CLUSTER, node })),
    ),
    ...second.nodes.flatMap(({ name: node }) =>
      nodeFaults(second, node).map((fault) => ({ ...fault, cluster: SECOND_CLUSTER, node })),
    ),
    ...diskFaults(first, CLUSTER),
    ...diskFaults(second, SECOND_CLUSTER),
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
      if (fault === undefined) return;
      const wasOn = on.has(id);
      await (wasOn ? fault.undo : fault)?.make();
      const switched = wasOn ? { [fault.name]: false } : { ...fault.implies, [fault.name]: fault.undo !== undefined };
      for (const [other, { cluster, node, name }] of all.entries()) {
        const isOn = cluster === fault.cluster && node === fault.node ? switched[name] : undefined;
        if (isOn === true) on.add(other);
        if (isOn === false) on.delete(other);
      }
    },
  };
}

type NodeFault = Omit<Fault, "cluster" | "node">;

const KILLS = { Kill: true, Freeze: false };

/** Only the first cluster has key shares and server logs. */
function shamirFaults(cluster: DemoCluster, node: string): readonly NodeFault[] {
  let shares = 0;
  return [
    { name: "Enter a share", make: async () => await cluster.enterShare(node, shares++ % cluster.threshold) },
    {
      name: "Lose TLS key",
      implies: KILLS,
      make: async () => await loseTlsKey(cluster, node),
      undo: { name: "Restore TLS key", make: async () => await cluster.setTlsKey(node, true) },
    },
  ];
}

function nodeFaults(cluster: Machines, node: string): readonly NodeFault[] {
  const [kill, start] = [async () => await cluster.kill(node), async () => await cluster.start(node)];
  return [
    { name: "Seal", make: async () => await cluster.seal(node) },
    { name: "Kill", implies: { Freeze: false }, make: kill, undo: { name: "Start", make: start } },
    { name: "Restart", implies: { Kill: false, Freeze: false }, make: async () => await kill().then(start) },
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
    { name: "Destroy", implies: KILLS, make: async () => await cluster.destroy(node) },
  ];
}

function diskFaults({ slowDisks }: Machines, cluster: string): readonly Fault[] {
  if (slowDisks === undefined) return [];
  return [
    {
      cluster,
      name: "Slow disk",
      make: () => slowDisks(true),
      undo: { name: "Fast disk", make: () => slowDisks(false) },
    },
  ];
}

const WEEK_MS = 7 * 86_400_000;

function clusterFaults({ cluster, second, backupFile }: Targets): readonly Fault[] {
  const age = async (milliseconds: number): Promise<void> => {
    const at = new Date(systemClock.now() - milliseconds);
    await utimes(backupFile, at, at);
  };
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
      make: () => second.flood(true),
      undo: { name: "Stop the flood", make: () => second.flood(false) },
    },
    { cluster: SECOND_CLUSTER, name: "Expire the leases", make: second.expireLeases },
  ];
}
