import { expect, it } from "@jest/globals";
import { hintFor } from "../../src/server-log/hints.ts";

const sealedAt = (path: string): string =>
  `URL: PUT https://other:8200/v1/${path} Code: 503. Errors: * Vault is sealed`;

it("does not blame the transit server for a raft peer that is sealed", () => {
  expect(hintFor(sealedAt("transit/encrypt/unseal"), [])).toContain("transit");
  expect(hintFor(sealedAt("sys/storage/raft/bootstrap/challenge"), [])).not.toContain("transit");
});
