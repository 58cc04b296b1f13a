import { describe, expect, it } from "@jest/globals";
import { sealMigration } from "../../../src/actions/checks/seal-migration.ts";
import { FailureError, type FailureReason } from "../../../src/lib/failure.ts";
import type { SysSealStatus } from "../../../src/vault/endpoints/seal.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { createFakeCluster, type FakeCluster, type FakeState } from "../fake-cluster.ts";

/**
 * How a node's seal status differs from a Shamir seal's, or why reading it fails. With `server-error`, `sys/health`
 * fails too, as on OpenBao.
 */
type SealResponse = Partial<SysSealStatus> | FailureReason;

const SHAMIR = { type: "shamir" };
const TRANSIT = { type: "transit", recoverySeal: true };
const PENDING = { ...TRANSIT, migration: true };
const UP: readonly FakeState[] = ["active", "standby", "standby"];

async function readToAutoUnseal(fake: FakeCluster, reported: readonly SealResponse[]) {
  for (const [index, node] of fake.cluster.nodes.entries()) {
    const own = node.sealStatus;
    const says: SealResponse = reported[index] ?? SHAMIR;
    if (typeof says === "string") {
      const fail = async () => await Promise.reject(new FailureError({ reason: says, retryable: true, message: says }));
      Object.assign(node, { sealStatus: fail }, says === "server-error" ? { health: fail } : {});
    } else Object.assign(node, { sealStatus: async () => ({ ...(await own()), ...says }) });
  }
  return await sealMigration.read(contextOf(fake), { to: "auto-unseal", node: "vault-1" });
}

describe("vault.seal-migration", () => {
  it.each<{ name: string; states?: readonly FakeState[]; told: readonly SealResponse[]; gives: object }>([
    {
      name: "lists the leader last before a migration",
      told: [],
      gives: { migrated: false, settled: true, old_names: ["vault-1", "vault-2", "vault-0"] },
    },
    {
      name: "does not count the node that waits for -migrate as lost",
      states: ["active", "sealed", "standby"],
      told: [SHAMIR, PENDING],
      gives: { stage: "waiting", migrated: false, lost_names: [], waits_for: "vault-1 is sealed" },
    },
    {
      name: "does not take a prepared node's new type for the end of the migration",
      told: [SHAMIR, PENDING, PENDING],
      gives: { migrated: false, prepared_names: ["vault-1", "vault-2"] },
    },
    {
      name: "takes OpenBao's error for a prepared node before the migration",
      told: [SHAMIR, "server-error"],
      gives: { stage: "prepared", settled: true, failed_names: [] },
    },
    {
      name: "takes the same error for the old leader after it, and restarts that node first",
      told: [TRANSIT, TRANSIT, "server-error"],
      gives: { migrated: true, old_names: ["vault-2"], restart_names: ["vault-2", "vault-1", "vault-0"] },
    },
    {
      name: "does not take the error of a node that is sealed for a prepared one",
      states: ["active", "sealed", "standby"],
      told: [SHAMIR, "server-error"],
      gives: { stage: "away", settled: false, failed_names: ["vault-1"], waits_for: "vault-1 has sealed itself" },
    },
    {
      name: "guesses no stage when the seal status times out",
      told: [SHAMIR, "timeout"],
      gives: { stage: "away", settled: false, waits_for: "vault-1 does not report its seal" },
    },
    {
      name: "does not take an empty node's seal for that of the storage",
      states: ["active", "uninitialized", "standby"],
      told: [SHAMIR, TRANSIT],
      gives: { migrated: false, stage: "away" },
    },
    {
      name: "knows auto-unseal on a server that calls it shamir",
      told: [{ recoverySeal: true }, { recoverySeal: true }, { recoverySeal: true }],
      gives: { migrated: true, old_names: [] },
    },
  ])("$name", async ({ states = UP, told: reported, gives }) => {
    expect(await readToAutoUnseal(createFakeCluster(states), reported)).toMatchObject(gives);
  });

  it("is not settled while a node is behind", async () => {
    const fake = createFakeCluster(UP);
    for (const { name } of fake.cluster.nodes) fake.node(name).index = name === "vault-2" ? 4000 : 5000;

    expect(await readToAutoUnseal(fake, [])).toMatchObject({
      settled: false,
      waits_for: "vault-2 is 1000 entries behind the leader",
    });
  });
});
