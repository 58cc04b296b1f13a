import { rotateKeyring } from "../../actions/changes/rotate-keyring.ts";
import { diagnosisServices, type DiagnosisServices } from "../../app/diagnose.ts";
import { withSources } from "../../app/open-diagnosis.ts";
import { createDiagnosis } from "../../diagnosis/diagnosis.ts";
import type { RecordedRun } from "../../diagnosis/advice/recorded-run.ts";
import type { Sources } from "../../diagnosis/observation/reads.ts";
import type { Simulation } from "../../features/feature.ts";
import type { Timestamp } from "../../lib/clock.ts";
import type { Procedure } from "../../vocabulary/procedure.ts";
import { createRecordedRuns } from "../../runs/runner/recorded-runs.ts";
import type { ClusterSetting } from "../cluster-setting.ts";
import { simulatedAudit } from "./audit-log.ts";
import { simulatedLogs } from "./server-logs.ts";
import type { TestEnvironment } from "./test-environment.ts";

/** An earlier run of a test has only its runbook's id, so it cannot declare its procedure. */
const PROCEDURE_OF: ReadonlyMap<string, Procedure> = new Map([
  ["emergency-seal", "outage"],
  ["rebuild-from-snapshot", "reopening"],
  ["reopen-after-seal", "reopening"],
  ["rollback-upgrade", "rollback"],
  ["upgrade", "upgrade"],
]);

/** Knows the test's earlier runs and the run itself. A simulated cluster has no backups or collectors. */
export function simulatedDiagnosis(
  { name, cluster, store, time, memory }: TestEnvironment,
  { runs = [] }: ClusterSetting,
  testStart: Timestamp,
  simulations: readonly Simulation[],
): DiagnosisServices {
  const read = createRecordedRuns();
  const earlier = runs.map(({ runbook, age, outcome, called = [], interrupted, by, task }, index): RecordedRun => {
    const at = testStart - age;
    const procedure = PROCEDURE_OF.get(runbook);
    const charge = {
      procedure: procedure ?? "outage",
      explains: [],
      title: runbook,
      leader: by,
      since: at,
      activeAt: at,
    };
    return {
      id: `earlier-${index}`,
      startedBy: by,
      startedAt: at,
      outcome: outcome === "open" ? "" : outcome,
      procedures: procedure === undefined ? [] : [{ procedure, at }],
      charge: task === undefined ? undefined : { ...charge, task, status: "open" },
      calls: called.map((action) => ({ action, at, until: at })),
      cutRotationAt: interrupted === true && called.at(-1) === rotateKeyring.name ? at : undefined,
    };
  });
  const diagnosis = withSources(createDiagnosis(memory), () => ({
    backups: () => [],
    ...(Object.assign({}, ...simulations.map(({ sources }) => sources?.())) as Sources),
    logs: async () => await Promise.resolve(simulatedLogs(cluster.loggedErrors, time.clock.now())),
    runs: async (since) => [...(await read(store.runs, name, since)), ...earlier],
  }));
  const poll: typeof diagnosis.poll = async (reads) => {
    const evaluation = await diagnosis.poll(reads);
    const { caller } = cluster.state.system;
    return caller === undefined ? evaluation : { ...evaluation, audit: simulatedAudit(caller, name, time.clock) };
  };
  const openRuns = async (): Promise<readonly RecordedRun[]> => {
    const procedure = cluster.otherRun();
    const own = await read(store.runs, name, Infinity);
    return procedure === undefined ? own : [...own, laterRun(procedure, time.clock.now())];
  };
  return { ...diagnosisServices({ ...diagnosis, poll }, time.clock), openRuns };
}

function laterRun(procedure: Procedure, at: Timestamp): RecordedRun {
  const charge = { procedure, explains: [], title: procedure, leader: "bob", task: "", since: at, activeAt: at };
  const run = { id: "other-run", startedBy: "bob", startedAt: at, outcome: "", calls: [] };
  return { ...run, procedures: [{ procedure, at }], charge: { ...charge, status: "open" } };
}
