import { describe, expect, it } from "@jest/globals";
import { databaseReconnect } from "../../../src/actions/changes/database-reconnect.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { bindAction, changed } from "../bind-action.ts";
import { createFakeCluster, type FakeCluster } from "../fake-cluster.ts";

const ORDERS = { mount: "database", connection: "orders" };
const well = (): FakeCluster => createFakeCluster(["active"]);
const respondingWith = (path: string, data: object | undefined): FakeCluster =>
  changed(well(), (fake) => void fake.answers.set(`database/${path}`, data && { data }));
const connection = (details: object, rest: object = {}): FakeCluster =>
  respondingWith("config/orders", { plugin_name: "a-plugin", connection_details: details, ...rest });

describe("vault.database-rotate-root", () => {
  const rotate = bindAction("vault.database-rotate-root", { ...ORDERS, user: "vault" });

  it("calls the connection's path once", async () => {
    const fake = well();
    expect(await rotate.broken(fake)).toEqual([]);
    await rotate.perform(fake);
    expect(fake.changes.map(({ path }) => path)).toEqual(["database/rotate-root/orders"]);
  });

  it.each([
    { name: "the connection is gone", fake: respondingWith("config/orders", undefined), broken: "user" },
    { name: "it has another user", fake: connection({ username: "postgres" }), broken: "user" },
    {
      name: "its URL holds the password",
      fake: connection({ username: "vault", connection_url: "postgresql://vault:xxxxx@db/orders" }),
      broken: "template",
    },
    {
      name: "a static role manages its user",
      fake: respondingWith("static-roles/app", { username: "vault", db_name: "orders" }),
      broken: "alone",
    },
  ])("is refused when $name", async ({ fake, broken }) => {
    expect(await rotate.broken(fake)).toEqual([broken]);
  });

  it.each([{ mount: "database/../sys" }, { connection: "../roles/app" }])(
    "refuses %o, which is another path",
    async (odd) => {
      const fake = well();
      const elsewhere = bindAction("vault.database-rotate-root", { ...ORDERS, user: "vault", ...odd });
      await expect(elsewhere.perform(fake)).rejects.toMatchObject({ reason: "refused" });
      expect(fake.calls).toEqual([]);
    },
  );
});

describe("vault.database-reconnect", () => {
  const unverified = (): FakeCluster => connection({ username: "vault" }, { verify_connection: false });
  const verdictOn = async (fake: FakeCluster, isAnswered: boolean) =>
    (await databaseReconnect.probe(contextOf(fake), ORDERS, { at: 0, isAnswered })).verdict;

  it("is refused if Vault would not log in", async () => {
    expect(await bindAction("vault.database-reconnect", ORDERS).broken(unverified())).toEqual(["verifies"]);
  });

  it("counts only a successful response for a connection that verifies as a login", async () => {
    expect(await verdictOn(well(), true)).toBe("done");
    expect(await verdictOn(well(), false)).toBe("not-done");
    expect(await verdictOn(unverified(), true)).toBe("not-done");
  });
});
