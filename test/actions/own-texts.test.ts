import { describe, expect, it } from "@jest/globals";
import type { ActionContext } from "../../src/actions/action.ts";
import { actions, checks } from "../../src/actions/registry.ts";
import { redact } from "../../src/lib/secret.ts";
import { showValues } from "../../src/runs/engine/program.ts";
import { exampleOf } from "../support/contracts/action-examples.ts";
import { contextOf } from "../support/contracts/action.contract.ts";
import { createFakeCluster } from "./fake-cluster.ts";
import { createFakeKubernetes } from "./fake-kubernetes.ts";

const SUM = "0123456789abcdef".repeat(4);

/**
 * A cluster in which the action may be called, and a destination that holds every snapshot, with a checksum of the real
 * length.
 */
function context(action = ""): ActionContext {
  const targetLeads = action === "vault.step-down";
  const fake = createFakeCluster(targetLeads ? ["standby", "standby", "active"] : ["active", "standby", "standby"]);
  fake.node("vault-2").member = action !== "kubernetes.delete-volume";
  const made = contextOf(fake);
  const { workload } = createFakeKubernetes({ isPaused: true });
  const held = (name: string) => Promise.resolve({ name, bytes: 10, sha256: SUM, index: 7 });
  const snapshots = {
    describe: () => "the directory /backups",
    check: () => Promise.resolve(),
    save: (_cluster: string, name: string) => held(name),
    find: (_cluster: string, name: string) => held(name),
  };
  return { ...made, services: { ...made.services, snapshots, workload: () => workload } };
}

async function textOfCheck(name: string): Promise<string> {
  const check = checks.get(name);
  return check === undefined ? "" : showValues(await check.read(context(), exampleOf(check)));
}

async function textOfAction(name: string): Promise<string> {
  const action = actions.get(name);
  if (action === undefined) return "";
  const [fixture, input] = [context(name), exampleOf(action)];
  const facts = await action.preconditions(fixture, input);
  const output = await action.perform(fixture, input);
  const { evidence } = await action.probe(fixture, input, { at: 0 });
  return [...Object.values(action.explain(input)), ...facts.map(({ text }) => text), showValues(output), evidence].join(
    "\n",
  );
}

describe("the filter for secrets", () => {
  it.each([...checks.keys()])("leaves the outputs of %s as they are", async (name) => {
    const text = await textOfCheck(name);
    expect(redact(text)).toBe(text);
  });

  it.each([...actions.keys()])("leaves the gate, the outputs and the evidence of %s as they are", async (name) => {
    const text = await textOfAction(name);
    expect(redact(text)).toBe(text);
  });

  it("leaves the checksum of a snapshot, when it is taken and when it is probed", async () => {
    expect(redact(await textOfAction("vault.snapshot-save")).split(SUM)).toHaveLength(3);
    expect(redact(await textOfCheck("backup.snapshot"))).toContain(SUM);
  });
});
