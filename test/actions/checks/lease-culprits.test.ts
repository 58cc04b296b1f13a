import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { leaseCulprits } from "../../../src/actions/checks/lease-culprits.ts";
import { walkLeases } from "../../../src/exporter/lease-walk/walk.ts";
import { FailureError, type FailureReason } from "../../../src/lib/failure.ts";
import { impatient } from "../../exporter/lease-walk/watched-cluster.ts";
import { contextWithActive, streamOf } from "../with-active.ts";

/** By prefix. A segment that begins with `ns` is a namespace, and the next one (after `auth/`) is a mount. */
type Leases = Readonly<Record<string, number>>;
type Options = {
  readonly listMs?: number;
  readonly total?: number;
  readonly fails?: Readonly<Record<string, FailureReason>>;
};

const PREFIX = /^((?:ns[^/]*\/)*)(auth\/)?([^/]+\/)/u;
const sum = (leases: Leases): number => Object.values(leases).reduce((all, count) => all + count, 0);

/** The keys that Vault returns, by path. */
function keysByPath(leases: Leases): ReadonlyMap<string, ReadonlySet<string>> {
  const keys = new Map<string, Set<string>>();
  const add = (path: string, key: string) => keys.set(path, (keys.get(path) ?? new Set()).add(key));
  for (const [whole, count] of Object.entries(leases)) {
    const [, namespace = "", auth, mount = ""] = PREFIX.exec(whole) ?? [];
    const [prefix, lookup] = [whole.slice(namespace.length), `${namespace}sys/leases/lookup/`];
    add(`${namespace}sys/${auth === undefined ? "mounts" : "auth"}`, mount);
    for (const { 0: name, index } of namespace.matchAll(/[^/]+\//gu))
      add(`${namespace.slice(0, index)}sys/namespaces`, name);
    if (count > 0)
      for (const { 0: name, index } of prefix.matchAll(/[^/]+\//gu)) add(lookup + prefix.slice(0, index), name);
    for (let lease = 0; lease < count; lease++) add(lookup + prefix, `h${lease}`);
  }
  return keys;
}

function createFixture(leases: Leases, { listMs = 1, total = sum(leases), fails = {} }: Options = {}) {
  let now = 0;
  const listings = keysByPath(leases);
  const keysAt = (path: string): readonly string[] => {
    const reason = fails[path] ?? (path.includes("/lookup/") && !listings.has(path) ? "not-found" : undefined);
    if (reason !== undefined) throw new FailureError({ reason, retryable: false, message: `cannot read ${path}` });
    return [...(listings.get(path) ?? [])];
  };
  const base = contextWithActive({
    read: async ({ path, response }) => {
      const keys = keysAt(path);
      return response.parse({
        data: path.endsWith("namespaces") ? { keys } : Object.fromEntries(keys.map((key) => [key, {}])),
      });
    },
    stream: async ({ path }) => {
      const keys = keysAt(path);
      if (path === "sys/metrics")
        return await streamOf(`# TYPE vault_expire_num_leases gauge\nvault_expire_num_leases ${total}\n`);
      now += listMs;
      return await streamOf(JSON.stringify({ data: { keys } }));
    },
  });
  const context = { ...base, clock: { now: () => now } };
  const limits = { requestsPerSecond: 100, maxRequests: 10_000, maxDepth: 4, maxLatency: 3 };
  return {
    check: async () => await leaseCulprits.read(context, {}),
    walk: async () =>
      await walkLeases({
        ...context,
        node: await context.cluster.activeNode({ signal: context.signal }),
        limits,
        timers: impatient,
      }),
  };
}

const many = (length: number, prefix: string, each: number): Leases =>
  Object.fromEntries(Array.from({ length }, (_, at) => [prefix.replace("#", String(at)), each]));
const FEW = { "auth/userpass/login/alice/": 2, "database/creds/batch/": 40, "database/creds/web/": 5 };
const USERS = many(12_000, "auth/userpass/login/u#/", 1);
const RELEASED_POLICY = { "sys/leases/lookup/": "denied", "sys/namespaces": "denied" } as const;

describe("the lease search", () => {
  it("names the largest prefixes first", async () => {
    expect(await createFixture(FEW).check()).toMatchObject({
      prefix: "database/creds/batch/",
      leases: 40,
      more: false,
      logins: false,
      significant: true,
      text: "`database/creds/batch/`: 40 leases\n`database/creds/web/`: 5 leases\n`auth/userpass/login/alice/`: 2 leases",
      counted: 47,
      total: 47,
      unseen: 0,
      complete: true,
      ended: "",
      gap: "",
      lists: 7,
    });
  });

  it("finds none where nothing was lent", async () => {
    expect(await createFixture({ "database/creds/web/": 0 }).check()).toMatchObject({
      prefix: "",
      culprits: [],
      complete: true,
    });
  });

  it.each([
    { name: "empty mounts", others: many(300, "m#/creds/a/", 0), fails: {}, lists: 4 },
    { name: "empty auth methods", others: many(300, "auth/m#/login/", 0), fails: RELEASED_POLICY, lists: 5 },
    { name: "empty mounts that it must list", others: many(300, "m#/creds/a/", 0), fails: RELEASED_POLICY, lists: 304 },
    { name: "mounts with leases", others: many(300, "m#/creds/a/", 2), fails: {}, lists: 904 },
    { name: "namespaces", others: many(300, "ns#/auth/token/create/", 2), fails: {}, lists: 1203 },
    { name: "roles", others: many(300, "z/creds/r#/", 1), fails: {}, lists: 303 },
  ])("finds the largest prefix among 300 $name", async ({ others, fails, lists }) => {
    const found = await createFixture({ ...others, "z/creds/big/": 900 }, { fails }).check();
    expect(found).toMatchObject({ prefix: "z/creds/big/", leases: 900, complete: true, lists });
  });

  it("counts 12 000 users with one login each without listing them", async () => {
    const { check, walk } = createFixture({ ...USERS, "auth/token/create/": 8000 });
    expect(await check()).toMatchObject({ prefix: "auth/userpass/login/", leases: 12_000, complete: true, lists: 4 });
    expect(await walk()).toMatchObject({ requests: 4, unseen: 0, shortfall: undefined });
  });

  it("says how many leases hide among users that are too many to list", async () => {
    const { check, walk } = createFixture({ ...USERS, "auth/userpass/login/z/": 5001 });
    expect(await check()).toMatchObject({ more: true, ended: "lists", gap: expect.stringContaining("5000 of 17001") });
    expect(await walk()).toMatchObject({ requests: 502, unseen: 5000, shortfall: "max-requests" });
  });

  it.each([
    { fails: RELEASED_POLICY, ended: "unseen" },
    { fails: { ...RELEASED_POLICY, "sys/metrics": "disabled" }, ended: "namespaces" },
    { fails: { "ns/sys/mounts": "denied" }, ended: "namespaces" },
  ] as const)("proposes no trifle and is not complete with $fails", async ({ fails, ended }) => {
    const { check, walk } = createFixture({ "auth/token/create/": 1, "ns/auth/approle/login/": 300 }, { fails });
    expect(await check()).toMatchObject({ counted: 1, significant: false, complete: false, ended });
    expect((await walk()).shortfall).toBe(ended);
  });

  it("proposes nothing if the leases are spread evenly", async () => {
    expect(await createFixture(many(25, "m#/creds/a/", 9)).check()).toMatchObject({
      complete: true,
      significant: false,
    });
  });

  it.each([
    { prefix: "database/creds/batch/", significant: true },
    { prefix: "database/", significant: false },
  ])("begins with $prefix if that cannot be listed in time", async ({ prefix, significant }) => {
    const found = await createFixture(FEW, { fails: { [`sys/leases/lookup/${prefix}`]: "timeout" } }).check();
    expect(found).toMatchObject({ prefix, leases: 0, more: true, ended: "slow", significant });
  });

  it.each([
    { mounts: 900, listMs: 1, ended: "lists", lists: 2000 },
    { mounts: 10, listMs: 500, ended: "time", lists: 10 },
    { mounts: 10, listMs: 1000, ended: "slow", lists: 1 },
  ])("stops at its limit of $ended", async ({ mounts, listMs, ...expected }) => {
    expect(await createFixture(many(mounts, "m#/creds/a/", 1), { listMs }).check()).toMatchObject({
      ...expected,
      complete: false,
    });
  });

  it("fails when a list of its own namespace is denied", async () => {
    const { check } = createFixture(FEW, { fails: { "sys/leases/lookup/database/": "denied" } });
    await expect(check()).rejects.toMatchObject({ reason: "denied" });
  });

  it("counts any tree exactly, for the runbook as for the exporter", async () => {
    const prefix = fc
      .tuple(
        fc.constantFrom("", "", "ns1/", "ns1/ns2/", "ns3/ns1/ns1/"),
        fc.constantFrom("", "auth/"),
        fc.nat(40),
        fc.constantFrom("a/", "a/b/", "c/d/e/"),
      )
      .map(([namespace, auth, mount, rest]) => `${namespace}${auth}m${mount}/${rest}`);
    const agrees = fc.property(fc.dictionary(prefix, fc.nat(20), { maxKeys: 150, size: "max" }), async (leases) => {
      const { check, walk } = createFixture(leases);
      expect(await check()).toMatchObject({
        counted: sum(leases),
        leases: Math.max(0, ...Object.values(leases)),
        complete: true,
      });
      const { mounts, shortfall } = await walk();
      expect([[...mounts.values()].reduce((all, mount) => all + mount.leases, 0), shortfall]).toEqual([
        sum(leases),
        undefined,
      ]);
    });
    await fc.assert(agrees, { seed: 7, numRuns: 25 });
  });
});
