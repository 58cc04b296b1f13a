import { afterEach, beforeEach, describe, expect, it } from "@jest/globals";
import { alertId } from "../../../src/alerting/records/read-alerts.ts";
import type { AlertGroup, MergeGroups, SentMessage } from "../../../src/runs/runner/ports.ts";
import type { Machine } from "../../../src/runs/store/holder.ts";
import type { Store } from "../../../src/runs/store/store.ts";
import { finishedSummary, finished, said, summary } from "./run-fixtures.ts";

/** Makes an alert group as Alertmanager reported it at a time. */
export function alertGroup(changes: Partial<AlertGroup> = {}): AlertGroup {
  const alert = {
    fingerprint: "f1",
    status: "firing" as const,
    labels: { alertname: "VaultNodeSealed", vault_node: "vault-2" },
    annotations: {},
    startsAt: 100,
    endsAt: undefined,
  };
  return { key: '{}:{alertname="X"}', status: "firing", receivedAt: 200, startsAt: 100, alerts: [alert], ...changes };
}

const machine: Machine = { host: "here", processExists: (pid) => pid === 7 };

/** The time at which holders are evaluated. */
const NOW = 100_000;

/** Records a holder's heartbeat at `agoMs` before `NOW`. */
export type Hear = (store: Store, holder: string, agoMs: number) => Promise<void>;

/** The `Hear` for stores that use the caller's clock. A store with its own clock must supply its own function. */
const hearByCallersClock: Hear = async ({ holders }, holder, agoMs) => await holders.beat(holder, NOW - agoMs);

/** What every store does besides runs; `open` gives an empty store on the given machine, which the suite closes. */
export function sideStoresContract(
  open: (machine: Machine) => Store | Promise<Store>,
  hear: Hear = hearByCallersClock,
): void {
  let store: Store;
  beforeEach(async () => {
    store = await open(machine);
  });
  afterEach(async () => await store.close());

  describe("alert groups", () => {
    alertsContract(() => store);
  });
  describe("sent messages", () => {
    messagesContract(() => store);
  });
  it("keeps the last text of each record, apart from the messages, and lists them by prefix", async () => {
    for (const [key, value] of Object.entries({ "silenced:a": "0", "silenced:b": "2", "silence:a": "3" }))
      await store.records.put(key, value);
    await store.records.put("silenced:a", "1");
    expect(Object.fromEntries(await store.records.list("silenced:"))).toEqual({ "silenced:a": "1", "silenced:b": "2" });
    expect([await store.records.get("silence:a"), await store.records.get("silence")]).toEqual(["3", undefined]);
    expect(await store.messages.list("")).toEqual([]);
  });
  describe("pruning", () => {
    pruningContract(() => store);
  });
  describe("holders", () => {
    holdersContract(() => store, hear);
  });
  describe("identities", () => {
    identitiesContract(() => store);
  });
  describe("diagnoses", () => {
    diagnosesContract(() => store);
  });
}

