import { expect, it } from "@jest/globals";
import { RUNBOOKS } from "../../../support/results/subjects.ts";
import { partOf } from "../simulated/part-of.ts";
import { searchFaultScenarios, testsOf } from "./search.ts";

const PATIENCE_MS = 3_600_000;

export function describeFaultSoak(part: Parameters<typeof partOf>[1]): void {
  it.each(partOf(RUNBOOKS, part))(
    "%s ends truthfully and orders no harm, whichever node is lost at whichever wait",
    async (id) => {
      const { plays, faults } = await searchFaultScenarios(await testsOf(id), 1);

      expect(faults).toEqual([]);
      expect(plays).toBeGreaterThan(0);
    },
    PATIENCE_MS,
  );
}
