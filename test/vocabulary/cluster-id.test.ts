import { describe, expect, it } from "@jest/globals";
import { formerClusterId, isDisputed, ourClusterId } from "../../src/vocabulary/cluster-id.ts";

const remembered = () => ({ clusterId: "old" });
const pinned = () => ({ clusterId: "old", isPinned: true });
const nothing = () => undefined;
const unreadable = () => {
  throw new Error("the store is away");
};

describe("which cluster is ours", () => {
  it.each([
    { name: "the configured one, whatever the nodes say", known: pinned, claims: ["new", "new", "new"], ours: "old" },
    {
      name: "the remembered one, against half of the nodes",
      known: remembered,
      claims: ["new", "new", undefined, ""],
      ours: "old",
    },
    {
      name: "the one on which more than half of all nodes agree",
      known: remembered,
      claims: ["new", "new", undefined],
      ours: "new",
    },
    { name: "the remembered one, against one node that speaks alone", known: remembered, claims: ["new"], ours: "old" },
    {
      name: "without any known id that of the majority of those who speak",
      known: nothing,
      claims: ["a", "b", "a", undefined],
      ours: "a",
    },
    {
      name: "the majority's too when what is remembered cannot be read",
      known: unreadable,
      claims: ["a", "b", "a"],
      ours: "a",
    },
    { name: "unknown without a majority", known: nothing, claims: ["a", "b"], ours: undefined },
  ])("is $name", ({ known, claims, ours }) => {
    expect(ourClusterId(known, claims)).toBe(ours);
  });

  it("reports the former id only when the cluster has another one now", () => {
    expect(formerClusterId(remembered, ["new", "new", undefined])).toBe("old");
    expect(formerClusterId(remembered, ["new", "old", undefined])).toBeUndefined();
    expect(formerClusterId(pinned, ["new", "new", "new"])).toBeUndefined();
  });

  it("is disputed when nodes name several and nothing shows which is ours", () => {
    expect(isDisputed(["a", "b", undefined], undefined)).toBe(true);
    expect(isDisputed(["a", "b"], "a")).toBe(false);
    expect(isDisputed(["a", "a", ""], undefined)).toBe(false);
  });
});
