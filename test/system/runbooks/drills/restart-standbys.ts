import { answeredBy, runDrill, type DrillResult } from "./run-drill.ts";
import type { DrillFixture } from "./drill-fixture.ts";
import { currentNode, unsealed } from "./upgrade-steps.ts";

/** Carries out `restart-standbys`. A restart that is withdrawn is waited for. */
export async function restartStandbys(fixture: DrillFixture): Promise<DrillResult> {
  return await runDrill(
    fixture,
    { command: "runbook restart-standbys prod" },
    {
      "each.works": answeredBy("alice", "yes"),
      "each.restart_node": async (moment) => await currentNode(moment).kill("SIGTERM").then(currentNode(moment).start),
      "each.restart_node withdrawn": async () => undefined,
      "each.stop_node": async (moment) => await currentNode(moment).kill("SIGTERM"),
      "each.start_node": async (moment) => await currentNode(moment).start(),
      "each.unseal": unsealed,
    },
  );
}
