import { FailureError, toFailure, type Failure } from "../../lib/failure.ts";
import type { HostInfo } from "../../vault/endpoints/server.ts";
import { diskPercent } from "../evaluation/shortages.ts";
import { callBudget } from "../observation/call-budget.ts";
import { defineFact } from "./fact.ts";
import { readHosts } from "../observation/hosts.ts";
import { maskForeignNodes } from "../observation/observation.ts";
import type { NodeProbe } from "../observation/probe-nodes.ts";
import type { Reads } from "../observation/reads.ts";

const DEADLINE_SHARE = 0.4;

/** Limits the series of a node: a machine that also runs containers may have hundreds of mounts. */
export const MAX_DISKS = 20;

export type Machine = HostInfo & { readonly node: string };

/** `failure` is the active node's failure. A standby that does not respond is left out. */
type Machines = { readonly machines: readonly Machine[]; readonly failure: Failure | undefined };

/** Memory and disks of the active node, and of each standby that responds for itself. */
export const machines = defineFact<Machines>({
  policy: [],
  collector: "host",
  read: async (reads) => {
    const found = await readMachines(reads);
    if (found.failure !== undefined && found.machines.length === 0) throw new FailureError(found.failure);
    return found;
  },
});

/** The key is a scrape's probes, so that the collector and the diagnosis together query each node once. */
const readsByProbes = new WeakMap<readonly NodeProbe[], Promise<Machines>>();

export async function readMachines(reads: Reads): Promise<Machines> {
  const probes = await reads.everyProbe();
  const pending = readsByProbes.get(probes) ?? fetchMachines(reads, maskForeignNodes(reads.cluster, probes));
  readsByProbes.set(probes, pending);
  return await pending;
}

async function fetchMachines(reads: Reads, probes: readonly NodeProbe[]): Promise<Machines> {
  const active = await reads.active().catch(toFailure);
  const leader = "reason" in active ? [] : [{ node: active, state: "active" } as const];
  const standbys = probes.filter(({ state }) => state === "standby");
  const hosts = await readHosts([...leader, ...standbys], callBudget(reads, DEADLINE_SHARE));
  return {
    machines: hosts.flatMap(({ node, info }) =>
      info === undefined ? [] : [{ ...info, node: node.name, disks: info.disks.slice(0, MAX_DISKS) }],
    ),
    failure: "reason" in active ? active : hosts[0]?.failure,
  };
}

/** One finding for each node that has such a disk. */
export function diskFindings(
  found: Machines,
  isShort: (disk: Machine["disks"][number]) => boolean,
): readonly { node: string; detail: string }[] {
  return found.machines.flatMap(({ node, disks }) => {
    const details = disks.filter(isShort).map((disk) => `${disk.path} is ${Math.round(diskPercent(disk))} % full`);
    return details.length === 0 ? [] : [{ node, detail: details.join(", ") }];
  });
}
