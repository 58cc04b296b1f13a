import { describe, expect, it } from "@jest/globals";
import { rotateKeyring } from "../../../src/actions/changes/rotate-keyring.ts";
import { inOrder, textWith } from "../../support/text-matchers.ts";
import { bindAction, changed } from "../bind-action.ts";
import { createFakeCluster, type FakeCluster } from "../fake-cluster.ts";

const rotate = bindAction("vault.rotate-keyring", { term: 3 });
const well = (): FakeCluster => createFakeCluster(["active", "standby", "standby"]);
const withTerm = (term: number): FakeCluster =>
  changed(well(), (fake) => void fake.answers.set("sys/key-status", { data: { term, install_time: "" } }));

describe("vault.rotate-keyring", () => {
  it("has the current term and the absence of a ceremony as preconditions", async () => {
    expect((await rotate.facts(well())).map(({ name, ok, value }) => ({ name, ok, value }))).toEqual([
      { name: "identity", ok: true, value: "c1a1" },
      { name: "leader", ok: true, value: "vault-0" },
      { name: "term", ok: true, value: 3 },
      { name: "ceremony", ok: true, value: { root_token: "none", key_shares: "none" } },
      { name: "permitted", ok: true, value: expect.anything() },
    ]);
  });

  it("warns the approver that an interrupted call can seal the standbys, and what prevents that", () => {
    const { cost } = rotateKeyring.explain({ term: 3 });

    expect(cost).toContain("may seal themselves when they take over");
    expect(cost).toMatch(inOrder("unchanged", "rotate again", "increased", "restart-standbys"));
  });

  const started = { data: { started: true, required: 2 } };
  const ceremonies: readonly { name: string; path: string; answer: unknown; ok: boolean; says: string }[] = [
    {
      name: "a root token is made",
      path: "sys/generate-root-token/attempt",
      answer: started,
      ok: false,
      says: "making a root token now",
    },
    {
      name: "key shares are replaced",
      path: "sys/rotate/root/init",
      answer: started,
      ok: false,
      says: "making key shares now",
    },
    {
      name: "the server has no such path",
      path: "sys/rotate/root/init",
      answer: undefined,
      ok: true,
      says: "ask the key holders",
    },
  ];

  it.each(ceremonies)("checks for a ceremony when $name", async ({ path, answer: response, ok, says }) => {
    const fake = changed(well(), (it) => void it.answers.set(path, response).set("sys/rekey/init", undefined));
    expect(await rotate.fact(fake, "ceremony")).toMatchObject({ ok, text: expect.stringContaining(says) });
  });

  it("reads ceremonies from Vault's own endpoints on Vault", async () => {
    const fake = Object.assign(well(), { product: "vault" as const });
    fake.answers.set("sys/generate-root/attempt", { started: false, required: 2 });
    fake.answers.set("sys/rekey/init", { started: true, required: 2 });
    expect(await rotate.broken(fake)).toEqual(["ceremony"]);
  });

  it.each([2, 4])("is refused, and calls nothing, when the key in use is of term %d", async (term) => {
    const fake = withTerm(term);
    expect(await rotate.broken(fake)).toEqual(["term"]);
    await expect(rotate.perform(fake)).rejects.toMatchObject({ reason: "refused" });
    expect(fake.changes).toEqual([]);
  });

  it("proves it by the term, not by the response", async () => {
    const fake = Object.assign(well(), { lies: true });
    expect(await rotate.perform(fake)).toEqual({ replaced_term: 3 });
    expect(await rotate.probe(fake)).toEqual({
      verdict: "not-done",
      evidence: textWith("vault-0", "term 3"),
    });
    fake.lies = false;
    await rotate.perform(fake);
    expect(await rotate.probe(fake)).toEqual({ verdict: "done", evidence: textWith("vault-0", "term 4") });
  });

  it("is unknown without a leader", async () => {
    expect(await rotate.probe(createFakeCluster(["standby", "standby"]))).toMatchObject({ verdict: "unknown" });
  });
});
