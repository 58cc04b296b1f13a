import { subjectOf } from "../../server-log/subject.ts";
import type { LogGroup } from "../../server-log/summary.ts";

const CONSEQUENCES: readonly RegExp[] = [
  // Work that a step-down, a seal or a shutdown has interrupted.
  /(?:context canceled|node is not the leader|leadership lost while committing log|cannot find peer)$/u,
  /(?:Raft RPC layer closed|transport shutdown|failed to acquire state lock|(?<!\* )Vault is sealed)$/u,
  // A node that waits for key shares or for data.
  /waiting for unseal keys to be supplied$|stored unseal keys are supported, but none were found/u,
  // Requests that a standby fails to forward, as happens after every change of leader, or that it refuses.
  /^core: (?:[^:]*forward|vault cannot seal when in standby mode)/u,
];

/** Whether a message only says that something else has happened. */
export function isConsequence({ text }: Pick<LogGroup, "text">): boolean {
  return CONSEQUENCES.some((pattern) => pattern.test(text));
}

/**
 * True for consequences, and for complaints about a peer. Raft and joins log many of those for any node that is down.
 */
export function isSecondary(group: Pick<LogGroup, "text">): boolean {
  return isConsequence(group) || subjectOf(group.text) === "peer";
}
