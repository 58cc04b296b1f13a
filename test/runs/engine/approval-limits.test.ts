import { describe, expect, it } from "@jest/globals";
import type { RunCommand } from "../../../src/runs/engine/commands.ts";
import { textLike } from "../../support/text-matchers.ts";
import { performed, probed, resolved, TIMED_OUT, TO } from "./phases.ts";
import { actor, given, givenAction, MINUTE, reading, start, T0, yes } from "./run-specification.ts";

const EXPIRY = T0 + 3 + 15 * MINUTE;
const read = (at: number, voters = 3): RunCommand => ({
  type: "record-preconditions",
  at,
  step: "remove",
  holder: start.driver,
  outcome: reading(voters),
});
const approval = (name: string, more: object) => ({ ...yes(name), ...more }) as RunCommand;
const alone = (at: number) => approval("bob", { at, breakGlass: { reason: "alone" }, breakGlassRole: "approver" });

describe("a gate whose time is over, before a tick has closed it", () => {
  it("takes no approval", () => {
    given(...TO.gate)
      .when(yes("bob", EXPIRY - 1))
      .thenEvents("GateVoted");
    given(...TO.gate)
      .when(yes("bob", EXPIRY))
      .thenRefused("expired");
    given(...TO.gate)
      .when(alone(EXPIRY))
      .thenRefused("expired");
  });

  it("leads to no call, although it was approved in time", () => {
    const approved = given(...TO.gate, yes("bob", EXPIRY - 2), yes("carol", EXPIRY - 2));

    approved.when(read(EXPIRY - 1)).thenEvents("StepAttempted");
    expect(approved.when(read(EXPIRY)).events).toMatchObject([
      { type: "GateVoided" },
      { type: "StepStuck", failure: { message: textLike("... approved ... expired ...") } },
    ]);
  });

  it("says how many approvals it had", () => {
    expect(given(...TO.gate, yes("bob")).when({ type: "tick", at: EXPIRY }).events[1]).toMatchObject({
      failure: { message: "nobody else approved within 15m (1 of 2)" },
    });
  });
});

describe("the gate that follows a voided one", () => {
  it("takes no approval from the old one's button", () => {
    given(...TO.rechecking, read(T0 + 6, 4))
      .when(yes("bob"))
      .thenRefused("closed", "4 voters");
  });

  it("leaves the old one's votes and outcome in the record", () => {
    const [first, second] = ["dave", "erin"].map((name) => approval(name, { gateId: "remove.2" })) as [
      RunCommand,
      RunCommand,
    ];

    const { gates } = given(...TO.rechecking, read(T0 + 6, 4), first)
      .when(second)
      .thenEvents("GateVoted", "GateAgreed");

    expect(gates.map(({ outcome, gate }) => `${outcome}: ${gate.votes.map(({ by }) => by.id).join(", ")}`)).toEqual([
      "voided: bob, carol",
      "agreed: dave, erin",
    ]);
  });

  it("does not inherit a break-glass", () => {
    const votes = ["carol", "dave"].map((name) => approval(name, { gateId: "remove.2" }));

    const { events } = given(...TO.gate, alone(T0 + 4), read(T0 + 4, 4), ...votes).when(read(T0 + 5, 4));

    expect(events).toMatchObject([{ attempt: { approvedBy: [{ id: "carol" }, { id: "dave" }] } }]);
  });
});

describe("the starter of a reversible change", () => {
  it("may approve it", () => {
    givenAction({ danger: "reversible" }, ...TO.gate)
      .when(yes("alice"))
      .thenEvents("GateVoted", "GateAgreed");
  });

  it("may not if it is a schedule", () => {
    givenAction({ danger: "reversible" }, { ...start, origin: { surface: "schedule" } }, ...TO.gate.slice(1))
      .when(yes("alice"))
      .thenRefused("self-approval");
  });
});

describe("between the last approval and the call", () => {
  const order = { at: T0 + 6, by: actor("dave", "admin"), reason: "wrong node" };

  it.each([
    ["abort", "the run was aborted by dave"],
    ["break-lock", "dave took the cluster's lock away: wrong node"],
  ] as const)("%s voids the gate", (type, why) => {
    expect(given(...TO.rechecking).when({ type, ...order }).events).toContainEqual(
      expect.objectContaining({ type: "GateVoided", differences: [why] }),
    );
  });

  it("any person but an approver of the call can be put in charge", () => {
    const assign = (name: string) => given(...TO.rechecking).when({ type: "assign", ...order, to: { id: name, name } });

    assign("erin").thenEvents("Assigned");
    assign("bob").thenRefused("self-approval");
  });
});

describe("a resolved alert", () => {
  it("holds a disruptive call back, but no reversible one", () => {
    givenAction({ danger: "disruptive" }, ...TO.gate)
      .when(resolved)
      .thenEvents("AlertNoted", "GateVoided", "StepHeld");
    givenAction({ danger: "reversible" }, ...TO.gate)
      .when(resolved)
      .thenEvents("AlertNoted");
  });

  it("holds back the repetition of an idempotent call", () => {
    const inVain = [...TO.attempted, resolved, performed({ outcome: TIMED_OUT }), probed("not-done")];

    expect(givenAction({ effect: "idempotent" }, ...inVain).when(read(T0 + MINUTE)).events).toMatchObject([
      { type: "GateVoided", differences: ["the alert was resolved"] },
      { type: "StepHeld", step: "remove" },
    ]);
  });

  it("is noted once, and only in a run that an alert opened", () => {
    given(...TO.held)
      .when(resolved)
      .thenNothing();
    given({ ...start, origin: { surface: "cli" } })
      .when(resolved)
      .thenNothing();
  });
});

describe("an approved call that got no response", () => {
  it.each([
    ["once", T0 + 6 + 30_000 + 4000],
    ["idempotent", T0 + 7 + 4000],
  ] as const)("of the kind %s is not called undone too early after a takeover", (effect, deadline) => {
    const taken = givenAction({ effect, verifyWithinMs: 4000 }, ...TO.attempted, {
      type: "take-over",
      at: T0 + 7,
      driver: "another",
    });

    taken.when(probed("not-done", deadline - 1)).thenNothing();
    taken.when(probed("not-done", deadline)).thenEvents("Said", effect === "once" ? "PlanRequested" : "RecheckBegun");
  });

  it("needs a new approval once its gate has expired, even if it is idempotent", () => {
    const timedOut = givenAction({ effect: "idempotent" }, ...TO.attempted, performed({ outcome: TIMED_OUT }));

    expect(timedOut.when(probed("not-done", EXPIRY)).events).toMatchObject([
      { text: textLike("... seen. ... no effect ... new approval.") },
      { type: "PlanRequested" },
    ]);
  });

  it("ignores a response from an instance that has lost the run", () => {
    given(...TO.attempted)
      .when(performed({ epoch: 9 }))
      .thenNothing();
  });
});
