import { describe, expect, it } from "@jest/globals";
import { differences, own } from "../runbook/assembly/folder.ts";

const including = (runbook: string) => own(`steps: [{ id: fix, include: ${runbook} }]`);
const waitsAt = (step: string) => [
  expect.stringMatching(new RegExp(`"${step}" \\(\\w+\\) and waits for a human`, "u")),
];
const RESOLVED = { outcome: "resolved" };

describe("a runbook test answers nothing by itself", () => {
  it.each([
    ["a task", "manual: Work."],
    ["a question with a default", "ask: Now?, answer: { type: bool, default: true }"],
  ])("%s", async (_name, step) => {
    expect(await differences(own(`steps: [{ id: a, ${step} }]`), { expect: RESOLVED })).toEqual(waitsAt("a"));
  });

  it("a point of no return", async () => {
    const remedy = "{ kind: restart, node: vault-2, irreversible: It is final. }";
    const files = own(`steps: [{ id: a, manual: Restart it., remedy: ${remedy} }]`);
    const done = { at: "a", confirm: true };

    expect(await differences(files, { people: [done], expect: RESOLVED })).toEqual(waitsAt("a"));
    expect(await differences(files, { people: [{ at: "a", answer: "continue" }, done], expect: RESOLVED })).toEqual([]);
  });

  it("a question of a shipped runbook", async () => {
    const found = await differences(including("emergency-seal"), { expect: { outcome: "stopped" } });
    expect(found).toEqual(waitsAt("fix.measure"));
  });

  it("a gate of the recovery loop", async () => {
    const people = [
      { at: "fix.start_node", answer: "gone" },
      { at: "fix.gone", confirm: true },
    ];
    const test = { cluster: { faults: [{ stop: "vault-2" }] }, people, expect: { outcome: "stopped" } };
    expect(await differences(including("lost-peer, with: { node: vault-2 }"), test)).toEqual(waitsAt("fix.remove"));
  });
});

describe("a runbook test overlooks nothing in a shipped runbook", () => {
  const files = including("lost-peer, with: { node: vault-2 }");
  const cluster = { kubernetes: { deny: ["get pods"] }, faults: [{ stop: "vault-2" }] };
  const abort = { at: "fix.start_node", abort: "enough" };
  const expected = { outcome: "aborted" };

  it("a failed step", async () => {
    const found = await differences(files, { cluster, people: [abort], expect: expected });
    expect(found).toEqual([expect.stringMatching(/^failures: \+ step: fix\.\w+, reason: denied/u)]);
  });

  it("an entry that the run never reaches", async () => {
    const people = [abort, { at: "fix.gone", confirm: true }];
    expect(await differences(files, { cluster, people, expect: expected })).toEqual([
      expect.stringMatching(/never came to .*"fix\.gone"/u),
    ]);
  });

  it("a step that does not exist", async () => {
    const people = [{ at: "fix.silent_too", confirm: true }];
    expect(await differences(files, { people, expect: expected })).toContain("not loaded");
  });
});
