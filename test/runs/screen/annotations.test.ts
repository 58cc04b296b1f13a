import { describe, expect, it } from "@jest/globals";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { noteKind, taskAnnotations } from "../../../src/runs/engine/stored-annotations.ts";
import { isWarning, lastingText } from "../../../src/runs/screen/remarks.ts";
import { screenOf } from "../../../src/runs/screen/screen.ts";
import { loaded } from "../../slack/render/render.ts";
import { bookOf, innerOf, known, playBook } from "../engine/nested-specification.ts";
import { actor, T0 } from "../engine/run-specification.ts";

const EXPLICIT = { explicit: true };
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

function asStoredByOldRelease(events: readonly RunEvent[]): readonly RunEvent[] {
  const json = JSON.stringify(events, (key, value: unknown) => (key.startsWith("annotat") ? undefined : value));
  return JSON.parse(json) as RunEvent[];
}

function withNode(node: string): object {
  return { inputs: { cluster: "prod", node } };
}

describe.each(["Plain words.", ALARMING, "Do not start the runbook lost-peer."])(
  "an explicit runbook that says %j",
  (say) => {
    const text = [{ say, offer: "lost-peer" }];
    const goal = [{ check: "test.peers", expect: "result.known", shows: { yes: say, no: text } }];

    it.each([true, false])("offers and warns as the chosen sentence declares (condition: %s)", (holds) => {
      const both = [{ when: "result.known", warning: say, offer: ["lost-peer", "self"] }, { else: say }];
      const play = playBook(bookOf([{ ...CHECK, expect: "true", shows: { both } }], { ...EXPLICIT, foldChecks: true }));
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
      const play = playBook(bookOf([step], EXPLICIT));
      if ("check" in step) play.send(known("look", false));
      expect(shown(play.events()).offers).toEqual(["lost-peer"]);
    });

    it.each([true, false])("offers by the outcome of its goal (reached: %s)", (holds) => {
      const play = playBook(
        bookOf([{ id: "a", say: [{ say, offer: "upgrade" }], finish: "resolved" }], { ...EXPLICIT, goal }),
      );
      play.send(known("$goal1", holds));
      expect(shown(play.events()).offers).toEqual([holds ? "upgrade" : "lost-peer"]);
    });

    it("withdraws an offer with its task, and keeps only the warning after it", () => {
      const manual = [{ say, warning: "Hands off ${inputs.node}.", offer: "lost-peer" }];
      const play = playBook(bookOf([{ id: "work", manual, remedy: { kind: "stop" } }], EXPLICIT));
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
      const play = playBook(bookOf([{ id: "work", manual: say, commands: ["ls"], ...declared }], EXPLICIT));
      expect(taskAnnotations(play.open(), "work")).toEqual(declared);
    });
  },
);

describe.each([
  ["a new run", (events: readonly RunEvent[]) => events],
  ["a run of an earlier release", asStoredByOldRelease],
])("the wording fallback, in %s,", (_name, stored) => {
  const saying = (say: unknown, node = "vault-2") =>
    shown(stored(playBook(bookOf([{ id: "a", say }]), {}, withNode(node)).events()));

  it.each([
    "Do not wipe ${inputs.node}. Start the runbook lost-peer.",
    "${inputs.node} Do not wipe it, and start the runbook lost-peer.",
    '${inputs.node == "" ? "Start the runbook no-leader." : "Never wipe " + inputs.node + ". Use the runbook lost-peer."}',
  ])("reads what the author wrote: %s", (say) => {
    expect(saying(say)).toEqual({ offers: ["lost-peer"], warnings: ["a"] });
  });

  it.each([
    ["Seen: ${inputs.node}", ALARMING],
    ['${inputs.node == "" ? "none" : inputs.node}', ALARMING],
    ["Start the runbook ${inputs.node}.", "lost-peer"],
  ])("ignores the value in %s", (say, value) => {
    expect(saying(say, value)).toEqual(NOTHING);
  });

  it.each(["ask", "stop", "continue"])("ignores a server's error (onFailure: %s)", (onFailure) => {
    const play = playBook(bookOf([{ ...CHECK, onFailure }]));
    const failure = { reason: "refused", message: ALARMING, retryable: false } as const;
    play.send({ type: "record-check", step: "look", at: T0, outcome: { ok: false, failure } });
    expect(shown(stored(play.events()))).toEqual(NOTHING);
  });

  it.each([
    ["Do not try to start", false],
    ["Don’t try and start", false],
    ["You must not, whatever happens, start", false],
    ["Do not wipe it, reboot it, or start", false],
    ["There is no need to start", false],
    ["If it is up do not start", false],
    ["If it does not return, start", true],
    ["If it does not return start", true],
    ["If the nodes do not return start", true],
    ["If the nodes do not return, wait or start", true],
    ["Do not wait: start", true],
    ["Do not forget to start", true],
    ["The node is not back\nStart", true],
  ])("understands %j as an offer: %s", (words, isOffer) => {
    expect(saying(`${words} the runbook lost-peer.`).offers).toEqual(isOffer ? ["lost-peer"] : []);
  });
});

it("ignores a value that quotes a sentence which was not chosen", () => {
  const say = [{ when: 'inputs.node == ""', say: ALARMING }, { else: "${inputs.node}" }];
  expect(shown(playBook(bookOf([{ id: "a", say }]), {}, withNode(ALARMING)).events())).toEqual(NOTHING);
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

it("lets a sentence overrule the fallback", () => {
  const say = [{ say: ALARMING, offer: [], warning: false }];
  expect(shown(playBook(bookOf([{ id: "a", say }])).events())).toEqual(NOTHING);
});

it("keeps the fallback for a runbook that an explicit one includes", () => {
  const outer = bookOf([{ id: "a", include: "inner", with: { word: "x" } }], EXPLICIT);
  const play = playBook(outer, { inner: innerOf([{ id: "b", say: ALARMING }]) });
  expect(shown(play.events())).toEqual({ offers: ["no-leader"], warnings: ["a.b"] });
});

it.each(["BREAK-GLASS: not needed", "Confirmed the point of no return with bob"])(
  "treats a person's note %j as any other",
  (text) => {
    const play = playBook(bookOf([{ id: "work", manual: "Work." }]));
    play.send({ type: "note", text, ...alice });
    expect(play.open().notes.map((note) => noteKind(play.open(), note))).toStrictEqual([undefined]);
  },
);
