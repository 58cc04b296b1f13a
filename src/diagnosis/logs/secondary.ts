import { subjectOf } from "../../server-log/subject.ts";
import type { LogGroup } from "../../server-log/summary.ts";

/** Work that was interrupted, or that waits for an unseal or for data, does not say why. */
const CONSEQUENCE =
  /(?:context canceled|node is not the leader|leadership lost while committing log|waiting for unseal keys to be supplied)$|stored unseal keys are supported, but none were found/u;

/** Whether a message only says that something else has happened. */
export function isConsequence({ text }: Pick<LogGroup, "text">): boolean {
  return CONSEQUENCE.test(text);
}

/** Also true of complaints about a peer: raft, joins and request forwarding log them at length for any node that is down. */
export function isSecondary(group: Pick<LogGroup, "text">): boolean {
  return isConsequence(group) || subjectOf(group.text) === "peer";
}
