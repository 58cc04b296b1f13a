import { describe, expect, it } from "@jest/globals";
import type { RunCommand } from "../../../src/runs/engine/commands.ts";
import { decide } from "../../../src/runs/engine/decide.ts";
import { replay } from "../../../src/runs/engine/evolve.ts";
import { afterRestore, RESTORE_WARNING } from "../../../src/runs/engine/restored.ts";
import type { OpenRun, Run } from "../../../src/runs/engine/run.ts";
import { performed, probed, TIMED_OUT, TO } from "./phases.ts";
import { MINUTE, play, program, reading, T0, yes } from "./run-specification.ts";

const actions = [...program.actions].map(([name, facts]) => [name, { ...facts, effect: "idempotent" }] as const);
const repeatable = { ...program, actions: new Map(actions) };
const at = T0 + MINUTE;
const planned: RunCommand = {
  type: "record-preconditions",
  at,
  step: "remove",
  holder: "host:1:a",
  outcome: reading(),
};

function apply(run: Run, command: RunCommand): Run {
  const decision = decide(command, run, repeatable);
  return "events" in decision ? replay(decision.events, run) : run;
}

describe("a run in a restored store", () => {
  it.each([
    ["before its gate", TO.planning],
    ["with one of two approvals", [...TO.gate, yes("bob")]],
    ["with both approvals", TO.rechecking],
    ["in a call that may be repeated", [...TO.attempted, performed({ outcome: TIMED_OUT })]],
  ])("that was %s asks everyone again, with a warning", (_where, commands) => {
    const before = play(commands, repeatable).run as OpenRun;

    const after = [probed("not-done"), planned].reduce(apply, replay(afterRestore(before, at), before)) as OpenRun;

    expect(after.phase).toMatchObject({ name: "gate", gate: { votes: [], differences: [RESTORE_WARNING] } });
    const votes = ["bob", "carol"].map((name) => ({ ...yes(name, at), gateId: after.gates.at(-1)?.gate.id ?? "" }));
    expect([...votes, planned].reduce(apply, after)).toMatchObject({ attempts: before.attempts + 1 });
  });
});
