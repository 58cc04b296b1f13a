import { describe, expect, it } from "@jest/globals";
import { capabilities } from "../../../src/actions/checks/capabilities.ts";
import { keyStatus } from "../../../src/actions/checks/key-status.ts";
import { leases } from "../../../src/actions/checks/leases.ts";
import { quota } from "../../../src/actions/checks/quota.ts";
import { token } from "../../../src/actions/checks/token.ts";
import { contextOf, settle } from "../../support/contracts/action.contract.ts";
import { createFakeCluster } from "../fake-cluster.ts";
import { contextWithActive, streamOf } from "../with-active.ts";

const respondingWith = (data: unknown) => ({
  read: async <T>({ response }: { readonly response: { readonly parse: (body: unknown) => T } }) =>
    await Promise.resolve(response.parse({ data })),
});

describe("what our token may do", () => {
  it("is permitted to a root token, and on a path that Vault leaves out it is not", async () => {
    const held = { "sys/seal": ["root"], "sys/audit": ["read", "sudo"] };
    const result = await capabilities.read(contextWithActive(respondingWith(held)), {
      paths: "sys/seal,sys/audit , sys/mounts",
      capability: "sudo",
    });
    expect(result).toEqual({
      permitted: false,
      missing_paths: ["sys/mounts"],
      paths: [
        { path: "sys/seal", capabilities: ["root"] },
        { path: "sys/audit", capabilities: ["read", "sudo"] },
        { path: "sys/mounts", capabilities: [] },
      ],
    });
  });

  it.each([
    { name: "no path", paths: " , ", said: "has 0 items" },
    {
      name: "more than twenty",
      paths: Array.from({ length: 21 }, (_, index) => `sys/${index}`).join(","),
      said: "has 21 items",
    },
  ])("refuses $name before any request", async ({ paths, said }) => {
    const fake = createFakeCluster(["active"]);
    expect(await settle(capabilities.read(contextOf(fake), { paths }))).toMatchObject({
      reason: "refused",
      message: expect.stringContaining(said),
    });
    expect(fake.calls).toEqual([]);
  });
});

describe("the key that encrypts storage", () => {
  it.each([
    {
      name: "has an age by our clock",
      data: { term: 4, install_time: "2026-01-01T00:00:00.5Z", encryptions: 9 },
      gives: { term: 4, installed_seconds: 1_767_225_600, age_seconds: 3599, encryptions: 9 },
    },
    {
      name: "is not from the future, whatever the clocks say",
      data: { term: 4, install_time: "2026-01-02T00:00:00Z", encryptions: 0 },
      gives: { term: 4, installed_seconds: 1_767_312_000, age_seconds: 0, encryptions: 0 },
    },
    {
      name: "may be of an unknown age",
      data: { term: 1, install_time: "0001-01-01T00:00:00Z" },
      gives: { term: 1, installed_seconds: 0, age_seconds: 0, encryptions: -1 },
    },
  ])("$name", async ({ data, gives }) => {
    const context = { ...contextWithActive(respondingWith(data)), clock: { now: () => Date.UTC(2026, 0, 1, 1) } };
    expect(await keyStatus.read(context, {})).toEqual(gives);
  });
});

describe("the leases below a prefix", () => {
  it("are counted, and ten of them and of the prefixes are named in full", async () => {
    const keys = Array.from({ length: 24 }, (_, index) => (index % 2 === 0 ? `h${index}` : `role-${index}/`));
    const stream = async () => await streamOf(JSON.stringify({ data: { keys } }));
    const result = await leases.read(contextWithActive({ stream }), { prefix: "auth/userpass/login/" });
    expect(result).toMatchObject({ leases: 12, prefixes: 12, more: false });
    expect(result["sample"]).toHaveLength(10);
    expect(result["sample"]).toContain("auth/userpass/login/h0");
    expect(result["prefix_names"]).toHaveLength(10);
    expect(result["prefix_names"]).toContain("auth/userpass/login/role-1/");
  });

  it.each(["", "/", "auth/userpass", "/auth/userpass/"])("are not listed below %j", async (prefix) => {
    const fake = createFakeCluster(["active"]);
    expect(await settle(leases.read(contextOf(fake), { prefix }))).toMatchObject({ reason: "refused" });
    expect(fake.calls).toEqual([]);
  });

  it("are not listed below what would be another path", async () => {
    const result = await settle(leases.read(contextWithActive({}), { prefix: "auth/../../raw/" }));
    expect(result).toMatchObject({ reason: "refused" });
  });
});

describe("somebody's token", () => {
  it("is reported with its identity's policies, and whether it may do everything", async () => {
    const policies = Array.from({ length: 25 }, (_, index) => `policy-${index}`);
    const data = { ttl: 0, expire_time: null, policies, identity_policies: ["policy-1", "root"], id: "s.secret" };
    const result = await token.read(contextWithActive(respondingWith(data)), { accessor: "a1" });
    expect(result).toMatchObject({ exists: true, root: true, ttl_seconds: 0, expires: "" });
    expect(result["policies"]).toHaveLength(20);
    expect(JSON.stringify(result)).not.toContain("s.secret");
  });
});

describe("a quota", () => {
  it.each(["..", ".", "a/b", "-a", ""])("is not requested by %j, which would be another path", async (name) => {
    const fake = createFakeCluster(["active"]);
    expect(await settle(quota.read(contextOf(fake), { name }))).toMatchObject({ reason: "refused" });
    expect(fake.calls).toEqual([]);
  });
});
