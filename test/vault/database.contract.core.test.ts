import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import type { ServerProduct } from "../../src/demo/openbao/openbao.ts";
import { startSimulatedCluster } from "../../src/sandbox/vault/simulated-cluster.ts";
import { createVaultCluster } from "../../src/vault/create-cluster.ts";
import {
  connectionReset,
  databaseConnection,
  databaseNames,
  rootCredentialRotation,
  staticRole,
} from "../../src/vault/endpoints/database.ts";
import type { VaultNode } from "../../src/vault/node.ts";
import { outcomeOf } from "../support/contracts/products.ts";
import { openBaoForTest } from "../support/openbao.ts";
import { startPostgresql } from "../support/postgresql.ts";
import { describeOnBoth } from "../support/real.ts";

const ORDERS = { mount: "database", connection: "orders" };

type Server = { readonly address: string; readonly rootToken: string; readonly caFile?: string };

function open(stack: AsyncDisposableStack, { address, rootToken, caFile }: Server): VaultNode {
  const nodes = [{ name: "vault-0", raftNodeId: "vault-0", address }];
  const identityMemory = { load: () => undefined, save: () => {} };
  const cluster = createVaultCluster(
    { name: "prod", product: "auto", nodes, tls: { caFile }, token: { env: "TOKEN" } },
    { identityMemory, env: { TOKEN: rootToken } },
  );
  stack.defer(async () => await cluster.close());
  return cluster.node("vault-0");
}

/** What holds of an engine at `database/` whose only connection is `orders`, with the user `vault`. */
function databaseContract(node: () => VaultNode): void {
  it("lists its connection, and no static role", async () => {
    expect(await node().read(databaseNames("database", "config"))).toEqual(["orders"]);
    expect(await node().read(databaseNames("database", "static-roles"))).toEqual([]);
  });

  it("reports the connection's user and plugin, and nothing else after a rotation", async () => {
    const settings = { user: "vault", plugin: "postgresql-database-plugin", usesStoredPassword: true, verifies: true };
    expect(await node().read(databaseConnection(ORDERS))).toMatchObject(settings);
    await node().change(rootCredentialRotation(ORDERS));
    await node().change(connectionReset(ORDERS));
    expect(await node().read(databaseConnection(ORDERS))).toMatchObject(settings);
  });

  it("finds no other connection or mount, and responds to a change of such a connection with a server error", async () => {
    const other = { ...ORDERS, connection: "other" };
    expect(await outcomeOf(node().read(databaseConnection(other)))).toBe("not-found");
    expect(await outcomeOf(node().read(databaseConnection({ ...ORDERS, mount: "other" })))).toBe("not-found");
    expect(await outcomeOf(node().change(connectionReset(other)))).toBe("server-error");
    expect(await outcomeOf(node().change(rootCredentialRotation(other)))).toBe("server-error");
  });
}

describe.each<ServerProduct>(["vault", "openbao"])("the database engine of a simulated %s", (product) => {
  const stack = new AsyncDisposableStack();
  let node: VaultNode;
  beforeAll(async () => {
    const server = stack.use(await startSimulatedCluster({ clock: { now: () => Date.now() }, product, nodes: 1 }));
    node = open(stack, { address: server.nodes[0]?.address ?? "", rootToken: server.rootToken });
  });
  afterAll(async () => await stack.disposeAsync());

  databaseContract(() => node);
});

describeOnBoth(["vault", "openbao", "openssl", "postgresql"], "the database engine", (product) => {
  const stack = new AsyncDisposableStack();
  let node: VaultNode;
  let write: (path: string, body: object) => Promise<void>;
  let settings: { readonly connection_url: string };
  beforeAll(async () => {
    const database = stack.use(await startPostgresql());
    const server = stack.use(await openBaoForTest({ product, nodes: 1 }));
    const active = await server.activeNode();
    node = open(stack, { ...server, address: active.address });
    write = async (path, body) => expect((await server.call(active, "POST", path, body)).statusCode).toBeLessThan(300);
    const url = `host=127.0.0.1 port=${database.port} dbname=postgres user={{username}} password={{password}}`;
    const login = {
      plugin_name: "postgresql-database-plugin",
      allowed_roles: "*",
      username: "vault",
      password: "first",
    };
    settings = { ...login, connection_url: url };
    await database.execute("postgres", "CREATE ROLE vault LOGIN SUPERUSER PASSWORD 'first'; CREATE ROLE app LOGIN");
    await write("sys/mounts/database", { type: "database" });
    await write("database/config/orders", settings);
  }, 240_000);
  afterAll(async () => await stack.disposeAsync());

  databaseContract(() => node);

  it("reports a static role's user and connection", async () => {
    await write("database/static-roles/app", { db_name: "orders", username: "app", rotation_period: "24h" });
    expect(await node.read(staticRole("database", "app"))).toEqual({ user: "app", connection: "orders" });
  });

  it("accepts a reset with a wrong password only if it says that it does not verify", async () => {
    const wrong = { ...ORDERS, connection: "wrong" };
    await write("database/config/wrong", { ...settings, password: "wrong", verify_connection: false });
    const { verifies } = await node.read(databaseConnection(wrong));
    const hasSucceeded = await node.change(connectionReset(wrong)).then(
      () => true,
      () => false,
    );
    expect({ verifies, isAnsweredWell: hasSucceeded }).toEqual({
      verifies: product === "openbao",
      isAnsweredWell: product === "vault",
    });
  });
});
