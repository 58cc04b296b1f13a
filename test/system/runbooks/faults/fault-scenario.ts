import type { Change } from "../../../../src/runbook-test/change.ts";
import { getUser } from "../../../../src/runbook-test/users.ts";
import { createScriptedUsers, type UserDriver } from "../../../../src/runbook-test/scripted-users.ts";
import { executeTest } from "../../../../src/runbook-test/execute.ts";
import type { TestEnvironment } from "../../../../src/runbook-test/environment/test-environment.ts";
import { nodeNames, type PreparedTest, type Interaction } from "../../../../src/runbook-test/test-file.ts";
import type { RunEvent } from "../../../../src/runs/engine/events.ts";
import { requiredPhrase } from "../../../../src/runs/engine/guard.ts";
import type { OpenRun } from "../../../../src/runs/engine/run.ts";
import type { Dice } from "../../../support/dice.ts";
import { copyOfState, harmOf, PROMISES } from "./truth.ts";

/**
 * A variation of a runbook's own test: steps to skip, and a fault to inject. The work of a skipped step is not done.
 */
export type FaultScenario = { readonly skips: readonly string[]; readonly at?: string; readonly change?: Change };

export type Verdict = { readonly faults: readonly string[]; readonly events: readonly RunEvent[] };

/** Nobody acts for this long after a fault, so that the test notices an instruction that is not withdrawn. */
const PAUSE_MS = 30_000;
/** The time for the next poll, with the timeouts of a node that hangs. */
const GRACE_MS = 15_000;
const PATIENCE_MS = 70_000;

/** The steps at which a run waited, for people or for the cluster. */
export function waitsIn(events: readonly RunEvent[]): readonly string[] {
  const steps = events.flatMap((event) => {
    if (event.type === "GateOpened") return [event.gate.step];
    return event.type === "ManualBegun" || event.type === "WaitBegun" || event.type === "AskBegun" ? [event.step] : [];
  });
  return [...new Set(steps)];
}

/**
 * Builds scenarios for each step at which the run waits: a node is lost there, or all steps from there on are skipped.
 * With `isWide`, each node is lost in turn.
 */
export function faultScenariosOf(
  { setting }: PreparedTest,
  waits: readonly string[],
  dice: Dice,
  isWide: boolean,
): readonly FaultScenario[] {
  const nodes = nodeNames(setting);
  const stopped = (setting.faults ?? []).flatMap(({ stop = [] }) => stop);
  return waits.flatMap((at, index) => [
    { at, skips: waits.slice(index) },
    ...(isWide ? nodes : [dice.pick(nodes)]).map((node) => ({
      at,
      change: { [dice.pick(["stop", "stop", "seal", "freeze"])]: [node] },
      skips: waits.slice(index).filter(() => dice.chance(0.2)),
    })),
    ...(stopped.length > 0 ? [{ at, change: { start: stopped }, skips: [] }] : []),
  ]);
}

/**
 * Runs a test with an injected fault. Its users give the test's answers, approve everything, and skip steps that are
 * stuck.
 */
export async function runFaultScenario(prepared: PreparedTest, scenario: FaultScenario): Promise<Verdict> {
  const {
    test,
    entry: { runbook },
  } = prepared;
  const changes = test.changes
    .filter(({ when }) => !scenario.skips.includes(when))
    .map((each) =>
      pausesAt(scenario, each.when) && each.is === "begun" ? { ...each, after: (each.after ?? 0) + PAUSE_MS } : each,
    );
  if (scenario.at !== undefined && scenario.change !== undefined)
    changes.push({ when: scenario.at, is: "begun", do: [scenario.change] });
  const faults = new Set<string>();
  const { events, problems } = await executeTest(
    { ...prepared, test: { ...test, changes } },
    undefined,
    (_test, environment) => {
      const { state, change } = environment.cluster;
      // After a fault some of the test's work fails, such as joining a cluster that has no leader.
      Object.assign(environment.cluster, { change: async (each: Change) => await change(each).catch(() => undefined) });
      const before = copyOfState(state);
      const act = improvise(prepared, environment, scenario);
      const checkOrders = watchOrders(runbook.id, environment, (fault) => faults.add(fault));
      return {
        act: async (run, instance) => {
          checkOrders(run);
          return await act(run, instance);
        },
        leftOver: (run) => {
          if (run?.status !== "finished" || run.result !== "resolved") return [];
          return PROMISES[runbook.id]?.({ ...prepared, environment, state, before, run }) === true
            ? []
            : ["false Resolved"];
        },
      };
    },
  );
  return {
    events,
    faults: [...faults, ...problems].map((fault) => `${fault}: ${JSON.stringify(scenario)} in "${test.name}"`),
  };
}

