/*
 * Generates promtool test cases of every kind from an alert's example. Time is counted in steps of one scrape and one
 * evaluation.
 */
import type { Rule } from "../../../src/alerting/rule-files.ts";
import { parseDuration } from "../../../src/lib/duration.ts";
import type { Example, Series, Value } from "./example.ts";

/** A number of steps with the given series. With `gap`, Prometheus scrapes nothing and marks nothing as stale. */
type Phase = readonly [steps: number, series: Series | "gap"];

/** An expression and its value at a step; `undefined` is no sample. */
type Expectation = readonly [step: number, expr: string, value: number | undefined];

type Case = { readonly name: string; readonly phases: readonly Phase[]; readonly expect: readonly Expectation[] };

type RuleFixture = Omit<Example, "ill"> & {
  readonly ill: Series;
  readonly stepSeconds: number;
  /** The steps of the rule's `for`. */
  readonly wait: number;
  /** The steps that its longest range and offset look back. */
  readonly past: number;
  /** After this many steps the alert has followed a change. */
  readonly settle: number;
  readonly firing: string;
  readonly isOfCluster: boolean;
};

/** The outdated gauges that Vault keeps reporting for a day on a node that was the leader during an incident. */
const FORMER_LEADER: Series = {
  'vault_core_unsealed{vault_cluster="prod",vault_node="vault-0"}': 0,
  'vault_core_active{vault_cluster="prod",vault_node="vault-0"}': 0,
  'vault_autopilot_healthy{vault_cluster="prod",vault_node="vault-0"}': 0,
  'vault_autopilot_failure_tolerance{vault_cluster="prod",vault_node="vault-0"}': 0,
  'vault_expire_num_leases{vault_cluster="prod",vault_node="vault-0"}': 1e6,
  'vault_seal_unreachable_time{vault_cluster="prod",vault_node="vault-0"}': 1e6,
};

/** A healthy cluster of one node, whose failure tolerance is always 0. */
const ONE_NODE: Series = {
  'sealwatch_cluster_expected_nodes{vault_cluster="prod"}': 1,
  'sealwatch_cluster_reachable_nodes{vault_cluster="prod"}': 1,
  'sealwatch_cluster_unsealed_nodes{vault_cluster="prod"}': 1,
  'sealwatch_cluster_active_nodes{vault_cluster="prod"}': 1,
  'sealwatch_raft_voters{vault_cluster="prod"}': 1,
  'sealwatch_raft_healthy_voters{vault_cluster="prod"}': 1,
  'sealwatch_raft_quorum{vault_cluster="prod"}': 1,
  'sealwatch_raft_margin{vault_cluster="prod"}': 0,
  'sealwatch_raft_expected_margin{vault_cluster="prod"}': 0,
  'sealwatch_raft_failure_tolerance{vault_cluster="prod"}': 0,
};

/** The content of a file for `promtool test rules`, which loads `rulesFile`. */
export function promtoolCases(rule: Rule, example: Example, rulesFile: string): unknown {
  const fixture = fixtureOf(rule, example);
  const kinds = [fires, doesNotFire, staleExLeader, absentSeries, twoClusters, oneNode, flapping, restarted];
  const interval = `${fixture.stepSeconds}s`;
  const tests = kinds
    .flatMap((kind) => kind(fixture))
    .map(({ name, phases, expect }) => ({
      name,
      interval,
      input_series: inputSeries(phases, fixture.stepSeconds),
      promql_expr_test: expect.map(([step, expr, value]) => ({
        // A failure quotes the expression, and not always the name of its case.
        expr: `${expr} # ${name}`,
        eval_time: `${step * fixture.stepSeconds}s`,
        exp_samples: value === undefined ? [] : [{ labels: "{}", value }],
      })),
    }));
  return { rule_files: [rulesFile], evaluation_interval: interval, tests };
}

