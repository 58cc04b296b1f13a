import type { StatusReport } from "../../../src/diagnosis/reports/status-report.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import type { Problem, ForbiddableRemedy } from "../../../src/diagnosis/evaluation/problem.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { textsOf } from "../../../src/runbook-test/evaluate.ts";
import { isWithdrawn } from "../../../src/runs/engine/guard.ts";
import type { LoadedRun } from "../../../src/runs/runner/ports.ts";
import { waitForRun } from "../runbooks/drills/run-drill.ts";
import type { RunningPrometheus } from "../../support/prometheus.ts";
import { PROBLEM_ALERTS } from "../../support/rules.ts";
import { giveUp, openRunbook } from "../../support/slack-actions.ts";
import type { IncidentFixture } from "./incident-fixture.ts";

/** A cluster needs so long to notice some faults, and a busy machine longer. */
const PATIENCE_MS = 200_000;

/** Waits until a query finds something; the error says which problems are reported instead. */
export async function waitForSeries(prometheus: RunningPrometheus, query: string): Promise<void> {
  const isThere = async (): Promise<true | undefined> =>
    (await prometheus.query(query)).length > 0 ? true : undefined;
  try {
    await waitFor(query, isThere, { timeoutMs: PATIENCE_MS, everyMs: 200 });
  } catch (error) {
    const reported = await prometheus.query("sealwatch_problem");
    const names = reported.map(({ metric }) => `${metric["problem"]} ${metric["vault_node"] ?? ""}`.trim());
    throw new Error(`${query}: told is ${names.join(", ")}`, { cause: error });
  }
}

/** A runbook that was started from an alert's card, and has run until it waits for people. */
export type Opened = {
  readonly runbook: string;
  /** Everything that it showed them. */
  readonly said: string;
  /** The calls to which they may agree now, and the commands that they are to type. */
  readonly offered: readonly string[];
};

/** Opens the runbook on the card that holds these texts, lets it go on until it needs people, and aborts it there. */
export async function openAndRead(
  fixture: IncidentFixture,
  texts: readonly string[],
  inputs: Readonly<Record<string, string>>,
): Promise<Opened> {
  const runId = await openRunbook(fixture, "alice", texts, inputs);
  const loaded = await waitForRun(fixture, runId, "wait for people, or end", ({ run }) => isWaiting(run));
  const events = (await fixture.app.core.store.runs.read(runId)).map(({ event }) => event);
  const { run } = loaded;
  if (run.status === "open") await giveUp(fixture, loaded, "alice", { what: "abort", reason: "it was read" });
  return {
    runbook: run.runbook.id,
    said: events.flatMap(textsOf).join("\n"),
    offered: [
      ...(run.status === "open" && run.phase.name === "gate" ? [run.phase.gate.plan.call.name] : []),
      ...events.flatMap((event) => (event.type === "ManualBegun" ? event.commands : [])),
    ],
  };
}

/** A watched task may have its advice in its first line of progress. */
function isWaiting(run: LoadedRun["run"]): boolean {
  if (run.status === "finished") return true;
  const { phase } = run;
  if (phase.name === "manual") return phase.watch === undefined || phase.progress !== undefined || isWithdrawn(phase);
  return ["gate", "asking", "stuck", "unknown", "held"].includes(phase.name);
}

/** For each remedy, a pattern that recognises a call or a command that performs it. */
const MARKS: Readonly<Record<ForbiddableRemedy, RegExp>> = {
  "step-down": /step-down/u,
  restart: /restart/u,
  remove: /remove-peer/u,
  "peers.json": /peers\.json/u,
  sighup: /HUP|reload/u,
  unseal: /unseal/u,
};

/** Returns the offered calls and commands that perform one of the harmful remedies. */
export function harmfulOffers({ offered }: Opened, harmful: readonly ForbiddableRemedy[]): readonly string[] {
  return offered.filter((offer) => harmful.some((remedy) => MARKS[remedy].test(offer)));
}

/**
 * Waits until the wanted problems and their alerts are reported at two scrapes in a row, with nothing else except
 * `beside`. A consequence may be reported before its cause, but must then disappear.
 */
export async function waitForOnly(
  fixture: IncidentFixture,
  wanted: readonly Problem[],
  beside: readonly Problem[] = [],
): Promise<void> {
  const namesOf = (problems: readonly Problem[]) => problems.flatMap(({ name, alert = name }) => [name, alert]);
  // Problems without an alert are allowed, because they last for months, such as a version that gets no more fixes.
  const allowed = namesOf([...wanted, ...beside, ...PROBLEMS.filter(({ alert }) => alert === undefined)]);
  const scrapes = new Set<number | undefined>();
  const isRight = async (): Promise<true | undefined> => {
    const reported = await reportedNames(fixture);
    if (reported.some((name) => !allowed.includes(name)) || namesOf(wanted).some((name) => !reported.includes(name))) {
      scrapes.clear();
      throw new Error(`told is: ${reported.join(", ")}`);
    }
    const [scrape] = await fixture.prometheus.query('timestamp(up{job="sealwatch"})');
    return scrapes.add(scrape?.value).size >= 2 ? true : undefined;
  };
  await waitFor(`only [${namesOf(wanted).join(", ")}]`, isRight, { timeoutMs: PATIENCE_MS, everyMs: 500 });
}

/** The problems in the metrics, and the problems' alerts that no other alert silences. */
async function reportedNames({ prometheus, alertmanager }: IncidentFixture): Promise<readonly string[]> {
  const [problems, alerts] = await Promise.all([prometheus.query("sealwatch_problem"), alertmanager.alerts()]);
  const heard = alerts.filter(
    ({ labels, status }) => PROBLEM_ALERTS.includes(labels["alertname"] ?? "") && status.state === "active",
  );
  return [
    ...problems.map(({ metric }) => metric["problem"] ?? ""),
    ...heard.map(({ labels }) => labels["alertname"] ?? ""),
  ];
}

/** Returns the remedies that `sealwatch status` currently forbids. */
export async function forbiddenNow(fixture: IncidentFixture): Promise<readonly ForbiddableRemedy[]> {
  const [report] = JSON.parse(await fixture.terminal("status", "--json")) as readonly StatusReport[];
  return (report?.problems ?? []).flatMap(({ forbids }) => forbids.map(({ remedy }) => remedy));
}
