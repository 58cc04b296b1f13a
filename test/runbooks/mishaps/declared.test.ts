import { describe, expect, it } from "@jest/globals";
import type { ManualRemedy } from "../../../src/lib/manual-remedy.ts";
import { allSteps } from "../../../src/runbook/steps.ts";
import { RUNBOOKS } from "../../results/subjects.ts";
import { readShipped } from "../../support/shipped-runbook.ts";
import { ordersIn } from "./orders.ts";

/** The remedies whose guard covers a command. */
const COVERED_BY: Readonly<Record<ManualRemedy, readonly (ManualRemedy | undefined)[]>> = {
  "peers.json": ["peers.json"],
  wipe: ["wipe"],
  restart: ["restart", "stop", "wipe", "peers.json"],
  stop: ["restart", "stop", "wipe", "peers.json"],
  unseal: ["unseal", "restart", "wipe", "peers.json"],
};

describe.each(RUNBOOKS)("the runbook %s", (id) => {
  it("declares its goal, and the remedy of every command that stops, wipes, unseals or recovers a node", () => {
    const { runbook } = readShipped(id);
    const unguarded = allSteps({ runbook, included: {} }).flatMap(({ path, step }) => {
      if (!("manual" in step)) return [];
      const orders = ordersIn(JSON.stringify(step.manual), JSON.stringify(step.commands));
      return orders
        .filter((order) => !COVERED_BY[order].includes(step.remedy?.kind))
        .map((order) => `${path}: ${order}`);
    });

    expect(unguarded).toEqual([]);
    // first-look only reads, and so has nothing to reach.
    expect(runbook.goal !== undefined).toBe(id !== "first-look");
  });
});
