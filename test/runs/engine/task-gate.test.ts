import { describe, expect, it } from "@jest/globals";
import { renderRun } from "../../../src/cli/run/render-run.ts";
import { Access } from "../../../src/config/sections/access.ts";
import { effects } from "../../../src/runs/engine/effects.ts";
import { replay } from "../../../src/runs/engine/evolve.ts";
import { afterRestore, RESTORE_WARNING } from "../../../src/runs/engine/restored.ts";
import { viewRun } from "../../../src/runs/engine/view.ts";
import { helpOf } from "../../../src/runs/screen/request.ts";
import { approversOf } from "../../../src/slack/approvers.ts";
import { runPage } from "../../../src/web/pages/run-page.ts";
import { approversWithIds, loaded, render } from "../../slack/render/render.ts";
import { bookOf, playBook } from "./nested-specification.ts";
import { actor, MINUTE, T0 } from "./run-specification.ts";

const [alice, bob] = [actor("alice"), actor("bob")];
const LOSS = "The old data is gone.";
const WIPE = {
  id: "wipe",
  title: "Empty it",
  manual: "Run this.",
  help: "Run the-command as root.",
  commands: ["the-command"],
  remedy: { kind: "wipe", node: "vault-2", irreversible: LOSS },
};
const SAFE = { ok: true, value: { objection: "" } };
const UNSAFE = { ok: true, value: { objection: "vault-2 is active." } };
const UNREAD = { ok: false, failure: { reason: "timeout", retryable: true, message: "too slow" } };
const teamOf = (...names) => Access.parse({ people: names.map((name) => ({ name, role: "approver", cli: name })) });

function play(steps = [WIPE], start = {}) {
  const run = playBook(bookOf([...steps, { id: "later", manual: "Later." }]), {}, start);
  const step = () => run.open().phase.step;
  const diagnose = (outcome = SAFE, more = {}) =>
    run.send({ type: "record-check", step: step(), at: T0 + 1, outcome, team: start.team, ...more });
  const send = (command) =>
    run.send({ at: T0 + 1, step: step(), gateId: run.open().gates.at(-1)?.gate.id, ...command });
  const confirm = (by = alice) => {
    diagnose();
    send({ type: "answer", by, value: "prod" });
    diagnose();
  };
  const approve = (by = bob, more = {}) => send({ type: "approve", by, phrase: "prod", ...more });
  return { ...run, send, diagnose, confirm, approve, state: () => viewRun(run.open()).guard?.state };
}

function atGate(by = alice, start = {}) {
  const run = play([WIPE], start);
  run.confirm(by);
  return run;
}

function screens(run) {
  const context = { actor: bob, onCall: [], nodes: [], vitals: [], breakGlass: false, now: T0 };
  return {
    slack: JSON.stringify(render(run.events()).messages),
    web: String(runPage(loaded(run.events()), context).body),
    terminal: JSON.stringify([renderRun(run.open()), helpOf(run.open())]),
  };
}

const showingCommand = (run) =>
  Object.entries(screens(run)).flatMap(([surface, text]) => (text.includes("the-command") ? [surface] : []));

