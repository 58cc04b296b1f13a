import { describe, expect, it } from "@jest/globals";
import { explore } from "./explore.ts";

describe.each(["shamir", "auto"] as const)("the next step with a %s seal (P17)", (seal) => {
  it.each([
    { voters: 1, faults: 2, diagnosed: true },
    { voters: 3, faults: 0, diagnosed: true },
    { voters: 3, faults: 1 },
    { voters: 3, faults: 0, hasLogs: true },
    { voters: 1, faults: 2, hasLogs: true },
    { voters: 3, faults: 0, storage: "consul", hasLogs: true },
    { voters: 5, faults: 0 },
    { voters: 3, faults: 0, knowsLosses: true },
    { voters: 5, faults: 0, knowsLosses: true },
    { voters: 3, nonVoters: 1, faults: 0 },
    { voters: 3, faults: 0, storage: "consul", diagnosed: true },
    { voters: 3, faults: 0, platform: "balancer" },
    { voters: 3, faults: 0, platform: "kubernetes" },
    { voters: 3, faults: 0, intent: { suspects: "quorum" } },
    { voters: 3, faults: 0, intent: { suspects: "node", node: "vault-1" } },
  ] as const)("leads on from every state of %j", (search) => {
    expect(explore({ seal, ...search }).kinds).toContain("done");
  });

  it("catches the advice to start the nodes that a recovery left out with their data", () => {
    const plant = (step) =>
      step.kind === "ask-rejoin" ? ["start", "unseal"].map((kind) => ({ ...step, kind })) : [step];

    expect(() =>
      explore({
        seal,
        voters: 3,
        faults: 0,
        plant,
        from: (model) => model.nodes.filter(({ disk }) => disk === "dead").length === 2,
      }),
    ).toThrow(/^(?:second leader|lost write)/u);
  });

  it("catches a recovery whose loss nobody has confirmed", () => {
    const plant = (step) =>
      step.kind === "stop-survivors" ? ["stop", "copy-data"].map((kind) => ({ ...step, kind })) : [step];

    expect(() => explore({ seal, voters: 3, faults: 0, plant })).toThrow(/^lost write/u);
  });

  it("catches a step that never has an effect", () => {
    const plant = (step) => (step.kind === "rejoin" ? [] : [step]);

    expect(() => explore({ seal, voters: 3, faults: 0, plant })).toThrow(/^loop/u);
  });
});
