import { describe, expect, it } from "@jest/globals";
import type { ClusterExam, OperatorTrial } from "../../../src/cli/doctor/examine.ts";
import { reportProblems, type Rule } from "../../../src/cli/doctor/rule.ts";
import * as backupRules from "../../../src/cli/doctor/rules/backups.ts";
import * as clientRules from "../../../src/cli/doctor/rules/clients.ts";
import * as clusterRules from "../../../src/cli/doctor/rules/cluster.ts";
import * as hostRules from "../../../src/cli/doctor/rules/hosts.ts";
import { rules } from "../../../src/cli/doctor/rules/index.ts";
import * as logRules from "../../../src/cli/doctor/rules/logs.ts";
import * as metricsRules from "../../../src/cli/doctor/rules/metrics.ts";
import * as tokenRules from "../../../src/cli/doctor/rules/tokens.ts";
import { defineProblem, type Problem } from "../../../src/diagnosis/evaluation/problem.ts";
import { hangingLeader } from "../../../src/diagnosis/problems/hanging-leader.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { silentNode } from "../../../src/diagnosis/problems/silent-node.ts";
import { evaluateSketch, newProblem } from "../../diagnosis/cluster-state.ts";
import { leader } from "../../vault/fake-node.ts";
import { textLike } from "../../support/text-matchers.ts";
import { activeNode, DAY, exam, failed, evaluation, node, NOW, sample, tokenExam } from "./exam.ts";

const MINTING = { operator: { auth: { method: "kubernetes", role: "sealwatch-operator" } } };

const trial = (action: string): OperatorTrial => ({
  action,
  end: { value: { revoked: "verified", text: "the token of this call was revoked" } },
});

/** What a rule says, one line each: `level node: seen → fix`. */
function verdictLinesOf(name: string, examined: ClusterExam): readonly string[] {
  const rule = rules.find((each) => each.name === name);
  if (rule === undefined) throw new Error(`there is no rule ${name}`);
  return rule.evaluate(examined).map(({ level, node: of, seen, fix, notNow }) => {
    const subject = of === undefined ? "" : ` ${of}`;
    return `${level}${subject}: ${seen}${fix === undefined ? "" : ` → ${fix}`}${notNow === undefined ? "" : ` ${notNow}`}`;
  });
}

describe("rules", () => {
  it("are every rule of the folder, each with a name of its own", () => {
    const defined = [backupRules, clientRules, clusterRules, hostRules, logRules, metricsRules, tokenRules].flatMap(
      (file) => Object.values<Rule>(file),
    );
    expect(rules.map(({ name }) => name).sort()).toEqual([...new Set(defined.map(({ name }) => name))].sort());
  });

  it.each([
    [{}, "problems", "warning"],
    [{ doctorRule: "clock" }, "clock", "warning"],
    [{ doctorRule: "clock", failsDoctor: true }, "clock", "problem"],
  ] as const)("report a new warning with the traits %j under %s as a %s", (traits, rule, level) => {
    const evaluation = evaluateSketch({}, { problem: newProblem(traits) });
    const reported = (["problems", "clock"] as const).flatMap((each) =>
      reportProblems({ evaluation }, each).map((verdict) => [each, verdict.level]),
    );
    expect(reported).toEqual([[rule, level]]);
  });

  it.each(rules)("$name finds no fault in a healthy cluster, and says so", ({ evaluate }) => {
    const healthy = exam();
    const calls = { stop: "stop-vault", start: "start-vault", install: "install-vault", verify: "verify-vault" };
    const diagnoses = evaluate({ ...healthy, config: { ...healthy.config, calls } });
    expect(diagnoses.length).toBeGreaterThan(0);
    expect(diagnoses.filter(({ level }) => level !== "ok")).toEqual([]);
  });

  it.each(rules)("$name can evaluate a cluster in which no node responds", ({ evaluate }) => {
    const failure = { reason: "timeout", retryable: true, message: "cannot read sys/health: no answer; look" } as const;
    const unreachable = node(
      "vault-0",
      {
        state: "unreachable",
        health: undefined,
        leader: undefined,
        clockSkewSeconds: undefined,
        listener: undefined,
        failure,
      },
      {
        openMetrics: undefined,
        tokenMetrics: undefined,
      },
    );
    expect(() => evaluate(exam({ nodes: [unreachable], token: undefined }))).not.toThrow();
  });
});

/** For each doctor rule, the name of one problem that the rule reports. */
const NAMES: Readonly<Record<string, string>> = {
  sealed: "sealed-node",
  identity: "foreign-node",
  leader: "no-leader",
  certificate: "certificate-other-name",
};

