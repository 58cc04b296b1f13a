import type { Timestamp } from "../../lib/clock.ts";
import type { Person } from "../../people/access/person.ts";
import { describeInstruction } from "../../vocabulary/manual-remedy.ts";
import { stepOf } from "./blocks.ts";
import { TASK_GATE_TERMS } from "./gate-terms.ts";
import { needsPhrase } from "./guard.ts";
import { planHash } from "./plan.ts";
import { RESTORE_WARNING } from "./restored.ts";
import type { Gate, Guard, OpenRun, Plan } from "./run.ts";

type TaskRequest = {
  readonly step: string;
  readonly at: Timestamp;
  readonly guard: Guard;
  readonly requestedBy: Person;
};

/** The gate at which a second person approves an irreversible task. It has neither the task's text nor its commands. */
export function taskGate(run: OpenRun, { step, at, guard, requestedBy }: TaskRequest): Gate {
  const plan = taskPlan(run, step, guard);
  const { approvals, groups, votesExpireMs, expiresMs } = TASK_GATE_TERMS;
  return {
    id: `${step}.${run.gates.length + 1}`,
    step,
    plan,
    planHash: planHash(step, plan),
    approvals,
    notTheStarter: false,
    requestedBy,
    groups,
    votesExpireMs,
    phrase: needsPhrase(guard.remedy) ? run.cluster : undefined,
    openedAt: at,
    expiresAt: at + expiresMs,
    votes: [],
    differences: run.gatesAtRestore === undefined ? [] : [RESTORE_WARNING],
  };
}

function taskPlan(run: OpenRun, path: string, { remedy, title }: Guard): Plan {
  const { kind, nodes, irreversible: loss = "" } = remedy;
  const step = stepOf(run, path);
  const isWatched = "manual" in step && step.watch !== undefined;
  return {
    call: { name: `task.${kind}`, with: { title, nodes: [...nodes], loss } },
    danger: "destructive",
    effect: "once",
    cluster: run.cluster,
    clusterId: undefined,
    runbookDigest: run.runbookDigest,
    preconditions: [],
    explain: {
      call: `${describeInstruction(remedy)}, by hand`,
      cost: loss,
      proof: isWatched ? "sealwatch watches for the effect." : "A person confirms that it is done.",
    },
  };
}
