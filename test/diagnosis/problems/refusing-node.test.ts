import { expect, it } from "@jest/globals";
import { refusingNode } from "../../../src/diagnosis/problems/refusing-node.ts";
import { certificate, found, evaluateSketch, NOW, type NodeSketch } from "../cluster-state.ts";

const refusal = (differs: object) =>
  ({
    path: "sys/health",
    reason: "unreachable",
    retryable: true,
    message: "",
    obstacle: undefined,
    ...differs,
  }) as const;

const reported = (node: NodeSketch): readonly string[] =>
  evaluateSketch({ nodes: { "vault-2": node } }).problems.map(({ name }) => name);

it("gives the reason when a proxy responds in place of a standby", () => {
  expect(found(refusingNode, { nodes: { "vault-2": "refuses-us" } })).toEqual([["vault-2", "vault-2 is refuses-us"]]);
  expect(reported("refuses-us")).toEqual(["refusing-node"]);
});

it.each([
  ["certificate-ended", { certificate: certificate({ notAfter: 1, trusted: false }) }],
  ["certificate-not-begun", { certificate: certificate({ notBefore: NOW + 1, trusted: false }) }],
  ["certificate-other-name", { certificate: certificate({ nameMismatch: true }) }],
  ["certificate-unknown-authority", { certificate: certificate({ trusted: false }) }],
  ["client-certificate-refused", { certificate: certificate(), refusals: [refusal({ obstacle: "connection-ended" })] }],
  ["request-limit", { refusals: [refusal({ reason: "rate-limited" })] }],
])("is not reported beside %s, which names the cause", (cause, view) => {
  expect(reported({ silence: "refuses-us", view })).toEqual([cause]);
});
