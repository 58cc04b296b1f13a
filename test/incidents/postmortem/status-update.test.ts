import { describe, expect, it } from "@jest/globals";
import type { Condition } from "../../../src/diagnosis/evaluation/condition.ts";
import type { Incident } from "../../../src/incidents/incident.ts";
import { statusUpdate } from "../../../src/incidents/status-update.ts";
import type { ListedRun } from "../../../src/runs/runner/ports.ts";
import { MINUTE, START } from "./drafts.ts";

const END = START + 5 * MINUTE;
const problem = (name: string, mount?: string) => ({ from: START, name, mount, isCritical: true, says: "xyzzy" });
const run = (runbook: string, state: string, finishedAt?: number) =>
  ({
    id: "xyzzy",
    summary: { runbook, state, startedAt: START + MINUTE, startedBy: "xyzzy", finishedAt },
  }) as ListedRun;

function updateOf(condition: Condition, { state = "open", ...more }: Partial<Incident> = {}): string {
  const endedAt = state === "open" ? undefined : END;
  const texts = { id: "xyzzy", cluster: "prod", title: "xyzzy", cause: "xyzzy" };
  const lists = { conditions: [{ from: START, to: endedAt, condition }], problems: [], alerts: [], runs: [] };
  return statusUpdate(
    { ...texts, ...lists, startedAt: START, endedAt, state, worst: condition, ...more },
    END + MINUTE,
  );
}

describe("a status update", () => {
  const reopening = "reopen-after-seal";

  it.each<[string, Condition, Partial<Incident>, RegExp]>([
    ["an outage that nobody has taken", "Down", {}, /unavailable since 12:00[^]*no work/u],
    ["an outage with a run", "Down", { runs: [run("no-leader", "waiting")] }, /working on it since 12:01/u],
    ["a seal", "Down", { problems: [problem("sealed-on-purpose")] }, /unavailable[^]*We know/u],
    ["an unwatched cluster", "Unknown", {}, /cannot confirm/u],
    ["a failing mount", "Degraded", { problems: [problem("mount-failing", "database/")] }, /database\/.*failing/u],
    ["an open reopening", "Healthy", { runs: [run(reopening, "waiting")] }, /cannot confirm/u],
    ["an aborted reopening", "Down", { state: "resolved", runs: [run(reopening, "aborted", END)] }, /not confirmed/u],
    ["an end that nobody saw", "Unknown", { state: "unconfirmed" }, /not confirmed/u],
    ["a fresh recovery", "Down", { state: "monitoring" }, /monitoring/u],
  ])("gives no all-clear and no internals for %s", (_what, condition, incident, expected) => {
    expect(updateOf(condition, incident)).toMatch(expected);
    expect(updateOf(condition, incident)).not.toMatch(/resolved|is up|xyzzy|seal/iu);
  });

  it("reports no outage for a sealed standby", () => {
    expect(updateOf("Degraded", { problems: [problem("sealed-node")] })).toContain("is up");
  });

  it("says how long a resolved outage took", () => {
    expect(updateOf("Down", { state: "resolved" })).toMatch(/resolved at 12:05.* 5m/u);
  });
});