function pausesAt({ at, change }: FaultScenario, step: string): boolean {
  return change !== undefined && at === step;
}

function watchOrders(
  runbook: string,
  { cluster, time }: TestEnvironment,
  report: (fault: string) => void,
): (run: OpenRun) => void {
  let safeAt = time.clock.now();
  return ({ phase, steps }) => {
    cluster.now();
    const title = steps.find(({ id }) => phase.name === "manual" && id === phase.step)?.title ?? "";
    const harm = phase.name === "manual" ? harmOf(runbook, { ...phase, title }, cluster.state) : undefined;
    if (harm === undefined || phase.name !== "manual") safeAt = time.clock.now();
    else if (time.clock.now() - safeAt > GRACE_MS) report(`forbidden instruction at ${phase.step} (${harm})`);
  };
}

function improvise(prepared: PreparedTest, environment: TestEnvironment, scenario: FaultScenario): UserDriver["act"] {
  return async (run, instance) => {
    const { phase } = run;
    if (phase.name === "between") return { did: "nothing" };
    const startedAt = run.steps.find(({ id }) => id === phase.step)?.startedAt ?? 0;
    const waitedMs = environment.time.clock.now() - startedAt - (pausesAt(scenario, phase.step) ? PAUSE_MS : 0);
    if (phase.name === "asking" && phase.guard !== undefined) {
      const by = getUser(prepared.users, "starter");
      const value = requiredPhrase(run) ?? "continue";
      await instance.service.request({ type: "answer", runId: run.id, by, step: phase.step, value });
      return { did: "something" };
    }
    const work = prepared.test.changes.flatMap(({ when, after = 0 }) => (when === phase.step ? [after] : []));
    const givesUp = scenario.skips.includes(phase.step) || waitedMs > Math.max(0, ...work) + PATIENCE_MS;
    const action = waitedMs < 0 ? undefined : actionAt(run, prepared, givesUp);
    if (action === undefined) return { did: "nothing" };
    const people = [{ at: phase.step, by: "admin", ...action }];
    return await createScriptedUsers({ ...prepared, test: { ...prepared.test, people } }, environment).act(
      run,
      instance,
    );
  };
}

const SKIP = { skip: "it is late" };

function actionAt(
  { phase, cluster }: OpenRun,
  { test }: PreparedTest,
  givesUp: boolean,
): Partial<Interaction> | undefined {
  if (phase.name === "gate")
    return givesUp
      ? { reject: "it is late" }
      : { approve: cluster, by: phase.gate.votes.length === 0 ? "approver" : "second" };
  if (phase.name === "unknown") return { abort: "nobody knows" };
  if (phase.name === "stuck" || phase.name === "held") return SKIP;
  if (givesUp) return SKIP;
  if (phase.name === "asking") {
    const interaction = test.people.find(
      ({ at, answer, refused }) => at === phase.step && answer !== undefined && !refused,
    );
    return interaction === undefined ? SKIP : { answer: interaction.answer };
  }
  return phase.name === "manual" && phase.watch === undefined ? { confirm: true } : undefined;
}
