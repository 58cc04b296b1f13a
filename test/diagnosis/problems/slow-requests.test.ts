import { expect, it } from "@jest/globals";
import { slowRequests } from "../../../src/diagnosis/problems/slow-requests.ts";
import { found } from "../cluster-state.ts";

it.each([
  { answer: "slow", there: true },
  { answer: "answered", there: false },
  { answer: "late", there: false },
] as const)("is reported when an audited read is $answer: $there", ({ answer, there }) => {
  expect(found(slowRequests, { facts: { auditing: { leader: "vault-0", answer } } })).toEqual(
    there ? [["vault-0"]] : [],
  );
});
