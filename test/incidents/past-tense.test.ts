import { expect, it } from "@jest/globals";
import { SEALED_ON_PURPOSE } from "../../src/diagnosis/evaluation/intentional-seal.ts";
import { PROBLEMS } from "../../src/diagnosis/problems/index.ts";
import { describeProblem, pastQuote } from "../../src/incidents/past-tense.ts";

const past = (says) => describeProblem({ says, to: 1 });

it("changes the sentence of every problem that is in the present tense", () => {
  const unchanged = PROBLEMS.filter(({ says }) => past(says) === describeProblem({ says })).map(({ name }) => name);

  expect(unchanged).toEqual(["data-rolled-back", "many-tokens-ended", SEALED_ON_PURPOSE]);
});

it.each([
  ["vault-0.is.example of prod is sealed: it serves no request.", "vault-0.is.example of prod was sealed."],
  [
    "sealwatch cannot ask vault-0, and requests fail each time.",
    "sealwatch could not ask vault-0, and requests failed each time.",
  ],
  ["Clients fail at runs/.", "Clients failed at runs/."],
  ["prod is up, but one more failure takes it down.", "prod was up, but one more failure would have taken it down."],
  ["The KMS key expires soon.", "The KMS key was about to expire."],
])("leaves names and nouns alone, and turns no forecast into a fact: %s", (says, expected) => {
  expect(past(says)).toBe(expected);
});

it.each([
  [
    "vault-0 keeps logging since 03:02 UTC: `disk is full since 3 days`",
    "vault-0 kept logging from 03:02 UTC: `disk is full since 3 days`",
  ],
  [
    "`app is` cannot read `kv/a` since 03:02 UTC. It has a token.",
    "`app is` could not read `kv/a` from 03:02 UTC. It has a token.",
  ],
  [
    "vault-0 exited at 03:02 UTC: `disk is full since 3 days`",
    "vault-0 exited at 03:02 UTC: `disk is full since 3 days`",
  ],
])("changes only the caption of a quote: %s", (quote, expected) => {
  expect(pastQuote(quote)).toBe(expected);
});