function alertsContract(store: () => Store): void {
  it("gives a group back as it was put, and undefined for an unknown key", async () => {
    await store().alerts.put(alertGroup());
    expect(await store().alerts.get(alertGroup().key)).toStrictEqual(alertGroup());
    expect(await store().alerts.get("unknown")).toBeUndefined();
  });

  it("keeps a group's earlier incidents, and what is in doubt about it", async () => {
    const group = { ...alertGroup(), incidentAt: 150, notShown: 2, lateFiringAt: 160, earlier: [alertGroup()] };
    await store().alerts.put(group);
    expect(await store().alerts.get(group.key)).toStrictEqual(group);
  });

  it.each([
    { name: "replaces a state by one received later", receivedAt: 201, status: "resolved" as const },
    { name: "replaces a state by one received in the same millisecond", receivedAt: 200, status: "resolved" as const },
    { name: "keeps a state when an older one comes late", receivedAt: 199, status: "firing" as const },
  ])("$name", async ({ receivedAt, status }) => {
    await store().alerts.put(alertGroup());
    await store().alerts.put(alertGroup({ status: "resolved", receivedAt }));
    expect((await store().alerts.get(alertGroup().key))?.status).toBe(status);
    expect(await store().alerts.list()).toHaveLength(1);
  });

  it("merges writes that come at once one after the other, so that none is lost", async () => {
    const count: MergeGroups = (known, incoming) => ({ ...incoming, notShown: (known?.notShown ?? 0) + 1 });
    await Promise.all(Array.from({ length: 10 }, async () => await store().alerts.put(alertGroup(), count)));
    expect((await store().alerts.get(alertGroup().key))?.notShown).toBe(10);
  });

  it("stores what a merge says, also if it was received earlier by another replica's clock", async () => {
    await store().alerts.put(alertGroup());
    await store().alerts.put(alertGroup({ status: "resolved", receivedAt: 199 }), (_known, incoming) => incoming);
    expect(await store().alerts.firing()).toEqual([]);
  });

  it("lists the group received last first", async () => {
    for (const [key, receivedAt] of [
      ["a", 1],
      ["b", 3],
      ["c", 2],
    ] as const)
      await store().alerts.put(alertGroup({ key, receivedAt }));
    expect((await store().alerts.list()).map(({ key }) => key)).toEqual(["b", "c", "a"]);
  });

  it("finds a group by the short id that buttons in Slack carry", async () => {
    for (const key of ["a", "b", alertGroup().key]) await store().alerts.put(alertGroup({ key }));
    expect(await store().alerts.find(await alertId(alertGroup().key))).toStrictEqual(alertGroup());
    expect(await store().alerts.find("0123456789ab")).toBeUndefined();
  });

  it("lists only the groups that fire, by their latest state, when asked for those", async () => {
    for (const [key, receivedAt] of [
      ["a", 1],
      ["b", 3],
      ["c", 2],
      ["d", 4],
    ] as const)
      await store().alerts.put(alertGroup({ key, receivedAt }));
    await store().alerts.put(alertGroup({ key: "b", receivedAt: 5, status: "resolved" }));
    await store().alerts.put(alertGroup({ key: "c", receivedAt: 6, status: "resolved" }));
    await store().alerts.put(alertGroup({ key: "c", receivedAt: 7 }));
    expect((await store().alerts.firing()).map(({ key }) => key)).toEqual(["c", "d", "a"]);
  });

  it("takes labels with the names of an object's own machinery", async () => {
    const [alert] = alertGroup().alerts;
    if (alert === undefined) throw new Error("the fixture has an alert");
    const labels = JSON.parse('{"constructor":"a","toString":"b"}') as Record<string, string>;
    const group = alertGroup({ alerts: [{ ...alert, labels }] });
    await store().alerts.put(group);
    expect((await store().alerts.get(group.key))?.alerts[0]?.labels).toEqual(labels);
  });
}

function messagesContract(store: () => Store): void {
  const message = (key: string): SentMessage => ({ key, channel: "C1", ts: "1.000100", digest: "d1" });

  it("gives a message back, and its newer form once it was put again", async () => {
    await store().messages.put(message("run:R1/card"));
    await store().messages.put({ ...message("run:R1/card"), digest: "d2" });
    expect(await store().messages.get("run:R1/card")).toEqual({ ...message("run:R1/card"), digest: "d2" });
    expect(await store().messages.get("run:R2/card")).toBeUndefined();
  });

  it("remembers that nobody knows yet whether a message was posted, until it is put with its ts", async () => {
    const intended = { ...message("run:R1/card"), ts: undefined };
    await store().messages.put(intended);
    expect(await store().messages.get("run:R1/card")).toStrictEqual(intended);
    expect(await store().messages.list("run:")).toStrictEqual([intended]);
    await store().messages.put(message("run:R1/card"));
    expect(await store().messages.get("run:R1/card")).toStrictEqual(message("run:R1/card"));
  });

  it("lists by prefix, in the order of keys, without reading any character as a pattern", async () => {
    for (const key of ["run:R1/step", "run:R1/card", "run:R11/card", "run_R1/card", "alert:%"])
      await store().messages.put(message(key));
    const keys = async (prefix: string) => (await store().messages.list(prefix)).map(({ key }) => key);
    expect(await keys("run:R1/")).toEqual(["run:R1/card", "run:R1/step"]);
    expect(await keys("run_")).toEqual(["run_R1/card"]);
    expect(await keys("alert:%")).toEqual(["alert:%"]);
    expect(await keys("")).toHaveLength(5);
  });
}

