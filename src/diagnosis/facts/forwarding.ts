import { isTimeout, toFailure } from "../../lib/failure.ts";
import { forwardedCall } from "../../vault/endpoints/health.ts";
import { callBudget } from "../observation/call-budget.ts";
import { defineFact, type FactReads } from "./fact.ts";
import { isResponsive } from "../observation/heartbeats.ts";
import type { NodeView } from "../observation/observation.ts";
import { LAST_CONTACT_MS, members } from "./members.ts";

const DEADLINE_SHARE = 0.15;

const NOT_FORWARDED: ReadonlySet<string> = new Set(["standby", "no-leader", "timeout", "server-error"]);

/**
 * The standbys through which a request does not reach the leader. Only suspect standbys are tried: those that report a
 * broken connection themselves, as Vault's do, and those that the leader's autopilot has not heard from.
 */
export const notForwarding = defineFact<readonly string[]>({
  policy: members.policy,
  read: async (reads) => {
    const { leaderStatus, nodes, entry } = reads.observation;
    if (leaderStatus.by !== "itself" || entry?.hidesNodes === true) return [];
    const standbys = nodes.filter(isOurStandby);
    const allReportConnection = standbys.every(({ status }) => status?.health?.haConnectionHealthy !== undefined);
    const unheard = allReportConnection ? [] : await findUnheard(reads);
    const suspects = standbys.filter(
      ({ name, status }) => status?.health?.haConnectionHealthy === false || unheard.includes(name),
    );
    const tried = suspects.map(async ({ name }) => ((await forwards(reads, name)) ? [] : [name]));
    return (await Promise.all(tried)).flat();
  },
});

export function isOurStandby({ membership, status }: NodeView): boolean {
  return membership === "ours" && status?.state === "standby";
}

async function findUnheard(reads: FactReads): Promise<readonly (string | undefined)[]> {
  const listed = await members.read(reads, undefined);
  return listed.filter(({ lastContactMs = 0 }) => lastContactMs > LAST_CONTACT_MS).map(({ node }) => node);
}

/** A standby that cannot forward redirects, or lets the request hang. Any other failure proves nothing, and is thrown. */
async function forwards(reads: FactReads, name: string): Promise<boolean> {
  const [standby, call] = [reads.cluster.node(name), callBudget(reads, DEADLINE_SHARE)];
  try {
    return await standby.read(forwardedCall, call);
  } catch (error) {
    if (reads.signal.aborted || !NOT_FORWARDED.has(toFailure(error).reason)) throw error;
    if (isTimeout(toFailure(error)) && !(await isResponsive(standby, call))) throw error;
    return false;
  }
}
