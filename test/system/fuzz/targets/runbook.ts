import assert from "node:assert/strict";
import { compileRunbook } from "../../../../src/runbook/compile.ts";
import { includedIn } from "../../../../src/runbook/library.ts";
import { lintValidParts, lintRunbook } from "../../../../src/runbook/lint.ts";
import { declarations } from "../../../runbook/declarations.ts";
import { findingsIn, fixtures, library, readFixture } from "../../../runbook/fixtures.ts";
import { assertHelpful } from "../findings.ts";
import { fuzzerOf } from "../fuzz.ts";
import { createYamlMutator } from "../mutate-yaml.ts";
import { parseRunbook } from "../../../support/parse-runbook.ts";

/**
 * Uses only the short fixtures. The long ones would take most of the time, and have no construct that the short ones
 * lack.
 */
const TEXTS = fixtures.map(readFixture).filter(({ length }) => length < 1600);
const VALID = TEXTS.filter((text) => findingsIn(text).length === 0);
const DICTIONARY = ["${", "${inputs.node}", "steps.", "result", "when: ", "forEach: ", "include: ", "do: ", "5m"];

/** What the linter accepts can be compiled; what it refuses has findings that help. */
export const runbook = fuzzerOf({
  make: createYamlMutator({ valid: VALID, all: TEXTS, words: DICTIONARY }),
  read: (text) => {
    const parsing = parseRunbook("fuzz.yaml", text);
    const findings = parsing.ok
      ? lintRunbook(parsing.parsed, declarations, { library })
      : lintValidParts({ file: "fuzz.yaml", text, findings: parsing.findings }, declarations, { library });
    assertHelpful(findings, text);
    if (findings.length > 0) return false;
    assert.ok(parsing.ok, "refused without a finding");
    const { runbook: parsed } = parsing.parsed;
    assert.ok(compileRunbook(parsed, declarations, includedIn(parsed, library)).ok, "linted, but does not compile");
    return true;
  },
});
