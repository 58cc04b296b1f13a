import { describe, expect, it } from "@jest/globals";
import { objectToInstruction } from "../../../src/diagnosis/guards/instructions.ts";
import { evaluateSketch, member } from "../cluster-state.ts";

const wipe = (node: string) => ({ kind: "wipe", nodes: [node], outage: false, begun: false }) as const;

describe("wiping a node that discovery does not list, without failure tolerance", () => {
  const withMembers = (second: object = {}) =>
    evaluateSketch({ facts: { members: [member("vault-0"), { ...member("vault-1"), ...second }] } });

  it("is allowed if every member is another node", () => {
    expect(objectToInstruction(withMembers(), wipe("removed"))).toBeUndefined();
  });

  it.each([
    ["a member has that id", { id: "removed" }],
    ["a member matches no node", { id: "other", node: undefined }],
  ])("is refused if %s", (_case, second) => {
    expect(objectToInstruction(withMembers(second), wipe("removed"))).toContain("no quorum");
  });
});
