import { expect, it } from "@jest/globals";
import { declarations } from "../../../src/app/core.ts";
import { loadWithShipped } from "../../../src/app/load-settings.ts";
import { Access } from "../../../src/config/sections/access.ts";
import { builtinRunbooks } from "../../../src/runbook/catalog/layout.ts";
import { warnAtStart } from "../../../src/runs/engine/approver-shortage.ts";

const { runbooks } = await loadWithShipped({ directory: builtinRunbooks, declarations });

const team = Access.parse({ people: [{ name: "alice", role: "approver", cli: "alice" }] });
const SITES = {
  hosts: { placement: { nodes: [] } },
  Kubernetes: {
    placement: { nodes: [], kubernetes: { namespace: "vault", statefulSet: "vault", dataVolume: "data" } },
  },
};

it.each([
  ["sealed-node", "hosts", 0],
  ["sealed-node", "Kubernetes", 0],
  ["no-leader", "hosts", 0],
  ["upgrade", "hosts", 1],
  ["upgrade", "Kubernetes", 1],
  ["emergency-seal", "hosts", 1],
  ["rotate-keyring", "hosts", 1],
] as const)("opens the only approver's run of %s on %s with %i warnings about later gates", (id, platform, count) => {
  const start = { ...runbooks.get(id), site: SITES[platform], team, at: 0, by: { id: "alice", name: "alice" } };

  expect(warnAtStart(start, declarations.actions)).toHaveLength(count);
});
