import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { describe, expect, it } from "@jest/globals";
import { readRun } from "../../../src/incidents/run-entries.ts";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import type { ExportFile } from "../../../src/runs/export/export-file.ts";
import { actor, play, T0, toManual } from "../../runs/engine/run-specification.ts";
import { MINUTE, outage, postmortemOf, sectionOf, START } from "./drafts.ts";

const { events } = play(toManual);
const [at, by] = [T0 + MINUTE, actor("bob")];
const minute = (count: number): number => START + count * MINUTE;
const lastEntry = (...more: readonly RunEvent[]) => readRun([...events, ...more]).entries.at(-1)?.text;

describe("a post-mortem", () => {
  it("counts only its own outage and calls a gap unknown, also without a run", async () => {
    const draft = await postmortemOf([], {
      id: "prod-20250101T120000Z",
      problems: [outage(minute(-12), minute(-10)), outage(START, minute(10))],
      conditions: [
        { from: minute(-12), to: minute(-10), condition: "Down" },
        { from: minute(-10), to: START, condition: "Healthy" },
        { from: START, to: minute(3), condition: "Down" },
        { from: minute(7), to: minute(10), condition: "Down" },
        { from: minute(10), condition: "Healthy" },
      ],
    });

    expect(sectionOf(draft, "Impact").match(/\w+:\*\* \w+/gu)).toEqual(["Down:** 6m", "Unknown:** 4m"]);
  });

  it("does not take a warning that only fired at the same time for its first alert", async () => {
    const alert = (name: string, at: number, isAcute: boolean) =>
      ({ name, from: minute(at), to: minute(9), reportedAt: minute(9), group: name, isAcute }) as const;
    const summaryWith = async (...alerts) => {
      const recorded = { id: "prod-20250101T120000Z", problems: [outage(START, minute(10))], alerts };
      return sectionOf(await postmortemOf([], recorded), "Summary");
    };
    const [warning, page] = [alert("VaultBackupStale", -2, false), alert("VaultNoLeader", 1, true)];

    expect(await summaryWith(page)).toContain("12:01");
    expect(await summaryWith(warning, page)).toBe(await summaryWith(page));
    expect(await summaryWith(warning)).toBe(await summaryWith());
  });

  it.each([true, false])("has a run's log line only for an audience with logs: %s", async (withLogs) => {
    const quoted: RunEvent = { type: "Said", kind: "log", at, text: "`xyzzy`", by: undefined };

    expect((await postmortemOf([[...events, quoted]], { withLogs })).includes("xyzzy")).toBe(withLogs);
  });

  it("keeps a note and a log line as text", async () => {
    const text = "<img src=x> [a](b) | *.log *.gz @all `\n## Heading";
    const draft = await postmortemOf([[...events, { type: "Said", at, text, by }]], {
      problems: [{ ...outage(START), says: text, cause: text }],
    });

    expect(sectionOf(draft, "Timeline")).toMatch(/bob.* \\\| .*Heading/u);
    expect(draft).not.toMatch(/<img|\[a\]| \*\.log| @all|^## Heading/mu);
  });

  it.each([
    ["drill", "DRILL"],
    ["dryRun", "DRY RUN"],
  ])("of a %s says so, and is not that of the incident", async (flag, mark) => {
    const marked = events.map((event, index) => (index === 0 ? { ...event, [flag]: true } : event));
    const draft = await postmortemOf([marked], { problems: [outage(START)] });

    expect(draft).toContain(mark);
    expect(draft).not.toContain(outage(START).says);
    expect(sectionOf(draft, "Timeline")).toContain("alice");
  });

  it.each(["0.1.0", "1.0.0"])("names everyone who acted in the runs of version %s", async (version) => {
    const packed = readFileSync(new URL(`../../fixtures/exports/${version}.jsonl.gz`, import.meta.url));
    for (const line of gunzipSync(packed).toString().split("\n")) {
      const stored = (JSON.parse(line) as ExportFile).entries.map(({ text }) => JSON.parse(text) as RunEvent);
      const timeline = sectionOf(await postmortemOf([stored]), "Timeline");
      const names = stored.flatMap((event) => ("by" in event && event.by?.name) || []);

      expect(names.filter((name) => !timeline.includes(name))).toEqual([]);
      expect(timeline).not.toMatch(/undefined|""|answered:|done, says/u);
    }
  });
});

describe("a run's timeline entries", () => {
  it("name who joined, was called and was put in charge", () => {
    const help = "bob asked carol for help: the disk";

    expect(lastEntry({ type: "Said", kind: "joined", at, by, text: "" })).toContain("bob joined");
    expect(lastEntry({ type: "Said", kind: "help", at, by, text: help })).toBe(`${help}.`);
    expect(lastEntry({ type: "Assigned", at, by, to: actor("carol") })).toMatch(/bob handed .* to carol/u);
  });

  it.each([
    ["done", "was done"],
    ["superseded", "withdrew"],
  ])("tell a withdrawn task by its effect: %s", (progress, text) => {
    const common = { at, by: undefined, text: "" };
    const withdrawn: RunEvent = { type: "StepSkipped", step: "gone", withdrawn: true, ...common };

    expect(lastEntry(withdrawn, { type: "StepSucceeded", step: "peers", result: { progress }, ...common })).toContain(
      text,
    );
  });
});
