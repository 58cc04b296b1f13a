import { describe, expect, it } from "@jest/globals";
import { actions } from "../../../src/actions/registry.ts";
import { readReplicationPreconditions } from "../../../src/actions/shared/replication.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { differences, own } from "../../runbook/assembly/folder.ts";
import { createFakeCluster } from "../fake-cluster.ts";
import { replicating } from "../replicating.ts";

const SHARED = [
  "audit-disable",
  "database-rotate-root",
  "rate-limit-quota-clear",
  "rate-limit-quota-set",
  "rotate-keyring",
];
const REVOCATIONS = ["revoke-accessor", "revoke-irrevocable", "revoke-list", "revoke-prefix"];

describe("the warning that a change reaches other clusters", () => {
  it.each([
    [{}, []],
    [{ dr: "primary alone", performance: "primary alone" }, []],
    [{ performance: "primary" }, SHARED],
    [{ performance: "secondary" }, SHARED],
    [{ dr: "primary cut off" }, [...SHARED, ...REVOCATIONS]],
  ] as const)("is given for the replicated actions with the roles %j", async (roles, expected) => {
    const context = contextOf(replicating(createFakeCluster(["active"]), roles));
    const warned = new Set<string>();
    for (const { name, grants } of actions.values())
      for (const { warning } of await readReplicationPreconditions(context, grants)) if (warning) warned.add(name);
    expect(warned).toEqual(new Set(expected.map((name) => `vault.${name}`)));
  });

  it("is given for a team's own call, and without the replication status", async () => {
    const fake = replicating(createFakeCluster(["active"]), { performance: "primary" });
    fake.answers.set("sys/replication/status", undefined);
    const facts = await readReplicationPreconditions(contextOf(fake), [
      { path: "sys/auth/*", capabilities: ["delete"] },
    ]);
    expect(facts).toMatchObject([{ ok: true, value: ["performance primary"] }]);
  });

  it.each([
    [{ product: "vault", version: "2.1.0+ent", faults: [{ replication: "primary" }] }, "says"],
    [{ product: "openbao" }, "saysNot"],
  ])("follows the cluster %j at a run's gate", async (cluster, says) => {
    const files = own(
      "steps: [{ id: limit, do: vault.rate-limit-quota-set, with: { name: a, path: auth/token, rate: 1 } }]",
    );
    const expected = {
      outcome: "aborted",
      gates: [{ step: "limit", outcome: "rejected" }],
      failures: [{ step: "limit", reason: "refused" }],
      [says]: ["other clusters"],
    };
    const people = [
      { at: "limit", reject: "no" },
      { at: "limit", abort: "no" },
    ];
    expect(await differences(files, { cluster, people, expect: expected })).toEqual([]);
  });
});
