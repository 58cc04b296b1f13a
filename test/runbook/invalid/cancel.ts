import type { InvalidRunbook } from "../invalid-runbooks.ts";

/** Mistakes in what is done when people abort. */
export const cancel: readonly InvalidRunbook[] = [
  {
    name: "invalid-cancel-action",
    findings: [
      "15:11: ... (missing-rollback)",
      '15:11: vault.remove-peer needs approval ... "onCancel" ... (notification)',
      "15:11: ... (with-inputs)",
    ],
  },
  { name: "invalid-cancel-duplicate-id", findings: ['14:11: step 1 has the id "a" already (duplicate-step-id)'] },
  { name: "invalid-cancel-empty", findings: ['13:10: "steps" must have at least 1 item (invalid-value)'] },
  {
    name: "invalid-cancel-finish",
    findings: ['17:28: ... "aborted"; remove "finish: stopped" (on-cancel)'],
  },
  {
    name: "invalid-cancel-no-kind",
    findings: ['14:7: item 1 of "steps" ... "onCancel" ... check, say, do (invalid-value)'],
  },
  {
    name: "invalid-cancel-read-by-step",
    findings: ['11:13: steps.left ... "left" is one of "onCancel" (use-before-exists)'],
  },
  {
    name: "invalid-cancel-too-long",
    findings: ['13:12: "onCancel" may take at most 2m ... (on-cancel)'],
  },
];
