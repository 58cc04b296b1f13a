import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, it } from "@jest/globals";
import { analyse } from "scslre";
import type { FoundExpression } from "./list-regular-expressions.ts";

/** These serve no scrape, or read only the team's files, sealwatch's own templates, or what a person has typed. */
const EXEMPT = [
  "src/alerting/strip-template.ts",
  "src/cli/",
  "src/config/",
  "src/demo/",
  "src/features/secret-rotation/config.ts",
  "src/runbook/",
  "src/runbook-test/",
  "src/sandbox/",
  "src/slack/commands/read-words.ts",
];

function isSuperLinear({ source, flags }: Omit<FoundExpression, "file">): boolean {
  return analyse({ source, flags }).reports.length > 0;
}

describe("regular expressions that meet text from other systems", () => {
  it("have no form that is known to backtrack more than linearly", async () => {
    const script = join(import.meta.dirname, "list-regular-expressions.ts");
    const { stdout } = await promisify(execFile)(process.execPath, [script]);
    const all: FoundExpression[] = JSON.parse(stdout);
    const exposed = all.filter(({ file }) => !EXEMPT.some((path) => file.startsWith(path)));

    expect(exposed.filter(isSuperLinear)).toEqual([]);
    // One literal and one that is built from parts, so that an empty list cannot pass.
    expect(exposed.map(({ file }) => file)).toContain("src/lib/slashes.ts");
    expect(exposed.some(({ file, source }) => file.endsWith("line-start.ts") && source.includes("|(?<json>"))).toBe(
      true,
    );
  });

  it.each([/[^/]*\0[^/*]*/gu, /\/+$/u, /^(?:a+)+$/u, /^\d+\.?\d*s$/u])("are refused in the form %s", (form) => {
    expect(isSuperLinear(form)).toBe(true);
  });
});
