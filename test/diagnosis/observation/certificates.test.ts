import { describe, expect, it } from "@jest/globals";
import { certificateEnded } from "../../../src/diagnosis/problems/certificate-ended.ts";
import { certificateEndsSoon } from "../../../src/diagnosis/problems/certificate-ends-soon.ts";
import { certificateNotBegun } from "../../../src/diagnosis/problems/certificate-not-begun.ts";
import { certificateOtherName } from "../../../src/diagnosis/problems/certificate-other-name.ts";
import { certificateUnknownAuthority } from "../../../src/diagnosis/problems/certificate-unknown-authority.ts";
import type { ListenerCertificate } from "../../../src/vault/call.ts";
import { certificate, found, evaluateSketch, NOW } from "../cluster-state.ts";

const DAY_MS = 86_400_000;
const PROBLEMS = [
  certificateEnded,
  certificateEndsSoon,
  certificateNotBegun,
  certificateOtherName,
  certificateUnknownAuthority,
];

const showing = (differs: Partial<ListenerCertificate>) => ({
  nodes: { "vault-1": { view: { certificate: certificate(differs) } } },
});

describe("a node's certificate", () => {
  it.each([
    { name: "that is good", differs: {}, problems: [] },
    { name: "that has ended", differs: { notAfter: NOW - 1, trusted: false }, problems: ["certificate-ended"] },
    { name: "whose authority has ended", differs: { chainNotAfter: NOW - 1 }, problems: ["certificate-ended"] },
    {
      name: "of three months that ends in 20 days",
      differs: { notBefore: NOW - 70 * DAY_MS, notAfter: NOW + 20 * DAY_MS },
      problems: ["certificate-ends-soon"],
    },
    {
      name: "of a week, which is renewed after five days",
      differs: { notBefore: NOW - 4 * DAY_MS, notAfter: NOW + 3 * DAY_MS },
      problems: [],
    },
    {
      name: "that is not valid yet",
      differs: { notBefore: NOW + 1, trusted: false },
      problems: ["certificate-not-begun"],
    },
    { name: "of another name", differs: { nameMismatch: true }, problems: ["certificate-other-name"] },
    { name: "of an unknown authority", differs: { trusted: false }, problems: ["certificate-unknown-authority"] },
  ])("$name has one problem at most", ({ differs, problems }) => {
    const named = PROBLEMS.filter((problem) => (found(problem, showing(differs)) ?? []).length > 0);

    expect(named.map(({ name }) => name)).toEqual(problems);
  });

  it("that has expired is reported with the time, and its node does not count as lost", () => {
    const { problems } = evaluateSketch(showing({ notAfter: Date.UTC(2026, 10, 21, 4, 5) }), {
      problem: certificateEnded,
    });

    expect(problems).toMatchObject([{ node: "vault-1", detail: "on 2026-11-21 04:05 UTC", since: NOW - 82_620_000 }]);
    expect(problems[0]?.forbids.map(({ remedy }) => remedy)).toEqual(["remove", "peers.json"]);
  });
});
