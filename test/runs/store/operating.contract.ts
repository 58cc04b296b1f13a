import { readdir, readFile, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "@jest/globals";
import { openStore } from "../../../src/app/open-store.ts";
import { peekLastDrills } from "../../../src/app/backup-proofs.ts";
import { Backup } from "../../../src/config/sections/backup/backup.ts";
import { Store as StoreConfig } from "../../../src/config/sections/store.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { replay } from "../../../src/runs/engine/evolve.ts";
import { createDrillRecords } from "../../../src/runs/store/drill-records.ts";
import { createScheduleMemory } from "../../../src/runs/store/schedule-memory.ts";
import { call } from "../../cli/captured-io.ts";
import { ROLE } from "../../support/postgresql.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { T0 } from "../engine/run-specification.ts";
import { finishedSummary, finished, said, summary } from "./run-fixtures.ts";

const env = { PASSWORD: ROLE.password };

/** Each gives the section `store` of a configuration. `released` has the content of sqlite/schema-8.sql. */
type Stores = Record<"released" | "empty", () => object | Promise<object>>;

async function open(section: object) {
  const store = await openStore(StoreConfig.parse(section), { env, logger: silentLogger });
  return { ...store, [Symbol.asyncDispose]: async () => await store.close() };
}

async function expectReleasedContent(section: object) {
  await using store = await open(section);
  expect((await store.runs.list({ limit: 9 })).map(({ id }) => id)).toEqual(["R1", "R0"]);
  expect([await store.runs.verify("R0"), await store.runs.verify("R1")]).toEqual([undefined, undefined]);
  expect(await store.locks.list()).toEqual([{ cluster: "prod", runId: "R1", since: T0 }]);
  expect((await store.messages.list("")).map(({ key }) => key)).toEqual(["run:R1/card", "silence:x1/made/message"]);
  expect(Object.fromEntries(await store.records.list(""))).toMatchObject({
    "signed-out:s1": "1700000000000",
    "terminal-code:c1": "offer",
    "silenced:a1": '{"active":[]}',
    "silence:x1/made": '{"silence":{"id":"x1"}}',
  });
  expect(await createDrillRecords(store.records).get("prod", "nfs")).toMatchObject({ lastPassedAt: T0 });
  expect(await createScheduleMemory(store.records).get("nightly 24h")).toMatchObject({ settledUntil: T0 });
  expect([(await store.alerts.list()).length, await store.alerts.firing()]).toMatchObject([2, [{ key: "firing" }]]);
  expect(store.identities.load("prod")?.clusterId).toBe("c-1");
  expect(await store.diagnoses.list()).toEqual([{ cluster: "prod", memory: "{}" }]);
  expect(await store.inbox.first("click", T0)).toBe(false);
  const run = replay((await store.runs.read("R1")).map(({ event }) => event));
  return { run, areSessionsEnded: (await store.records.list("sessions:")).size > 0 };
}

const AT_GATE = { run: { phase: { name: "gate", gate: { votes: [{ by: { id: "bob" } }] } } }, areSessionsEnded: false };
const VOIDED = { run: { phase: { name: "planning" }, gates: [{ outcome: "voided" }] }, areSessionsEnded: true };

/** Upgrading, backing up, restoring and pruning a store of version 1.0.0, with the commands that people use. */
export function operatingContract({ released, empty }: Stores): void {
  let directory: Awaited<ReturnType<typeof temporaryDirectory>>;
  let file: string;
  let source: object;
  beforeEach(async () => {
    directory = await temporaryDirectory();
    file = join(directory.path, "it's a backup.db");
    source = await released();
  });
  afterEach(async () => await directory[Symbol.asyncDispose]());

  const command = async (store: object, ...args: string[]) => {
    const config = join(directory.path, "sealwatch.yaml");
    const clusters = [{ name: "prod", nodes: [{ name: "a", address: "https://vault.invalid" }] }];
    await writeFile(config, JSON.stringify({ store, clusters }));
    return await call(["store", ...args, "--config", config], env);
  };

  it("opens whole, with its records moved out of the messages", async () => {
    expect(await expectReleasedContent(source)).toMatchObject(AT_GATE);
  });

  it("shows its restore drills to doctor before it is migrated", async () => {
    const cluster = { name: "prod", backups: [Backup.parse({ name: "nfs", directory: "/nfs" })] };
    expect((await peekLastDrills(cluster, StoreConfig.parse(source), env)).get("nfs")).toMatchObject({ passed: true });
  });

  it.each(["before", "after"])(
    "is restored whole from a backup %s the upgrade, without its approvals",
    async (when) => {
      await using _server = when === "after" ? await open(source) : undefined;
      expect(await command(source, "backup", file)).toMatchObject({ code: 0, out: expect.stringContaining("2 runs") });
      const [target, backup] = [await empty(), await readFile(file)];

      const { code, out, err } = await command(target, "restore", file, "--json");

      expect({ code, err }).toEqual({ code: 0, err: "" });
      expect(JSON.parse(out)).toEqual({ file, openRuns: ["R1"] });
      expect(await expectReleasedContent(target)).toMatchObject(VOIDED);
      expect(await expectReleasedContent(source)).toMatchObject(AT_GATE);
      expect([backup.equals(await readFile(file)), (await stat(file)).mode & 0o777]).toEqual([true, 0o600]);
      expect(await readdir(directory.path)).toEqual(["it's a backup.db", "sealwatch.yaml"]);
      await using restored = await open(target);
      await restored.runs.append("R2", 0, [said("new")], summary());
      expect(await restored.runs.list({ limit: 1 })).toMatchObject([{ id: "R2" }]);
    },
  );

  it("has in its backup all that a running server has just written", async () => {
    await using server = await open(source);
    const events = Array.from({ length: 250 }, (_, index) => said(`${index} \u0000 \ud83d ü '`));
    await server.runs.append("R2", 0, [...events, finished()], finishedSummary());
    const target = await empty();
    await command(source, "backup", file);
    await command(target, "restore", file);
    await using restored = await open(target);
    expect(await restored.runs.read("R2")).toEqual(await server.runs.read("R2"));
  });

  it("voids the approvals once if the backup is simply used as the store", async () => {
    await command(source, "backup", file);
    const first = await expectReleasedContent({ path: file });
    expect(first).toMatchObject(VOIDED);
    expect(await expectReleasedContent({ path: file })).toEqual(first);
  });

  it("voids the approvals of a store that was restored by other means", async () => {
    expect((await command(source, "restore", "--in-place")).code).toBe(0);
    expect(await expectReleasedContent(source)).toMatchObject(VOIDED);
  });

  it("overwrites no file, backs up no missing store, and restores into none that is in use", async () => {
    expect((await command(await empty(), "backup", file)).err).toMatch(/no such store|holds no store/u);
    await command(source, "backup", file);
    expect(await command(source, "backup", file)).toMatchObject({ code: 1, err: expect.stringContaining("it exists") });
    await using _server = await open(source);
    expect(await command(source, "restore", file)).toMatchObject({ code: 1, err: expect.stringContaining("in use") });
    expect(await expectReleasedContent(source)).toMatchObject(AT_GATE);
  });

  it.each([0, 50, 30_000])("refuses a backup that is truncated after %i bytes, and changes nothing", async (bytes) => {
    await command(source, "backup", file);
    await writeFile(file, (await readFile(file)).subarray(0, bytes));
    const refused = await command(source, "restore", file);
    expect(refused).toMatchObject({ code: 1, err: expect.stringContaining(`cannot restore ${file}`) });
    expect(await expectReleasedContent(source)).toMatchObject(AT_GATE);
  });

  it("prunes only on request, and previews it", async () => {
    await using store = await open(source);
    for (const id of ["R2", "R3"]) await store.runs.append(id, 0, [finished()], finishedSummary());
    const left = async () => (await store.runs.list({ limit: 9 })).map(({ id }) => id);
    expect((await command(source, "prune")).code).toBe(2);
    expect((await command(source, "prune", "--older-than", "6m")).code).toBe(2);
    expect((await command(source, "prune", "--older-than", "30d", "--dry-run")).out).toMatch(/^R2 .*\nWould delete 1/u);
    expect(await left()).toEqual(["R3", "R2", "R1", "R0"]);
    expect((await command({ ...source, pruneAfter: "30d" }, "prune")).out).toContain("Deleted 1 run.");
    expect(await left()).toEqual(["R3", "R1", "R0"]);
  });
}
