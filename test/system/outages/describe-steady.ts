import { afterAll, beforeAll, expect, it, jest } from "@jest/globals";
import { describeOnBoth } from "../../support/real.ts";
import { readSteadily, startSteadyFixture, type SteadyFixture } from "./read-steadily.ts";
import type { SteadyFault } from "./steady-faults.ts";

/** Makes the faults one after another in one cluster, and expects the same answer at every reading of each. */
export function describeSteady(faults: readonly SteadyFault[]): void {
  jest.setTimeout(900_000);

  describeOnBoth(["vault", "openbao", "strace"], "a steady fault gets a steady answer (P20)", (product) => {
    let fixture: SteadyFixture;
    beforeAll(async () => void (fixture = await startSteadyFixture(product)));
    afterAll(async () => await fixture[Symbol.asyncDispose]());

    it.each(faults)("$title", async (fault) => {
      const { readings, withoutStore, expected, incidents } = await readSteadily(fixture, fault);

      expect(readings.filter(({ answer }) => !expected.test(answer))).toEqual([]);
      const found = [...readings, ...withoutStore].flatMap(({ problems }) => problems);
      expect(found.filter((name) => !fault.problems.includes(name))).toEqual([]);
      expect(readings.filter(({ condition }) => condition !== "Degraded" && condition !== "Down")).toEqual([]);
      expect(incidents).toContainEqual(expect.objectContaining({ state: "open" }));
    });
  });
}
