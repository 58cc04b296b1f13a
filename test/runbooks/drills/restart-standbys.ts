import { expect } from "@jest/globals";
import { carryOut, doneBy, inTurn, mended, type CarriedOut, type StepHandler } from "./carry-out.ts";
import type { DrillFixture } from "./drill-fixture.ts";
import { standbysOf } from "./seen.ts";

/** Carries out `restart-standbys` on three nodes. A restart that is withdrawn is waited for. */
export async function restartStandbys(fixture: DrillFixture): Promise<CarriedOut> {
  const standbys = await standbysOf(fixture.cluster);
  const restarts = standbys.map((node): StepHandler => async (moment) => {
    expect(moment.loaded.run).toMatchObject({ phase: { text: expect.stringContaining(node.name) } });
    await node.kill("SIGTERM");
    await node.start();
    await doneBy("alice")(moment);
  });
  return await carryOut(
    fixture,
    { command: "runbook restart-standbys prod" },
    {
      "each.restart": inTurn(...restarts),
      "each.restart withdrawn": async () => undefined,
      "each.key_shares": inTurn(...standbys.map((node) => mended(async () => await node.unseal()))),
    },
  );
}
