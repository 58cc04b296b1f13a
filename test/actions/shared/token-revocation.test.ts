import { describe, expect, it } from "@jest/globals";
import { revokeToken } from "../../../src/actions/shared/tokens.ts";
import { FailureError, type FailureReason } from "../../../src/lib/failure.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { fakeNode } from "../../vault/fake-node.ts";
import { bindAction } from "../bind-action.ts";
import { createFakeCluster } from "../fake-cluster.ts";

/** A node on which the call `failing` fails. It reports that the token has `seconds` left. */
function nodeThatFails(failing: string, reason: FailureReason, seconds = 86_400) {
  const done: string[] = [];
  const node = fakeNode("vault-0", {}, async ({ path }) => {
    if (path === `auth/token/${failing}`) throw new FailureError({ reason, retryable: false, message: reason });
    done.push(path);
    return { body: { auth: { lease_duration: seconds } } };
  });
  return { node, done };
}

describe("revoking a token", () => {
  it("works with a policy that does not permit shortening its life", async () => {
    const fake = createFakeCluster(["active"]);
    const { node, done } = nodeThatFails("renew-accessor", "denied");
    await revokeToken(contextOf(fake), node, "a");
    expect(done).toEqual(["auth/token/revoke-accessor"]);
  });

  it("fails with its revocation only when the token does not expire by itself", async () => {
    const fake = createFakeCluster(["active"]);
    const { node } = nodeThatFails("revoke-accessor", "refused");
    await expect(revokeToken(contextOf(fake), node, "a")).rejects.toMatchObject({ reason: "refused" });
    await expect(
      revokeToken(contextOf(fake), nodeThatFails("revoke-accessor", "refused", 2).node, "a"),
    ).resolves.toBeUndefined();
  });
});

describe("a token that Vault still knows after its revocation", () => {
  it.each([
    {
      when: "it has expired and children end",
      ttl: -3,
      ended: 40,
      verdict: "under-way",
      says: "already refuses it; Vault is still revoking, the cluster has 4800 leases left",
    },
    {
      when: "it has expired and nothing moves",
      ttl: -3,
      ended: 0,
      verdict: "under-way",
      says: "its children may still work",
    },
    { when: "it lives and children end", ttl: 60, ended: 40, verdict: "under-way", says: "IT STILL WORKS" },
    {
      when: "that has lasted an hour",
      ttl: 60,
      ended: 40,
      now: 3_600_000,
      verdict: "unknown",
      says: "of this or another token",
    },
    { when: "it lives and no metrics tell", ttl: 60, verdict: "unknown", says: "its metrics do not show" },
    { when: "it lives and nothing moves", ttl: 60, ended: 0, verdict: "not-done", says: "still finds" },
  ])("is $verdict when $when", async ({ ttl, ended, now = 0, verdict, says }) => {
    const fake = createFakeCluster(["active"]);
    fake.answers.set("auth/token/lookup-accessor", { data: { ttl, expire_time: "2026-01-31T03:00:00Z" } });
    const later =
      ended === undefined ? undefined : `vault_expire_revoke_by_token_count ${ended}\nvault_expire_num_leases 4800\n`;
    const pause = async (): Promise<void> => void fake.streams.set("sys/metrics", later);

    const probe = await bindAction("vault.revoke-accessor", { accessor: "a" }, { pause }).probe(fake, { now });

    expect(probe).toEqual({ verdict, evidence: expect.stringContaining(says) });
  });
});
