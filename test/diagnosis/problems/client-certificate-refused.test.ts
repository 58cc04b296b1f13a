import { expect, it } from "@jest/globals";
import type { Obstacle } from "../../../src/lib/failure.ts";
import { clientCertificateRefused } from "../../../src/diagnosis/problems/client-certificate-refused.ts";
import { certificate, found } from "../cluster-state.ts";

const ending = (obstacle: Obstacle) => {
  const refusal = {
    path: "sys/health",
    reason: "unreachable",
    retryable: true,
    message: "it broke",
    obstacle,
  } as const;
  const view = { certificate: certificate(), refusals: [refusal] };
  return { nodes: { "vault-2": { silence: "refuses-us", view } as const } };
};

it("is reported when the connection ends after the node showed a certificate that we trust", () => {
  expect(found(clientCertificateRefused, ending("connection-ended"))).toEqual([["vault-2"]]);
  expect(found(clientCertificateRefused, ending("not-tls"))).toEqual([]);
});
