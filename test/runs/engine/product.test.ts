import { describe, expect, it } from "@jest/globals";
import { replay } from "../../../src/runs/engine/evolve.ts";
import { bookOf, playBook } from "./nested-specification.ts";
import { T0 } from "./run-specification.ts";

/** The product of a run in which the check `name` gave `read`. */
function productAfter(name: string, read: string, atStart?: string): string | undefined {
  const [started] = playBook(bookOf([{ id: "look", say: "-" }]), {}, { product: atStart }).events();
  if (started?.type !== "RunStarted") throw new Error("the run did not start");
  const run = replay([
    { ...started, runbook: bookOf([{ id: "look", check: name }]) },
    { type: "StepSucceeded", at: T0, step: "look", result: { product: read }, text: "", by: undefined },
  ]);
  return run.status === "none" ? undefined : run.product;
}

describe("the product of a run", () => {
  it("is learnt from a later check of the nodes, if none responded at the start", () => {
    expect(productAfter("vault.cluster-nodes", "openbao")).toBe("openbao");
    expect(productAfter("vault.cluster-nodes", "openbao", "unknown")).toBe("openbao");
    expect(productAfter("vault.cluster-nodes", "unknown")).toBeUndefined();
  });

  it("stays known while no node responds", () => {
    expect(productAfter("vault.cluster-nodes", "unknown", "openbao")).toBe("openbao");
  });

  it("is not taken from a call of one's own that has an output of that name", () => {
    expect(productAfter("inventory", "vault")).toBeUndefined();
  });
});
