import { describe, expect, it } from "@jest/globals";
import { startReadyApp } from "../../src/app/app.ts";
import { loadConfig } from "../../src/config/load.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { call } from "../cli/captured-io.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { recordingLogger } from "./recording-logger.ts";
import { writeSettings } from "./settings-files.ts";

const WEEKLY = { name: "weekly", runbook: "diagnose", inputs: { cluster: "prod" }, when: "0 9 * * MON" };

async function check(...schedule: readonly object[]) {
  await using directory = await temporaryDirectory();
  const { file } = await writeSettings(directory.path, { schedule });
  return await call(["config", "check", file]);
}

describe("config check", () => {
  it("prints each schedule's next start in its time zone", async () => {
    const { code, out } = await check({ ...WEEKLY, timeZone: "Asia/Tokyo" });
    expect(code).toBe(0);
    expect(out).toMatch(/^schedule weekly: starts diagnose next on Monday, \d{4}-\d\d-\d\d 09:00 Asia\/Tokyo$/mu);
  });

  it.each([
    { change: { runbook: "diagnos" }, says: 'there is no runbook "diagnos"; did you mean "diagnose"?' },
    { change: { inputs: {} }, says: 'input "cluster" is missing' },
    { change: { inputs: { cluster: "prd" } }, says: 'there is no cluster "prd"' },
    { change: { when: "weekly" }, says: '"weekly" is no cron text; write five fields' },
    { change: { when: "0 25 * * *" }, says: "Invalid value for hour: 25" },
    { change: { when: "0 0 30 2 *" }, says: "is never due" },
    { change: { timeZone: "Europe/Berln" }, says: 'did you mean "Europe/Berlin"?' },
    { change: { name: "other" }, says: "already" },
  ])("refuses a schedule with $change", async ({ change, says }) => {
    const { code, out, err } = await check({ ...WEEKLY, name: "other" }, { ...WEEKLY, ...change });
    expect({ code, err }).toEqual({ code: 2, err: expect.stringContaining(says) });
    expect(out).toContain("schedule other: starts");
  });
});

describe("a wrong schedule", () => {
  it("is left out alone, and no input is taken for a path", async () => {
    await using directory = await temporaryDirectory();
    const good = { ...WEEKLY, inputs: { file: "weekly.snap" } };
    const { file } = await writeSettings(directory.path, { schedule: [{ ...WEEKLY, name: "bad", when: "x" }, good] });
    expect(await loadConfig({ file, env: {} })).toMatchObject({
      rest: { leftOut: [{ part: "schedule bad" }], config: { schedule: [good] } },
    });
  });

  it("is reported by the server, which takes schedules at a reload and keeps the others", async () => {
    await using directory = await temporaryDirectory();
    const settings = await writeSettings(directory.path);
    const app = await startReadyApp({ settings: await settings.load(), env: {}, logger: recordingLogger().logger });
    try {
      await settings.change({ schedule: [WEEKLY, { ...WEEKLY, name: "bad", runbook: "nothing" }] });
      expect(await app.reload()).toBe(true);
      const page = await waitFor("the schedules' metrics", async () => {
        const text = await (await fetch(`${app.address}/metrics`)).text();
        return text.includes("sealwatch_schedule_") ? text : undefined;
      });
      expect(page).toContain('sealwatch_misconfigured{part="schedule bad"} 1');
      expect(page).toContain('sealwatch_schedule_next_start_timestamp_seconds{schedule="weekly"}');
      expect(page).not.toContain('sealwatch_misconfigured{part="schedule weekly"}');
    } finally {
      await app.stop();
    }
  });
});
