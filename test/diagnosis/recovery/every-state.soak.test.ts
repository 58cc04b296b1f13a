import { describe, expect, it } from "@jest/globals";
import { explore } from "./explore.ts";

describe.each(["shamir", "auto"] as const)("the next step with a %s seal (P17)", (seal) => {
  it.each([
    { voters: 5, faults: 2 },
    { voters: 3, nonVoters: 1, faults: 1 },
  ] as const)("leads on from every state of %j", (search) => {
    expect(explore({ seal, ...search }).kinds).toContain("done");
  });
});
