import { readFile, rename, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "@jest/globals";
import type { ReportRow } from "../../src/cli/subcommands/doctor.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { createDrillRecords } from "../../src/runs/store/drill-records.ts";
import { startDrill, type DrillFixture } from "../system/runbooks/drills/drill-fixture.ts";
import { describeOnBoth } from "../support/real.ts";
import { PEOPLE } from "../support/slack-people.ts";
import { saveSnapshot, write } from "../system/outages/operator.ts";
import { withFlippedBit } from "./make-snapshot.ts";

/** Waits for a scrape that has a line with this pattern; gives the page. */
async function scrapeWith({ scrape }: DrillFixture, line: RegExp): Promise<string> {
  const read = async (): Promise<string | undefined> =>
    await scrape().then((page) => (line.test(page) ? page : undefined));
  return await waitFor(`a scrape with ${line.source}`, read, { everyMs: 200 });
}

function valueIn(page: string, name: string): number {
  return Number(new RegExp(`^${name}\\{.*\\} (\\S+)$`, "mu").exec(page)?.[1]);
}

/** Saves a snapshot, and lets it appear as if written so many minutes ago. */
async function backUp(
  { cluster, directory }: DrillFixture,
  name: string,
  minutes: number,
  spoil = (file: Buffer) => file,
) {
  const file = join(directory, name);
  await saveSnapshot(cluster, file);
  await writeFile(file, spoil(await readFile(file)));
  const seconds = Math.floor(Date.now() / 1000) - minutes * 60;
  await utimes(file, seconds, seconds);
  await rename(file, join(directory, "backups", name));
  return seconds;
}

async function doctorOn({ terminal }: DrillFixture): Promise<readonly string[]> {
  const rows = JSON.parse(await terminal("doctor", "--json")) as readonly ReportRow[];
  return rows.filter(({ rule }) => rule === "backups").map(({ level, seen }) => `${level}: ${seen}`);
}

async function slackOn({ slack }: DrillFixture): Promise<string> {
  await slack.as(PEOPLE.alice).slash("/vault", "backup");
  return JSON.stringify(await slack.waitForEphemeral(PEOPLE.alice, () => true));
}

describeOnBoth(["vault", "openbao"], "scheduled verification beside a real cluster", (product) => {
  it("verifies a snapshot, counts the writes since, and does not count a newer one with a flipped bit", async () => {
    await using fixture = await startDrill(
      { product, nodes: 1, tls: false },
      {
        entry: ({ directory }) => ({
          backups: [{ name: "local", directory: join(directory, "backups"), refresh: "1s" }],
        }),
      },
    );
    const { cluster } = fixture;
    const drill = {
      startedAt: Date.now(),
      durationMs: 9000,
      passed: false,
      snapshot: "",
      summary: "the key is missing",
    };
    await createDrillRecords(fixture.app.core.store.records).put("prod", "local", drill);
    await write(cluster, "sys/mounts/kv", { type: "kv" });
    const goodAt = await backUp(fixture, "good.snap", 120);

    const verified = await scrapeWith(fixture, /^sealwatch_backup_writes_at_risk\{/mu);
    for (let key = 0; key < 25; key++) await write(cluster, `kv/${key}`, { key });
    const written = await scrapeWith(fixture, /^sealwatch_backup_writes_at_risk\{/mu);

    expect(verified).toMatch(/^sealwatch_backup_verification_result\{.*result="verified"\} 1$/mu);
    expect(verified).toMatch(/^sealwatch_backup_seal_info\{.*seal_type="shamir".*\} 1$/mu);
    const atRisk = valueIn(written, "sealwatch_backup_writes_at_risk");
    // The count is a range, because the server may have made writes of its own meanwhile.
    expect(atRisk).toBeGreaterThanOrEqual(25);
    expect(atRisk).toBeLessThan(35);

    await backUp(fixture, "flipped.snap", 60, withFlippedBit);
    await scrapeWith(fixture, /^sealwatch_backup_verification_result\{.*result="corrupt"\} 1$/mu);
    const broken = await fixture.scrape();

    expect(broken).toMatch(/^sealwatch_problem\{.*problem="broken-backup".*\} 1$/mu);
    expect(valueIn(broken, "sealwatch_backup_last_object_timestamp_seconds")).toBe(goodAt);
    expect(valueIn(broken, "sealwatch_backup_objects")).toBe(1);
    expect(valueIn(broken, "sealwatch_backup_raft_index")).toBe(valueIn(verified, "sealwatch_backup_raft_index"));
    const story = /verified, \d+ writes at risk, needs \d of \d key shares; flipped.snap at local is corrupt \(.+\)/u;
    expect(await doctorOn(fixture)).toEqual([
      expect.stringMatching(new RegExp(`^warning: local has 1 backup, the last one is 2h.* old; ${story.source}`, "u")),
      expect.stringMatching(/^warning: local: the last restore drill failed .+ ago: the key is missing$/u),
    ]);
    expect(await slackOn(fixture)).toMatch(new RegExp(`fresh so far.+2h.* old.+${story.source}`, "u"));
  });
});
