import { describe, expect, it } from "@jest/globals";
import { rerenderAlerts } from "../../src/app/start-subsystems.ts";
import { syncAlertStatus } from "../../src/app/lazy-runs.ts";
import { silentLogger } from "../../src/lib/logger.ts";
import type { AlertGroup, LoadedRun } from "../../src/runs/runner/ports.ts";
import { textLike } from "../support/text-matchers.ts";

const group = (key: string, status: AlertGroup["status"]): AlertGroup => ({
  key,
  status,
  receivedAt: 1,
  startsAt: 1,
  alerts: [],
});
const run = (alertGroup: string | undefined, alert: "firing" | "resolved" | "none"): LoadedRun =>
  ({ run: { origin: { surface: "slack", ...(alertGroup !== undefined && { alertGroup }) }, alert } }) as LoadedRun;

/** Returns the notifications that the runs received. */
async function notifications(open: readonly LoadedRun[], groups: readonly AlertGroup[]): Promise<readonly string[]> {
  const heard: string[] = [];
  await syncAlertStatus({
    runs: {
      list: async () => await Promise.resolve(open),
      noteAlert: async (key, status) => {
        await Promise.resolve(heard.push(`${key} ${status}`));
      },
    },
    alerts: { get: async (key) => await Promise.resolve(groups.find((each) => each.key === key)) },
    logger: silentLogger,
  });
  return heard;
}

describe("syncAlertStatus", () => {
  it("passes a run the alert status that a dead process stored but did not pass on", async () => {
    expect(await notifications([run("g1", "firing")], [group("g1", "resolved")])).toEqual(["g1 resolved"]);
  });

  it("skips runs that are up to date, and unknown or unrelated alerts", async () => {
    const runs = [run("g1", "firing"), run("g2", "firing"), run(undefined, "none")];
    expect(await notifications(runs, [group("g1", "firing"), group("g3", "resolved")])).toEqual([]);
  });

  it("lets the program start when the store cannot be read", async () => {
    const errors: string[] = [];
    await syncAlertStatus({
      runs: { list: async () => await Promise.reject(new Error("no database")), noteAlert: async () => {} },
      alerts: { get: async () => await Promise.resolve(undefined) },
      logger: { ...silentLogger, error: (message) => void errors.push(message) },
    });
    expect(errors).toEqual([textLike("... open runs ... alerts")]);
  });
});

describe("rerenderAlerts", () => {
  it("re-renders the cards that offer runbooks: those of firing alerts", async () => {
    const rendered: string[] = [];
    const alerts = { firing: async () => await Promise.resolve([group("g1", "firing")]) };
    await rerenderAlerts({
      alerts,
      slack: { publishAlert: ({ key }) => void rendered.push(key) },
      logger: silentLogger,
    });
    expect(rendered).toEqual(["g1"]);
  });

  it("lets the reload go on when the store cannot be read", async () => {
    const alerts = { firing: async () => await Promise.reject(new Error("no disk")) };
    const rerendered = rerenderAlerts({ alerts, slack: { publishAlert: () => {} }, logger: silentLogger });
    await expect(rerendered).resolves.toBeUndefined();
  });
});