const withUuids = ["vault-0", "vault-1", "vault-2"].map((host, index) => ({
  nodeId: `0a1b2c3d-0000-0000-0000-00000000000${index}`,
  address: `${host}:8201`,
  leader: index === 0,
  voter: true,
}));

/** Defines a problem that is always found at vault-1. */
const problemCalled = (name: string, severity: Problem["severity"] = "critical"): Problem =>
  defineProblem({
    name,
    severity,
    traits: PROBLEMS.find((each) => each.name === name)?.traits ?? {},
    says: "{node} of {cluster} limps.",
    helps: "Help it.",
    forbids: { restart: "it would fall" },
    alert: "VaultLimps",
    runbook: "limping",
    settlesMs: 0,
    find: () => [{ node: "vault-1", detail: "left foot" }],
  });
const LIMPS =
  "vault-1: vault-1 of prod limps. (left foot) → Help it. (runbook limping) Do not restart vault-1: it would fall.";

const rows: readonly { name: string; rule: string; exam: ClusterExam; expected: readonly (string | RegExp)[] }[] = [
  ...["sealed", "identity", "leader", "certificate"].map((rule) => ({
    name: "a problem of its own, which ends the program with 1 even when it is a warning elsewhere",
    rule,
    exam: exam({ nodes: [node("vault-1")], evaluation: evaluation({}, problemCalled(NAMES[rule] ?? "", "warning")) }),
    expected: [`problem ${LIMPS}`],
  })),
  {
    name: "metrics that are switched off, once for each node",
    rule: "telemetry",
    exam: exam({
      nodes: [activeNode(), node("vault-1", {}, { tokenMetrics: failed("disabled") })],
      evaluation: evaluation({}, problemCalled("no-telemetry", "warning")),
    }),
    expected: [`warning ${LIMPS}`],
  },
  {
    name: "a warning",
    rule: "problems",
    exam: exam({ evaluation: evaluation({}, problemCalled("limping-node", "warning")) }),
    expected: [`warning ${LIMPS}`],
  },
  {
    name: "a critical problem",
    rule: "problems",
    exam: exam({ evaluation: evaluation({}, problemCalled("limping-node")) }),
    expected: [`problem ${LIMPS}`],
  },
  {
    name: "what cannot be said",
    rule: "problems",
    exam: exam({ evaluation: evaluation({}, { ...problemCalled("limping-node"), needs: ["members"] }) }),
    expected: ["warning: not known: limping-node, because members was not told → try again in a moment"],
  },
  {
    name: "what is only the consequence of another problem, with its name",
    rule: "reachable",
    exam: exam({ evaluation: evaluation({ nodes: { "vault-0": "silent" } }, hangingLeader, silentNode) }),
    expected: [
      "problem vault-0: vault-0 of prod ... times out ... still has its data. → ... hanging-leader",
      /^ok vault-1: standby, \S+, answers in 3 ms$/u,
      "ok vault-2: standby ...",
    ],
  },
  {
    name: "a node that does not answer, and of which no problem speaks",
    rule: "reachable",
    exam: exam({ evaluation: evaluation({ only: ["vault-0"], nodes: { "vault-0": "refuses-us" } }) }),
    expected: ["problem vault-0: vault-0 is refuses-us → ... listening ..."],
  },
  {
    name: "a search that found nothing",
    rule: "reachable",
    exam: exam({
      evaluation: evaluation({ only: [] }),
      config: { discovery: { type: "dns", name: "vault-internal" } },
    }),
    expected: ["problem: no node ... → ... clusters[].discovery (dns) of prod ..."],
  },
  {
    name: "a leader that is not configured",
    rule: "leader",
    exam: exam({ evaluation: evaluation({ only: ["vault-1"] }) }),
    expected: [
      "warning: ... https://vault-0:8200 ... not configured → list https://vault-0:8200 under clusters[].nodes ...",
    ],
  },
  {
    name: "one address behind which a leader has another",
    rule: "members",
    exam: exam({
      nodes: [activeNode({ leader: leader({ isSelf: true, leaderAddress: "https://10.0.0.7:8200" }) })],
      token: undefined,
    }),
    expected: [
      "warning: ... https://vault-0:8200 ... https://10.0.0.7:8200 → ... load balancer ... clusters[].nodes ...",
    ],
  },
  {
    name: "a clock of ours that is off",
    rule: "clock",
    exam: exam({ evaluation: evaluation({ nodes: clocksAhead(40) }) }),
    expected: ["warning: this machine's ... 40 s behind ... → ... (chronyc tracking) ..."],
  },
  {
    name: "another product than the configured one",
    rule: "version",
    exam: exam({ config: { product: "openbao" } }),
    expected: ["warning: ... HashiCorp Vault → set clusters[].product of prod to vault"],
  },
  {
    name: "a server that is not configured",
    rule: "members",
    exam: exam({ nodes: [activeNode(), node("vault-1")] }),
    expected: [
      "warning: ... not configured: vault-2 (vault-2:8201) → ... clusters[].nodes ... raftNodeId ... gone for good",
    ],
  },
  {
    name: "servers whose ids are UUIDs, which their hosts tell apart",
    rule: "members",
    exam: exam({ token: tokenExam({ raft: { value: { index: 1, servers: withUuids } } }) }),
    expected: ["ok: raft knows 3 servers ... all ..."],
  },
  {
    name: "no token at all",
    rule: "token",
    exam: exam({ token: undefined, config: { token: undefined } }),
    expected: ["warning: ... leases, walk → set token or auth of cluster prod; `sealwatch policy exporter` ..."],
  },
  {
    name: "a token that nobody knows",
    rule: "token",
    exam: exam({
      token: tokenExam({ token: failed("denied", "cannot read it: the token is not valid (403); give a new one") }),
    }),
    expected: ["problem: cannot read it: the token is not valid (403) → give a new one"],
  },
  {
    name: "a lookup that fails without advice",
    rule: "token",
    exam: exam({ token: tokenExam({ token: failed("timeout", "cannot read it: no answer in 2s") }) }),
    expected: ["warning: token not checked: cannot read it: no answer in 2s → run doctor again"],
  },
  {
    name: "a login that fails",
    rule: "token",
    exam: exam({
      config: { token: undefined, auth: { method: "kubernetes", role: "r" } },
      token: tokenExam({ token: failed("denied", "cannot log in: refused; check the role") }),
    }),
    expected: ["problem: cannot log in: refused → check the role"],
  },
  {
    name: "a token that ends soon",
    rule: "token",
    exam: exam({
      token: tokenExam({
        token: {
          value: { expiresAtSeconds: 1, ttlSeconds: 3600, creationTtlSeconds: 3600, renewable: true, orphan: true },
        },
      }),
    }),
    expected: ["warning: expires in 1h ... → ... (clusters[].auth) ... (token: { file })"],
  },
  {
    name: "a token of our own that ends soon, which is as it should be",
    rule: "token",
    exam: exam({
      config: { token: undefined, auth: { method: "kubernetes", role: "r" } },
      token: tokenExam({
        token: {
          value: { expiresAtSeconds: 1, ttlSeconds: 3600, creationTtlSeconds: 3600, renewable: true, orphan: true },
        },
      }),
    }),
    expected: ["ok: ... kubernetes ... renews ... (1h left)"],
  },
  {
    name: "a root token",
    rule: "token",
    exam: exam({
      token: tokenExam({ capabilities: { value: { home: "", prefix: "", byPath: { "sys/metrics": ["root"] } } } }),
    }),
    expected: ["warning: ... root token ... → ... sealwatch policy exporter | vault policy write sealwatch-exporter -"],
  },
  {
    name: "a policy that lacks a list",
    rule: "permissions",
    exam: exam({
      token: tokenExam({
        capabilities: { value: { home: "", prefix: "", byPath: { "sys/metrics": ["read"], "sys/list/": ["deny"] } } },
      }),
    }),
    expected: ['problem: walk: may not list sys/list/ → add: path "sys/list/" { capabilities = ["list"] }'],
  },
  {
    name: "a policy that lacks sudo beside what it has",
    rule: "permissions",
    exam: exam({
      collectors: [{ name: "audit", policy: [{ path: "sys/audit", capabilities: ["read", "sudo"] }] }],
      token: tokenExam({ capabilities: { value: { home: "", prefix: "", byPath: { "sys/audit": ["read"] } } } }),
    }),
    expected: ['problem: audit: may not sudo sys/audit → add: path "sys/audit" { capabilities = ["read", "sudo"] }'],
  },
  {
    name: "a pattern, by a path that it covers",
    rule: "permissions",
    exam: exam({
      collectors: [{ name: "backup", policy: [{ path: "sys/auto/status/*", capabilities: ["read"] }] }],
      token: tokenExam({
        capabilities: { value: { home: "", prefix: "", byPath: { "sys/auto/status/sealwatch": ["read"] } } },
      }),
    }),
    expected: ["ok: has everything that the 1 collectors need"],
  },
  {
    name: "an optional line that is missing is named, and is no problem",
    rule: "permissions",
    exam: exam({
      collectors: [
        { name: "diagnosis", policy: [{ path: "sys/ha-status", capabilities: ["read"], isOptional: true }] },
      ],
      token: tokenExam({ capabilities: { value: { home: "", prefix: "", byPath: {} } } }),
    }),
    expected: ["ok: ... diagnosis ... sys/ha-status ..."],
  },
  {
    name: "a valid token for actions",
    rule: "operator",
    exam: exam({ config: { operatorToken: { env: "T" } }, operatorToken: { value: {} } }),
    expected: ["ok: one token ... (clusters[].operator ..."],
  },
  {
    name: "a token for actions that could not be tried",
    rule: "operator",
    exam: exam({ config: { operatorToken: { env: "T" } } }),
    expected: ["warning: operatorToken was not tried..."],
  },
  {
    name: "no token for actions at all",
    rule: "operator",
    exam: exam({ token: undefined, config: { token: undefined } }),
    expected: ["ok: no token ..."],
  },
  {
    name: "minting that could not be tried",
    rule: "operator",
    exam: exam({ config: MINTING }),
    expected: ["warning: ... not tried ... → ... `reachable` ..."],
  },
  {
    name: "minting that nobody needs",
    rule: "operator",
    exam: exam({ config: MINTING, operator: [] }),
    expected: ["ok: no runbook ..."],
  },
  {
    name: "minting that works",
    rule: "operator",
    exam: exam({ config: MINTING, operator: [trial("vault.seal-node"), trial("vault.step-down")] }),
    expected: ["ok: ... revoked ... 2 actions ..."],
  },
  {
    name: "what is wrong with every action, once, and what is wrong with one beside it",
    rule: "operator",
    exam: exam({
      config: MINTING,
      operator: [
        {
          action: "vault.seal-node",
          end: failed("denied", "cannot log in for vault.seal-node: refused; check the role"),
        },
        {
          action: "vault.step-down",
          end: failed("denied", "cannot log in for vault.step-down: refused; check the role"),
        },
        { action: "vault.rotate", end: failed("refused", "cannot use what was given: no policy; write it") },
        trial("vault.audit-disable"),
      ],
    }),
    expected: [
      "problem: cannot log in for vault.seal-node: refused (the same for vault.step-down) → check the role",
      "problem: cannot use what was given: no policy → write it",
    ],
  },
  {
    name: "a token role without the policies of the database actions",
    rule: "operator",
    exam: exam({
      config: MINTING,
      operator: [{ action: "vault.database-rotate-root", end: failed("refused", "cannot mint: no policy; write it") }],
    }),
    expected: ["warning: cannot mint: no policy → write it"],
  },
  {
    name: "a token of a trial that could not be revoked",
    rule: "operator",
    exam: exam({
      config: MINTING,
      operator: [
        {
          action: "vault.seal-node",
          end: { value: { revoked: "unverified", text: "nobody knows; it ends by itself" } },
        },
      ],
    }),
    expected: ["problem: vault.seal-node: nobody knows; it ends by itself → ... `sealwatch policy operator` ..."],
  },
  {
    name: "metrics that anybody gets",
    rule: "metrics-access",
    exam: exam({ nodes: [activeNode({}, { openMetrics: { value: [] } })] }),
    expected: [
      "warning: vault-0 ... (unauthenticated_metrics_access) → ... unauthenticated_metrics_access = false in listener { telemetry { … } } ...",
    ],
  },
  {
    name: "a node that does not answer a request without a token",
    rule: "metrics-access",
    exam: exam({ nodes: [activeNode({}, { openMetrics: failed("timeout", "cannot read them: no answer in 2s") })] }),
    expected: ["warning vault-0: unknown ... cannot read them: no answer in 2s → run doctor again"],
  },
  {
    name: "a standby that redirects",
    rule: "metrics-access",
    exam: exam({ nodes: [activeNode(), node("vault-1", {}, { tokenMetrics: failed("standby") })] }),
    expected: [
      "warning vault-1: standbys ... → exporter.passthrough.mode: active ... unauthenticated_metrics_access = true as its metricsAddress",
    ],
  },
  {
    name: "a standby that redirects, whose metrics nobody wants",
    rule: "metrics-access",
    exam: exam({
      nodes: [activeNode(), node("vault-1", {}, { tokenMetrics: failed("standby") })],
      wantsStandbyMetrics: false,
    }),
    expected: ["ok: ... cannot be read ..."],
  },
  {
    name: "a standby that gives the active node's metrics",
    rule: "metrics-access",
    exam: exam({ nodes: [node("vault-1", {}, { tokenMetrics: { value: [sample("core_active", 1)] } })] }),
    expected: [
      "warning vault-1: ... active node's metrics → remove disable_standby_reads ... exporter.passthrough.mode: active",
    ],
  },
  {
    name: "a server without a telemetry stanza",
    rule: "telemetry",
    exam: exam({ nodes: [activeNode({}, { tokenMetrics: failed("disabled") })] }),
    expected: [
      'warning vault-0: ... Prometheus is off → ... telemetry { prometheus_retention_time = "24h" disable_hostname = true }',
    ],
  },
  {
    name: "a standby that does not know our token, which answers 400 too",
    rule: "telemetry",
    exam: exam({
      nodes: [activeNode(), node("vault-1", {}, { tokenMetrics: failed("refused"), openMetrics: failed("refused") })],
      token: tokenExam({ token: failed("denied") }),
    }),
    expected: ["ok: enabled, with no misleading settings"],
  },
  {
    name: "a retention of 30 s, as the documentation shows it",
    rule: "telemetry",
    exam: exam({ token: tokenExam({ settings: settings({ prometheusRetentionMs: 30_000 }) }) }),
    expected: ['warning: prometheus_retention_time is 30s: ... 10m ... → prometheus_retention_time = "24h"'],
  },
  {
    name: "a retention of a month",
    rule: "telemetry",
    exam: exam({ token: tokenExam({ settings: settings({ prometheusRetentionMs: 30 * DAY }) }) }),
    expected: ['warning: prometheus_retention_time is 30d: a former leader ... → prometheus_retention_time = "24h"'],
  },
  {
    name: "the series of a start without a cluster's name",
    rule: "telemetry",
    exam: exam({
      nodes: [
        activeNode(),
        node(
          "vault-1",
          {},
          {
            tokenMetrics: {
              value: [sample("core_unsealed", 0, { cluster: "" }), sample("core_unsealed", 1, { cluster: "p" })],
            },
          },
        ),
      ],
    }),
    expected: ['warning vault-1: core_unsealed{cluster=""} reports 0 ... → set cluster_name = "…" ...'],
  },
  {
    name: "usage gauges that never come",
    rule: "telemetry",
    exam: exam({ nodes: [activeNode({}, { tokenMetrics: { value: [sample("core_active", 1)] } })] }),
    expected: [
      'warning vault-0: no usage gauges (token_count, …) ... 1d → telemetry { usage_gauge_period = "10m" } ... "usage gauge"',
    ],
  },
  {
    name: "usage gauges that cannot be there yet",
    rule: "telemetry",
    exam: exam({
      nodes: [
        activeNode(
          { leader: leader({ isSelf: true, activeTime: new Date(NOW - 60_000).toISOString() }) },
          { tokenMetrics: { value: [sample("core_active", 1)] } },
        ),
      ],
    }),
    expected: ["ok: enabled, with no misleading settings"],
  },
];

