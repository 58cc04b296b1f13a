import type { InvalidRunbook } from "../invalid-runbooks.ts";

/** Mistakes in loops. */
export const loops: readonly InvalidRunbook[] = [
  {
    name: "invalid-loop-after-the-end",
    findings: ['14:9: step "b" ... "a" ... (unreachable-step)'],
  },
  { name: "invalid-loop-duplicate-id", findings: ['14:42: step 1 has the id "a" already (duplicate-step-id)'] },
  {
    name: "invalid-loop-duplicate-inside",
    findings: ['13:9: step 2 of "rolling" has the id "b" already (duplicate-step-id)'],
  },
  {
    name: "invalid-loop-empty",
    findings: ['11:14: the steps of "rolling" ... no items (unreachable-step)'],
  },
  {
    name: "invalid-loop-hides-inputs",
    findings: ['12:9: "inputs" ... expressions ... (loop-name)'],
  },
  {
    name: "invalid-loop-hides-loop",
    findings: ['13:9: "item" ... "outer" ... "as" (loop-name)'],
  },
  {
    name: "invalid-loop-item-after",
    findings: [
      '15:13: say: unknown name "letter"; known: attended, dry_run, host_calls, inputs, key_holders, now, product, program, service, steps, today (expression-type)',
    ],
  },
  {
    name: "invalid-loop-item-field",
    findings: ['15:35: say: "peer" has no "name"; known: id, voter (expression-type)'],
  },
  {
    name: "invalid-loop-not-a-list",
    findings: ["13:14: forEach: gives double, but a list is wanted here (expression-type)"],
  },
  {
    name: "invalid-loop-of-itself",
    findings: ['12:30: steps.rolling ... "rolling" ... earlier (use-before-exists)'],
  },
  {
    name: "invalid-loop-reserved",
    findings: ['12:9: "while" is reserved in expressions; choose another name (reserved-name)'],
  },
  {
    name: "invalid-loop-result-after",
    findings: ['14:13: steps.peers ... "peers" ... "rolling" ... steps.rolling is left (use-before-exists)'],
  },
  {
    name: "invalid-loop-step-of-no-kind",
    findings: [
      '12:13: item 1 of "steps" ... check, wait, do, ask, manual, say, causes, include, forEach (... "check" by "chek"?) (invalid-value)',
    ],
  },
  {
    name: "invalid-loop-too-deep",
    findings: ["23:26: ... 3 ... 4 deep (loop-too-deep)"],
  },
  {
    name: "invalid-loop-unknown-check",
    findings: ['12:29: there is no check "vault.raft-peer"; did you mean "vault.raft-peers"? (unknown-action)'],
  },
  { name: "invalid-loop-unknown-key", findings: ['12:5: unknown key "in"; did you mean "id"? (unknown-key)'] },
  { name: "invalid-loop-without-steps", findings: ['12:12: "steps" must have at least 1 item (invalid-value)'] },
];
