import { describe, expect, it } from "@jest/globals";
import { readReply } from "../../../src/cli/run/prompt.ts";
import type { Json } from "../../../src/lib/json.ts";
import { allSteps } from "../../../src/runbook/steps.ts";
import { RUNBOOKS } from "../../support/results/subjects.ts";
import { bookOf, playBook } from "../../runs/engine/nested-specification.ts";
import { actor, T0 } from "../../runs/engine/run-specification.ts";
import { readShipped } from "../../support/shipped-runbook.ts";

/** What the run records when this line is typed at the question; undefined if that is no answer. */
function recorded(question: object, typed: string): Json | undefined {
  const play = playBook(
    bookOf([
      { id: "q", ...question },
      { id: "after", manual: "Work." },
    ]),
  );
  const reply = readReply(typed.trim(), play.open(), ["answer", "skip"]);
  if (reply === undefined || !("value" in reply) || reply.value === "") return undefined;
  play.send({ type: "answer", step: "q", value: reply.value, by: actor("alice"), at: T0 + 1 });
  return play.open().results["q"]?.["answer"];
}

const spellings = (text: string): readonly string[] => [
  text,
  text.toUpperCase(),
  text.replace(/./u, (first) => first.toUpperCase()),
  `  ${text} `,
  `"${text}"`,
  `'${text}'`,
  `\`${text}\``,
  `“${text}”`,
  `answer "${text}"`,
];

/** The phrases that shipped questions ask people to type, taken from the questions' texts and enum options. */
const DICTATED = RUNBOOKS.flatMap((id) => allSteps({ runbook: readShipped(id).runbook, included: {} })).flatMap(
  ({ step }) => {
    if (!("ask" in step)) return [];
    const { answer } = step;
    const found = JSON.stringify(step.ask).matchAll(/type: ([a-z ]+)|(?:answer|Enter) `(\w+)`/gu);
    const phrases = answer.type === "enum" ? answer.options : [...found].map((match) => match[1] ?? match[2] ?? "");
    return phrases.map((phrase) => ({ phrase, question: { ask: `Type \`${phrase}\`.`, answer } }));
  },
);

const LIST = { ask: "Which list?", answer: { type: "string", pattern: "[a-z0-9][a-z0-9_-]{0,62}" } };
const PREFIX = { ask: "Which prefix?", answer: { type: "string", pattern: String.raw`[^\s/][^\s]{0,200}` } };
const FREE = { ask: "Why?", answer: { type: "string" } };
const NODE = { ask: "Which node?", answer: { type: "node" } };

describe("a line at a question", () => {
  it("gives every phrase that a shipped runbook dictates, whatever its case, spaces or quotes", () => {
    expect(DICTATED.map(({ phrase }) => phrase)).toEqual(expect.arrayContaining(["the old data is gone", "none"]));
    for (const { phrase, question } of DICTATED)
      expect(spellings(phrase).map((typed) => recorded(question, typed))).toEqual(spellings(phrase).map(() => phrase));
  });

  it.each(spellings("leaked-031500"))("gives a token list's name for %s", (typed) => {
    expect(recorded(LIST, typed)).toBe("leaked-031500");
  });

  it.each([
    [PREFIX, "`auth/userpass/login/Alice`", "auth/userpass/login/Alice"],
    [FREE, '"Root" token leaked, says "Eve"', '"Root" token leaked, says "Eve"'],
    [FREE, "no login can mount engines", "no login can mount engines"],
    [NODE, "vault-2", "vault-2"],
    [NODE, "b", "b"],
    [LIST, "answer abrot", "abrot"],
  ])("keeps the text of an answer: %#", (question, typed, value) => {
    expect(recorded(question, typed)).toBe(value);
  });

  it.each([
    ..."abrot abotr baort abor abrt aboort bort anort aborrrt ABORT! 'abort' ab skp sikp bakc quit done yes ?".split(
      " ",
    ),
    "abort wrong cluster",
    "abrot now",
    "sealwatch answer R1 VALUE",
  ])("does not take %s for an answer", (typed) => {
    for (const question of [LIST, PREFIX, FREE, NODE]) expect(recorded(question, typed)).toBeUndefined();
  });

  it("is refused with the phrase if a word is missing", () => {
    const question = { ask: "Sure?", answer: { type: "string", pattern: "the old data is gone" } };
    expect(() => recorded(question, "the data is gone")).toThrow("the old data is gone");
  });
});
