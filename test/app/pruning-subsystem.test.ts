import { expect, it } from "@jest/globals";
import { pruningSubsystem } from "../../src/app/pruning-subsystem.ts";
import { silentLogger } from "../../src/lib/logger.ts";
import { createMemoryStore } from "../../src/runs/store/sqlite/open.ts";
import { finishedSummary, finished } from "../runs/store/run-fixtures.ts";

it("prunes a backlog over several checks, and leaves the runs that are too young", async () => {
  const { runs, pruning, records } = createMemoryStore();
  for (let at = 0; at < 50; at++) await runs.append(`R${at}`, 0, [finished(at)], finishedSummary({ finishedAt: at }));
  const { check } = pruningSubsystem(
    { pruning, records },
    { afterMs: 100, clock: { now: () => 145 }, logger: silentLogger },
  );

  for (let round = 0; round < 5; round++) await check?.(new AbortController().signal);

  expect((await runs.list({ limit: 99 })).map(({ id }) => id)).toEqual(["R49", "R48", "R47", "R46", "R45"]);
});