function holdersContract(store: () => Store, hear: Hear): void {
  it.each([
    { name: "was never heard of", ago: undefined, holder: "there:7:abc", alive: false },
    { name: "was heard of just now", ago: 0, holder: "there:9:abc", alive: true },
    { name: "was heard of 29 s ago", ago: 29_000, holder: "there:9:abc", alive: true },
    { name: "was heard of more than 30 s ago", ago: 30_001, holder: "there:9:abc", alive: false },
    { name: "has a process on this host", ago: 1, holder: "here:7:abc", alive: true },
    { name: "has no process on this host any more", ago: 1, holder: "here:9:abc", alive: false },
    { name: "has a process on this host, but is silent", ago: 40_000, holder: "here:7:abc", alive: false },
    { name: "has a name of another form", ago: 1, holder: "someone", alive: true },
    { name: "has a host name with colons", ago: 1, holder: "fe80::1:9:abc", alive: true },
  ])("says $alive of a holder that $name", async ({ ago, holder, alive }) => {
    if (ago !== undefined) await hear(store(), holder, ago);
    expect(await store().holders.isAlive(holder, NOW)).toBe(alive);
  });

  it("goes by the last beat, and forgets a holder that left", async () => {
    const { holders } = store();
    await hear(store(), "there:9:abc", 60_000);
    await holders.beat("there:9:abc", NOW);
    expect(await holders.isAlive("there:9:abc", NOW)).toBe(true);
    await holders.leave("there:9:abc");
    expect(await holders.isAlive("there:9:abc", NOW)).toBe(false);
  });
}

function identitiesContract(store: () => Store): void {
  it("remembers what a cluster called itself last, and nothing of one never seen", () => {
    const { identities } = store();
    expect(identities.load("prod")).toBeUndefined();
    identities.save("prod", { clusterId: "id-1", clusterName: "vault-cluster-1" });
    identities.save("prod", { clusterId: "id-2", clusterName: "vault-cluster-2" });
    expect(identities.load("prod")).toEqual({ clusterId: "id-2", clusterName: "vault-cluster-2" });
    expect(identities.load("staging")).toBeUndefined();
  });
}

function diagnosesContract(store: () => Store): void {
  it("gives back what was last seen of each cluster", async () => {
    const { diagnoses } = store();
    expect(await diagnoses.list()).toEqual([]);
    await diagnoses.save("prod", "{}");
    await diagnoses.save("staging", "{}");
    await diagnoses.save("prod", '{"at":2}');
    expect((await diagnoses.list()).toSorted((left, right) => (left.cluster < right.cluster ? -1 : 1))).toEqual([
      { cluster: "prod", memory: '{"at":2}' },
      { cluster: "staging", memory: "{}" },
    ]);
  });
}

function pruningContract(store: () => Store): void {
  const dueBefore = async (time: number) => (await store().pruning.due(time, 10)).map(({ id }) => id);

  it("removes one record, and no other", async () => {
    const { records, pruning } = store();
    for (const key of ["note:1", "note:10"]) await records.put(key, "text");
    for (const key of ["note:1", "note:unknown"]) await pruning.removeRecord(key);

    expect([...(await records.list("note:")).keys()]).toEqual(["note:10"]);
  });

  it("offers the runs that ended before the time, but not the newest of its runbook, cluster and result", async () => {
    const runs = {
      old: finishedSummary(),
      elsewhere: finishedSummary({ cluster: "staging" }),
      other: finishedSummary({ runbook: "upgrade" }),
      failed: finishedSummary({ state: "failed" }),
      young: finishedSummary({ finishedAt: 50 }),
      newest: finishedSummary({ finishedAt: 60 }),
      drill: finishedSummary({ drill: true }),
    };
    for (const id of ["open", "open too"]) await store().runs.append(id, 0, [said("one")], summary());
    for (const [id, incoming] of Object.entries(runs)) await store().runs.append(id, 0, [finished()], incoming);
    expect([await dueBefore(50), await dueBefore(100)]).toEqual([["old"], ["old", "young"]]);
  });

  it("removes all of a finished run, and nothing of an open one or of another", async () => {
    const { runs, messages, outbox, pruning } = store();
    await runs.append("R1", 0, [said("one"), finished()], finishedSummary());
    await runs.append("R10", 0, [finished()], finishedSummary());
    await runs.append("R2", 0, [said("one")], summary());
    for (const id of ["R1", "R10", "R2"])
      await messages.put({ key: `run:${id}/card`, channel: "C", ts: "1", digest: "" });

    for (const id of ["R1", "R2", "unknown"]) await pruning.remove(id);

    expect(await runs.read("R1")).toEqual([]);
    expect((await runs.list({ limit: 10 })).map(({ id }) => id)).toEqual(["R2", "R10"]);
    expect([await runs.verify("R2"), await runs.verify("R10")]).toEqual([undefined, undefined]);
    expect((await messages.list("")).map(({ key }) => key)).toEqual(["run:R10/card", "run:R2/card"]);
    expect((await outbox.due(100, 10)).map(({ subject }) => subject)).toEqual(["run:R2", "run:R10"]);
  });
}
