import { describe, expect, it } from "@jest/globals";
import { differences, findingsOf, own } from "./folder.ts";

describe("a block", () => {
  const files = own(`
steps:
  - { id: lead, check: vault.leader }
  - id: led
    when: steps.lead.known
    steps:
      - { id: seal, check: vault.seal-status, with: { node: "\${steps.lead.node}" } }
      - { id: work, when: "steps.seal.sealed || steps.seal.initialized", manual: Work. }
  - { id: done, say: "read: \${has(steps.seal)}" }`);

  it("leaves the names of its steps as they are", async () => {
    const expected = { outcome: "resolved", path: ["lead", "seal", "work", "done"], says: ["read: true"] };
    expect(await differences(files, { people: [{ at: "work", confirm: true }], expect: expected })).toEqual([]);
  });

  it("is skipped whole, though the conditions inside it cannot be evaluated then", async () => {
    const cluster = { faults: [{ stop: ["vault-0", "vault-1"] }] };
    expect(await differences(files, { cluster, expect: { outcome: "resolved", path: ["lead", "done"] } })).toEqual([]);
  });

  it.each([
    ["prodct == 'a'", "today > 'a'", "result.known", "own.yaml:3 expression-type"],
    ["product == 'a'", "tody > 'a'", "result.known", "own.yaml:7 expression-type"],
    ["product == 'a'", "today > 'a'", "result.knwn", "own.yaml:4 expression-type: when:"],
    ["age(today) < 5", "today > 'a'", "result.known", "own.yaml:3 block-condition"],
  ])("has a mistake reported once, at its line: %s, %s, %s", async (outer, inner, stop, finding) => {
    const text = `
steps:
  - id: b
    when: ${outer}
    stop: { check: vault.leader, when: ${stop}, say: x }
    steps:
      - { id: one, say: x }
      - { id: two, when: ${inner}, say: x }`;
    expect(await findingsOf(own(text))).toEqual([expect.stringContaining(finding)]);
  });
});

describe("a stop condition", () => {
  const guarded = (step: string, { every = "5s", loop = "" } = {}) => ({
    inner: (own("steps: [{ id: deep, manual: Work. }]")["own"] ?? "").replace("id: own", "id: inner"),
    ...own(`
steps:
  - id: b
    ${loop}
    stop: { check: vault.cluster-nodes, when: result.sealed > 0, say: "Lost \${result.sealed_nodes}.", every: ${every} }
    steps: [{ id: work, ${step} }, { id: next, say: Shut the leader down. }]
  - { id: later, manual: Tidy up. }`),
  });
  const lose = (when: string) => [{ when, after: "20s", do: [{ seal: "vault-2" }] }];
  const STOPPED = { outcome: "stopped", says: ["Lost vault-2."], saysNot: ["Shut the leader down."] };
  const SAVE = "do: vault.snapshot-save, with: { name: a.snap }";
  const VOIDED = { gates: [{ step: "work", outcome: "voided" }] };

  it.each([
    ["manual: Work.", {}],
    ['manual: Work., watch: { check: vault.leader, until: "!result.known" }', {}],
    ["manual: Work., remedy: { kind: stop, node: vault-1 }", {}],
    ["manual: Work., remedy: { kind: stop, node: vault-1, irreversible: Gone. }", {}],
    ["ask: Well?, answer: { type: bool }", {}],
    ['wait: vault.leader, until: "!result.known"', {}],
    ['check: vault.leader, expect: "!result.known"', { failures: [{ step: "work", reason: "refused" }] }],
    ["include: inner", {}],
    [SAVE, VOIDED],
  ])("ends the run while it stands at %s, also after a crash", async (step, more) => {
    const people = step.includes("irreversible") ? [{ at: "work", answer: "continue" }] : [];
    const test = { cluster: { snapshots: [] }, people, changes: lose("work"), expect: { ...STOPPED, ...more } };
    expect(await differences(guarded(step), test, { crashEverywhere: true })).toEqual([]);
  });

  it("is read before the first step", async () => {
    const test = { cluster: { faults: [{ seal: "vault-2" }] }, expect: { ...STOPPED, neverReaches: ["work"] } };
    expect(await differences(guarded("manual: Work."), test)).toEqual([]);
  });

  it.each([
    ["manual: Work.", { confirm: true }, {}],
    ["manual: Work.", { skip: "no" }, {}],
    [SAVE, { approve: true }, VOIDED],
  ])("is read anew when people answer between two polls: %s", async (step, action, more) => {
    const people = [{ at: "work", after: "30s", ...action }];
    const test = { cluster: { snapshots: [] }, changes: lose("work"), people, expect: { ...STOPPED, ...more } };
    expect(await differences(guarded(step, { every: "1h" }), test)).toEqual([]);
  });

  it("holds in each round of a loop", async () => {
    const test = {
      changes: lose("b[1].work"),
      people: [{ at: "b[0].work", confirm: true }],
      expect: { outcome: "stopped", reaches: ["b[0].next"], neverReaches: ["b[1].next"] },
    };
    expect(await differences(guarded("manual: Work.", { loop: 'forEach: "[1, 2]"' }), test)).toEqual([]);
  });

  it("lets an approved call pass, and ends with its block", async () => {
    const people = [
      { at: "work", approve: true },
      { at: "later", after: "1m", confirm: true },
    ];
    const expected = {
      outcome: "resolved",
      gates: [{ step: "work", outcome: "agreed" }],
      calls: ["vault.snapshot-save on vault-0"],
    };
    expect(
      await differences(guarded(SAVE), {
        cluster: { snapshots: [] },
        changes: lose("later"),
        people,
        expect: expected,
      }),
    ).toEqual([]);
  });

  it("asks people if it cannot be read, and lets no call pass", async () => {
    const files = own(`
steps:
  - id: b
    stop: { check: vault.seal-status, with: { node: vault-2 }, when: result.sealed, say: x }
    steps: [{ id: work, ${SAVE} }]`);
    const test = {
      cluster: { snapshots: [] },
      changes: [{ when: "work", is: "gate", do: [{ isolate: "vault-2" }] }],
      people: [
        { at: "work", approve: true },
        { at: "work", skip: "x" },
        { at: "b_stop", abort: "x" },
      ],
      expect: {
        outcome: "aborted",
        ...VOIDED,
        failures: ["work", "b_stop"].map((step) => ({ step, reason: "unreachable" })),
      },
    };
    expect(await differences(files, test)).toEqual([]);
  });
});
