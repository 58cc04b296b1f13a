import { describe, expect, it } from "@jest/globals";
import { explore } from "./explore.ts";

describe.each(["shamir", "auto"] as const)("the next step with a %s seal (P17)", (seal) => {
  it.each([
    { voters: 3, faults: 2 },
    { voters: 3, faults: 1, diagnosed: true },
    { voters: 3, faults: 1, hasLogs: true },
    { voters: 5, faults: 1 },
    { voters: 5, faults: 0, diagnosed: true },
    { voters: 3, faults: 2, storage: "consul" },
    { voters: 3, faults: 2, platform: "balancer" },
    { voters: 3, faults: 1, platform: "kubernetes" },
    { voters: 3, faults: 1, intent: { suspects: "quorum" } },
    { voters: 3, faults: 1, knowsLosses: true },
  ] as const)("leads on from every state of %j", (search) => {
    expect(explore({ seal, ...search }).kinds).toContain("done");
  });
});
