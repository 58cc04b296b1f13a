import { describe, expect, it } from "@jest/globals";
import { executeTest } from "../../src/runbook-test/execute.ts";
import type { Interaction } from "../../src/runbook-test/test-file.ts";
import { handedOver } from "./hand-over.ts";

const answer: Interaction = { at: "why", by: "starter", answer: "upgrade" };
const approve: Interaction = { at: "let_go", by: "approver", approve: true };

describe("executeTest", () => {
  it("comes to the same end each time, at the same moments", async () => {
    const [first, second] = [await executeTest(await handedOver()), await executeTest(await handedOver())];
    expect(first.problems).toEqual([]);
    expect(first.run).toMatchObject({ status: "finished", result: "resolved" });
    expect(second.events).toEqual(first.events);
  });

  const problems: readonly { name: string; people: readonly Interaction[]; problem: string }[] = [
    {
      name: "nobody is there to act",
      people: [answer],
      problem: `the run is at "let_go" (gate) and waits for a human, but \`people\` has nobody left`,
    },
    {
      name: "the next person acts somewhere else",
      people: [approve, answer],
      problem: `the run is at "why" (asking) and waits for a human, but next in \`people\` approver does "approve" at "let_go"`,
    },
    {
      name: "a step has failed, and why",
      people: [answer, { at: "let_go", by: "approver", reject: "not today" }],
      problem: "has nobody left. The step failed: ",
    },
    {
      name: "somebody is refused",
      people: [answer, { ...approve, by: "starter" }],
      problem: `starter wanted to approve at "let_go" and was refused: `,
    },
    {
      name: "somebody is refused for another reason",
      people: [answer, { ...approve, by: "stranger", refused: "phrase" }],
      problem: `(group); "phrase" was expected`,
    },
    {
      name: "somebody is not refused",
      people: [{ ...answer, refused: "role" }],
      problem: `starter wanted to answer at "why" and was not refused; "role" was expected`,
    },
    {
      name: "somebody is left over",
      people: [answer, approve, { at: "other", by: "starter", abort: "enough" }],
      problem: `the run never came to where starter does "abort" at "other"`,
    },
  ];

  it.each(problems)("says so when $name", async ({ people, problem }) => {
    const execution = await executeTest(await handedOver({ people: [...people] }));
    expect(execution.problems[0]).toContain(problem);
  });

  it.each([undefined, 0])("fails the test for a change that the cluster does not allow, after %s ms", async (after) => {
    const changes = [{ when: "why", is: "begun" as const, after, do: [{ join: ["vault-1"] }] }];
    const execution = await executeTest(await handedOver({ changes, people: [answer] }));
    expect(execution.problems).toEqual([expect.stringMatching(/join.*vault-1/u)]);
  });

  it("says so when the run is not started at all", async () => {
    const execution = await executeTest(await handedOver({ by: "viewer" }));
    expect(execution.problems).toEqual([expect.stringContaining("the run was not started: the viewer may not")]);
    expect(execution.run).toBeUndefined();
  });

  it("counts as a call only what reaches a node with the token for actions", async () => {
    const fail = { path: "sys/step-down", with: "drop-before" } as const;
    const changes = [{ when: "let_go", is: "agreed" as const, do: [{ fail }] }];
    const dropped = await executeTest(await handedOver({ changes, people: [answer, approve] }));
    expect(dropped.calls).toEqual([]);
    expect(dropped.boundaries.calls).toBe(1);

    const { calls } = await executeTest(await handedOver());
    expect(calls).toEqual([
      { text: "vault.step-down on vault-0", once: "let_go vault.step-down sys/step-down", at: expect.any(Number) },
    ]);
  });

  it("gives the token of a run no more than the runbook's own policy", async () => {
    const prepared = await handedOver();
    const changes = [{ when: "let_go", is: "begun" as const, do: [{ deny: "reading" as const }] }];
    const people: Interaction[] = [answer, { at: "let_go", by: "starter", abort: "the token is gone" }];
    const execution = await executeTest({ ...prepared, test: { ...prepared.test, changes, people } });
    expect(execution.events).toContainEqual(
      expect.objectContaining({ type: "StepStuck", failure: expect.objectContaining({ reason: "denied" }) }),
    );
  });
});

describe("a play in which the program is killed", () => {
  it("is carried on by another instance, which calls nothing again that took effect", async () => {
    const execution = await executeTest(await handedOver(), { kind: "call", number: 1, fate: "answered" });
    expect(execution).toMatchObject({ crashed: true, problems: [], brokenAt: undefined, lastEvent: "StepAttempted" });
    expect(execution.calls).toHaveLength(1);
    expect(execution.events).toContainEqual(expect.objectContaining({ type: "DriverChanged", driver: "instance-2" }));
    expect(execution.run).toMatchObject({ status: "finished", result: "resolved" });
  });

  it("asks people again when the call was lost in a crash", async () => {
    const execution = await executeTest(await handedOver(), { kind: "call", number: 1, fate: "lost" });
    expect(execution.calls).toHaveLength(1);
    expect(execution.run?.gates.map(({ outcome }) => outcome)).toEqual(["agreed", "agreed"]);
    expect(execution.run).toMatchObject({ status: "finished", result: "resolved" });
  });

  it("sees what a call did that reaches the cluster when the program is long dead", async () => {
    const execution = await executeTest(await handedOver(), { kind: "call", number: 1, fate: "late" });
    const died = execution.events.find(({ type }) => type === "StepAttempted")?.at ?? 0;
    expect(execution.calls.map(({ at }) => at - died)).toEqual([29_000]);
    expect(execution.run?.gates.map(({ outcome }) => outcome)).toEqual(["agreed"]);
  });

  it("goes on where it stood when it was killed while people decided", async () => {
    const whole = await executeTest(await handedOver());
    const opened = whole.events.findIndex(({ type }) => type === "GateOpened");
    expect(opened).toBeGreaterThan(0);
    for (let number = 1; number <= whole.boundaries.appends; number++) {
      const execution = await executeTest(await handedOver(), { kind: "append", number });
      expect(execution.crashed).toBe(true);
      expect(execution.problems).toEqual([]);
    }
  });

  it("loses no time by the restart", async () => {
    const whole = await executeTest(await handedOver());
    const { events, crashed } = await executeTest(await handedOver(), { kind: "append", number: 2 });
    expect(crashed).toBe(true);
    expect(events.at(-1)?.at).toBe(whole.events.at(-1)?.at);
  });
});
