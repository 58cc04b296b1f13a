import { expect, it } from "@jest/globals";
import { differences, findingsOf, load, own } from "./folder.ts";

const READINGS = `
  - { id: kube, check: kubernetes.access }
  - { id: seal, check: vault.seal-status, with: { node: vault-0 } }`;

it.each([
  [{}, ["hosts", "shamir", "openbao"]],
  [{ kubernetes: {}, seal: "awskms", product: "vault" }, ["kubernetes", "auto-unseal", "vault"]],
])("runs the steps and says the sentences whose `only` fits %j", async (cluster, fitting) => {
  const traits = ["hosts", "kubernetes", "shamir", "auto-unseal", "vault", "openbao"];
  const steps = traits.map((trait, index) => `\n  - { id: s${index}, only: ${trait}, say: step ${trait}. }`);
  const sentences = traits.map((trait) => `{ only: ${trait}, say: sentence ${trait}. }`);
  const files = own(`steps:${READINGS}${steps.join("")}\n  - { id: all, say: [${sentences.join(", ")}] }`);
  const texts = (some: readonly string[]) => some.flatMap((trait) => [`step ${trait}.`, `sentence ${trait}.`]);
  const expected = { says: texts(fitting), saysNot: texts(traits.filter((trait) => !fitting.includes(trait))) };

  expect(await differences(files, { cluster, expect: { outcome: "resolved", ...expected } })).toEqual([]);
});

const ASKED = own(`
steps:
  - { id: sure, ask: Sure?, answer: { type: bool } }
  - { id: how, ask: How?, answer: { type: enum, options: [fast, slow] } }
  - { id: a, needs: sure, say: answered. }
  - { id: b, needs: [sure, how], say: both. }
  - { id: c, unless: sure, say: skipped. }
  - { id: d, needs: { sure: yes }, say: agreed. }
  - { id: e, needs: { sure: false }, say: refused. }
  - { id: f, unless: { sure: true }, say: unconfirmed. }
  - { id: g, needs: { how: fast }, when: attended, steps: [{ id: h, say: hurried. }] }`);
const SAID = ["answered.", "both.", "skipped.", "agreed.", "refused.", "unconfirmed.", "hurried."];

it.each([
  [{ answer: "yes" }, { answer: "fast" }, ["answered.", "both.", "agreed.", "hurried."]],
  [{ answer: "no" }, { skip: "-" }, ["answered.", "refused.", "unconfirmed."]],
  [{ skip: "-" }, { answer: "slow" }, ["skipped.", "unconfirmed."]],
])("follows `needs` and `unless` after %j and %j", async (sure, how, says) => {
  const people = [
    { at: "sure", ...sure },
    { at: "how", ...how },
  ];
  const expected = { outcome: "resolved", says, saysNot: SAID.filter((text) => !says.includes(text)) };
  expect(await differences(ASKED, { people, expect: expected })).toEqual([]);
});

it("leaves no key of the file's own in what a run stores", async () => {
  const files = own(`
steps:${READINGS}
  - { id: work, summary: Work., byHand: [ls], only: hosts, needs: seal, manual: [{ unless: kube, say: x }], commands: [{ only: hosts, run: ls }] }
goal: [{ check: vault.leader, needs: work, expect: result.known, shows: { yes: x, no: [{ only: vault, say: x }] } }]
onCancel: { steps: [{ id: left, check: vault.leader }, { id: told, needs: left, say: x }] }`);
  const { runbooks, findings } = await load(files);

  expect(findings).toEqual([]);
  expect(JSON.stringify(runbooks.get("own")?.runbook)).not.toMatch(/"(?:only|needs|unless|summary|byHand)"/u);
});

it.each([
  ["needs: sur, say: x", /did you mean "sure"/u],
  ["needs: later, say: x", /no earlier step "later"/u],
  ["needs: told, say: x", /no earlier step "told"/u],
  ["needs: inside, say: x", /no earlier step "inside"/u],
  ["unless: { sure: maybe }, say: x", /the answer to "sure"/u],
  ["needs: { each: yes }, say: x", /is no question/u],
  ["needs: {}, say: x", /name a question/u],
  ["only: kubernetes, say: x", /kubernetes\.access/u],
  ["say: [{ only: shamir, say: x }]", /vault\.seal-status/u],
  ["say: [{ needs: sure, when: attended, say: x }]", /whole condition/u],
])("reports a mistake at its line: %s", async (keys, message) => {
  const files = own(`
steps:
  - { id: sure, ask: Sure?, answer: { type: bool } }
  - { id: told, say: x }
  - { id: each, forEach: "[1]", steps: [{ id: inside, check: vault.leader }] }
  - { id: wrong, ${keys} }
  - { id: later, check: vault.leader }`);
  const findings = await findingsOf(files);

  expect(findings).toEqual([expect.stringContaining("own.yaml:5 plain-condition")]);
  expect(findings[0]).toMatch(message);
});
