import { describe, expect, it } from "@jest/globals";
import { FEATURES } from "../../src/features/index.ts";

const SECTIONS = ["cluster", "clients", "exporter", "testCluster", "testChange"] as const;

const repeated = (names: readonly string[]): readonly string[] =>
  names.filter((name, index) => names.indexOf(name) !== index);

// These entries are merged by name, so the later feature would replace the earlier one's.
describe("no two features declare the same", () => {
  it.each(SECTIONS)("key of %s", (section) => {
    const keys = FEATURES.flatMap((feature) => Object.keys(feature.keys?.[section] ?? {}));

    expect(repeated(keys)).toEqual([]);
  });

  it("fact", () => {
    expect(repeated(FEATURES.flatMap(({ facts = {} }) => Object.keys(facts)))).toEqual([]);
  });
});
