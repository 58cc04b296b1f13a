import { expect, it } from "@jest/globals";
import { auditDevices as auditFact } from "../../../src/diagnosis/facts/audit.ts";
import { missingMetrics } from "../../../src/diagnosis/facts/missing-metrics.ts";
import { createReplay } from "../outcomes/replay.ts";
import { evaluateSketch, NOW, buildClusterState } from "../cluster-state.ts";

const BUSY = [
  ...["check_token_count", "handle_request_count", "handle_login_request_count", "in_flight_requests"].map(
    (name) => `core_${name}`,
  ),
  ...["num_leases", "register_count", "register_auth_count", "revoke_by_token_count"].map((name) => `expire_${name}`),
  ...["creation", "lookup_count", "revoke_tree_count"].map((name) => `token_${name}`),
  "route_read_sys__count",
  "route_update_auth_approle__count",
  "secret_lease_creation",
];

async function read(names: readonly string[], { value = 500, leader = "vault-0", before } = {}) {
  const native = () => names.map((name) => ({ name, labels: { auth_method: "approle" }, value }));
  return await missingMetrics.read(
    { active: () => ({ name: leader }), native, observation: buildClusterState() },
    before,
  );
}

const without = (start: string) => BUSY.filter((name) => !name.startsWith(start));

it.each([
  ["raft", []],
  ["token", ["many-tokens-ended", "mount-failing"]],
  ["token_creation", ["mount-failing"]],
  ["secret", ["mount-failing"]],
  ["expire", ["many-tokens-ended"]],
  ["expire_revoke", ["many-tokens-ended"]],
  ["core_handle_login", ["clients-refused", "mount-failing"]],
  ["core_in_flight", ["mount-slow"]],
  ["route_update", ["clients-refused", "mount-failing", "mount-slow"]],
  ["route", ["clients-refused", "mount-failing", "mount-slow"]],
  ["core", ["clients-refused", "mount-failing", "mount-slow"]],
  ["", ["clients-refused", "many-tokens-ended", "mount-failing", "mount-slow"]],
])("a filter on %j leaves %j unknown", async (start, expected) => {
  const { outcomes } = await createReplay("vault").poll();
  const facts = { missingMetrics: await read(without(start)), outcomes: outcomes.value, revocations: {} };
  const unknown = new Set(evaluateSketch({ facts }).unknown.map(({ name }) => name));
  expect(
    ["clients-refused", "many-tokens-ended", "mount-failing", "mount-slow"].filter((name) => unknown.has(name)),
  ).toEqual(expected);
});

it("misses nothing on a server whose first request is ours", async () => {
  expect(await read(["core_check_token_count", "token_lookup_count"], { value: 1 })).toMatchObject({ missing: [] });
});

it("takes a counter that the retention has dropped for filtered only on another server", async () => {
  const before = { at: NOW, value: await read(BUSY) };
  expect(await read(without("token_creation"), { before })).toMatchObject({ missing: [] });
  expect(await read(without("token_creation"), { before, leader: "vault-1" })).toMatchObject({
    missing: ["token.creation"],
  });
});

it("does not take revoked tokens for children while the token store's counters are filtered", async () => {
  const revocations = { lately: { count: 5000, since: NOW, until: NOW } };
  expect(evaluateSketch({ facts: { revocations, missingMetrics: await read(BUSY) } }).problems).toHaveLength(1);
  expect(evaluateSketch({ facts: { revocations, missingMetrics: await read(without("token")) } }).problems).toEqual([]);
});

it("does not clear audit devices of which none has a counter", async () => {
  const active = () => ({ name: "vault-0", read: async () => [{ path: "file/" }] });
  const auditDevices = await auditFact.read({ active, native: () => [], observation: buildClusterState() }, undefined);
  const { unknown } = evaluateSketch({ facts: { auditDevices, auditing: { answer: "answered" } } });
  expect(unknown.map(({ name }) => name)).toEqual(
    expect.arrayContaining(["audit-device-fails", "audit-device-left-out"]),
  );
});
