import type { InvalidRunbook } from "../invalid-runbooks.ts";

/** Mistakes in runbooks that include others. */
export const includes: readonly InvalidRunbook[] = [
  {
    name: "invalid-include-broken",
    findings: ['11:14: the runbook "invalid-never-true" ... (broken-include)'],
  },
  { name: "invalid-include-circle", findings: ["11:14: the runbook would include itself (include-circle)"] },
  {
    name: "invalid-include-circle-one",
    findings: ['11:14: the runbook would include itself through "invalid-include-circle-two" (include-circle)'],
  },
  {
    name: "invalid-include-circle-two",
    findings: ['12:31: the runbook would include itself through "invalid-include-circle-one" (include-circle)'],
  },
  {
    name: "invalid-include-cluster",
    findings: ['12:28: "cluster" ... remove ... (include-inputs)'],
  },
  { name: "invalid-include-constant", findings: ['12:35: "count" must be at most 9 (include-inputs)'] },
  {
    name: "invalid-include-duration",
    findings: ['12:35: "grace" ... time ... unit ... (include-inputs)'],
  },
  { name: "invalid-include-ending", findings: ['14:19: when: "steps.a" has no "ok"; known: result (expression-type)'] },
  { name: "invalid-include-inner-result", findings: ['14:13: there is no step "peers"; known: a (use-before-exists)'] },
  {
    name: "invalid-include-missing-input",
    findings: ['11:14: the runbook "valid-inputs" needs "node" under "with" (include-inputs)'],
  },
  {
    name: "invalid-include-option",
    findings: ['12:35: "speed" must be one of fast, slow; did you mean "fast"? (include-inputs)'],
  },
  {
    name: "invalid-include-text-type",
    findings: ['12:19: "node" must be string, but this gives int (include-inputs)'],
  },
  {
    name: "invalid-include-too-deep",
    findings: ["11:14: ... 3 ... 4 deep (include-too-deep)"],
  },
  { name: "invalid-include-type", findings: ['14:35: "count" must be int, but this gives string (include-inputs)'] },
  {
    name: "invalid-include-unknown",
    findings: ['11:14: ... "valid-sealed-nod" ... "valid-sealed-node"? (unknown-runbook)'],
  },
  {
    name: "invalid-include-unknown-input",
    findings: ['12:28: the runbook "valid-inputs" has no input "cuont"; did you mean "count"? (include-inputs)'],
  },
  {
    name: "invalid-include-unparsable",
    findings: ['11:14: the runbook "invalid-not-yaml" ... (broken-include)'],
  },
  {
    name: "invalid-lock-none-included",
    findings: ["7:7: kubernetes.restart-pod is disruptive ... (lock-none)"],
  },
  {
    name: "invalid-loop-include-too-deep",
    findings: ["17:39: ... 3 ... 4 deep (loop-too-deep)"],
  },
  {
    name: "invalid-too-many-included",
    findings: ["9:1: 4040 steps including included runbooks; the limit is 4000 (too-many-steps)"],
  },
];
