import { afterEach, beforeEach, expect, it } from "@jest/globals";
import { replay } from "../../../src/runs/engine/evolve.ts";
import { exportRun, exportText } from "../../../src/runs/export/export-file.ts";
import { verifyExport } from "../../../src/runs/export/verify-export.ts";
import { summarize } from "../../../src/runs/runner/timeline.ts";
import { chainHash } from "../../../src/runs/store/chain.ts";
import type { Store } from "../../../src/runs/store/store.ts";
import { finishedSummary, finished, said, summary } from "./run-fixtures.ts";

const T0 = 1_700_000_000_000;

/** What version 0.1.0 stored of its runs (schema-5.sql, schema-2.sql): how many events, and the head of their chain. */
const RUNS = {
  "run-1": { version: 18, state: "resolved", phase: "finished", head: "e9002cd4bf747d30" },
  "run-2": { version: 21, state: "resolved", phase: "finished", head: "1d7b38d1fd4f53ca" },
  "run-3": { version: 8, state: "planned", phase: "finished", head: "03351ff0198be7cc" },
  "run-4": { version: 10, state: "aborted", phase: "finished", head: "31b9c039b6e2cd5c" },
  "run-5": { version: 6, state: "waiting", phase: "gate", head: "20d0197ece58573f" },
  "run-6": { version: 10, state: "running", phase: "attempted", head: "83688f2bd7c062a2" },
} as const;

/** Opens a store that version 0.1.0 filled, and finds everything in it; `open` gives a new copy each time. */
export function releasedStoreContract(open: () => Store | Promise<Store>): void {
  let store: Store;
  beforeEach(async () => {
    store = await open();
  });
  afterEach(async () => await store.close());

  it("has every run as it was: its events, its chain with the same head, and its summary", async () => {
    const listed = await store.runs.list({ limit: 10 });
    expect(listed.map(({ id }) => id)).toEqual(Object.keys(RUNS).toReversed());
    for (const { id, version, summary: listedSummary } of listed) {
      const stored = await store.runs.read(id);
      const run = replay(stored.map(({ event }) => event));
      if (run.status === "none") throw new Error(`there is no run ${id}`);
      expect(await store.runs.verify(id)).toBeUndefined();
      const head = stored.at(-1)?.hash ?? "";
      expect({ version, state: listedSummary.state, phase: listedSummary.phase, head: head.slice(0, 16) }).toEqual(
        RUNS[id as keyof typeof RUNS],
      );
      expect(listedSummary).toStrictEqual(summarize(run));
      const file = exportRun({ run, head, stored, firstBreak: undefined, exportedAt: T0 });
      expect(verifyExport(exportText(file), chainHash)).toMatchObject({ ok: true, redacted: [] });
    }
  });

  it("has the alerts, the messages, the locks and the clusters' identities", async () => {
    const sealed = '{}:{alertname="VaultNodeSealed"}';
    expect((await store.alerts.list()).map(({ key }) => key)).toEqual(['{}:{alertname="VaultDown"}', sealed]);
    expect((await store.alerts.firing()).map(({ key }) => key)).toEqual([sealed]);
    expect((await store.alerts.find("71012647b968"))?.key).toBe(sealed);
    expect((await store.messages.list("run:run-1/")).map(({ key, ts }) => [key, ts])).toEqual([
      ["run:run-1/card", "1.000100"],
      ["run:run-1/gate", undefined],
    ]);
    expect(await store.locks.list()).toEqual([
      { cluster: "prod", runId: "run-5", since: T0 + 130_000 },
      { cluster: "staging", runId: "run-6", since: T0 + 130_000 },
    ]);
    expect(store.identities.load("prod")).toEqual({ clusterId: "c-1", clusterName: "vault-cluster-1" });
    expect((await store.outbox.due(Number.MAX_SAFE_INTEGER, 100)).map(({ subject }) => subject)).toContain("run:run-5");
  });

  it("knows nothing of what was seen of the clusters, and remembers it from now on", async () => {
    expect(await store.diagnoses.list()).toEqual([]);
    await store.diagnoses.save("prod", "{}");
    expect(await store.diagnoses.list()).toEqual([{ cluster: "prod", memory: "{}" }]);
  });

  it("goes on with an open run, and begins others", async () => {
    await store.runs.append("run-5", 6, [said("seen by the next version"), finished()], finishedSummary());
    await store.runs.append("run-7", 0, [said("new")], summary());
    expect(await store.runs.verify("run-5")).toBeUndefined();
    expect((await store.locks.list()).map(({ cluster }) => cluster)).toEqual(["staging"]);
    expect((await store.runs.list({ open: true, limit: 10 })).map(({ id }) => id)).toEqual(["run-7", "run-6"]);
  });
}
