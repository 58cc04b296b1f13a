/* The fixture is what the code of 1.2.0 stored of a real Vault's audit log, and of three invented lines of its own log. */
import { readFileSync } from "node:fs";
import { expect, it } from "@jest/globals";
import { cleaningGet, createStoreCleaner } from "../../src/app/clean-store.ts";
import { silentLogger } from "../../src/lib/logger.ts";
import { ClusterActivity } from "../../src/audit-log/activity/cluster-activity.ts";
import { readEventLog } from "../../src/incidents/history.ts";
import type { AlertGroup } from "../../src/runs/runner/ports.ts";
import { createMemoryStore } from "../../src/runs/store/sqlite/open.ts";
import { recordingLogger } from "./recording-logger.ts";

const RECORDS: Readonly<Record<string, string>> = JSON.parse(
  readFileSync(new URL("../fixtures/records-of-1.2.0.json", import.meta.url), "utf8"),
);
const SHARE = "Qm9xT2dVbw7/Hp19zKavvK0lx/JkRmCAE1IsW6TVUIcA";
const SECRETS = /Qm9x|Hp19|JkRm|hunter|ter.2x|ter2x|locked1/iu;
const NOW = Date.parse("2027-01-01T03:01:00Z");

async function openReleasedStore() {
  const store = createMemoryStore();
  const writeAsReleased = async () => {
    for (const [key, text] of Object.entries(RECORDS)) await store.records.put(key, text);
  };
  await writeAsReleased();
  const clock = { at: NOW, now: () => clock.at };
  const { logger, entries } = recordingLogger();
  const dump = async () => JSON.stringify(await Promise.all(Object.keys(RECORDS).map(store.records.get)));
  return { store, clock, entries, writeAsReleased, dump, clean: createStoreCleaner(store, clock, logger) };
}

it("rewrites the records, and keeps every write and event", async () => {
  const { store, clock, clean, dump, entries } = await openReleasedStore();
  const read = async () => {
    const activity = new ClusterActivity({ cluster: "prod", clock });
    await activity.sync({ get: store.records.get });
    const { changes, usage } = activity.current();
    return { changes, kinds: usage.events.map(({ kind }) => kind), ...(await readEventLog(store.records, "prod")) };
  };
  const before = await read();
  expect(await dump()).toMatch(SECRETS);

  await clean();

  const after = await read();
  const isOrdinary = (each: object) => !SECRETS.test(JSON.stringify(each));
  expect(await dump()).not.toMatch(SECRETS);
  expect(after.changes.map(({ at }) => at)).toEqual(before.changes.map(({ at }) => at));
  expect(after.changes).toEqual(expect.arrayContaining(before.changes.filter(isOrdinary)));
  expect(after.changes).toContainEqual(expect.objectContaining({ mount: "?redacted?/", path: "?redacted?/a" }));
  expect(new Set(after.kinds)).toEqual(new Set(before.kinds));
  expect(after.events).toHaveLength(before.events.length);
  expect(after.events).toEqual(expect.arrayContaining(before.events.filter(isOrdinary)));
  expect(await dump()).toMatch(/login\/ANN.*connection refused/u);
  expect(entries.map(([level]) => level)).toEqual(["warn"]);
});

it("changes nothing at the next start, unless 1.2.0 has run in between", async () => {
  const { store, clock, clean, dump, entries, writeAsReleased } = await openReleasedStore();
  const restart = async () => await createStoreCleaner(store, clock, silentLogger)();
  await clean();
  const cleaned = await dump();
  await restart();
  expect([await dump(), entries.length]).toEqual([cleaned, 1]);

  await writeAsReleased();
  await restart();

  expect(await dump()).toBe(cleaned);
});

it("reads no secret before that", async () => {
  const { store, dump } = await openReleasedStore();

  expect((await Promise.all(Object.keys(RECORDS).map(cleaningGet(store.records.get)))).join()).not.toMatch(SECRETS);
  expect(await dump()).toMatch(SECRETS);
});

it("cleans the labels of alerts and the keys of a diagnosis", async () => {
  const { store, clean } = await openReleasedStore();
  const groupOf = (key: string, labels: Record<string, string>): AlertGroup => {
    const annotations = { summary: `Failures at ${Object.values(labels).join()}.` };
    const alert = {
      status: "firing",
      labels: { vault_cluster: "prod", ...labels },
      annotations,
      startsAt: NOW,
      fingerprint: key,
    } as const;
    return { key, status: "firing", receivedAt: NOW, startsAt: NOW, alerts: [alert] };
  };
  const ordinary = [groupOf("a", { caller: "ann" }), groupOf("b", { caller: "192.0.2.1", mount: "secret/" })];
  for (const group of [...ordinary, groupOf("c", { caller: "hunter2x" }), groupOf("d", { mount: `${SHARE}/` })])
    await store.alerts.put(group);
  await store.records.put("announced:d", JSON.stringify({ known: [[`VaultMountFailing|prod||${SHARE}/|||`, null]] }));
  await store.diagnoses.save(
    "prod",
    JSON.stringify({ since: { [`mount-failing ${SHARE}/`]: 1, "sealed vault-0": 2 } }),
  );

  await clean();

  const [alerts, diagnoses] = [await store.alerts.list(), await store.diagnoses.list()];
  expect(JSON.stringify([alerts, diagnoses, await store.records.get("announced:d")])).not.toMatch(SECRETS);
  expect(alerts).toHaveLength(4);
  expect(alerts).toEqual(expect.arrayContaining(ordinary));
  expect(JSON.parse(diagnoses[0]?.memory ?? "").since).toEqual({ "mount-failing ?redacted?/": 1, "sealed vault-0": 2 });
});
