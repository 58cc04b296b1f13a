import { describe, expect, it } from "@jest/globals";
import { renderStatus } from "../../../src/cli/subcommands/status.ts";
import { toReport } from "../../../src/diagnosis/reports/status-report.ts";
import { defineProblem } from "../../../src/diagnosis/evaluation/problem.ts";
import { buildStatusView } from "../../../src/diagnosis/views/status-view.ts";
import { evaluateSketch, NOW } from "../../diagnosis/cluster-state.ts";

const rusts = defineProblem({
  name: "rusting-node",
  severity: "warning",
  says: "{node} of {cluster} rusts.",
  helps: "Oil {node}.",
  forbids: { restart: "{node} would not start again" },
  alert: "VaultRusts",
  runbook: "oil",
  settlesMs: 30_000,
  find: () => [{ node: "vault-1", detail: "3 spots", since: NOW - 90_000 }],
});
const burns = defineProblem({ ...rusts, name: "burning-node", severity: "critical" });
const none = defineProblem({ ...rusts, find: () => [] });

describe("what `sealwatch status` says of a cluster", () => {
  it("is first what is wrong, since when, what helps and what must not be done now, and then the nodes", () => {
    expect(renderStatus(buildStatusView(evaluateSketch({}, { problem: burns })))).toEqual([
      "prod: Degraded",
      "  PROBLEM  vault-1 of prod rusts. (3 spots) · for 1m 30s",
      "  NEXT     Oil vault-1.",
      "           Do not restart vault-1: vault-1 would not start again.",
      "           Step by step: sealwatch run oil cluster=prod",
      "  vault-0  active   2.2.2  seal shamir",
      "  vault-1  standby  2.2.2  seal shamir",
      "  vault-2  standby  2.2.2  seal shamir",
    ]);
  });

  it.each([
    { name: "well", problem: none, nodes: {}, says: "Healthy", serves: true },
    { name: "warned of", problem: rusts, nodes: {}, says: "Degraded, 1 warning", serves: true },
    { name: "in a critical state", problem: burns, nodes: {}, says: "Degraded", serves: false },
    { name: "silent at a node", problem: none, nodes: { "vault-2": "silent" }, says: "Degraded", serves: false },
    {
      name: "led by nobody",
      problem: none,
      nodes: { "vault-0": { state: "standby" } },
      says: "Down",
      serves: false,
    },
    {
      name: "led by two nodes",
      problem: none,
      nodes: { "vault-1": { state: "active" } },
      says: "Degraded",
      serves: false,
    },
  ] as const)("is `$says` when it is $name", ({ problem, nodes, says, serves }) => {
    const evaluation = evaluateSketch({ nodes }, { problem });
    const view = buildStatusView(evaluation);
    expect(renderStatus(view)[0]).toBe(`prod: ${says}`);
    expect(toReport(evaluation, view).serves).toBe(serves);
  });

  it("names what cannot be said, in one line", () => {
    const problem = defineProblem({ ...rusts, needs: ["writes"], find: () => [] });
    expect(renderStatus(buildStatusView(evaluateSketch({}, { problem }))).toSpliced(1, 3)).toEqual([
      "prod: Unknown (up, but not fully checked)",
      "  Not checked: rusting-node, because writes was not told.",
    ]);
  });

  it("has everything for programs, too", () => {
    const evaluation = evaluateSketch({}, { problem: rusts });
    const { problems } = toReport(evaluation, buildStatusView(evaluation));
    expect(problems).toEqual([
      {
        problem: "rusting-node",
        severity: "warning",
        node: "vault-1",
        says: "vault-1 of prod rusts.",
        detail: "3 spots",
        since: NOW - 90_000,
        helps: "Oil vault-1.",
        forbids: [{ remedy: "restart", why: "vault-1 would not start again" }],
        runbook: "oil",
      },
    ]);
  });

  it.each([
    { sketch: "silent", word: "timed out" },
    { sketch: "closed", word: "not listening" },
    { sketch: "unreached", word: "unreachable" },
    { sketch: "refuses-us", word: "request failed" },
    { sketch: { state: "removed" }, word: "removed" },
    { sketch: { state: "uninitialized" }, word: "uninitialized" },
  ] as const)("calls a node $word, and never lost", ({ sketch, word }) => {
    const lines = renderStatus(buildStatusView(evaluateSketch({ nodes: { "vault-2": sketch } }, { problem: none })));
    expect(lines.at(-1)).toMatch(new RegExp(`^  vault-2  ${word} `, "u"));
  });
});
