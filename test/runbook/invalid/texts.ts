import type { InvalidRunbook } from "../invalid-runbooks.ts";

/** Mistakes in sentences, tables of causes, names and given values. */
export const texts: readonly InvalidRunbook[] = [
  {
    name: "invalid-sentence-else-first",
    findings: ['16:9: "else" must stand right below a "when" or an "elseWhen", and "else" comes last (sentence-order)'],
  },
  {
    name: "invalid-sentence-after-else",
    findings: [
      '18:11: "elseWhen" must stand right below a "when" or an "elseWhen", and "else" comes last (sentence-order)',
    ],
  },
  {
    name: "invalid-sentence-repeated",
    findings: ["17:21: this is never shown: the same condition appears above (unreachable-sentence)"],
  },
  { name: "invalid-sentence-constant", findings: ["16:17: this condition is always true (unreachable-sentence)"] },
  {
    name: "invalid-sentence-colon",
    findings: [
      '16:9: item 1 of "say" must be text, or a map with "when", "elseWhen" or "else" (put text with a colon in quotes) (invalid-value)',
    ],
  },
  {
    name: "invalid-sentence-misspelt",
    findings: [
      '16:9: "say" is missing; it must be text (missing-key)',
      '16:36: unknown key "says"; did you mean "say"? (unknown-key)',
    ],
  },
  { name: "invalid-sentence-nested", findings: ['17:14: "say" must be text, not a list (invalid-value)'] },
  {
    name: "invalid-sentence-condition",
    findings: [
      "16:17: say 1 when: gives int, but true or false is wanted here (expression-type)",
      '16:57: say 1 say: "steps.seal" has no "treshold"; did you mean "threshold"? (expression-type)',
    ],
  },
  {
    name: "invalid-sentence-asks-secret",
    findings: [
      '16:41: this asks for a secret ("key share"); let people type it into a terminal, with a "manual" step (secret-input)',
    ],
  },
  {
    name: "invalid-shows-list",
    findings: [
      '15:5: with "expect", put the sentences under "yes" and "no", or under "both" if they fit either outcome (shows-outcome)',
    ],
  },
  {
    name: "invalid-remedy-node",
    findings: [
      '12:13: restart needs its "node", or "outage: true" if the whole cluster is meant to go down (remedy-node)',
    ],
  },
  {
    name: "invalid-command-quoted",
    findings: ["18:14: remove the quotes around ${…}; values are quoted automatically (quoted-in-command)"],
  },
  {
    name: "invalid-causes-open-row",
    findings: [
      '16:7: the row "Seal" says nothing if none of its conditions is true; end it with "else" (causes-table)',
    ],
  },
  {
    name: "invalid-causes-no-cause",
    findings: ['15:5: no sentence is a "cause", so "none" is always said (causes-table)'],
  },
  { name: "invalid-causes-no-none", findings: ['14:5: "none" is missing; it must be text or a list (missing-key)'] },
  {
    name: "invalid-finish-always",
    findings: ['14:5: step "later" can never run: step "tell" always ends the run (unreachable-step)'],
  },
  {
    name: "invalid-finish-cancel",
    findings: ['15:37: this run always ends as "aborted"; remove "finish: stopped" (on-cancel)'],
  },
  { name: "invalid-name-unused", findings: ['10:10: no expression uses "seal"; remove it (unused-name)'] },
  {
    name: "invalid-name-circle",
    findings: ['16:12: say: the name "a": it stands for itself: a → b → a (expression-type)'],
  },
  {
    name: "invalid-name-misspelt",
    findings: [
      '10:10: no expression uses "seal"; remove it (unused-name)',
      '16:12: say: unknown name "sael"; did you mean "seal"? (expression-type)',
    ],
  },
  {
    name: "invalid-name-wrong-field",
    findings: [
      '16:12: say: the name "left": "steps.seal" has no "treshold"; did you mean "threshold"? (expression-type)',
    ],
  },
  {
    name: "invalid-name-too-early",
    findings: [
      '12:25: the name "seal": steps.seal is read before it exists: step "seal" does not come earlier (use-before-exists)',
    ],
  },
  {
    name: "invalid-name-template",
    findings: ['16:12: say: the name "seal": write its expression without ${…} (expression-type)'],
  },
  {
    name: "invalid-name-hides-loop",
    findings: ['10:10: "item" is the item of the loop "each"; choose another name (name-hides)'],
  },
  {
    name: "invalid-name-captured",
    findings: ['15:52: say: the name "mine": it reads "peer", which has another meaning here (expression-type)'],
  },
  {
    name: "invalid-function-arguments",
    findings: [
      '12:12: say: its arguments do not fit; write count(n, "lease"), count(list, "node is", "nodes are") (expression-type)',
      "12:33: say: its arguments do not fit; write age(time) (expression-type)",
    ],
  },
  {
    name: "invalid-gives-unknown",
    findings: [
      '10:29: gives open: "steps.seal" has no "seald"; did you mean "sealed"? (expression-type)',
      '10:37: "result" is reserved in expressions; choose another name (reserved-name)',
    ],
  },
  {
    name: "invalid-gives-not-given",
    findings: [
      '12:41: say: "steps.look.seal" has no "treshold"; did you mean "threshold"? (expression-type)',
      '12:53: say: "bool + int" is not possible (expression-type)',
    ],
  },
];
