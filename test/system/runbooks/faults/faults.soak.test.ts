import { expect, it, jest } from "@jest/globals";
import { RUNBOOKS } from "../../../support/results/subjects.ts";
import { searchFaultScenarios, testsOf } from "./search.ts";

jest.setTimeout(1_800_000);

it.each(RUNBOOKS)("%s ends truthfully and orders no harm, whichever node is lost at whichever wait", async (id) => {
  const { plays, faults } = await searchFaultScenarios(await testsOf(id), 1);

  expect(faults).toEqual([]);
  expect(plays).toBeGreaterThan(0);
});
