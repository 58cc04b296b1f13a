import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { Access } from "../../../src/config/sections/access.ts";
import { shortagesOf } from "../../../src/runs/engine/approver-shortage.ts";
import type { RunCommand } from "../../../src/runs/engine/commands.ts";
import { decide } from "../../../src/runs/engine/decide.ts";
import { replay } from "../../../src/runs/engine/evolve.ts";
import { gateTerms } from "../../../src/runs/engine/gate-terms.ts";
import type { OpenRun } from "../../../src/runs/engine/run.ts";
import { bookOf, innerOf, playBook, type Play } from "./nested-specification.ts";
import { actor, play, program, reading, start, T0, toGate } from "./run-specification.ts";

const at = T0 + 9;
const teamOf = (roles: Record<string, string>, more = {}) =>
  Access.parse({ people: Object.entries(roles).map(([name, role]) => ({ name, role, cli: name })), ...more });
const PAIR = { bob: "approver", carol: "approver" };

/** A run at a destructive gate. */
function atGate(team: Access, starter: string) {
  const as = (name: string) => ({
    id: name,
    name,
    role: team.people.find((each) => each.name === name)?.role,
    groups: [],
  });
  const outcome = { ok: true, value: { ...reading().value, team } } as const;
  const steps = toGate.slice(1).map((each) => (each.type === "record-preconditions" ? { ...each, outcome } : each));
  let run = play([{ ...start, by: as(starter), team }, ...steps]).run as OpenRun;
  const dispatch = (command: RunCommand) => {
    const decision = decide(command, run, program);
    if ("events" in decision) run = replay(decision.events, run) as OpenRun;
  };
  return {
    stored: () => JSON.stringify(run),
    warnings: () => run.notes.map(({ text }) => text).filter((text) => text.startsWith("Too few")),
    takeCharge: (name: string) => dispatch({ type: "assign", at, by: as(name), to: as(name), team }),
    isCalledAfter: (names: readonly string[], later = team) => {
      for (const name of names) dispatch({ type: "approve", at, gateId: "remove.1", phrase: "prod", by: as(name) });
      if (run.phase.name !== "rechecking") return false;
      const people = [starter, starter, ...run.phase.gate.votes.map(({ by }) => by.name)].map(as);
      const value = { ...outcome.value, rights: { people, team: later } };
      dispatch({ type: "record-preconditions", at, step: "remove", holder: run.driver, outcome: { ok: true, value } });
      return run.attempts > 0;
    },
  };
}

describe("too few approvers", () => {
  it("are reported at the start and at the gate exactly when everybody's approval makes no call", async () => {
    const others = fc.dictionary(
      fc.constantFrom("b", "c", "d"),
      fc.constantFrom("viewer", "responder", "approver", "admin"),
    );
    await fc.assert(
      fc.property(fc.constantFrom("responder", "approver"), others, fc.boolean(), (a, rest, starterMayApprove) => {
        const gate = atGate(teamOf({ a, ...rest }, { starterMayApprove }), "a");
        expect(gate.warnings()).toHaveLength(gate.isCalledAfter(["a", ...Object.keys(rest)]) ? 0 : 2);
      }),
      { seed: 3, numRuns: 150 },
    );
  });

  it("come with the way out", () => {
    expect(atGate(teamOf({ alice: "responder", ...PAIR }), "carol").warnings()[1]).toMatch(
      /besides carol.*only bob can approve.*Have alice start.*starterMayApprove/u,
    );
    const [alone] = atGate(teamOf({ erin: "admin" }, { breakGlass: { enabled: true } }), "erin").warnings();
    expect(alone).toMatch(/admin can.*break-glass\./u);
    expect(alone).not.toContain("starterMayApprove");
  });

  it("are reported when one of them takes charge", () => {
    const gate = atGate(teamOf({ alice: "responder", ...PAIR }), "alice");
    gate.takeCharge("bob");
    expect(gate.warnings()).toEqual([expect.stringContaining("only carol can approve")]);
  });

  it.each([
    ["approver", 0],
    ["responder", 2],
  ])("may be made up for by a Slack user group only if it gives the role (%s)", (role, warnings) => {
    const team = teamOf(PAIR, { groups: [{ name: "ops", role, slackUserGroup: "S0OPS" }] });
    expect(atGate(team, "bob").warnings()).toHaveLength(warnings);
  });
});

describe("starterMayApprove", () => {
  const team = teamOf(PAIR, { starterMayApprove: true });

  it("lets the starter be one of two, and never the only one", () => {
    expect(atGate(team, "bob").isCalledAfter(["bob", "carol"])).toBe(true);
    expect(atGate(team, "bob").isCalledAfter(["bob", "bob"])).toBe(false);
    expect(atGate(team, "bob").isCalledAfter(["carol"])).toBe(false);
    expect(gateTerms("disruptive", {}, team).notTheStarter).toBe(true);
  });

  it("is off by default, and voids the starter's approval when it is turned off", () => {
    expect(atGate(teamOf(PAIR), "bob").isCalledAfter(["bob", "carol"])).toBe(false);
    expect(atGate(team, "bob").isCalledAfter(["bob", "carol"], teamOf(PAIR))).toBe(false);
  });

  it("does not bring the configuration into the run", () => {
    expect(atGate(team, "bob").stored()).not.toContain("carol");
  });
});

describe("putting an approver in charge", () => {
  const team = teamOf(PAIR);
  const [bob, carol] = [actor("bob", "approver"), actor("carol", "approver")];
  const TASK = { id: "task", manual: "Work." };
  const CALL = { id: "call", do: "test.remove-peer" };
  const trio = teamOf({ alice: "responder", ...PAIR });
  const takeCharge = { type: "assign", at, by: bob, to: bob, team: trio, unlessTooFewApprovers: true } as const;
  const isWarned = ({ send }: Play): boolean => {
    try {
      return !send(takeCharge).includes("Assigned");
    } catch (error) {
      return String(error).includes("bob can join the run instead");
    }
  };

  it.each([
    ["a later step", [TASK, CALL], true],
    ["a loop that has not begun", [TASK, { id: "each", forEach: "[1]", steps: [CALL] }], true],
    ["an included runbook", [TASK, { id: "in", include: "inner", with: { word: "a" } }], true],
    ["a step that was left out", [{ ...CALL, when: "false" }, TASK], false],
    ["no step", [TASK], false],
  ])("warns first if the gate is in %s: %#", (_where, steps, expected) => {
    expect(isWarned(playBook(bookOf(steps), { inner: innerOf([CALL]) }))).toBe(expected);
  });

  it("does not warn in a dry run, or if enough others can approve", () => {
    const play = playBook(bookOf([TASK, CALL]));
    expect(shortagesOf({ ...play.open(), assignee: bob, dryRun: true }, program.actions, trio)).toEqual([]);
    expect(play.send({ ...takeCharge, team: teamOf({ ...PAIR, dave: "approver" }) })).toEqual(["Assigned"]);
  });

  it("does not ask first if the gate has too few approvers anyway", () => {
    const play = playBook(bookOf([TASK, CALL]), {}, { by: carol });
    expect(play.send({ ...takeCharge, team })).toEqual(["Assigned", "Said"]);
  });

  it("advises a hand-over that makes the gate passable", () => {
    const run = atGate(trio, "alice");
    run.takeCharge("bob");
    expect(run.warnings().at(-1)).toContain("Hand the run back to alice");
    run.takeCharge("alice");
    expect(run.warnings()).toHaveLength(1);
    expect(run.isCalledAfter(["bob", "carol"])).toBe(true);
  });
});
