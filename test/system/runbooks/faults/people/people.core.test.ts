import { describe, expect, it, jest } from "@jest/globals";
import type { CatalogEntry } from "../../../../../src/runbook/catalog/load.ts";
import { NO_APPROVERS } from "../../../../../src/slack/render/run-context.ts";
import { createDice } from "../../../../support/dice.ts";
import type { Product } from "./play.ts";
import { SCENARIOS, type BaseScenario } from "./scenarios.ts";
import { collect, FAULTS, searchPeople, type SearchOptions } from "./search.ts";
import { loadShipped } from "./simulation.ts";

jest.setTimeout(120_000);

const SEED = Number(process.env["SEALWATCH_SEED"] ?? 1);
const shipped = await loadShipped();

async function search(name: string, product: Product, options: SearchOptions) {
  const scenario = SCENARIOS.find((each) => each.name === name) as BaseScenario;
  return await collect(searchPeople(scenario, product, options));
}

it.each(SCENARIOS.map(({ name }, index) => [name, index] as const))(
  "every screen stays true in %s, in a sample of what people may do",
  async (name, index) => {
    const dice = createDice(SEED * 1000 + index);
    // After some faults the runbook refuses to begin, and asks nothing.
    const played = await search(name, shipped, {
      faults: [dice.pick(FAULTS)],
      choose: (plays) => (plays.length === 0 ? [] : [dice.pick(plays)]),
    });

    expect(played.faults).toEqual([]);
    expect(played.plays).toBeGreaterThan(0);
  },
);

describe("with a fix undone, the search finds", () => {
  const kindsIn = async (...given: Parameters<typeof search>) =>
    (await search(...given)).faults.map((fault) => fault.split(" (")[0]);

  it("the start of the old version after an aborted upgrade", async () => {
    const options: SearchOptions = {
      faults: [undefined],
      choose: (plays) =>
        plays.filter(({ deviation, prompt }) => deviation === "abort" && prompt.endsWith("swap_leader")),
    };
    // The diagnosis forgets which version has been active.
    const prepare: Product["prepare"] = ({ memory }) => {
      const { save } = memory;
      Object.assign(memory, {
        save: (name, saved) => save(name, { ...saved, last: { ...saved.last, nodeHistory: undefined } }),
      });
    };

    expect(await kindsIn("an upgrade", shipped, options)).toEqual([]);
    expect(await kindsIn("an upgrade", { ...shipped, prepare }, options)).toContain(
      "harm: status starts an older version than the data needs",
    );
  });

  it("the seal that stalls beside a stopped node, and waits for an approver who was not told", async () => {
    const options: SearchOptions = { faults: [{ stop: ["vault-1"] }], choose: () => [] };
    // The call must close every node, and only the person in charge is asked.
    const strict = await loadShipped(
      (entry) =>
        JSON.parse(JSON.stringify(entry, (key, value) => (key === "allow_partial" ? false : value))) as CatalogEntry,
    );
    const rendering = { deputiesOf: async () => NO_APPROVERS };

    expect(await kindsIn("a seal with key shares", shipped, options)).toEqual([]);
    expect(await kindsIn("a seal with key shares", { ...strict, rendering }, options)).toEqual(
      expect.arrayContaining([
        "stall: emergency-seal at seal_all asks whether its call happened",
        "untold: emergency-seal at seal_all waits for someone who was not told",
      ]),
    );
  });
});
