import { systemClock, systemIds, systemTimers } from "../../../src/app/system.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import type { Runbook } from "../../../src/runbook/schema.ts";
import { compileProgram } from "../../../src/runs/runner/compile-program.ts";
import { createRunService, type RunningService } from "../../../src/runs/runner/run-service.ts";
import type { Store } from "../../../src/runs/store/store.ts";
import { cluster, registriesOf, type ExternalSystem } from "./runner-fixture.ts";

/** The parts of a store that a run service needs; both kinds of stores have them. */
export type RunParts = Pick<Store, "runs" | "locks" | "holders" | "timedLock">;

/** Creates the run service of one replica on a real store with real time; it carries runs once `begin` was called. */
export function createReplica(
  store: RunParts,
  holder: string,
  { runbook, outside }: { readonly runbook: Runbook; readonly outside: ExternalSystem },
): RunningService {
  const registries = registriesOf(outside);
  return createRunService({
    ...registries,
    store: store.runs,
    locks: store.locks,
    timedLock: store.timedLock,
    services: {},
    holders: store.holders,
    holder,
    clusters: new Map([["prod", cluster]]),
    catalog: () => new Map([[runbook.id, { runbook, text: "text", digest: "digest", included: {} }]]),
    compile: (text, included) => compileProgram(text, included, registries, registries.actions),
    clock: systemClock,
    timers: systemTimers,
    ids: systemIds,
    logger: silentLogger,
  });
}
