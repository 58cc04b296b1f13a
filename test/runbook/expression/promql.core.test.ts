import { expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { declarations } from "../../../src/app/core.ts";
import { Runbook } from "../../../src/runbook/schema.ts";
import { compileProgram } from "../../../src/runs/runner/compile-program.ts";
import { startPrometheus } from "../../support/prometheus.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { HAND_OVER } from "../../web/sign-in-fixture.ts";

function render(query: string, typed: string, check = "prometheus.query"): string {
  const inputs = { ...HAND_OVER.inputs, typed: { type: "string" } };
  const runbook = Runbook.parse({ ...HAND_OVER, inputs, steps: [{ id: "q", check, with: { query } }] });
  const input = compileProgram(runbook, {}, declarations, new Map())
    .steps.get("q")
    ?.input({ inputs: { typed }, steps: {}, items: {} });
  return (input as { query: string }).query;
}

it.each(["prometheus.query", "prometheus.query-range"])("%s keeps a typed value inside its string", (check) => {
  expect(render('x{a="${inputs.typed}"}', '"} or up{a="', check)).toBe(String.raw`x{a="\"} or up{a=\""}`);
});

it("leaves a value outside of strings as it is", () => {
  expect(render('x{a="#"} or ${inputs.typed}', 'up{a="b"}')).toBe('x{a="#"} or up{a="b"}');
});

it.each(["x{a=`${inputs.typed}`}", 'x{a="\\${inputs.typed}"}'])("refuses what cannot be escaped in %s", (query) => {
  expect(() => render(query, '"`')).toThrow("put it in double quotes");
});

describeWith(["prometheus"], "Prometheus", () => {
  it("reads every typed text as that text", async () => {
    await using directory = await temporaryDirectory();
    await using prometheus = await startPrometheus({ directory: directory.path, scrape: [], rules: [] });
    const texts = fc.string({ unit: fc.constantFrom(..."\"'`\\\n\r\t#{}(), anü".split("")), minLength: 1 });
    for (const typed of await fc.sample(texts, { seed: 1, numRuns: 100 }))
      for (const quote of ['"', "'"]) {
        const query = `# it's \${inputs.typed}\nlabel_replace(vector(1), "a", ${quote}\\${quote}\${inputs.typed}${quote}, "", "")`;
        expect(await prometheus.query(render(query, typed))).toEqual([{ metric: { a: quote + typed }, value: 1 }]);
      }
  });
});
