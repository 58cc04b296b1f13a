import { readFileSync } from "node:fs";
import { beforeAll, describe, expect, it } from "@jest/globals";
import { actions, checks } from "../../src/actions/registry.ts";
import type { Finding } from "../../src/lib/finding.ts";
import { lintRunbook } from "../../src/runbook/lint.ts";
import { countCalls } from "../support/count-calls.ts";
import { parseRunbook } from "../support/parse-runbook.ts";
import { bombOf, bombs } from "./bombs.ts";

// Counting calls switches V8's optimizer off, which makes these too slow for `npm test`.
describe("what is meant to cost more than it is worth", () => {
  const good = readFileSync(new URL("../../runbooks/sealed-node.yaml", import.meta.url), "utf8");
  const lintAlone = (text: string): readonly Finding[] => {
    const parsing = parseRunbook("bomb.yaml", text);
    return parsing.ok ? lintRunbook(parsing.parsed, { checks, actions }) : parsing.findings;
  };

  let effort = 0;

  beforeAll(async () => {
    lintAlone(good);
    effort = await countCalls(() => void lintAlone(good));
    expect(effort).toBeGreaterThan(50_000);
  });

  it.each(bombs)("is refused with at most thirty times the effort of a good runbook: $name", async ({ text }) => {
    let findings: readonly Finding[] = [];
    expect(await countCalls(() => void (findings = lintAlone(text)))).toBeLessThan(30 * effort);
    expect(findings.length).toBeGreaterThan(0);
    expect(findings.length).toBeLessThanOrEqual(101);
  });

  it("says how many are too many, and stops there", () => {
    const findings = lintAlone(bombOf(Array.from({ length: 200 }, (_, at) => `key_${at}: 1`).join("\n")));
    expect(findings).toHaveLength(101);
    expect(findings.at(-1)).toMatchObject({ rule: "too-many-findings", message: "there are more findings than these" });
  });
});
