import { describe, expect, it } from "@jest/globals";
import { differences, findingsOf, load, own } from "./folder.ts";

const UNSEAL = {
  "unseal.part": `
inputs: { node: { type: node }, loud: { type: bool, default: false } }
names: { sealed: has(steps.seal) && steps.seal.sealed }
steps:
  - { id: seal, check: vault.seal-status, with: { node: "\${inputs.node}" } }
  - id: unseal
    when: sealed
    manual: ["Unseal \${inputs.node} of \${inputs.cluster}, \${steps.?seal.?threshold.orValue(0)} shares.", { when: inputs.loud, say: Now! }]
    remedy: { kind: unseal, node: "\${inputs.node}", outage: inputs.loud }
`,
};

describe("a part", () => {
  it("runs under the ids that the runbook gives it, twice, and later steps and the goal read them", async () => {
    const files = own(`
names: { sealed: "'mine'" }
goal: [{ check: vault.leader, expect: steps.b_seal.sealed, shows: { yes: Reached., no: Missed. } }]
steps:
  - id: each
    forEach: "['vault-0', 'vault-1']"
    as: node
    steps: [{ use: unseal, with: { node: "\${node}" }, ids: { unseal: key_shares } }]
  - { use: unseal, prefix: b_, with: { node: "vault-\${1 + 1}", loud: true } }
  - { id: done, say: "\${sealed} \${steps.b_seal.sealed}" }`);
    const test = {
      cluster: { nodes: 5, faults: [{ seal: ["vault-1", "vault-2"] }] },
      people: ["each[1].key_shares", "b_unseal"].map((at) => ({ at, confirm: true })),
      expect: {
        outcome: "resolved",
        neverReaches: ["each[0].key_shares"],
        says: [
          "vault-1 is sealed. Unseal progress 0/3.",
          "Unseal vault-2 of prod, 3 shares. Now!",
          "mine true",
          "Reached.",
        ],
        saysNot: ["vault-1 of prod, 3 shares. Now!"],
      },
    };
    expect(await differences({ ...UNSEAL, ...files }, test)).toEqual([]);
  });

  it("reads its own inputs in the condition of a typed confirmation", async () => {
    const part = `
inputs: { lost: { type: bool } }
steps: [{ id: wipe, manual: Wipe it., remedy: { kind: wipe, node: vault-1, typed: inputs.lost } }]`;
    const files = { ...own("steps: [{ use: wipe, with: { lost: true } }]"), "wipe.part": part };
    expect(await findingsOf(files)).toEqual([]);
  });

  it("is not offered, and its text is part of what an approval is bound to", async () => {
    const files = { ...own("steps: [{ use: outer }]"), "outer.part": "steps: [{ use: inner }]" };
    const one = await load({ ...files, "inner.part": "steps: [{ id: a, say: one }]" });
    const two = await load({ ...files, "inner.part": "steps: [{ id: a, say: two }]" });
    expect([...one.runbooks.keys()]).toEqual(["own"]);
    expect(one.runbooks.get("own")?.text).toContain("say: one");
    expect(one.runbooks.get("own")?.digest).not.toBe(two.runbooks.get("own")?.digest);
  });

  it.each([
    ["{ use: unsael }", 'unknown-part: there is no part "unsael"; did you mean "unseal"?'],
    ["{ use: unseal }", 'part-inputs: the part "unseal" needs "node"'],
    ["{ use: unseal, with: { node: a, lod: true } }", 'has no input "lod"'],
    ["{ use: unseal, with: { node: a, loud: 3 } }", 'part-inputs: "loud"'],
    ['{ use: unseal, with: { node: "${a" } }', "no valid expression"],
    ['{ use: unseal, with: { node: "${nowhere}" } }', 'in the part "unseal"'],
    ["{ use: unseal, with: { node: a }, ids: { open: b } }", 'has no step "open"'],
    ["{ use: unseal, with: { node: a }, ids: { seal: last } }", 'another step has the id "last"'],
  ])("is refused at its use: %s", async (use, message) => {
    const [first] = await findingsOf({ ...UNSEAL, ...own(`steps:\n  - ${use}\n  - { id: last, say: x }`) });
    expect(first).toMatch(/^own.yaml:2 /u);
    expect(first).toContain(message);
  });

  it("cannot use itself, or read the runbook around it", async () => {
    const files = own("steps: [{ id: lead, check: vault.leader }, { use: a }]");
    expect(await findingsOf({ ...files, "a.part": "steps: [{ use: a }]" })).toEqual([
      expect.stringContaining("a.part.yaml:1 broken-part"),
      expect.stringContaining("own.yaml:1 broken-part"),
    ]);
    const [first] = await findingsOf({ ...files, "a.part": 'steps: [{ id: b, say: "${steps.lead.node}" }]' });
    expect(first).toContain("a.part.yaml:1 use-before-exists");
  });

  it("does not take the runbook's loop item for a variable of its own", async () => {
    const files = {
      ...own(`steps: [{ id: l, forEach: "['a']", as: n, steps: [{ use: a, with: { x: "\${n}" } }] }]`),
      "a.part": `inputs: { x: { type: string } }\nsteps: [{ id: b, say: "\${['b'].filter(n, n == inputs.x)}" }]`,
    };
    expect(await findingsOf(files)).toEqual([expect.stringContaining('"n" has another meaning in the part')]);
  });
});
