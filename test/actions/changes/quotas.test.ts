import { describe, expect, it } from "@jest/globals";
import { bindAction } from "../bind-action.ts";
import { createFakeCluster, type FakeCluster } from "../fake-cluster.ts";

const INPUT = { name: "noisy", path: "database/creds", rate: 50, interval_seconds: 10 };
const set = bindAction("vault.rate-limit-quota-set", INPUT);
const clear = bindAction("vault.rate-limit-quota-clear", { name: "everybody" });
const well = (): FakeCluster => createFakeCluster(["active", "standby", "standby"]);

describe("vault.rate-limit-quota-set", () => {
  const scopes: readonly { name: string; input: object; ok: boolean; says: string }[] = [
    { name: "one path", input: {}, ok: true, says: "database/creds only" },
    { name: "no path", input: { path: "" }, ok: false, says: "say `global: true`" },
    { name: "a slash for a path", input: { path: "/" }, ok: false, says: "say `global: true`" },
    { name: "every path, said", input: { path: "", global: true }, ok: true, says: "EVERY request" },
    { name: "a path and every path", input: { global: true }, ok: false, says: "use only one of them" },
  ];

  it.each(scopes)("evaluates $name before it calls", async ({ input, ok, says }) => {
    const action = bindAction("vault.rate-limit-quota-set", { ...INPUT, ...input });
    const fake = well();
    expect(await action.fact(fake, "scope")).toMatchObject({ ok, text: expect.stringContaining(says) });
    if (ok) return;
    await expect(action.perform(fake)).rejects.toMatchObject({ reason: "refused" });
    expect(fake.changes).toEqual([]);
  });

  it("shows what it replaces", async () => {
    expect(await set.fact(well(), "current")).toMatchObject({ value: null, text: "there is no quota noisy yet" });
    const known = bindAction("vault.rate-limit-quota-set", { ...INPUT, name: "everybody" });
    expect(await known.fact(well(), "current")).toMatchObject({
      ok: true,
      value: { rate: 100, interval_seconds: 1, path: "" },
      text: expect.stringContaining("replaces the quota everybody: 100 requests every 1 s on every path"),
    });
  });

  it("is proven by the same values read back, with a slash more or less", async () => {
    const fake = well();
    expect(await set.probe(fake)).toMatchObject({ verdict: "not-done", evidence: "vault-0 lists no quota noisy" });
    await set.perform(fake);
    expect(await set.probe(fake)).toMatchObject({ verdict: "done" });
    const path = "sys/quotas/rate-limit/noisy";
    fake.answers.set(path, { data: { rate: 50, interval: 10, path: "database/creds/" } });
    expect(await set.probe(fake)).toMatchObject({ verdict: "done" });
    for (const other of [{ rate: 51 }, { interval: 1 }, { path: "database" }]) {
      fake.answers.set(path, { data: { rate: 50, interval: 10, path: "database/creds", ...other } });
      expect(await set.probe(fake)).toMatchObject({ verdict: "not-done" });
    }
  });

  const LOGINS = "auth/approle/";
  it.each([
    { path: LOGINS, other: { path: LOGINS, role: "shop" }, conflicts: true },
    { path: `${LOGINS}login`, other: { path: LOGINS, role: "shop" }, conflicts: true },
    { path: LOGINS, other: { path: `${LOGINS}login` }, conflicts: true },
    { path: LOGINS, other: { path: `${LOGINS}*` }, conflicts: true },
    { path: "auth/approle", other: { path: LOGINS, rate: 1 }, conflicts: true },
    { path: "team/db/creds/*", other: { path: "team/db/creds/ro" }, conflicts: true },
    { path: LOGINS, other: { path: LOGINS, role: "shop", rate: 1 }, conflicts: false },
    { path: `${LOGINS}role/*`, other: { path: LOGINS, role: "shop" }, conflicts: false },
    { path: `${LOGINS}login`, other: { path: `${LOGINS}*` }, conflicts: false },
    { path: `${LOGINS}*`, other: { path: LOGINS }, conflicts: false },
    { path: LOGINS, other: { path: "auth/approle-ci/" }, conflicts: false },
    { path: LOGINS, other: { path: "" }, conflicts: false },
  ])("on $path beside $other: conflicts is $conflicts", async ({ path, other, conflicts }) => {
    const strict = bindAction("vault.rate-limit-quota-set", { ...INPUT, path, strict: true });
    const fake = well();
    fake.answers.set("sys/quotas/rate-limit/everybody", { data: { rate: 100, interval: 1, ...other } });
    expect(await strict.broken(fake)).toEqual(conflicts ? ["conflicts"] : []);
    await strict.perform(fake);
    expect(await strict.probe(fake)).toMatchObject({ verdict: conflicts ? "unknown" : "done" });
  });

  it("only warns of an exempt path unless it is strict", async () => {
    const fake = well();
    fake.answers.set("sys/quotas/config", { data: { rate_limit_exempt_paths: ["sys/health", "database/*"] } });
    expect(await set.fact(fake, "conflicts")).toMatchObject({
      ok: true,
      value: [expect.stringContaining("database/*")],
    });
  });

  it("does not trust the response alone", async () => {
    const fake = Object.assign(well(), { lies: true });
    await set.perform(fake);
    expect(await set.probe(fake)).toMatchObject({ verdict: "not-done" });
  });

  it.each(["..", "a/b", "", "a b", "é"])("takes no name that would be another path: %p", async (name) => {
    await expect(bindAction("vault.rate-limit-quota-set", { ...INPUT, name }).facts(well())).rejects.toMatchObject({
      reason: "refused",
    });
  });
});

describe("vault.rate-limit-quota-clear", () => {
  it("wants a quota that is there", async () => {
    expect(await clear.broken(well())).toEqual([]);
    expect(await bindAction("vault.rate-limit-quota-clear", { name: "noisy" }).broken(well())).toEqual(["current"]);
  });

  it("is proven by the list, not by the response", async () => {
    const fake = Object.assign(well(), { lies: true });
    await clear.perform(fake);
    expect(await clear.probe(fake)).toMatchObject({ verdict: "not-done" });
    fake.lies = false;
    await clear.perform(fake);
    expect(await clear.probe(fake)).toEqual({ verdict: "done", evidence: "vault-0 lists no quota everybody" });
  });

  it("does not take a list that it may not read for an empty one", async () => {
    expect(await clear.probe(createFakeCluster(["denied", "standby"]))).toMatchObject({ verdict: "unknown" });
  });
});
