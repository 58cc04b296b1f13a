import { defineProblem } from "../evaluation/problem.ts";

/** Rate limits apply per address and also block status requests, so a healthy cluster looks lost to sealwatch. */
export const requestLimit = defineProblem({
  name: "request-limit",
  severity: "warning",
  traits: { affectsRequests: true },
  says: "A rate limit quota of {cluster} rejects sealwatch, and all clients at the same address. No node has failed.",
  helps:
    "Raise the limit from another address: read `sys/quotas/rate-limit/NAME` first and write back all of its fields, because those that are missing are lost. Or exempt what sealwatch reads: `rate_limit_exempt_paths` in `sys/quotas/config`.",
  explains: ["clients-refused"],
  alert: "VaultRequestLimit",
  settlesMs: 60_000,
  find: ({ nodes, last }) => {
    const refusing = nodes.filter(({ refusals }) => refusals.some(({ reason }) => reason === "rate-limited"));
    if (refusing.length === 0) return [];
    const { names = [], lately = {} } = last.limits?.value ?? {};
    const suspects = names.length > 1 ? Object.keys(lately) : names;
    const which = suspects.length === 0 ? "" : `it is ${suspects.join(" or ")}, `;
    return [{ detail: `${which}at ${refusing.map(({ name }) => name).join(", ")}` }];
  },
});
