import { describe, expect, it } from "@jest/globals";
import type { Runbook } from "../../../src/runbook/schema.ts";
import type { RunStore, StartRequest } from "../../../src/runs/runner/ports.ts";
import { openSqliteStore } from "../../../src/runs/store/sqlite/open.ts";
import { describeWith } from "../../support/real.ts";
import { testServer } from "../store/postgres/test-database.ts";
import { temporaryFiles } from "../store/sqlite/temporary-file.ts";
import { alice, bob, healthySystem, runbookOf } from "./runner-fixture.ts";
import { createReplica, type RunParts } from "./two-replicas.ts";

type ClosableParts = RunParts & { readonly close: () => unknown };

const runbook: Runbook = runbookOf({ id: "work", manual: "Look at it." });
const press: StartRequest = {
  runbook: runbook.id,
  inputs: { cluster: "prod" },
  by: alice,
  origin: { surface: "slack", alertGroup: "sealed" },
  unlessOpen: true,
};

/** A store whose first append waits for `resume`, and whose locks have expired by then. */
function holdBack(store: RunParts) {
  const [reached, resumed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const append: RunStore["append"] = async (...given) => {
    reached.resolve();
    await resumed.promise;
    await store.runs.append(...given);
  };
  const acquire: RunParts["timedLock"]["acquire"] = async (name, { at }) =>
    await store.timedLock.acquire(name, { at, ttlMs: 0 });
  const slow = { ...store, runs: { ...store.runs, append }, timedLock: { ...store.timedLock, acquire } };
  return { slow, reached: reached.promise, resume: resumed.resolve };
}

function slowStartSuite(openPair: () => Promise<readonly [ClosableParts, ClosableParts]>): void {
  async function setUp() {
    const stack = new AsyncDisposableStack();
    const stores = await openPair();
    for (const store of stores)
      stack.defer(async () => {
        await store.close();
      });
    const { slow, reached, resume } = holdBack(stores[0]);
    const replicaOn = (store: RunParts, holder: string) =>
      stack.adopt(
        createReplica(store, holder, { runbook, outside: healthySystem() }),
        async ({ stop }) => await stop(),
      );
    return Object.assign(stack, {
      slow: replicaOn(slow, "slow:1:x"),
      quick: replicaOn(stores[1], "quick:1:x"),
      reached,
      resume,
      runIds: async () => (await stores[1].runs.list({ limit: 10 })).map(({ id }) => id),
    });
  }

  it("joins the run that another replica has started meanwhile", async () => {
    await using pair = await setUp();
    const first = pair.slow.start({ ...press, runId: "first" });
    await pair.reached;
    await pair.quick.start({ ...press, runId: "second", by: bob, origin: { surface: "web", alertGroup: "down" } });
    pair.resume();

    expect(await first).toMatchObject({ ok: false, alreadyOpen: { runId: "second" } });
    expect(await pair.runIds()).toEqual(["second"]);
  });

  it("is the run that further presses on its replica join", async () => {
    await using pair = await setUp();
    const first = pair.slow.start({ ...press, runId: "first" });
    await pair.reached;
    const others = [alice, bob].map(async (by) => await pair.slow.start({ ...press, by }));
    pair.resume();

    const joins = { ok: false, alreadyOpen: { runId: "first" } };
    expect(await Promise.all([first, ...others])).toMatchObject([{ ok: true }, joins, joins]);
    expect(await pair.runIds()).toEqual(["first"]);
  });

  it("adds one run when two people choose to start another", async () => {
    await using pair = await setUp();
    await pair.quick.start({ ...press, runId: "open" });
    const first = pair.slow.start({ ...press, runId: "first", besides: "open" });
    await pair.reached;
    await pair.quick.start({ ...press, runId: "second", besides: "open", by: bob });
    pair.resume();

    expect(await first).toMatchObject({ ok: false, alreadyOpen: { runId: "second" } });
    expect(await pair.runIds()).toEqual(["second", "open"]);
  });

  it("starts a script's run all the same, and names the other run", async () => {
    await using pair = await setUp();
    const first = pair.slow.start({ ...press, runId: "first", unlessOpen: false });
    await pair.reached;
    await pair.quick.start({ ...press, runId: "second" });
    pair.resume();

    expect(await first).toMatchObject({ ok: true, runId: "first", alreadyOpen: { runId: "second" } });
  });
}

describe("a start that outlasts its lock in SQLite", () => {
  const temporaryFile = temporaryFiles();
  slowStartSuite(async () => {
    const path = temporaryFile();
    return await Promise.resolve([openSqliteStore({ path }), openSqliteStore({ path })] as const);
  });
});

describeWith(["postgresql"], "a start that outlasts its lock in PostgreSQL", () => {
  const { server, open } = testServer();
  slowStartSuite(async () => {
    const database = await server().createDatabase();
    return [await open({ database }), await open({ database })];
  });
});
