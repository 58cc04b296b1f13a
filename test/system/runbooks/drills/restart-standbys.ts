import { expect } from "@jest/globals";
import { answeredBy, runDrill, doneBy, inSequence, fixedBy, type DrillResult, type StepHandler } from "./run-drill.ts";
import type { DrillFixture } from "./drill-fixture.ts";
import { standbysOf } from "./inspect.ts";

/** Carries out `restart-standbys` on three nodes. A restart that is withdrawn is waited for. */
export async function restartStandbys(fixture: DrillFixture): Promise<DrillResult> {
  const standbys = await standbysOf(fixture.cluster);
  const restarts = standbys.map((node): StepHandler => async (moment) => {
    expect(moment.loaded.run).toMatchObject({ phase: { text: expect.stringContaining(node.name) } });
    await node.kill("SIGTERM");
    await node.start();
    await doneBy("alice")(moment);
  });
  return await runDrill(
    fixture,
    { command: "runbook restart-standbys prod" },
    {
      "each.works": answeredBy("alice", "yes"),
      "each.restart": inSequence(...restarts),
      "each.restart withdrawn": async () => undefined,
      "each.key_shares": inSequence(...standbys.map((node) => fixedBy(async () => await node.unseal()))),
    },
  );
}
