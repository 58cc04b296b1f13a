import { findGeneralHints, type HintMatch } from "./general-hints.ts";

/** One line of advice for the errors that contain `match`, in any letter case. */
export type Hint = { readonly match: string; readonly advice: string };

/** A log must not choose a command or a link, so no advice has one. */
const HINTS: readonly (readonly [advice: string, ...matches: readonly string[]])[] = [
  [
    "Give the binary the capability cap_ipc_lock, or set disable_mlock = true.",
    "failed to lock memory",
    "unable to set CAP_SETFCAP",
  ],
  ["Since Vault 1.20, raft needs disable_mlock set to true or false.", "disable_mlock must be configured"],
  ["etcd is full. Compact and defragment it, and disarm its alarm.", "database space exceeded"],
  ["A disk is full. Free space, but delete nothing in the raft directory.", "no space left on device"],
  ["Raise the server's limit of open files (LimitNOFILE).", "too many open files"],
  ["Another process has this port, perhaps an earlier server.", "address already in use"],
  ["Another process has the raft database open, perhaps an earlier server.", "failed to open bolt file: timeout"],
  [
    "Its raft database is damaged, so another start will fail too. Treat its data as lost.",
    "bolt file: invalid database",
    "raft: invalid database",
    "page expected to be",
    "freepages: failed",
    "invalid freelist page",
    "bolt file: checksum error",
  ],
  ["The volume is mounted read-only, which often follows a disk error.", "read-only file system"],
  ["The server ran out of memory. Raise its limit, or it will again.", "out of memory", "OOM killer", "OOMKilled"],
  ["A certificate has expired, or a clock is wrong.", "certificate has expired or is not yet valid"],
  ["The CA that signed the other side's certificate is not trusted here.", "signed by unknown authority"],
  ["The certificate and the key file do not belong together.", "private key does not match public key"],
  // A sealed peer gives the same error as a sealed transit server.
  [
    "It asked to join a node that was sealed or not initialized then.",
    "raft/bootstrap/challenge Code: 503. Errors: * Vault is sealed",
  ],
  ["The transit server that unseals this cluster is sealed. Unseal it first.", "Errors: * Vault is sealed"],
  ["A node seals itself if it cannot read a lease, so fix that before you unseal.", "error restoring leases"],
  ["This data is damaged, or was encrypted with another key.", "message authentication failed"],
  [
    "The storage refuses more connections. Lower max_parallel, or raise its limit.",
    "too many connections",
    "too many clients",
  ],
  ["A name does not resolve. Check DNS on that host.", "no such host"],
  ["The disk returns errors. Check the kernel's log and the volume.", "input/output error"],
  ["The certificate is for another name. Correct the address, or reissue the certificate.", "certificate is valid for"],
  [
    "One side uses TLS and the other does not. Correct the scheme in the address.",
    "HTTP response to HTTPS client",
    "HTTP request to an HTTPS server",
  ],
  [
    "Raft does not list this node as a voter. If its node_id has changed, restore the old one.",
    "not part of stable configuration",
  ],
  ["Correct the configuration file, or restore its last version.", "error loading configuration"],
];

const BUILT_IN: readonly Hint[] = HINTS.flatMap(([advice, ...matches]) => matches.map((match) => ({ match, advice })));

/**
 * The team's own hints come first. Otherwise the match that ends last wins, because Go wraps errors from the outside in.
 * Of two that end together, the longer is more specific. Empty if none matches.
 */
export function hintFor(text: string, own: readonly Hint[]): string {
  const [innermost] = [...findHints(text, BUILT_IN), ...findGeneralHints(text)].toSorted(
    (left, right) => right.end - left.end || left.start - right.start,
  );
  return ownHint(text, own) || (innermost?.advice ?? "");
}

/** The first of the team's hints that matches; empty if none does. */
export function ownHint(text: string, own: readonly Hint[]): string {
  return findHints(text, own)[0]?.advice ?? "";
}

/** Whether a hint names this very error, and not only its kind. */
export function isWellKnown(text: string, own: readonly Hint[]): boolean {
  return findHints(text, [...own, ...BUILT_IN]).length > 0;
}

function findHints(text: string, hints: readonly Hint[]): readonly HintMatch[] {
  const lower = text.toLowerCase();
  return hints.flatMap(({ match, advice }) => {
    const start = lower.lastIndexOf(match.toLowerCase());
    return start === -1 ? [] : { advice, start, end: start + match.length };
  });
}
