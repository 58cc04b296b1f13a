import { describe, expect, it } from "@jest/globals";
import { databaseConnectionCheck } from "../../../src/actions/checks/database-connection.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { createFakeCluster } from "../fake-cluster.ts";

const TEMPLATED = "postgresql://{{username}}:{{password}}@db:5432/orders";
const CANARY = "canary-password";

type Details = { readonly connection_url?: string; readonly username?: string };

/** Reads `orders` in a mount with these connections and static roles. */
async function read(connections: Readonly<Record<string, Details>>, roles: Readonly<Record<string, object>> = {}) {
  const fake = createFakeCluster(["active"]);
  fake.answers.set("database/config", { data: { keys: Object.keys(connections) } });
  fake.answers.set("database/static-roles", { data: { keys: Object.keys(roles) } });
  for (const [name, details] of Object.entries(connections))
    fake.answers.set(`database/config/${name}`, { data: { plugin_name: "a-plugin", connection_details: details } });
  for (const [name, data] of Object.entries(roles)) fake.answers.set(`database/static-roles/${name}`, { data });
  return await databaseConnectionCheck.read(contextOf(fake), { mount: "database", connection: "orders" });
}

describe("vault.database-connection", () => {
  const orders = { connection_url: TEMPLATED, username: "vault" };

  it.each([
    { url: TEMPLATED, templated: true },
    { url: "{{username}}:{{password}}@tcp(db:3306)/", templated: true },
    { url: "host=db%20user=%7B%7Busername%7D%7D%20password=%7B%7Bpassword%7D%7D", templated: true },
    { url: "", templated: true },
    { url: "postgresql://other:{{password}}@db/orders", templated: false },
    { url: `host=db%20user=vault%20password=${CANARY}`, templated: false },
    { url: `postgresql://vault@db/orders?password=a@${CANARY}`, templated: false },
  ])("reports whether a URL is templated, and gives no part of it (%#)", async ({ url, templated }) => {
    const result = await read({ orders: { connection_url: url, username: "vault" } });
    expect(result).toMatchObject({ found: true, user: "vault", templated });
    expect(JSON.stringify(result)).not.toContain(CANARY);
  });

  it("distinguishes the same user on the same server from the same name at another address", async () => {
    const connections = {
      orders,
      twin: { ...orders, username: "Vault" },
      literal: { connection_url: "postgresql://vault:xxxxx@DB:5432/reports" },
      keywords: { connection_url: `host=db%20port=5432%20user=vault%20password=${CANARY}` },
      elsewhere: { ...orders, connection_url: TEMPLATED.replace("@db", "@other") },
      neighbour: { ...orders, username: "reports" },
    };
    const roles = {
      own: { username: "vault", db_name: "orders" },
      beside: { username: "vault", db_name: "neighbour" },
      far: { username: "vault", db_name: "elsewhere" },
      app: { username: "app", db_name: "orders" },
    };
    expect(await read(connections, roles)).toMatchObject({
      shared: ["config/twin", "config/literal", "config/keywords", "static-roles/own", "static-roles/beside"],
      alike: ["config/elsewhere", "static-roles/far"],
      unread: [],
    });
  });

  it("does not take two unknown servers for the same", async () => {
    const result = await read({ orders: { username: "root" }, cache: { username: "root" } });
    expect(result).toMatchObject({ superuser_name: true, shared: [], alike: ["config/cache"] });
  });

  it("says what it could not read, and what it left out", async () => {
    const many = Object.fromEntries(Array.from({ length: 202 }, (_, at) => [`c${at}`, { username: "other" }]));
    expect(await read({ orders, ...many }, { odd: {} })).toMatchObject({
      unread: ["3 connections after the first 200", expect.stringMatching(/^static roles \(.*static-roles\/odd/u)],
    });
  });
});
