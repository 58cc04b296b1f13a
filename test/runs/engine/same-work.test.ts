import { describe, expect, it } from "@jest/globals";
import { replay } from "../../../src/runs/engine/evolve.ts";
import type { OpenRun } from "../../../src/runs/engine/run.ts";
import { describeOpenRun, doesWork, type Work } from "../../../src/runs/engine/same-work.ts";
import { started, T0 } from "../../slack/timeline.ts";
import { readShipped } from "../../support/shipped-runbook.ts";

type Case = readonly [open: string, wanted: string, run?: Partial<OpenRun>, work?: Partial<Work>];

function isSame([open, runbook, run, work]: Case): boolean {
  const base = { ...(replay([started("R1")]) as OpenRun), runbook: readShipped(open).runbook, steps: [] };
  return doesWork({ ...base, ...run }, { runbook, cluster: "prod", inputs: {}, ...work });
}

const OTHER_NODE = { inputs: { node: "vault-1" } };
const SCHEDULED = { origin: { surface: "schedule" } } as const;
const IN_KMS = { steps: [{ id: "kms", status: "running" }] } as unknown as OpenRun;

describe("an open run", () => {
  it.each(
    Object.entries<Case>({
      "the recovery of another node": ["sealed-node", "sealed-node", {}, OTHER_NODE],
      "another way into the recovery": ["no-leader", "lost-peer"],
      "a recovery that its runbook makes too": ["high-latency", "recover-cluster"],
      "a recovery that it includes": [
        "upgrade",
        "lost-peer",
        { included: { "recover-cluster": readShipped("recover-cluster").runbook } },
      ],
      "the runbook that it is inside": ["sealed-node", "kms-unavailable", IN_KMS],
      "a seal for another reason": ["emergency-seal", "emergency-seal", {}, { inputs: { reason: "leak" } }],
      "a rebuild from another node": ["rebuild-from-snapshot", "rebuild-from-snapshot", {}, OTHER_NODE],
      "a drill beside it": ["no-leader", "no-leader", {}, { drill: true }],
      "its own runbook, if it is scheduled": ["rotate-keyring", "rotate-keyring", SCHEDULED],
    }),
  )("covers %s", (_name, each) => expect(isSame(each)).toBe(true));

  it.each(
    Object.entries<Case>({
      "an emergency seal": ["recover-cluster", "emergency-seal"],
      "another cluster": ["no-leader", "no-leader", {}, { cluster: "staging" }],
      "another node's disk": ["disk-full", "disk-full", {}, OTHER_NODE],
      "a runbook that it has not entered": ["sealed-node", "kms-unavailable"],
      "a recovery, if it only diagnoses": ["diagnose", "recover-cluster"],
      "a recovery, if it is scheduled": ["no-leader", "sealed-node", SCHEDULED],
      "a dry run": ["no-leader", "no-leader", {}, { dryRun: true }],
      "anything, if it is a dry run": ["no-leader", "no-leader", { dryRun: true }],
      "anything, if it is an assistant's": ["diagnose", "diagnose", { readOnly: "assistant" }],
      "an emergency, if it is a drill": ["emergency-seal", "emergency-seal", { drill: true }],
    }),
  )("does not cover %s", (_name, each) => expect(isSame(each)).toBe(false));

  it("names who is in charge since when, with the date on another day", () => {
    const bob = { id: "bob", name: "bob" };
    const run = replay([started("R1"), { type: "Assigned", at: T0 + 600_000, by: bob, to: bob }]) as OpenRun;
    expect(describeOpenRun(run, T0 + 700_000)).toMatch(/^bob .* since 03:14/u);
    expect(describeOpenRun(run, T0 + 86_400_000)).toContain("2026-11-22 03:14");
  });
});
