import { inspect } from "node:util";
import { describe, expect, it } from "@jest/globals";
import type { OperatorCall } from "../../../src/vault/cluster.ts";
import { peerRemoval } from "../../../src/vault/endpoints/raft.ts";
import { settled } from "../../runs/runner/manual-time.ts";
import { inOrder, textWith } from "../../support/text-matchers.ts";
import { createMintFixture, type MintNodeState, type MintFixture } from "./mint-fixture.ts";

const CALL: OperatorCall = { action: "vault.step-down", run: "run-7f2", step: "hand_over", ttlMs: 30_000 };
const CREATE = "auth/token/create/sealwatch-operator";

describe("opening the credential of an approved call", () => {
  it("logs in and requests exactly the action's policy and the step's time, in Vault's audit log under the run's name", async () => {
    const fixture = createMintFixture();
    await fixture.operator.open(CALL, {});
    expect(fixture.calls).toEqual(["vault-0 POST auth/approle/login", `vault-0 POST ${CREATE}`]);
    expect(fixture.asked).toEqual([
      {
        policies: ["sealwatch-vault-step-down"],
        ttl: "30s",
        explicit_max_ttl: "30s",
        renewable: false,
        no_default_policy: true,
        display_name: "sealwatch run-7f2",
        meta: { run: "run-7f2", step: "hand_over" },
      },
    ]);
  });

  it("names role and policy as configured, before anybody approves", () => {
    const { operator } = createMintFixture({ policyPrefix: "ops-" });
    expect(operator.kind).toBe("minted");
    expect(operator.describe("vault.step-down")).toMatch(
      inOrder("approle", "auth/approle", "role sealwatch-operator", "policy ops-vault-step-down", "revoked", "sealed"),
    );
  });

  it("requests whole seconds, as Vault counts, and takes them", async () => {
    const fixture = createMintFixture();
    await fixture.operator.open({ ...CALL, ttlMs: 1400 }, {});
    expect(fixture.asked).toMatchObject([{ ttl: "2s", explicit_max_ttl: "2s" }]);
  });

  it("takes less time than requested: Vault's own limits may cut it", async () => {
    const fixture = createMintFixture();
    fixture.given = { lease_duration: 5 };
    await expect(fixture.operator.open(CALL, {})).resolves.toBeDefined();
  });

  it.each([
    {
      name: "Vault's default policy too",
      given: { policies: ["default", "sealwatch-vault-step-down"] },
      says: "it has more policies than sealwatch-vault-step-down: default",
    },
    { name: "another policy", given: { policies: ["root"] }, says: "it lacks the policy sealwatch-vault-step-down" },
    { name: "a longer life", given: { lease_duration: 31 }, says: "it lives for 31s instead of 30s" },
    { name: "a life without end", given: { lease_duration: 0 }, says: "it lives forever instead of 30s" },
    { name: "renewals", given: { renewable: true }, says: "it can be renewed" },
    { name: "a life beyond its login's", given: { orphan: true }, says: "it outlives the login" },
    {
      name: "a policy that nobody wrote",
      given: { warnings: ['Policy "sealwatch-vault-step-down" does not exist'] },
      says: "Vault has no policy sealwatch-vault-step-down",
    },
  ])("revokes at once, and does not use, what was given with $name", async ({ given, says }) => {
    const fixture = createMintFixture();
    fixture.given = given;
    const failure = await failureOf(fixture.operator.open(CALL, {}));
    expect(failure).toMatchObject({ reason: "refused", retryable: false });
    expect(failure.message).toMatch(inOrder("prod", "vault.step-down", says));
    expect(failure.message).toMatch(inOrder("not used", "was revoked"));
    expect([...fixture.living]).toEqual([]);
  });

  it.each([
    { name: "a month", seconds: 2_764_800, says: "lives for 32d, at most 1h is accepted" },
    { name: "ever", seconds: 0, says: "lives forever, at most 1h is accepted" },
  ])("mints nothing from a login that lives for $name, and revokes it", async ({ seconds, says }) => {
    const fixture = createMintFixture();
    fixture.loginSeconds = seconds;
    expect((await failureOf(fixture.operator.open(CALL, {}))).message).toContain(says);
    expect(fixture.asked).toEqual([]);
    expect([...fixture.living]).toEqual([]);
  });

  it.each(["refused", "denied", "timeout", "unreachable", "server-error"] as const)(
    "revokes the login when minting failed with %s: what may have been minted dies with it",
    async (reason) => {
      const fixture = createMintFixture();
      fixture.failures.push({ path: CREATE, reason, after: () => fixture.living.add("minted-canary") });
      const failure = await failureOf(fixture.operator.open(CALL, {}));
      expect(failure).toMatchObject({ reason });
      expect(failure.message).toMatch(
        inOrder(
          "cannot mint",
          "vault.step-down",
          "prod",
          "role sealwatch-operator",
          "policy sealwatch-vault-step-down",
          "cannot call",
        ),
      );
      expect([...fixture.living]).toEqual([]);
    },
  );

  it("says so when not even the login could be revoked, and until when it may live", async () => {
    const fixture = createMintFixture();
    fixture.failures.push({ path: CREATE, reason: "unreachable", after: () => allAre(fixture, "gone") });
    const opening = failureOf(fixture.operator.open(CALL, {}));
    await pass(fixture, 5000);
    expect((await opening).message).toMatch(
      inOrder("login", "not be proved", "2023-11-14 22:18:20 UTC", "`sealwatch policy actions`"),
    );
  });

  it.each([
    { name: "sealed", state: "sealed", reason: "sealed" },
    { name: "gone", state: "gone", reason: "unreachable" },
  ] as const)("sends no secret anywhere while every node is $name, and says what to do", async ({ state, reason }) => {
    const fixture = createMintFixture();
    allAre(fixture, state);
    const failure = await failureOf(fixture.operator.open(CALL, {}));
    expect(failure).toMatchObject({ reason });
    expect(failure.message).toMatch(
      inOrder("clusters[].operator.auth", "prod", "vault.step-down", "no node is unsealed", "serving cluster"),
    );
    expect(fixture.calls).toEqual([]);
  });

  it("does not wait for a frozen node for longer than 2 s, and mints through another", async () => {
    const fixture = createMintFixture();
    fixture.nodes["vault-0"] = "frozen";
    const opening = fixture.operator.open(CALL, {});
    await pass(fixture, 2000);
    await opening;
    expect(fixture.calls).toEqual(["vault-1 POST auth/approle/login", `vault-1 POST ${CREATE}`]);
  });

  it("begins nothing for a step that was aborted", async () => {
    const fixture = createMintFixture();
    const failure = failureOf(fixture.operator.open(CALL, { signal: AbortSignal.abort() }));
    await pass(fixture, 2000);
    expect((await failure).message).toMatch(inOrder("cannot log in", "clusters[].operator.auth", "prod"));
    expect(fixture.calls).toEqual([]);
  });

  it("logs in again for every call: nothing is kept", async () => {
    const fixture = createMintFixture();
    for (const run of ["run-1", "run-2"]) await (await fixture.operator.open({ ...CALL, run }, {})).end();
    expect(fixture.calls.filter((call) => call.endsWith("/login"))).toHaveLength(2);
  });
});

