import { expect, it } from "@jest/globals";
import { missingKey } from "../../../src/diagnosis/problems/missing-key.ts";
import { found, evaluateSketch } from "../cluster-state.ts";

const refusing = (message: string) => ({
  health: { statusCode: 474, haConnectionHealthy: false },
  view: {
    refusals: [{ path: "sys/leader", reason: "server-error", retryable: true, message, obstacle: undefined }] as const,
  },
});
const WITHOUT_KEY = refusing("GET sys/leader: 500: no decryption key available for term 23");

it("is reported when a standby cannot decrypt who leads, and not for another error", () => {
  const nodes = { "vault-1": refusing("GET sys/leader: 500: internal error"), "vault-2": WITHOUT_KEY };

  expect(found(missingKey, { nodes })).toEqual([["vault-2", expect.stringContaining("23")]]);
});

it("is reported in place of cut-off-standby", () => {
  const { problems, consequences } = evaluateSketch({ nodes: { "vault-2": WITHOUT_KEY } });

  expect(problems.map(({ name }) => name)).toEqual(["missing-key"]);
  expect(consequences.map(({ name }) => name)).toEqual(["cut-off-standby"]);
});
