import type { LogGroup } from "../../server-log/summary.ts";

/** Raft, the cluster port and request forwarding complain at length about any node that is away. */
const ABOUT_A_PEER = /^(?:[\w.-]*(?:raft|cluster-listener)[\w.-]*:|core: [^:]*forward)/u;

/** Raft's errors about its own storage: the state machine's, the log store's, and Go's for any file. */
const ABOUT_STORAGE = /^[\w.-]*\.fsm:|\blog store\b|[: "][a-z]+ \.{0,2}\/\S+: /u;

/** Work that was interrupted does not say why. */
const INTERRUPTED = /(?:context canceled|node is not the leader|leadership lost while committing log)$/u;

/** Whether a message follows from another failure, about which another line or another node's log says more. */
export function isSecondary({ text }: Pick<LogGroup, "text">): boolean {
  return INTERRUPTED.test(text) || (ABOUT_A_PEER.test(text) && !ABOUT_STORAGE.test(text));
}
