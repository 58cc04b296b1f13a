import { describe, expect, it } from "@jest/globals";
import { declarations } from "../../../src/app/core.ts";
import { metricsSections } from "../../../src/app/metric-sections.ts";
import { NODE_STATES } from "../../../src/diagnosis/observation/probe-nodes.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { createCollectors } from "../../../src/exporter/registry.ts";
import { loadWithShipped } from "../../../src/app/load-settings.ts";
import { builtinRunbooks } from "../../../src/runbook/catalog/layout.ts";
import { BOARDS, display, PANELS } from "./grafana.ts";

const QUERIES = [
  ...PANELS.flatMap(({ targets }) => targets.map(({ expr }) => expr)),
  ...BOARDS.flatMap(({ annotations }) => annotations.list?.map(({ expr = "" }) => expr) ?? []),
  ...BOARDS.flatMap(({ templating }) => templating.list ?? []).flatMap(({ type, query }) =>
    type === "query" ? [query as string] : [],
  ),
];

describe("the dashboards", () => {
  it("keep the uids that people have bookmarked", () => {
    const names = ["overview", "raft", "backups", "leases", "latency", "self"];

    expect(BOARDS.map(({ uid }) => uid)).toEqual(names.map((name) => `sealwatch-${name}`));
  });

  it("name only metrics that sealwatch has, and select and group only by their labels", async () => {
    const ofClusters = createCollectors({ backups: [] }).flatMap(({ families }) => families);
    const labelsOf = new Map<string, readonly string[]>([
      ...ofClusters.map(({ name, labels }) => [name, ["vault_cluster", ...labels]] as const),
      ...(await metricsSections()).flatMap(({ families }) =>
        families.map(({ name, labels }) => [name, labels] as const),
      ),
      ["ALERTS", ["alertname", "alertstate", "severity", "runbook", "vault_cluster", "vault_node"]],
    ]);

    const wrong = QUERIES.flatMap((query) => {
      const selectors = [...query.matchAll(/\b((?:sealwatch|process|nodejs)_\w+|ALERTS)(?:\{([^}]*)\})?/gu)];
      const known = new Set(["instance", ...selectors.flatMap(([, name = ""]) => labelsOf.get(name) ?? [])]);
      const groups = [...query.matchAll(/\bby \(([^)]*)\)/gu)].flatMap(([, labels = ""]) => labels.split(", "));
      const selected = selectors.flatMap(([, name = "", matchers = ""]) => {
        const labels = labelsOf.get(name);
        if (labels === undefined) return [name];
        return (matchers.match(/\w+(?=[=!])/gu) ?? []).filter((label) => !labels.includes(label));
      });
      return [...selected, ...groups.filter((label) => !known.has(label))].map((what) => `${what} in ${query}`);
    });

    expect(wrong).toEqual([]);
  });

  it("add up only what was taken once for all replicas, or what each replica counts of its own work", () => {
    const sums = QUERIES.flatMap((query) => query.match(/\b(?:sum|count)\b(?: by \([^)]*\) )?\(.*/gu) ?? []);
    const once = /^\w+(?: by \([^)]*\) )?\((?:1 - )?(?:max|min|group) by /u;
    const ownWork = /sealwatch_(?:runs_finished|slack_api_calls)_total/u;

    expect(sums).not.toEqual([]);
    expect(sums.filter((sum) => !once.test(sum) && !ownWork.test(sum))).toEqual([]);
  });

  it("call audit good only while the diagnosis finds no problem of an audit device", () => {
    const named = PANELS.find(({ title }) => title === "Audit")?.targets[0]?.expr.match(/(?<=[|"])[a-z]+-[a-z-]+/gu);
    const problems = PROBLEMS.filter(({ name }) => name.includes("audit-device"));

    expect(new Set(named)).toEqual(new Set(problems.map(({ name }) => name)));
  });

  it("have a colour for every state of a node", () => {
    const query = PANELS.find(({ title }) => title === "Nodes")?.targets[0]?.expr;

    expect(NODE_STATES.filter((state) => !query?.includes(`state="${state}"`))).toEqual([]);
  });

  it("describe every panel, and say without a colour why one is empty", () => {
    for (const { title, description, fieldConfig } of PANELS)
      expect({ title, description, ...display(fieldConfig?.defaults ?? {}, undefined) }).toEqual({
        title,
        description: expect.stringMatching(/\w.*[.]$/u),
        word: expect.not.stringMatching(/^(?:No data)?$/u),
        color: expect.stringMatching(/^(?:text|gray)$/u),
      });
  });

  it("link only to runbooks that exist, with inputs that these take", async () => {
    const { runbooks } = await loadWithShipped({ directory: builtinRunbooks, declarations });
    const links = [...JSON.stringify(BOARDS).matchAll(/\/runbooks\/([\w-]+)\??([^"]*)"/gu)];

    expect(links).not.toEqual([]);
    for (const [, id = "", search] of links) {
      const inputs = Object.keys(runbooks.get(id)?.runbook.inputs ?? {});
      expect({ id, inputs }).toEqual({ id, inputs: expect.arrayContaining([...new URLSearchParams(search).keys()]) });
    }
  });

  describe.each(BOARDS.map((board) => [board.uid, board] as const))("%s", (_uid, board) => {
    it("has panels with ids and titles of their own, which cover each cell of the grid once", () => {
      const cells = board.panels.flatMap(({ gridPos: { x, y, w, h } }) =>
        Array.from({ length: w * h }, (_, index) => (y + Math.floor(index / w)) * 24 + x + (index % w)),
      );

      expect(cells.toSorted((left, right) => left - right)).toEqual(cells.map((_, index) => index));
      expect(new Set(board.panels.map(({ id }) => id)).size).toBe(board.panels.length);
      expect(new Set(board.panels.map(({ title }) => title)).size).toBe(board.panels.length);
    });

    it("uses exactly the variables that it has", () => {
      const used = JSON.stringify(board).match(/(?<=\$\{?)[a-z]\w*/gu);

      expect(new Set(used)).toEqual(new Set(board.templating.list?.map(({ name }) => name)));
    });
  });
});
