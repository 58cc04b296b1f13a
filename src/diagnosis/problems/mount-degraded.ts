import { REQUEST_METRICS } from "../facts/missing-metrics.ts";
import { pathOf } from "../facts/outcomes.ts";
import { confirmed } from "../outcomes/baseline.ts";
import { limitFindings, describeFailureShare } from "../outcomes/describe.ts";
import { defineProblem } from "../evaluation/problem.ts";

/** Typically one of several roles fails, or clients that rarely send requests keep retrying. */
export const mountDegraded = defineProblem({
  name: "mount-degraded",
  severity: "warning",
  traits: { clientRank: 7 },
  says: "Far more requests than usual fail at {mount} of {cluster}.",
  helps: "Look for `error` at {mount} in the leader's audit log: it shows which role or client fails.",
  runbook: "clients-failing",
  alert: "VaultMountDegraded",
  settlesMs: 60_000,
  metrics: [...REQUEST_METRICS, "token", "token.creation", "secret.lease.creation"],
  needs: ["outcomes"],
  find: ({ outcomes }) =>
    limitFindings(
      Object.entries(outcomes.mounts).flatMap(([key, { outage, errors }]) => {
        const streak = confirmed(errors);
        if (streak === undefined || confirmed(outage) !== undefined) return [];
        return [
          {
            mount: pathOf(outcomes, key),
            since: streak.since,
            failedRequests: streak.failed,
            detail: describeFailureShare(streak, errors),
          },
        ];
      }),
    ),
});
