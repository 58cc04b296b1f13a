import { expect, it } from "@jest/globals";
import { unfixedVersion } from "../../../src/diagnosis/problems/unfixed-version.ts";
import { found } from "../cluster-state.ts";

it.each([
  { version: "1.21.4", health: {}, isThere: true },
  { version: "2.0.4", health: {}, isThere: true },
  { version: "2.2.2", health: {}, isThere: false },
  { version: "3.0.0", health: {}, isThere: false },
  { version: "1.21.9+ent", health: { enterprise: true }, isThere: false },
  { version: "1.20.9+ent", health: { enterprise: true }, isThere: true },
  { version: "2.5.1", health: { hasVaultOnlyKeys: false }, isThere: true },
  { version: "2.7.2", health: { hasVaultOnlyKeys: false }, isThere: false },
  { version: "", health: {}, isThere: false },
])("is there for $version ($health): $isThere", ({ version, health, isThere }) => {
  expect(found(unfixedVersion, { only: ["vault-0"], nodes: { "vault-0": { version, health } } })).toHaveLength(
    Number(isThere),
  );
});

it("is there for a line of Enterprise whose time is over", () => {
  const nodes = { "vault-0": { version: "1.21.9+ent", health: { enterprise: true } } };

  expect(found(unfixedVersion, { only: ["vault-0"], nodes, at: Date.UTC(2027, 5, 1) })).toHaveLength(1);
});
