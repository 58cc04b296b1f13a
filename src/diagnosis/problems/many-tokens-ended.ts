import { MANY_TOKENS } from "../facts/requests.ts";
import { defineProblem } from "../evaluation/problem.ts";

/** Vault revokes some tens of tokens a second. After a pause this long, it has finished. */
const PAUSE_MS = 90_000;

/** Revoking a token revokes all its children first, and the token itself last. */
export const manyTokensEnded = defineProblem({
  name: "many-tokens-ended",
  severity: "warning",
  says: "A token of {cluster} expired or was revoked, and its many child tokens with it: their applications are refused.",
  helps:
    "Do not revoke it again: Vault works through them, and the token that was revoked is the last to go. If it was stolen, `vault token revoke -mode=orphan` revokes it at once. Applications that are refused must log in again.",
  explains: ["clients-refused"],
  alert: "VaultManyTokensEnded",
  settlesMs: 0,
  metrics: ["token", "expire", "expire.revoke-by-token"],
  needs: ["revocations"],
  find: ({ revocations: { lately, leases }, at, last }) => {
    // Without the counters of the token store, every revoked token looks like a child.
    if (last.missingMetrics?.value.missing.includes("token") === true) return [];
    if (lately === undefined || lately.count < MANY_TOKENS) return [];
    const left = leases === undefined ? "" : `, ${leases} leases are left`;
    const state = at - lately.until < PAUSE_MS ? `and it goes on${left}` : "and it is over";
    return [{ since: lately.since, detail: `${lately.count} tokens were revoked with it, ${state}` }];
  },
});
