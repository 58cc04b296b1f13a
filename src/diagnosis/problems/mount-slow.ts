import { formatDuration } from "../../lib/duration.ts";
import { pathOf, type Outcomes } from "../facts/outcomes.ts";
import { FEWEST_WAITING, HANGS_MS, meanMs } from "../outcomes/waits.ts";
import { fewest } from "../outcomes/words.ts";
import { defineProblem, type Finding } from "../problem.ts";

const SHORTEST_MS = 40_000;

/** A leader gives up only when its requests have ended, and lets new ones wait until then. */
const WHILE_HANGING = { "step-down": "every request would hang until those to {mount} have ended" };

export const mountSlow = defineProblem({
  name: "mount-slow",
  severity: "warning",
  says: "Requests to {mount} of {cluster} hang, or take far longer than usual.",
  helps:
    "Check that the leader reaches the backend of {mount}, such as its database or directory, and that it answers.",
  forbids: WHILE_HANGING,
  runbook: "clients-failing",
  alert: "VaultMountSlow",
  settlesMs: 60_000,
  needs: ["outcomes"],
  find: ({ outcomes }) => fewest([...hanging(outcomes), ...slow(outcomes)]),
});

function hanging(outcomes: Outcomes): readonly Finding[] {
  return Object.entries(outcomes.waits.hanging).map(([key, { requests, oldestMs }]) => ({
    mount: pathOf(outcomes, key),
    detail: `${requests} are waiting, the oldest for ${formatDuration(Math.round(oldestMs / 1000) * 1000)}`,
  }));
}

function slow(outcomes: Outcomes): readonly Finding[] {
  return Object.entries(outcomes.times).flatMap(([key, { usual, slow: spent }]) => {
    if (spent === undefined || Object.hasOwn(outcomes.waits.hanging, key)) return [];
    if (spent.requests < FEWEST_WAITING || spent.until - spent.since < SHORTEST_MS) return [];
    const mean = meanMs(spent);
    const detail = `${(mean / 1000).toFixed(1)} s on average, usually ${Math.ceil(meanMs(usual))} ms`;
    const hangsNow = mean >= HANGS_MS && spent.until === outcomes.readAt;
    return [{ mount: pathOf(outcomes, key), detail, ...(!hangsNow && { forbids: {} }) }];
  });
}
