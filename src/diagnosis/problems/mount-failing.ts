import { formatMinute } from "../../lib/iso-time.ts";
import { REQUEST_METRICS } from "../facts/missing-metrics.ts";
import { pathOf } from "../facts/outcomes.ts";
import { confirmed } from "../outcomes/baseline.ts";
import type { MountOutput } from "../outcomes/counters.ts";
import { limitFindings, explainTooEarly, usualRate } from "../outcomes/describe.ts";
import { defineProblem } from "../evaluation/problem.ts";

const ATTEMPTS: Readonly<Record<MountOutput, string>> = {
  logins: "logins",
  credentials: "requests for credentials",
  certificates: "requests for certificates",
};

/** The nodes are usually healthy meanwhile. */
export const mountFailing = defineProblem({
  name: "mount-failing",
  severity: "critical",
  traits: { clientRank: 1 },
  says: "Clients of {cluster} fail at {mount}: they keep trying, and nearly none succeeds.",
  helps:
    "Read the error that a client of {mount} gets. Then check what the mount depends on: its credentials, its backend, or its issuer. Do not restart a node for this.",
  runbook: "clients-failing",
  alert: "VaultMountFailing",
  // The problem is found only after 45 s of failures.
  settlesMs: 30_000,
  metrics: [...REQUEST_METRICS, "token", "token.creation", "secret.lease.creation"],
  needs: ["outcomes"],
  doubt: ({ last: { outcomes } }) =>
    explainTooEarly(
      outcomes?.value,
      Object.values(outcomes?.value.mounts ?? {}).map(({ outage }) => outage),
    ),
  find: ({ outcomes }) =>
    limitFindings(
      Object.entries(outcomes.mounts).flatMap(([key, { outage, gives }]) => {
        const streak = confirmed(outage);
        if (streak === undefined) return [];
        const { ok, failed, since } = streak;
        const counted = `${failed} of ${ok + failed} ${ATTEMPTS[gives]} failed since ${formatMinute(since).slice(11)} UTC`;
        return [{ mount: pathOf(outcomes, key), since, detail: `${counted}; usually ${usualRate(outage)} succeed` }];
      }),
    ),
});
