import { expect, it } from "@jest/globals";
import { twoLeaders } from "../../../src/diagnosis/problems/two-leaders.ts";
import { found } from "../cluster-state.ts";

it("names all that lead, the latest first", () => {
  const nodes = { "vault-1": { state: "active", leader: { activeTime: "2026-11-22T03:01:00Z" } } } as const;

  expect(found(twoLeaders, { nodes })).toEqual([["", "vault-1, vault-0"]]);
});
