import { describe, expect, it } from "@jest/globals";
import { judgePolicy } from "./judge-policy.ts";

const READ = ["read"] as const;

describe("judgePolicy", () => {
  it("finds nothing wrong with a policy that permits each call, and nothing else", () => {
    const declared = [
      { path: "sys/leases/lookup/*", capabilities: ["list", "sudo"] },
      { path: "sys/metrics", capabilities: READ },
    ] as const;
    const needed = [
      { path: "sys/leases/lookup/auth/token/", capabilities: ["list", "sudo"] },
      { path: "sys/metrics", capabilities: READ },
    ] as const;
    expect(judgePolicy(declared, needed)).toEqual({ uncovered: [], unused: [] });
  });

  it("finds a call on a path that no rule covers, and one whose rule lacks a capability", () => {
    const needed = [
      { path: "sys/audit", capabilities: ["read", "sudo"] },
      { path: "sys/mounts", capabilities: READ },
    ] as const;
    expect(judgePolicy([{ path: "sys/audit", capabilities: READ }], needed).uncovered).toEqual(needed);
  });

  it("lets the most specific rule decide alone, as Vault does", () => {
    const declared = [
      { path: "sys/*", capabilities: ["read", "sudo"] },
      { path: "sys/audit", capabilities: READ },
    ] as const;
    const needed = [{ path: "sys/audit", capabilities: ["read", "sudo"] }] as const;
    expect(judgePolicy(declared, needed).uncovered).toEqual(needed);
  });

  it.each([
    { rule: "auth/+/tidy", path: "auth/token/tidy", covers: true },
    { rule: "+/roles/*", path: "database/roles/team/app", covers: true },
    { rule: "auth/+/tidy", path: "auth/team/token/tidy", covers: false },
    { rule: "auth/+", path: "auth/token/tidy", covers: false },
    { rule: "auth/+/*", path: "auth/token", covers: false },
    { rule: "auth/to+/tidy", path: "auth/token/tidy", covers: false },
  ])("takes + for one whole segment: that $rule covers $path is $covers", ({ rule, path, covers }) => {
    const { uncovered } = judgePolicy([{ path: rule, capabilities: READ }], [{ path, capabilities: READ }]);
    expect(uncovered.length === 0).toBe(covers);
  });

  it.each([
    { why: "has no wildcard", winner: "a/b/c/d", loser: "a/b/c/+" },
    { why: "has its first wildcard later", winner: "a/b/*", loser: "a/+/c/d" },
    { why: "does not end in *", winner: "a/+/c/d", loser: "a/*" },
    { why: "has fewer +", winner: "a/+/c/d", loser: "a/+/+/d" },
    { why: "is longer", winner: "a/+/c/*", loser: "a/+/*" },
    { why: "sorts later", winner: "a/+/c/+", loser: "a/+/+/d" },
  ])("of two rules that fit, obeys the one that $why", ({ winner, loser }) => {
    const declared = [winner, loser].map((path) => ({ path, capabilities: READ }));
    expect(judgePolicy(declared, [{ path: "a/b/c/d", capabilities: READ }])).toEqual({
      uncovered: [],
      unused: [{ path: loser, capabilities: READ }],
    });
  });

  it("finds a rule that no call needs, and a capability too much", () => {
    const declared = [
      { path: "sys/audit", capabilities: ["read", "sudo"] },
      { path: "sys/mounts", capabilities: READ },
    ] as const;
    expect(judgePolicy(declared, [{ path: "sys/audit", capabilities: READ }]).unused).toEqual([
      { path: "sys/audit", capabilities: ["sudo"] },
      { path: "sys/mounts", capabilities: READ },
    ]);
  });
});
