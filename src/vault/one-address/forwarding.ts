import type { CallOptions } from "../call.ts";
import { forwardedCall } from "../endpoints/health.ts";
import type { SysLeader } from "../endpoints/health.ts";
import type { VaultNode } from "../node.ts";
import type { Rotation } from "./to-leader.ts";

/** Enough to meet every node behind a round robin twice. */
const SAMPLES = 10;

/** Undefined if the address leads to the leader every time, or never. */
export async function detectRotation(node: VaultNode, call: CallOptions): Promise<Rotation | undefined> {
  const anew = { ...call, closesConnection: true };
  const samples: boolean[] = [];
  while (samples.length < SAMPLES) {
    const { standby, hasVaultOnlyKeys, performanceStandby } = await node.health(anew);
    samples.push(standby);
    // One change may be a failover.
    const changes = samples.filter((each, index) => index > 0 && each !== samples[index - 1]).length;
    if (changes > 1 && standby) return { standbysRespond: !hasVaultOnlyKeys || performanceStandby === true };
  }
  return undefined;
}

/** Reads `sys/leader` at an address that is the only way to the leader, and sets `forwards` and `seenActiveTime`. */
export function createForwardedLeader(node: VaultNode): VaultNode["leader"] {
  let seen: { readonly leader: string; readonly since: string } | undefined;
  return async (call): Promise<SysLeader> => {
    const reported = await node.leader(call);
    if (!reported.haEnabled) return reported;
    const leader = reported.leaderClusterAddress;
    if (reported.isSelf) {
      seen = reported.activeTime === undefined ? undefined : { leader, since: reported.activeTime };
      return reported;
    }
    if (reported.leaderAddress === "" || !(await node.read(forwardedCall, call).catch(() => false))) {
      seen = undefined;
      return reported;
    }
    if (seen?.leader !== leader)
      seen = { leader, since: new Date((await node.health(call)).serverTimeSeconds * 1000).toISOString() };
    return { ...reported, forwards: true, seenActiveTime: seen.since };
  };
}