describe("evaluation", () => {
  it.each(rows)("$rule: $name", ({ rule, exam: examined, expected }) => {
    expect(verdictLinesOf(rule, examined)).toEqual(
      expected.map((line) => (line instanceof RegExp ? expect.stringMatching(line) : textLike(line))),
    );
  });
});

function clocksAhead(seconds: number) {
  const view = { clockSkewSeconds: seconds };
  return { "vault-0": { view }, "vault-1": { view }, "vault-2": { view } };
}

function settings(changes: { readonly prometheusRetentionMs?: number }) {
  const value = { clusterName: "prod", prometheusRetentionMs: undefined, usageGaugePeriodMs: 600_000, ...changes };
  return { value };
}

describe("a request that timed out", () => {
  const late = failed("timeout");
  const listener = { resolveMs: 0, connectMs: 1, tlsMs: undefined, certificate: undefined };

  it.each([
    ["certificate", { nodes: [activeNode({ listener: { ...listener, timedOut: true } })] }],
    ["token", { token: tokenExam({ token: late }) }],
    ["permissions", { token: tokenExam({ capabilities: late }) }],
    ["members", { token: tokenExam({ raft: late }) }],
    ["telemetry", { token: tokenExam({ settings: late }) }],
  ])("neither passes nor fails the rule %s", (rule, changes) => {
    expect(verdictLinesOf(rule, exam(changes))).toEqual([expect.stringMatching(/^warning.* not checked/u)]);
  });

  it("differs from a handshake that failed", () => {
    expect(verdictLinesOf("certificate", exam({ nodes: [activeNode({ listener })] }))).toEqual([
      expect.stringMatching(/^problem/u),
    ]);
  });
});
