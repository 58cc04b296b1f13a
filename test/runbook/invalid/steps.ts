import type { InvalidRunbook } from "../invalid-runbooks.ts";

/** Mistakes in steps. */
export const steps: readonly InvalidRunbook[] = [
  {
    name: "invalid-bad-duration",
    findings: ['15:14: "timeout" ... "5 minutes" is not a duration ... (invalid-value)'],
  },
  {
    name: "invalid-bad-on-failure",
    findings: ['14:16: "onFailure" ... ask, stop, continue, not "stopp" ... "stop"? (invalid-value)'],
  },
  {
    name: "invalid-bad-step-id",
    findings: ['11:9: "id" ... lower-case name with underscores ... not "seal-status" (invalid-value)'],
  },
  {
    name: "invalid-busy-poll",
    findings: ['15:12: "every" ... at least 1s ... (invalid-value)'],
  },
  { name: "invalid-duplicate-step-id", findings: ['14:9: step 1 has the id "seal" already (duplicate-step-id)'] },
  {
    name: "invalid-duration-without-unit",
    findings: ['15:14: "timeout" ... time ... unit ... not a number (invalid-value)'],
  },
  {
    name: "invalid-key-of-another-kind",
    findings: [
      '14:5: unknown key "until"; known: byHand, check, expect, fold, help, id, needs, offer, onFailure, only, otherwise, phase, shows, summary, title, unless, warning, when, with (unknown-key)',
    ],
  },
  { name: "invalid-no-steps", findings: ['10:8: "steps" must have at least 1 item (invalid-value)'] },
  {
    name: "invalid-reserved-step",
    findings: ['10:9: "loop" is reserved in expressions; choose another name (reserved-name)'],
  },
  {
    name: "invalid-step-is-text",
    findings: [
      '11:5: item 1 of "steps" ... check, wait, do, ask, manual, say, causes, include, forEach, not text (invalid-value)',
    ],
  },
  {
    name: "invalid-step-kind-misspelt",
    findings: [
      '11:5: item 1 of "steps" ... check, wait, do, ask, manual, say, causes, include, forEach (... "check" by "chek"?) (invalid-value)',
    ],
  },
  {
    name: "invalid-step-of-two-kinds",
    findings: ['11:5: item 1 of "steps" ... "do" and "say") (invalid-value)'],
  },
  {
    name: "invalid-step-without-kind",
    findings: [
      '11:5: item 1 of "steps" ... check, wait, do, ask, manual, say, causes, include, forEach (invalid-value)',
    ],
  },
  {
    name: "invalid-shows-half",
    findings: ['15:5: "no" is missing; it must be text or a list (missing-key)'],
  },
  {
    name: "invalid-formatting",
    findings: [
      "12:9: ... never closed ... (broken-formatting)",
      "14:14: ... http:// or https:// (broken-formatting)",
      "15:15: ... hides its host ... (broken-formatting)",
      "16:9: ... valid host ... (broken-formatting)",
      '22:52: a row of "causes" ... block of code ... (broken-formatting)',
    ],
  },
  {
    name: "invalid-shows-no",
    findings: [
      '14:23: "no" ... no "expect" (unreachable-step)',
      '18:37: shows no: "result" has no "seeled"; did you mean "sealed"? (expression-type)',
    ],
  },
  { name: "invalid-too-many-steps", findings: ['11:3: "steps" must have at most 100 items (invalid-value)'] },
];
