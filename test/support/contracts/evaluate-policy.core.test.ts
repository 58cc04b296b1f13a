import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { openBaoForTest } from "../openbao.ts";
import { describeOnBoth } from "../real.ts";
import { evaluatePolicy } from "./evaluate-policy.ts";

const READ = ["read"] as const;

const SEGMENTS = [
  { rule: "auth/+/tidy", path: "auth/token/tidy", covers: true },
  { rule: "+/roles/*", path: "database/roles/team/app", covers: true },
  { rule: "auth/+/tidy", path: "auth/team/token/tidy", covers: false },
  { rule: "auth/+", path: "auth/token/tidy", covers: false },
  { rule: "auth/+/*", path: "auth/token", covers: false },
  { rule: "auth/to+/tidy", path: "auth/token/tidy", covers: false },
];

/** Both rules of a pair fit `a/b/c/d`. */
const PRIORITIES = [
  { why: "has no wildcard", winner: "a/b/c/d", loser: "a/b/c/+" },
  { why: "has its first wildcard later", winner: "a/b/*", loser: "a/+/c/d" },
  { why: "does not end in *", winner: "a/+/c/d", loser: "a/*" },
  { why: "has fewer +", winner: "a/+/c/d", loser: "a/+/+/d" },
  { why: "is longer", winner: "a/+/c/*", loser: "a/+/*" },
  { why: "sorts later", winner: "a/+/c/+", loser: "a/+/+/d" },
];

describe("evaluatePolicy", () => {
  it("finds nothing wrong with a policy that permits each call, and nothing else", () => {
    const declared = [
      { path: "sys/leases/lookup/*", capabilities: ["list", "sudo"] },
      { path: "sys/metrics", capabilities: READ },
    ] as const;
    const needed = [
      { path: "sys/leases/lookup/auth/token/", capabilities: ["list", "sudo"] },
      { path: "sys/metrics", capabilities: READ },
    ] as const;
    expect(evaluatePolicy(declared, needed)).toEqual({ uncovered: [], unused: [] });
  });

  it("finds a call on a path that no rule covers, and one whose rule lacks a capability", () => {
    const needed = [
      { path: "sys/audit", capabilities: ["read", "sudo"] },
      { path: "sys/mounts", capabilities: READ },
    ] as const;
    expect(evaluatePolicy([{ path: "sys/audit", capabilities: READ }], needed).uncovered).toEqual(needed);
  });

  it("lets the most specific rule decide alone, as Vault does", () => {
    const declared = [
      { path: "sys/*", capabilities: ["read", "sudo"] },
      { path: "sys/audit", capabilities: READ },
    ] as const;
    const needed = [{ path: "sys/audit", capabilities: ["read", "sudo"] }] as const;
    expect(evaluatePolicy(declared, needed).uncovered).toEqual(needed);
  });

  it.each(SEGMENTS)("takes + for one whole segment: that $rule covers $path is $covers", ({ rule, path, covers }) => {
    const { uncovered } = evaluatePolicy([{ path: rule, capabilities: READ }], [{ path, capabilities: READ }]);
    expect(uncovered.length === 0).toBe(covers);
  });

  it.each(PRIORITIES)("of two rules that fit, obeys the one that $why", ({ winner, loser }) => {
    const declared = [winner, loser].map((path) => ({ path, capabilities: READ }));
    expect(evaluatePolicy(declared, [{ path: "a/b/c/d", capabilities: READ }])).toEqual({
      uncovered: [],
      unused: [{ path: loser, capabilities: READ }],
    });
  });

  it("finds a rule that no call needs, and a capability too much", () => {
    const declared = [
      { path: "sys/audit", capabilities: ["read", "sudo"] },
      { path: "sys/mounts", capabilities: READ },
    ] as const;
    expect(evaluatePolicy(declared, [{ path: "sys/audit", capabilities: READ }]).unused).toEqual([
      { path: "sys/audit", capabilities: ["sudo"] },
      { path: "sys/mounts", capabilities: READ },
    ]);
  });
});

describeOnBoth(["vault", "openbao", "openssl"], "a real server", (product) => {
  let server: OpenBaoCluster;
  const started = new AsyncDisposableStack();

  beforeAll(async () => {
    server = started.use(await openBaoForTest({ product, nodes: 1 }));
  });

  afterAll(async () => {
    await started.disposeAsync();
  });

  /** Returns a token's capabilities on `path`. `rules` maps each pattern of the token's policy to one capability. */
  async function capabilitiesOn(path: string, rules: Readonly<Record<string, string>>): Promise<readonly string[]> {
    const node = await server.activeNode();
    const policy = Object.entries(rules).map(([rule, what]) => `path "${rule}" { capabilities = ["${what}"] }`);
    const token = await server.createToken(policy.join("\n"));
    const { body } = await server.call(node, "POST", "sys/capabilities", { token, paths: [path] });
    return (body as { capabilities: readonly string[] }).capabilities;
  }

  it.each(SEGMENTS)("agrees: that $rule covers $path is $covers", async ({ rule, path, covers }) => {
    expect(await capabilitiesOn(path, { [rule]: "read" })).toEqual([covers ? "read" : "deny"]);
  });

  it.each(PRIORITIES)("also obeys the rule that $why", async ({ winner, loser }) => {
    expect(await capabilitiesOn("a/b/c/d", { [winner]: "read", [loser]: "update" })).toEqual(["read"]);
  });
});
