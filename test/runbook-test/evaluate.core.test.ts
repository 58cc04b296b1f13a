import { describe, expect, it } from "@jest/globals";
import type { Action } from "../../src/actions/action.ts";
import { actions } from "../../src/actions/registry.ts";
import { evaluateCrash, evaluateExecution } from "../../src/runbook-test/evaluate.ts";
import { executeTest, type TestExecution } from "../../src/runbook-test/execute.ts";
import type { PreparedTest } from "../../src/runbook-test/test-file.ts";
import type { RunEvent } from "../../src/runs/engine/events.ts";
import { leaderStepDown } from "../../src/vault/endpoints/health.ts";
import { handedOver } from "./hand-over.ts";

const responseLost = { kind: "call", number: 1, fate: "answered" } as const;

/**
 * Returns the test with a faulty action, whose probe reports "not done" until a call has been answered, even if it took
 * effect.
 */
async function withForgetfulProbe(): Promise<PreparedTest> {
  const real = actions.get("vault.step-down");
  if (real === undefined) throw new Error("there is no vault.step-down");
  let isAnswered = false;
  const forgetful: Action = {
    ...real,
    preconditions: async () => [],
    perform: async (context, input) => {
      const active = await context.cluster.activeNode({ signal: context.signal });
      await active.change(leaderStepDown, { signal: context.signal });
      isAnswered = true;
      return input;
    },
    probe: async (context, input, attempt) =>
      isAnswered ? await real.probe(context, input, attempt) : { verdict: "not-done", evidence: "it looks as before" },
  };
  return { ...(await handedOver()), actions: new Map([...actions, [real.name, forgetful]]) };
}

async function whole(): Promise<TestExecution> {
  return await executeTest(await handedOver());
}

describe("evaluateCrash", () => {
  it("finds nothing where the crash made no difference", async () => {
    expect(evaluateCrash(await executeTest(await handedOver(), responseLost), await whole())).toEqual([]);
  });

  it("finds a call that was made twice because its probe did not see what the first had done", async () => {
    const prepared = await withForgetfulProbe();
    const execution = await executeTest(prepared, responseLost);
    const differences = evaluateCrash(execution, await executeTest(prepared));
    expect(differences).toContainEqual({
      what: "repeated calls",
      lines: ["let_go vault.step-down sys/step-down: 2 times, and 1 without the crash"],
    });
  });

  const flaws: readonly { name: string; flaw: Partial<TestExecution>; what: string }[] = [
    { name: "a broken chain", flaw: { brokenAt: 3 }, what: "chain" },
    { name: "a lock that was kept", flaw: { holdsLock: true }, what: "lock" },
    { name: "a program that was not killed", flaw: { crashed: false }, what: "crash" },
    { name: "a problem of the play", flaw: { problems: ["nobody came"] }, what: "play" },
    { name: "another end", flaw: { run: undefined }, what: "outcome" },
    { name: "another path", flaw: { events: [] }, what: "path" },
    {
      name: "another cluster",
      flaw: { cluster: { leader: "vault-1", members: ["vault-1"], sealed: [] } },
      what: "cluster.members",
    },
  ];

  it.each(flaws)("finds $name", async ({ flaw, what }) => {
    const execution = await executeTest(await handedOver(), responseLost);
    expect(evaluateCrash({ ...execution, ...flaw }, await whole()).map((difference) => difference.what)).toContain(
      what,
    );
  });

  it("accepts a run that reports an unknown outcome", async () => {
    const execution = await executeTest(await handedOver(), responseLost);
    expect(evaluateCrash({ ...execution, leftToPeople: true, events: [] }, await whole())).toEqual([]);
  });
});

describe("evaluateExecution", () => {
  it("says what went wrong in the play, and not what followed from it", async () => {
    const { test } = await handedOver();
    const execution = await executeTest(await handedOver({ people: [] }));
    expect(evaluateExecution(execution, test.expect).map(({ what }) => what)).toEqual(["play"]);
  });

  const paths = [
    { name: "none of an include's steps", path: ["first"], missed: [] },
    { name: "all of them", path: ["first", "first.seal", "first.raft", "first.raft.peers"], missed: [] },
    { name: "all but those of an include inside it", path: ["first", "first.seal", "first.raft"], missed: [] },
    { name: "only some of them", path: ["first", "first.seal"], missed: ["+ first.raft"] },
    { name: "not even the include", path: [], missed: ["+ first"] },
  ];

  it.each(paths)("compares a path that names $name", async ({ path, missed }) => {
    const { test } = await handedOver();
    const execution = await whole();
    const included = ["first", "first.seal", "first.raft", "first.raft.peers"].flatMap((step): RunEvent[] => [
      { type: "StepStarted", at: 0, step, title: step },
      ...(step === "first" || step === "first.raft"
        ? [{ type: "IncludeBegun", at: 0, step, inputs: {} } as const]
        : []),
    ]);
    const differences = evaluateExecution(
      { ...execution, events: [...included, ...execution.events] },
      { ...test.expect, path: [...path, ...(test.expect.path ?? [])] },
    );
    expect(differences.flatMap(({ lines }) => lines).filter((line) => !line.startsWith(" "))).toEqual(missed);
  });
});

describe("a test without a path", () => {
  const begun = ["first", "first.seal", "zones", "zones[0].nodes", "zones[0].nodes[1].stop", "zones[1].nodes[0].stop"];
  const events = [
    { type: "IncludeBegun", at: 0, step: "first", inputs: {} } as const,
    ...begun.map((step) => ({ type: "StepStarted", at: 0, step, title: step }) as const),
  ];

  it.each([
    [{}, []],
    [{ reaches: ["zones", "first.seal", "zones.nodes.stop", "zones[1].nodes.stop"] }, []],
    [{ neverReaches: ["seal", "first.raft", "zones[0].nodes[0].stop", "zones[2].nodes.stop"] }, []],
    [{ reaches: ["first", "stop", "zones[1].nodes[1].stop"] }, ["reaches", "- stop", "- zones[1].nodes[1].stop"]],
    [{ neverReaches: ["first.seal"] }, ["neverReaches", "+ first.seal"]],
    [{ neverReaches: ["zones.nodes.stop"] }, ["neverReaches", "+ zones[0].nodes[1].stop", "+ zones[1].nodes[0].stop"]],
  ])("that expects %j differs by %j", async (expected, differences) => {
    const [{ test }, execution] = [await handedOver(), await whole()];

    const found = evaluateExecution(
      { ...execution, events: [...events, ...execution.events] },
      { ...test.expect, path: undefined, ...expected },
    );

    expect(found.flatMap(({ what, lines }) => [what, ...lines])).toEqual(differences);
  });
});

describe("a step that a dry run cannot decide on", () => {
  it.each([
    [["first", "maybe"], true],
    [["first"], true],
    [["maybe"], false],
    [["maybe", "first"], false],
  ])("fits the path %j: %s", async (path, fits) => {
    const { test } = await handedOver();
    const events: RunEvent[] = [
      { type: "StepStarted", at: 0, step: "first", title: "" },
      { type: "StepStarted", at: 0, step: "maybe", title: "" },
      { type: "StepPlanned", at: 0, step: "maybe", text: "", plan: undefined, mayBeSkipped: true },
    ];
    const differences = evaluateExecution({ ...(await whole()), events }, { ...test.expect, path });
    expect(differences.some(({ what }) => what === "path")).toBe(!fits);
  });
});
