/** What an error is about. `mount` is a secrets engine, an auth method or their clients. `node` is everything else. */
export type ErrorSubject = "mount" | "kms" | "file" | "peer" | "storage" | "node";

/** The first match decides. The matched text consists of a logger's name, a message and its error. */
const SUBJECTS: readonly (readonly [ErrorSubject, RegExp])[] = [
  ["mount", /^(?:(?:auth|secrets)[.:]|rollback:|expiration: failed to revoke|core: login )/u],
  ["file", /(?:^|[: "])(?:open|read|write|mkdir|l?stat|sync|rename|remove|chmod|chown) [^\s/]*\/\S*: /u],
  [
    "kms",
    /seal config|auto-?(?:un)?seal|^seal[.:]|stored (?:unseal )?keys|kms|transit\/|key ?vault|pkcs ?#?11|\bhsm\b/iu,
  ],
  ["node", /^[\w.-]*\.fsm:|\blog store\b/u],
  ["peer", /^(?:[\w.-]*(?:raft|cluster-listener|request-forward)[\w.-]*:|core: [^:]*raft c(?:hallenge|luster))/u],
  ["storage", /\b(?:storage|barrier|(?:acquire|HA) lock|consul|etcd\w*|postgres\w*|pq|SQLSTATE|mysql|dynamodb)\b/iu],
];

export function subjectOf(text: string): ErrorSubject {
  return SUBJECTS.find(([, pattern]) => pattern.test(text))?.[0] ?? "node";
}