describe("using the credential of an approved call", () => {
  it("sends it with calls that change something, and after the end sends nothing any more", async () => {
    const fixture = createMintFixture();
    const session = await fixture.operator.open(CALL, {});
    const node = session.cluster.node("vault-1");
    await node.change(peerRemoval("gone"));
    expect(fixture.calls.at(-1)).toBe("vault-1 POST sys/storage/raft/remove-peer");
    await session.end();
    const before = fixture.calls.length;
    expect(await failureOf(node.change(peerRemoval("gone")))).toMatchObject({
      reason: "denied",
      message: textWith("vault-1", "prod", "new approval"),
    });
    expect(fixture.calls.length).toBe(before);
  });

  it("reads with the read token", async () => {
    const { cluster } = await createMintFixture().operator.open(CALL, {});
    await expect(cluster.node("vault-1").raftConfiguration()).resolves.toEqual({ index: 1, servers: [] });
  });

  it("gives the same node for the same node", async () => {
    const { cluster } = await createMintFixture().operator.open(CALL, {});
    expect(cluster.nodes.map(({ name }) => name)).toEqual(["vault-0", "vault-1", "vault-2"]);
    expect(cluster.node("vault-1")).toBe(cluster.nodes[1]);
  });
});

describe("ending the credential of an approved call", () => {
  const VERIFIED = {
    revoked: "verified",
    text: "the token of this call was revoked; vault-0 does not know it any more",
  } as const;

  it("revokes the login, and sees that both tokens are dead", async () => {
    const fixture = createMintFixture();
    const session = await fixture.operator.open(CALL, {});
    fixture.calls.length = 0;
    expect(await session.end()).toEqual(VERIFIED);
    expect(fixture.calls).toEqual([
      "vault-0 POST auth/token/revoke-self",
      "vault-0 GET sys/internal/ui/mounts",
      "vault-0 GET sys/internal/ui/mounts",
    ]);
    expect(fixture.time.pending()).toBe(0);
  });

  it("happens once, however often it is requested", async () => {
    const fixture = createMintFixture();
    const session = await fixture.operator.open(CALL, {});
    const [first, second] = await Promise.all([session.end(), session.end()]);
    expect(second).toBe(first);
    expect(fixture.calls.filter((call) => call.endsWith("revoke-self"))).toHaveLength(1);
  });

  it("goes through the next leader when the first one dies between the call and the revocation", async () => {
    const fixture = createMintFixture();
    const session = await fixture.operator.open(CALL, {});
    Object.assign(fixture.nodes, { "vault-0": "gone" } satisfies Record<string, MintNodeState>);
    fixture.failures.push({ path: "auth/token/revoke-self", reason: "no-leader" });
    const ending = session.end();
    await pass(fixture, 100);
    Object.assign(fixture.nodes, { "vault-2": "active" } satisfies Record<string, MintNodeState>);
    await pass(fixture, 100);
    expect(await ending).toEqual({ ...VERIFIED, text: VERIFIED.text.replace("vault-0", "vault-2") });
  });

  it("is proved when the first revocation went through and only its response was lost", async () => {
    const fixture = createMintFixture();
    const session = await fixture.operator.open(CALL, {});
    fixture.failures.push({ path: "auth/token/revoke-self", reason: "timeout", after: () => fixture.living.clear() });
    const ending = session.end();
    await pass(fixture, 200);
    expect(await ending).toEqual(VERIFIED);
  });

  it("does not trust a standby that does not know the tokens", async () => {
    const fixture = createMintFixture();
    const session = await fixture.operator.open(CALL, {});
    Object.assign(fixture.nodes, { "vault-0": "gone", "vault-2": "gone" } satisfies Record<string, MintNodeState>);
    fixture.behind.add("vault-1");
    const ending = session.end();
    await pass(fixture, 5000);
    expect(await ending).toMatchObject({
      revoked: "unverified",
      text: expect.stringContaining("vault-1 has not heard of it yet"),
    });
    expect([...fixture.living]).toEqual(["login-canary", "minted-canary"]);
  });

  it.each([
    {
      name: "the revocation does nothing",
      break: (fixture: MintFixture) => void (fixture.revokesNothing = true),
      why: "vault-0 still knows it",
    },
    {
      name: "every node is gone",
      break: (fixture: MintFixture) => allAre(fixture, "gone"),
      why: "no node is unsealed",
    },
    {
      name: "every node is frozen",
      break: (fixture: MintFixture) => allAre(fixture, "frozen"),
      why: "no node is unsealed",
    },
    {
      name: "only the active node is frozen, and the others pass nothing on",
      break: (fixture: MintFixture) => {
        fixture.nodes["vault-0"] = "frozen";
        for (let call = 0; call < 9; call += 1)
          fixture.failures.push({ path: "auth/token/revoke-self", reason: "timeout" });
      },
      why: "timeout",
    },
  ])("gives up within 5 s when $name, and says until when the token may live", async ({ break: breakIt, why }) => {
    const fixture = createMintFixture();
    const session = await fixture.operator.open(CALL, {});
    breakIt(fixture);
    let ended: unknown;
    const ending = session.end().then((end) => void (ended = end));
    await pass(fixture, 4799);
    expect(ended).toBeUndefined();
    await pass(fixture, 1);
    await ending;
    expect(ended).toMatchObject({ revoked: "unverified", text: expect.stringContaining(why) });
    expect(ended).toMatchObject({ text: expect.stringMatching(/; it expires by 2023-11-14 22:13:50 UTC$/u) });
    expect(fixture.time.pending()).toBe(0);
    // A successful revocation is not sent again; only the check is repeated.
    const accepted = fixture.calls.filter((call) => call.endsWith("revoke-self") && fixture.revokesNothing);
    expect(accepted.length).toBeLessThan(2);
  });

  it("gives up at once when the login may not revoke itself, and names the line", async () => {
    const fixture = createMintFixture();
    const session = await fixture.operator.open(CALL, {});
    fixture.failures.push({ path: "auth/token/revoke-self", reason: "denied" });
    expect(await session.end()).toMatchObject({
      revoked: "unverified",
      text: textWith("vault-0", 'path "auth/token/revoke-self" { capabilities = ["update"] }', "login"),
    });
  });

  it("gives up at once when Vault is sealed: nothing can be revoked then", async () => {
    const fixture = createMintFixture();
    const session = await fixture.operator.open(CALL, {});
    allAre(fixture, "sealed");
    expect(await session.end()).toMatchObject({
      revoked: "unverified",
      text: expect.stringMatching(/no node is unsealed \(vault-0: sealed, .*it expires by /u),
    });
    expect(fixture.log.at(-1)).toMatchObject(["warn", textWith("cannot prove", "revoked"), { run: "run-7f2" }]);
  });
});

it("shows neither tokens nor the secret of the login in what is logged, said, thrown or printed", async () => {
  const fixture = createMintFixture();
  const session = await fixture.operator.open(CALL, {});
  const ended = await session.end();
  fixture.given = { orphan: true };
  const failure = await failureOf(fixture.operator.open(CALL, {}));
  const shown = inspect([session, ended, failure, fixture.log, fixture.operator], { depth: 12, showHidden: true });
  expect(shown).toContain("run-7f2");
  expect(shown).not.toMatch(/canary/u);
});

/** What follows from the last call happens before time goes on. */
async function pass(fixture: MintFixture, milliseconds: number): Promise<void> {
  await settled();
  await fixture.time.advance(milliseconds);
}

function allAre(fixture: MintFixture, state: MintNodeState): void {
  for (const name of Object.keys(fixture.nodes)) fixture.nodes[name] = state;
}

async function failureOf(task: Promise<unknown>): Promise<{ readonly reason?: string; readonly message: string }> {
  return await task.then(
    () => ({ message: "it went well" }),
    (error: unknown) => error as Error,
  );
}
