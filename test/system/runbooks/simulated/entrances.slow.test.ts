import { expect, it, jest } from "@jest/globals";
import { loadTests } from "../../../../src/runbook-test/load-tests.ts";
import { builtinRunbooks } from "../../../../src/runbook/catalog/layout.ts";
import { compareEntrances, everySetting } from "./entrances.ts";

jest.setTimeout(900_000);

const { suites } = await loadTests([builtinRunbooks]);

it.each([
  ["shamir", "vault"],
  ["shamir", "openbao"],
  ["awskms", "vault"],
  ["awskms", "openbao"],
] as const)("every entrance begins with the action of status, with a %s seal on %s (P13)", async (seal, product) => {
  const { disagreements, runbooks } = await compareEntrances(suites, everySetting(seal, product));

  expect(disagreements).toEqual([]);
  expect(runbooks).toEqual(expect.arrayContaining(["no-leader", "sealed-node", "lost-peer"]));
});
