import assert from "node:assert/strict";
import { formatFinding, type Finding } from "../../../src/lib/finding.ts";
import { CANARY } from "./mutate.ts";

/** Each finding points into the file, and neither repeats a secret nor passes on an error of our own code (P12). */
export function assertHelpful(findings: readonly Finding[], text: string): void {
  const lines = text.split(/\r\n?|\n/u).length;
  for (const finding of findings) {
    const said = formatFinding(finding);
    assert.ok(finding.line >= 1 && finding.line <= lines && finding.column >= 1, `outside of the file: ${said}`);
    assert.ok(!said.includes(CANARY), `a secret is repeated: ${said}`);
    assert.doesNotMatch(
      said,
      /Cannot read propert|is not a function\b(?! of)|is not iterable|call stack|\[object \w+\]/u,
    );
  }
}
