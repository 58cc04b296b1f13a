import { expect, it } from "@jest/globals";
import { SCENARIOS } from "./scenarios.ts";
import { collect, FAULTS, searchPeople } from "./search.ts";
import { loadShipped } from "./simulation.ts";

const PATIENCE_MS = 3_600_000;
const shipped = await loadShipped();

it.each(SCENARIOS)(
  "every screen stays true in $name, whatever people do at whichever prompt",
  async (scenario) => {
    const { plays, faults } = await collect(searchPeople(scenario, shipped));

    expect(faults).toEqual([]);
    expect(plays).toBeGreaterThan(FAULTS.length);
  },
  PATIENCE_MS,
);
