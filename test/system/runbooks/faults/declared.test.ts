import { describe, expect, it } from "@jest/globals";
import type { ManualRemedy } from "../../../../src/vocabulary/manual-remedy.ts";
import { allSteps } from "../../../../src/runbook/steps.ts";
import { RUNBOOKS } from "../../../support/results/subjects.ts";
import { readShipped } from "../../../support/shipped-runbook.ts";
import { ordersIn } from "./orders.ts";

/** The remedies whose guard covers a command. */
const COVERED_BY: Readonly<Record<ManualRemedy, readonly (ManualRemedy | undefined)[]>> = {
  "peers.json": ["peers.json"],
  wipe: ["wipe"],
  discard: ["discard"],
  restart: ["restart", "stop", "wipe", "peers.json"],
  stop: ["restart", "stop", "wipe", "peers.json"],
  unseal: ["unseal", "restart", "wipe", "peers.json"],
};

/** A sentence that tells people to restart or stop a server. */
const ORDER =
  /(?:^|[.:,] |\b(?:[Tt]hen|and|or) )(?:[Rr]estart|[Ss]top|[Kk]ill|[Rr]eboot) (?:it\b|only\b|one\b|each\b|every\b|`|the (?:server|node|standby|leader))/u;

/** Sentences without a `remedy`, and what makes them safe. */
const SAFE = [
  // Its condition is the result of cluster.remedy.
  "Stop it now.",
  // Stopping a node that is already sealed does not reduce the quorum.
  "which is sealed anyway",
  // An empty or removed node has no vote to lose.
  "which runs without its data",
  // Such a node has left the old cluster, and the question is withdrawn once a survivor is active.
  "only a survivor that has started with peers.json",
];

function textsIn(value: unknown): readonly string[] {
  if (typeof value === "string") return [value];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(textsIn) : [];
}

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
    // first-look only reads, so it needs no goal.
    expect(runbook.goal !== undefined).toBe(id !== "first-look");
  });

  it("orders no restart or stop in a text that the diagnosis does not guard", () => {
    const { runbook } = readShipped(id);
    const unguarded = allSteps({ runbook, included: {} })
      .filter(({ step }) => !("manual" in step && COVERED_BY.restart.includes(step.remedy?.kind)))
      .flatMap(({ step }) => textsIn({ ...step, title: "", phase: "", labels: "", steps: [] }))
      .map((text) => text.replaceAll(/Do not [^.:]*/gu, ""));

    expect(unguarded.filter((text) => ORDER.test(text) && SAFE.every((safe) => !text.includes(safe)))).toEqual([]);
  });
});
