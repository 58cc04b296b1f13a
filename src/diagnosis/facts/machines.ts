import { FailureError, toFailure, type Failure } from "../../lib/failure.ts";
import { disksForData, sysHostInfo, type HostInfo } from "../../vault/endpoints/server.ts";
import type { VaultNode } from "../../vault/node.ts";
import { callBudget } from "../call-budget.ts";
import { defineFact } from "../fact.ts";
import { maskForeignNodes } from "../picture.ts";
import type { NodeProbe } from "../probe-nodes.ts";
import type { Reads } from "../reads.ts";

const SHARE = 0.4;

/** Limits the series of a node: a machine that also runs containers may have hundreds of mounts. */
export const MAX_DISKS = 20;

export type Machine = HostInfo & { readonly node: string };

/** `failure` is that of the active node. A standby that does not answer is left out. */
type Machines = { readonly machines: readonly Machine[]; readonly failure: Failure | undefined };

/** Memory and disks of the active node, and of each standby that answers for itself. */
export const machines = defineFact<Machines>({
  policy: [],
  collector: "host",
  read: async (reads) => {
    const found = await readMachines(reads);
    if (found.failure !== undefined && found.machines.length === 0) throw new FailureError(found.failure);
    return found;
  },
});

/** By the probes of a scrape, so that the collector and the diagnosis ask each node once. */
const asked = new WeakMap<readonly NodeProbe[], Promise<Machines>>();

export async function readMachines(reads: Reads): Promise<Machines> {
  const probes = await reads.everyProbe();
  const answer = asked.get(probes) ?? ask(reads, maskForeignNodes(reads.cluster, probes).filter(answersAsStandby));
  asked.set(probes, answer);
  return await answer;
}

async function ask(reads: Reads, standbys: readonly NodeProbe[]): Promise<Machines> {
  const readActive = async (): Promise<Machine> => await readMachine(reads, await reads.active());
  const [first, ...others] = await Promise.all([
    readActive().catch(toFailure),
    ...standbys.map(async ({ node }) => await readMachine(reads, node).catch(() => undefined)),
  ]);
  const [active, failure] = "disks" in first ? [first, undefined] : [undefined, first];
  // With `disable_standby_reads`, OpenBao passes the call on to the leader, and only the host name shows it.
  const own = others.filter((machine, index) => {
    const knowsNoLeader = standbys[index]?.leader?.leaderAddress === "";
    return active === undefined ? knowsNoLeader : machine?.hostname !== active.hostname;
  });
  return { machines: [active, ...own].filter((machine) => machine !== undefined), failure };
}

/** A plain standby of HashiCorp's Vault would only redirect. */
function answersAsStandby({ health }: NodeProbe): boolean {
  return health !== undefined && health.standby && !health.sealed && health.performanceStandby !== false;
}

async function readMachine(reads: Reads, node: VaultNode): Promise<Machine> {
  const info = await node.read(sysHostInfo, callBudget(reads, SHARE));
  return {
    ...info,
    node: node.name,
    disks: disksForData(info).slice(0, MAX_DISKS),
  };
}

/** One finding for each node with a disk that is fuller than `percent` and has less room than `freeBytes`. */
export function fullDisks(
  found: Machines,
  percent: number,
  freeBytes = Infinity,
): readonly { node: string; detail: string }[] {
  return found.machines.flatMap(({ node, disks }) => {
    const full = disks.flatMap(({ path, used, free }) => {
      if (used === undefined || free === undefined) return [];
      const share = (100 * used) / (used + free);
      return share > percent && free < freeBytes ? [`${path} is ${Math.round(share)} % full`] : [];
    });
    return full.length === 0 ? [] : [{ node, detail: full.join(", ") }];
  });
}