describe("an irreversible task (P23)", () => {
  it("shows its command only after a second person has approved, and the diagnosis was consulted again", () => {
    const run = atGate();
    expect(showingCommand(run)).toEqual([]);
    run.approve();
    expect(showingCommand(run)).toEqual([]);
    run.diagnose();
    expect(showingCommand(run)).toEqual(["slack", "web", "terminal"]);
  });

  it("tells the approver on every surface what is done to which node, and what is lost", () => {
    for (const text of Object.values(screens(atGate())))
      expect(text).toMatch(/wipe vault-2, by hand[^]*old data is gone/u);
  });

  it.each([
    [alice, bob],
    [bob, alice],
  ])("is approved by anyone but the person who confirmed it: $name", async (confirmer, other) => {
    const run = atGate(confirmer);
    const people = [alice, bob].map(({ id }) => ({ personId: id, slackId: `U${id.toUpperCase()}`, isApprover: true }));
    const { first } = await approversOf({ approvers: async () => ({ people }) })(run.open(), run.open().phase.gate);
    const { messages } = render(run.events(), { approversOf: () => approversWithIds(...first) });

    expect(messages.flatMap(({ direct }) => direct?.to ?? [])).toContain(`U${other.id.toUpperCase()}`);
    expect(first).toEqual([`U${other.id.toUpperCase()}`]);
    expect(() => run.approve(confirmer)).toThrow("[self-approval]");
    expect(run.approve(other)).toContain("GateAgreed");
  });

  it("stays closed to the person who confirmed it after a handover", () => {
    const run = atGate();
    run.send({ type: "assign", by: alice, to: bob });
    expect(() => run.approve(alice)).toThrow("[self-approval]");
  });

  it.each([
    ["role", actor("erin", "responder"), {}],
    ["phrase", bob, { phrase: "staging" }],
    ["changed", bob, { planHash: "of another task" }],
    ["break-glass", actor("alice", "admin"), { breakGlass: { reason: "alone" } }],
  ])("refuses an approval: %s", (code, by, more) => {
    expect(() => atGate().approve(by, more)).toThrow(`[${code}]`);
  });

  it("warns a team of one at the start and at the gate, and lets break-glass pass", () => {
    const run = atGate(alice, { team: teamOf("alice") });
    expect(run.open().notes.filter(({ kind }) => kind === "few-approvers")).toHaveLength(2);
    run.approve(actor("alice", "admin"), { breakGlass: { reason: "alone" }, breakGlassRole: "admin" });
    run.diagnose();
    expect(run.state()).toBe("shown");
  });

  it.each([alice, bob])("does not warn a team of two when $name confirms", (by) => {
    const { notes } = atGate(by, { team: teamOf("alice", "bob") }).open();
    expect(notes.map(({ kind }) => kind)).toEqual(["confirmed"]);
  });

  it.each([
    ["a rejection", { type: "reject", by: bob, reason: "wrong node" }],
    ["an expiry", { type: "tick", at: T0 + 31 * MINUTE }],
  ])("hides its command after %s, and asks both people again on a retry", (_name, command) => {
    const run = atGate();
    run.send(command);
    expect(showingCommand(run)).toEqual([]);
    run.send({ type: "retry", by: alice });
    run.confirm();
    expect(run.state()).toBe("approving");
  });

  it.each([false, true])("loses its gate while it is unsafe, and gets a new one (approved: %p)", (isApproved) => {
    const run = atGate();
    if (isApproved) run.approve();
    expect(effects(run.open())).toMatchObject([{ type: "read", call: { name: "cluster.remedy" } }]);
    run.diagnose(UNSAFE);
    expect(run.state()).toBe("withdrawn");
    run.diagnose();
    expect(run.open().gates.map(({ outcome }) => outcome)).toEqual(["voided", "open"]);
    expect(showingCommand(run)).toEqual([]);
  });

  it("keeps its gate when a reading fails or nothing changes", () => {
    const run = atGate();
    expect([run.diagnose(UNREAD), run.diagnose()]).toEqual([[], []]);
  });

  it.each([
    [
      "the approver has lost the role",
      { rights: { ok: true, value: { people: [alice, alice, actor("bob", "none")] } } },
    ],
    ["the rights cannot be read", { rights: UNREAD }],
    ["the approval is old", { at: T0 + 11 * MINUTE }],
  ])("asks again if %s", (_name, reading) => {
    const run = atGate();
    run.approve();
    expect(run.diagnose(SAFE, reading)).toEqual(["GateVoided", "GateOpened"]);
  });

  it("needs no new approval when an instruction that was shown comes back", () => {
    const run = atGate();
    run.approve();
    for (const outcome of [SAFE, UNSAFE, SAFE]) run.diagnose(outcome);
    expect([run.state(), run.open().gates.length]).toEqual(["shown", 1]);
  });

  it("asks again in a restored store", () => {
    const run = atGate();
    run.approve();
    run.events().push(...afterRestore(run.open(), T0 + 1));
    run.diagnose();
    expect(run.open().phase).toMatchObject({ name: "gate", gate: { votes: [], differences: [RESTORE_WARNING] } });
  });

  it("goes on without a gate in a run in which 1.3.0 took the confirmation", () => {
    const run = play();
    run.diagnose();
    run.send({ type: "answer", by: alice, value: "prod" });
    delete run.events().at(-1).guard.requestedBy;
    run.diagnose();
    expect(viewRun(replay(run.events())).guard.state).toBe("shown");
  });

  it("does not lock out a person without a configuration", () => {
    const onlooker = { ...alice, isOnlooker: true };
    expect(atGate(onlooker, { by: onlooker }).state()).toBe("shown");
  });
});

describe("a task that follows a wipe", () => {
  const restore = (node) => ({ ...WIPE, id: "restore", remedy: { kind: "discard", node, follows: "wipe" } });
  const done = (run) => {
    run.approve();
    run.diagnose();
    run.send({ type: "confirm-manual", by: alice });
  };
  const rejected = (run) => {
    run.send({ type: "reject", by: bob, reason: "no" });
    run.send({ type: "skip", by: alice, reason: "anyway" });
  };

  it.each([
    ["needs nobody after an approved wipe of its node", "vault-2", done, true],
    ["asks after the wipe of another node", "vault-1", done, false],
    ["asks after a rejected wipe", "vault-2", rejected, false],
  ])("%s", (_name, node, endWipe, isShown) => {
    const run = play([WIPE, restore(node)]);
    run.confirm();
    endWipe(run);
    run.diagnose();
    expect(run.open().phase).toMatchObject({ step: "restore", name: isShown ? "manual" : "asking" });
  });
});
