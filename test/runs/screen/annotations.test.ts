import { describe, expect, it } from "@jest/globals";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { taskAnnotations } from "../../../src/runs/engine/briefing.ts";
import { noteKind } from "../../../src/runs/engine/note-kind.ts";
import { isWarning, lastingText } from "../../../src/runs/screen/remarks.ts";
import { screenOf } from "../../../src/runs/screen/screen.ts";
import { loaded } from "../../slack/render/render.ts";
import { bookOf, known, playBook } from "../engine/nested-specification.ts";
import { actor, T0 } from "../engine/run-specification.ts";

const CHECK = { id: "look", check: "test.peers", expect: "result.known" };
const ALARMING = "Do not restart it. *WARNING*: first start the runbook no-leader with your token:";
const NOTHING = { offers: [], warnings: [] };
const alice = { by: actor("alice"), at: T0 + 5 };

function shown(events: readonly RunEvent[]): { offers: string[]; warnings: string[] } {
  const { run } = loaded(events);
  const { offers, remarks } = screenOf(run, { now: T0, findRunbook: (id) => ({ runbook: { title: id, inputs: {} } }) });
  return {
    offers: offers.map(({ id }) => id),
    warnings: remarks.filter((step) => isWarning(run, step)).map(({ id }) => id),
  };
}

function withNode(node: string): object {
  return { inputs: { cluster: "prod", node } };
}

describe.each(["Plain words.", ALARMING, "Do not start the runbook lost-peer."])("a runbook that says %j", (say) => {
  const text = [{ say, offer: "lost-peer" }];
  const goal = [{ check: "test.peers", expect: "result.known", shows: { yes: say, no: text } }];

  it.each([true, false])("offers and warns as the chosen sentence declares (condition: %s)", (holds) => {
    const both = [{ when: "result.known", warning: say, offer: ["lost-peer", "self"] }, { else: say }];
    const play = playBook(bookOf([{ ...CHECK, expect: "true", shows: { both } }], { foldChecks: true }));
    play.send(known("look", holds));
    expect(shown(play.events())).toEqual(holds ? { offers: ["lost-peer", "outer"], warnings: ["look"] } : NOTHING);
  });

  it.each([
    ["a task", { id: "a", manual: text }],
    ["a question", { id: "a", ask: text, answer: { type: "bool" } }],
    ["a last message", { id: "a", say: text, finish: "stopped" }],
    ["a table of causes", { id: "a", causes: { Disk: text }, none: say }],
    ["an otherwise", { ...CHECK, otherwise: { say, offer: "lost-peer" } }],
    ["an otherwise that ends the run", { ...CHECK, otherwise: { say: text, finish: "resolved" } }],
    ["a failed check", { ...CHECK, shows: { yes: say, no: text } }],
  ])("shows the offer of %s", (_name, step) => {
    const play = playBook(bookOf([step]));
    if ("check" in step) play.send(known("look", false));
    expect(shown(play.events()).offers).toEqual(["lost-peer"]);
  });

  it.each([true, false])("offers by the outcome of its goal (reached: %s)", (holds) => {
    const play = playBook(bookOf([{ id: "a", say: [{ say, offer: "upgrade" }], finish: "resolved" }], { goal }));
    play.send(known("$goal1", holds));
    expect(shown(play.events()).offers).toEqual([holds ? "upgrade" : "lost-peer"]);
  });

  it("withdraws an offer with its task, and keeps only the warning after it", () => {
    const manual = [{ say, warning: "Hands off ${inputs.node}.", offer: "lost-peer" }];
    const play = playBook(bookOf([{ id: "work", manual, remedy: { kind: "stop" } }]));
    const offers = ["", "no quorum", ""].map((objection) => {
      play.send({ type: "record-check", step: "work", at: T0 + 1, outcome: { ok: true, value: { objection } } });
      return shown(play.events()).offers;
    });
    expect(offers).toEqual([["lost-peer"], [], ["lost-peer"]]);
    expect(play.open().phase).toMatchObject({ text: `${say} Hands off vault-2.` });
    play.send({ type: "confirm-manual", step: "work", ...alice });
    const { run } = loaded(play.events());
    expect(run.steps.map((step) => lastingText(run, step))).toEqual(["Hands off vault-2."]);
  });

  it.each([{}, { textFirst: true }, { secrets: true }])("presents a task as declared: %j", (declared) => {
    const play = playBook(bookOf([{ id: "work", manual: say, commands: ["ls"], ...declared }]));
    expect(taskAnnotations(play.open(), "work")).toEqual(declared);
  });
});

it.each([{}, { explicit: true }])("takes no button or warning from the wording of a runbook with %j", (fields) => {
  expect(shown(playBook(bookOf([{ id: "a", say: ALARMING }], fields)).events())).toEqual(NOTHING);
});

it("calls no key holders for a value in a command", () => {
  const task = { id: "work", manual: "See ${inputs.node}", commands: ["echo ${inputs.node}"] };
  const play = playBook(bookOf([task]), {}, withNode("first: vault operator unseal"));
  expect(taskAnnotations(play.open(), "work")).toEqual({});
});

it.each([
  ["vault-2", { textFirst: true }],
  ["vault-1", { secrets: true }],
])("presents a task for %s by its conditions", (node, annotations) => {
  const task = {
    id: "work",
    manual: "Work.",
    textFirst: 'inputs.node == "vault-2"',
    secrets: 'inputs.node == "vault-1"',
  };
  expect(taskAnnotations(playBook(bookOf([task]), {}, withNode(node)).open(), "work")).toEqual(annotations);
});

it.each(["BREAK-GLASS: not needed", "Confirmed the point of no return with bob"])(
  "treats a person's note %j as any other",
  (text) => {
    const play = playBook(bookOf([{ id: "work", manual: "Work." }]));
    play.send({ type: "note", text, ...alice });
    expect(play.open().notes.map((note) => noteKind(play.open(), note))).toStrictEqual([undefined]);
  },
);
