import { expect, it } from "@jest/globals";
import { openCeremony } from "../../../src/diagnosis/problems/open-ceremony.ts";
import { found } from "../cluster-state.ts";

it("says what is made, and how many shares were given", () => {
  const ceremonies = [
    { name: "root-token", progress: 0, required: 2 },
    { name: "rekey", progress: 1, required: 2 },
  ] as const;

  expect(found(openCeremony, { facts: { ceremonies } })).toEqual([
    ["", "a root token: 0 of 2 shares, new key shares: 1 of 2 shares"],
  ]);
  expect(found(openCeremony, { facts: { ceremonies: [] } })).toEqual([]);
});
