import { expect, it } from "@jest/globals";
import { actions } from "../../../src/actions/registry.ts";
import { allSteps } from "../../../src/runbook/steps.ts";
import { readShipped } from "../../support/shipped-runbook.ts";
import { commandsIn } from "./drills/printed-commands.ts";

const SCALE = "kubernetes.scale-to-zero";

it("gives the command that saves the pods' logs first at every gate at which an emergency seal scales to 0", () => {
  const gates = allSteps(readShipped("emergency-seal")).flatMap(({ step }) =>
    "do" in step && step.do === SCALE ? [step] : [],
  );
  const without = gates.filter(({ meanwhile }) => !/^kubectl logs .* >> /u.test(commandsIn(meanwhile)[0] ?? ""));

  expect(gates).not.toEqual([]);
  expect(without.map(({ id }) => id)).toEqual([]);
});

it("names the loss of the audit log as a cost of scaling to 0", () => {
  expect(actions.get(SCALE)?.explain({}).cost).toContain("audit log");
});
