import { FOLLOWER_LAG } from "../evaluation/limits.ts";

/** Whether a node that is this many raft entries behind may take over. An unknown lag is too large. */
export function isCaughtUp(lag: number | undefined): boolean {
  return lag !== undefined && lag <= FOLLOWER_LAG.runbook;
}

type MemberReport = { readonly healthy: boolean; readonly autopilotHealthy: boolean | undefined };

/** Why work that takes nodes down must wait for this unsealed node; undefined if it need not. */
export function whyUnsettled(
  name: string,
  member: MemberReport | undefined,
  lag: number | undefined,
): string | undefined {
  if (member === undefined) return `${name} is no member of raft`;
  if (!member.healthy)
    return member.autopilotHealthy === true ? `${name} gets no new data` : `autopilot does not call ${name} healthy`;
  if (isCaughtUp(lag)) return undefined;
  return lag === undefined ? `${name} does not report its raft index` : `${name} is ${lag} entries behind the leader`;
}
