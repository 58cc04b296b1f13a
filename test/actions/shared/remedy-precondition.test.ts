import { describe, expect, it } from "@jest/globals";
import { remedyPrecondition } from "../../../src/actions/shared/preconditions.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { evaluateSketch } from "../../diagnosis/cluster-state.ts";
import { textWith } from "../../support/text-matchers.ts";
import { createFakeCluster } from "../fake-cluster.ts";

const WRITES = { leader: "vault-0", begun: 9, ended: 4, begunAtLastEnd: 4, waitingSince: 0 };

describe("a remedy", () => {
  const context = {
    ...contextOf(createFakeCluster(["active", "standby", "standby"])),
    services: { diagnose: async () => await Promise.resolve(evaluateSketch({ facts: { writes: WRITES } })) },
  };

  it("is refused while a problem at the node forbids it, with the sentence and the reason", async () => {
    expect(await remedyPrecondition(context, "step-down", "vault-0")).toMatchObject({
      ok: false,
      value: ["leader-writes-nothing"],
      text: textWith("Writes hang", "vault-0", "prod", "harm", "vault-0 would hang"),
    });
  });

  it("is not refused for what is wrong at another node", async () => {
    expect(await remedyPrecondition(context, "step-down", "vault-1")).toMatchObject({ ok: true, value: [] });
  });
});
