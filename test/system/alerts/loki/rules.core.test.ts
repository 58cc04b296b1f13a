import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, it } from "@jest/globals";
import { matchRunbook } from "../../../../src/alerting/match-runbook.ts";
import { declarations } from "../../../../src/app/core.ts";
import { loadWithShipped } from "../../../../src/app/load-settings.ts";
import { builtinRunbooks } from "../../../../src/runbook/catalog/layout.ts";
import { requireBinary } from "../../../support/binaries.ts";
import { describeWith } from "../../../support/real.ts";
import { temporaryDirectory } from "../../../support/temporary-directory.ts";
import { readRules, SUBJECTS } from "../read-alerts.ts";
import { countLines, findAll, LOKI_RULES, parseQuery } from "./logql.ts";

const catalog = await loadWithShipped({ directory: builtinRunbooks, declarations });
const runbooks = [...catalog.runbooks.values()].map(({ runbook }) => runbook);
const ofPrometheus = (await Promise.all(SUBJECTS.map(readRules))).flat();

describe.each(LOKI_RULES)("$alert, a rule for Loki,", ({ alert, expr, labels, annotations }) => {
  it("is LogQL, and keeps no label but the cluster's, so that no secret or hash becomes one", () => {
    const query = parseQuery(expr);

    expect(findAll(query, "Grouping").map(({ text }) => text)).toEqual(["by (vault_cluster)"]);
    expect(findAll(query, "Selector").map(({ text }) => text)).toEqual(['{job="vault-audit"}']);
  });

  it("skips a line that is no JSON, which would fail the whole query", () => {
    const stages = findAll(parseQuery(expr), "PipelineStage").map(({ text }) => text);

    expect(stages[stages.findIndex((stage) => stage.startsWith("| json")) + 1]).toBe('| __error__=""');
  });

  it("has the labels of Prometheus' rule of that name, a pointer to the records, and a link that opens a runbook", () => {
    const match = matchRunbook({ ...labels, alertname: alert, vault_cluster: "prod" }, runbooks);

    expect(ofPrometheus.find((rule) => rule.alert === alert)?.labels).toEqual(labels);
    expect(labels).toEqual({ severity: expect.stringMatching(/^(?:critical|warning|info)$/u), runbook: "diagnose" });
    expect(match).toEqual({ runbook: "diagnose", inputs: { cluster: "prod", alert } });
    expect(annotations).toEqual({
      summary: expect.stringContaining("{{ $labels.vault_cluster }}"),
      description: expect.stringContaining("audit records"),
      runbook_url: `{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster }}&alert=${alert}`,
    });
  });
});

describe("the check of a query", () => {
  const good = 'sum by (a) (count_over_time({job="x"} |= "y" | json b="c" | b="y" [5m])) > 0';

  it("counts the lines that pass a good one", () => {
    expect(countLines(good, ['{"c":"y"}', '{"c":"yes"}', '{"d":"y"}'])).toBe(1);
  });

  it.each([
    { name: "no range", from: " [5m]", to: "" },
    { name: "an open bracket", from: "))", to: ")" },
    { name: "a function of PromQL", from: "count_over_time", to: "increase" },
    { name: "a value without quotes", from: 'job="x"', to: "job=x" },
    { name: "a stage without its pipe", from: "| json", to: "json" },
  ])("refuses one with $name", ({ from, to }) => {
    expect(() => parseQuery(good.replace(from, to))).toThrow("No parse");
  });

  it.each([
    { name: "a label that was never extracted", from: 'b="y"', to: 'd="y"' },
    { name: "a stage that it does not know", from: 'json b="c"', to: "logfmt" },
  ])("refuses to count with $name", ({ from, to }) => {
    expect(() => countLines(good.replace(from, to), ['{"c":"y"}'])).toThrow("cannot evaluate");
  });
});

describeWith(["promtool"], "the rules for Loki, apart from their queries,", () => {
  it("have the form and the templates of Prometheus' rules, which Loki's ruler shares", async () => {
    await using directory = await temporaryDirectory();
    const file = join(directory.path, "rules.yaml");
    const rules = LOKI_RULES.map((rule) => ({ ...rule, expr: "vector(1)" }));
    await writeFile(file, JSON.stringify({ groups: [{ name: "loki", rules }] }));

    const { stdout } = await promisify(execFile)(requireBinary("promtool"), ["check", "rules", file]);

    expect(stdout).toContain(`SUCCESS: ${rules.length} rules found`);
  });
});
