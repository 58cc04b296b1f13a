import { expect, it } from "@jest/globals";
import { restartWithoutKey, unsealAfterRotation } from "./after-rotation.ts";
import type { ChaosFixture } from "./fixture.ts";

const LACKS_KEY =
  '[ERROR] core: error performing key upgrades: error="error reloading root key: failed to read root key path: no decryption key available for term 3"';

it("unseals a node that sealed itself after a rotation, and leaves one that is sealed for another reason", async () => {
  const unsealed: string[] = [];
  const nodes = [
    { name: "vault-0", sealed: false, text: LACKS_KEY },
    { name: "vault-1", sealed: true, text: "[INFO]  core: vault is sealed" },
    { name: "vault-2", sealed: true, text: `${LACKS_KEY}\n[INFO]  core: vault is sealed` },
  ].map((node) => ({ ...node, log: async () => node.text, unseal: async () => unsealed.push(node.name) }));
  const cluster = { nodes, call: async ({ sealed }: { sealed: boolean }) => ({ body: { sealed } }) };

  expect(await unsealAfterRotation({ cluster } as unknown as ChaosFixture)).toEqual(["vault-2"]);
  expect(unsealed).toEqual(["vault-2"]);
});

it("restarts a standby that lacks the leader's key, and no other node", async () => {
  const steps: string[] = [];
  const nodes = [
    { name: "vault-0", body: { is_self: true } },
    { name: "vault-1", body: { errors: ["no decryption key available for term 23"] } },
    { name: "vault-2", body: { errors: ["Vault is sealed"] } },
  ].map((node) => {
    const step = (what: string) => async () => steps.push(`${what} ${node.name}`);
    return { ...node, kill: step("kill"), start: step("start"), unseal: step("unseal") };
  });
  const cluster = { nodes, call: async (node: unknown) => node };

  expect(await restartWithoutKey({ cluster } as unknown as ChaosFixture)).toEqual(["vault-1"]);
  expect(steps).toEqual(["kill vault-1", "start vault-1", "unseal vault-1"]);
});