function fixtureOf({ alert, expr, for: wait, records }: Rule, example: Example): RuleFixture {
  const code = [...records.filter(({ labels }) => labels === undefined).map((record) => record.expr), expr]
    .join("\n")
    .replaceAll(/#.*/gu, "");
  const secondsOf = (pattern: RegExp): number[] =>
    [...code.matchAll(pattern)].map(([, time = ""]) => (parseDuration(time) ?? 0) / 1000);
  const ranges = secondsOf(/\[(\w+)[\]:]/gu);
  const waitSeconds = (parseDuration(wait) ?? 0) / 1000;
  const pastSeconds = Math.max(0, ...ranges) + Math.max(0, ...secondsOf(/offset (\w+)/gu));
  // Uses as few steps as possible, but at least four in every range. No step is long enough for a series to go stale.
  const coarse = Math.max(waitSeconds / 4, Math.min(120, pastSeconds / 30), pastSeconds / 100);
  const wanted = Math.min(240, coarse, ...ranges.map((range) => range / 4));
  const stepSeconds = Math.max(15, Math.floor(wanted));
  const [waitSteps, past] = [Math.ceil(waitSeconds / stepSeconds), Math.ceil(pastSeconds / stepSeconds)];
  const ill = Object.entries({ ...example.well, ...example.ill }).filter(([, value]) => value !== undefined);
  return {
    ...example,
    ill: Object.fromEntries(ill) as Series,
    stepSeconds,
    wait: waitSteps,
    past,
    settle: waitSteps + past + 2,
    firing: `ALERTS{alertname="${alert}",alertstate="firing"}`,
    isOfCluster: code.includes("vault_cluster") && JSON.stringify(example).includes("vault_cluster"),
  };
}

function fires({ well, ill, wait, settle, firing }: RuleFixture): readonly Case[] {
  const replicas = (series: Series): Series => ({ ...scrapedFrom("a", series), ...scrapedFrom("b", series) });
  return [
    {
      name: "fires: after its waiting time, once for two replicas of sealwatch, and ends when all is well",
      phases: [
        [settle, replicas(well)],
        [settle, replicas(ill)],
        [settle, replicas(well)],
      ],
      expect: [
        [settle + wait - 1, `count(${firing})`, undefined],
        [2 * settle - 1, `count(${firing})`, 1],
        [3 * settle - 1, `count(${firing})`, undefined],
      ],
    },
  ];
}

function doesNotFire(fixture: RuleFixture): readonly Case[] {
  return [
    never(fixture, "does not fire: while all is well, from the first scrape on", [[2 * fixture.settle, fixture.well]]),
  ];
}

function staleExLeader({ well, ill, settle, firing }: RuleFixture): readonly Case[] {
  return [
    {
      name: "stale ex-leader: it ends when another node leads well, whatever the former leader repeats",
      phases: [
        [settle, well],
        [settle, { ...ill, ...FORMER_LEADER }],
        [settle, { ...renamed(well, '"vault-0"', '"vault-9"'), ...FORMER_LEADER }],
      ],
      expect: [
        [2 * settle - 1, `count(${firing})`, 1],
        [3 * settle - 1, `count(${firing})`, undefined],
      ],
    },
  ];
}

function absentSeries(fixture: RuleFixture): readonly Case[] {
  const { well, settle, firing, firesWithout = [], firesWithoutAny = false } = fixture;
  const without = (what: string, left: Series, isFiring: boolean): Case => {
    const phases: readonly Phase[] = [
      [settle, well],
      [settle, left],
    ];
    const name = `absent series: without ${what} it ${isFiring ? "fires" : "does not fire"}`;
    // A rule that looks back for a series fires only while that series is in its range. So this checks that it fired at
    // all.
    const ever = `count(count_over_time(${firing}[${settle * fixture.stepSeconds}s]))`;
    return isFiring ? { name, phases, expect: [[2 * settle - 1, ever, 1]] } : never(fixture, name, phases);
  };
  const metrics = [...new Set(Object.keys(well).map(metricOf))];
  return [
    without("any series", {}, firesWithoutAny),
    ...(metrics.length === 1 ? [] : metrics).map((metric) => {
      const left = Object.entries(well).filter(([series]) => metricOf(series) !== metric);
      return without(metric, Object.fromEntries(left), firesWithout.includes(metric));
    }),
  ];
}

/** An alert about sealwatch itself has no cluster, and must stay one alert. */
function twoClusters({ well, ill, settle, firing, isOfCluster }: RuleFixture): readonly Case[] {
  const beside = (prod: Series, test: Series): Series => {
    const ofCluster = Object.entries(test).filter(([series]) => series.includes('"prod"'));
    return { ...prod, ...renamed(Object.fromEntries(ofCluster), '"prod"', '"test"') };
  };
  const ofProd = isOfCluster ? firing.replace("}", ',vault_cluster="prod"}') : firing;
  return [
    {
      name: "two clusters: a healthy one neither hides the other nor is blamed, and each has its own alert",
      phases: [
        [settle, beside(well, well)],
        [settle, beside(ill, well)],
        [settle, beside(well, well)],
        [settle, beside(ill, ill)],
      ],
      expect: [
        [2 * settle - 1, `count(${firing})`, 1],
        [2 * settle - 1, `count(${ofProd})`, 1],
        [4 * settle - 1, `count(${firing})`, isOfCluster ? 2 : 1],
      ],
    },
  ];
}

function oneNode(fixture: RuleFixture): readonly Case[] {
  const alone = Object.entries(fixture.well).filter(([series]) => !/"vault-[1-9]"/u.test(series));
  const series = { ...Object.fromEntries(alone), ...ONE_NODE };
  return [never(fixture, "one node: a healthy cluster of one is no incident", [[2 * fixture.settle, series]])];
}

/** A rule with a range sees the short bad periods together, and may fire. It must not fire once for each period. */
function flapping(fixture: RuleFixture): readonly Case[] {
  const { well, ill, wait, past, settle, firing, stepSeconds } = fixture;
  const spell = Math.max(1, Math.floor(wait / 2));
  const spells = Array.from({ length: 12 }, (_, index): Phase => [spell, index % 2 === 0 ? ill : well]);
  const phases: readonly Phase[] = [[settle, well], ...spells];
  if (past === 0) return [never(fixture, "flapping: spells shorter than its waiting time do not fire", phases)];
  const last = stepsOf(phases) - 1;
  const starts = `(${firing} unless ${firing} offset ${stepSeconds}s)[${last * stepSeconds}s:${stepSeconds}s]`;
  const expect: readonly Expectation[] = [[last, `sum(count_over_time(${starts})) > 1`, undefined]];
  return [{ name: "flapping: short spells fire at most once", phases, expect }];
}

/**
 * promtool cannot restart, so a restart is simulated as a gap in the samples. A restart that loses the data is a start
 * without history.
 */
function restarted(fixture: RuleFixture): readonly Case[] {
  const { well, ill, settle, firing, stepSeconds, needsPast = false } = fixture;
  const gap: Phase = [Math.floor(120 / stepSeconds), "gap"];
  const stillIll: readonly Phase[] = [[settle, well], [settle, ill], gap, [settle, ill]];
  const firesAtEnd = (name: string, phases: readonly Phase[]): Case => ({
    name,
    phases,
    expect: [[stepsOf(phases) - 1, `count(${firing})`, 1]],
  });
  return [
    never(fixture, "Prometheus restarted: a gap in the samples is no incident", [[settle, well], gap, [settle, well]]),
    needsPast
      ? firesAtEnd("Prometheus restarted: it still knows the past", [[settle, well], gap, [settle, ill]])
      : firesAtEnd("Prometheus restarted: the trouble is still told after the gap", stillIll),
    ...(needsPast ? [] : [firesAtEnd("Prometheus restarted: without its data it finds the trouble", [[settle, ill]])]),
  ];
}

function never({ firing, stepSeconds }: RuleFixture, name: string, phases: readonly Phase[]): Case {
  const last = stepsOf(phases) - 1;
  return { name, phases, expect: [[last, `count(count_over_time(${firing}[${last * stepSeconds}s]))`, undefined]] };
}

function inputSeries(phases: readonly Phase[], stepSeconds: number): readonly { series: string; values: string }[] {
  const steps = phases.flatMap(([count, series]) => Array.from({ length: count }, () => series));
  const names = new Set(phases.flatMap(([, series]) => (series === "gap" ? [] : Object.keys(series))));
  return [...names].map((series) => {
    let last: number | undefined;
    const sampleOf = (value: Value, step: number): number => {
      if (typeof value === "number") return value;
      if ("fromNow" in value) return step * stepSeconds + value.fromNow;
      return last === undefined ? (value.from ?? 0) : last + value.perSecond * stepSeconds;
    };
    const values = steps.map((now, step) => {
      if (now === "gap") return "_";
      const [before, value] = [last, now[series]];
      last = value === undefined ? undefined : sampleOf(value, step);
      return last ?? (before === undefined ? "_" : "stale");
    });
    return { series, values: values.join(" ") };
  });
}

function stepsOf(phases: readonly Phase[]): number {
  return phases.reduce((sum, [steps]) => sum + steps, 0);
}

function metricOf(series: string): string {
  return series.replace(/\{.*/u, "");
}

function renamed(series: Series, from: string | RegExp, to: string): Series {
  return Object.fromEntries(Object.entries(series).map(([name, value]) => [name.replaceAll(from, to), value]));
}

function scrapedFrom(instance: string, series: Series): Series {
  const braced = renamed(series, /^\w+$/gu, "$&{}");
  return renamed(braced, /^\w+\{/gu, `$&job="sealwatch",instance="${instance}",`);
}
