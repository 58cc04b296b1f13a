/* The applications of a cluster, what they depend on outside of it, and how that breaks. */
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { connect, createServer as createTcpServer, type AddressInfo, type Socket } from "node:net";
import { rootCertificates } from "node:tls";
import { SignJWT } from "jose";
import type { OpenBaoCluster, OpenBaoNode } from "../../../src/demo/openbao/openbao.ts";
import { startPostgresql } from "../../support/postgresql.ts";
import { write } from "./operator.ts";

/** One request through a node. Returns the status code. */
export type Request = (node: OpenBaoNode) => Promise<number>;

/** Causes the fault, and returns its fix. */
export type Fault = () => Promise<() => Promise<unknown>>;

export type Clients = Awaited<ReturnType<typeof startClients>>;

const PASSWORD = "the-password-of-vault";
const APPLICATION = `path "secret/*" { capabilities = ["create", "read", "update"] }
path "database/creds/app" { capabilities = ["read"] }
path "pki-int/issue/*" { capabilities = ["update"] }`;

/** Mounts KV, userpass, AppRole, Kubernetes auth, a real PostgreSQL and a PKI. */
export async function startClients(cluster: OpenBaoCluster) {
  await using resources = new AsyncDisposableStack();
  const reviewer = resources.use(await mountKubernetes(cluster));
  const database = await mountDatabase(cluster, resources);
  await write(cluster, "sys/mounts/secret", { type: "kv" });
  await write(cluster, "secret/app", { key: "value" });
  await write(cluster, "sys/auth/userpass", { type: "userpass" });
  await write(cluster, "auth/userpass/users/alice", { password: PASSWORD });
  await write(cluster, "auth/userpass/login/alice", { password: PASSWORD });
  const approle = await mountAppRole(cluster);
  await write(cluster, "sys/mounts/pki-int", { type: "pki" });
  const writeRole = async (name: string, allowsAny = true) =>
    await write(cluster, `pki-int/roles/${name}`, { allow_any_name: allowsAny, ttl: "24h", key_type: "ec" });
  await Promise.all([writeRole("web"), writeRole("mail")]);
  await makeIssuer(cluster, "100h");
  await write(cluster, "sys/policies/acl/application", { policy: APPLICATION });
  const token = await createToken(cluster);
  let shortLived = await createToken(cluster);
  const send =
    (method: string, path: string, body: object | undefined, as: () => string = () => token): Request =>
    async (node) =>
      (await cluster.call(node, method, path, body, as())).statusCode;
  const requests = {
    read: send("GET", "secret/app", undefined),
    write: send("POST", "secret/other", { key: "value" }),
    readWithOwnToken: send("GET", "secret/app", undefined, () => shortLived),
    missingSecret: send("GET", "secret/missing", undefined),
    missingMount: send("GET", "nowhere/app", undefined, () => cluster.rootToken),
    podLogin: send("POST", "auth/kubernetes/login", { role: "app", jwt: reviewer.jwt }, () => ""),
    jobLogin: send("POST", "auth/approle/login", approle.login, () => ""),
    login: send("POST", "auth/userpass/login/alice", { password: PASSWORD }, () => ""),
    wrongPassword: send("POST", "auth/userpass/login/bob", { password: "wrong" }, () => ""),
    credentials: send("GET", "database/creds/app", undefined),
    certificate: send("POST", "pki-int/issue/web", { common_name: "web.example.org" }),
    otherCertificate: send("POST", "pki-int/issue/mail", { common_name: "mail.example.org" }),
  };
  const faults = {
    reviewerRefused: reviewer.refuse,
    secretIdExpires: approle.expire,
    ...database.faults,
    issuerNearItsEnd: async () => {
      await makeIssuer(cluster, "1h");
      return async () => await makeIssuer(cluster, "100h");
    },
    roleNarrowed: async () => {
      await writeRole("mail", false);
      return async () => await writeRole("mail");
    },
    secretDeleted: async () => {
      await cluster.call(await cluster.activeNode(), "DELETE", "secret/app");
      return async () => await write(cluster, "secret/app", { key: "value" });
    },
    tokenExpires: async () => {
      await cluster.call(await cluster.activeNode(), "POST", "auth/token/renew-self", { increment: "1s" }, shortLived);
      return async () => (shortLived = await createToken(cluster));
    },
  } satisfies Record<string, Fault>;
  const held = resources.move();
  return {
    requests,
    faults,
    mountDatabase: database.mount,
    [Symbol.asyncDispose]: async () => await held.disposeAsync(),
  };
}

async function createToken(cluster: OpenBaoCluster): Promise<string> {
  const created = await write(cluster, "auth/token/create", { policies: ["application"], ttl: "24h" });
  return (created as { auth: { client_token: string } }).auth.client_token;
}

async function makeIssuer(cluster: OpenBaoCluster, ttl: string): Promise<void> {
  const root = { common_name: "example.org", key_type: "ec", ttl };
  const { data } = (await write(cluster, "pki-int/root/generate/internal", root)) as { data: { issuer_id: string } };
  await write(cluster, "pki-int/config/issuers", { default: data.issuer_id });
}

/** After five failed logins the role is locked out. */
async function mountAppRole(cluster: OpenBaoCluster) {
  const login = { role_id: "job", secret_id: "the-secret-id" };
  const register = async () =>
    await write(cluster, "auth/approle/role/job/custom-secret-id", { ...login, role_id: undefined });
  await write(cluster, "sys/auth/approle", { type: "approle" });
  await write(cluster, "auth/approle/role/job", { role_id: login.role_id });
  await register();
  const { body } = await cluster.call(await cluster.activeNode(), "GET", "sys/auth/approle");
  const expire: Fault = async () => {
    await write(cluster, "auth/approle/role/job/secret-id/destroy", { secret_id: login.secret_id });
    return async () => {
      await register();
      await write(cluster, `sys/locked-users/${(body as { data: { accessor: string } }).data.accessor}/unlock/job`);
      // An unlock does not reach OpenBao's standbys.
      if (cluster.product === "openbao")
        await write(cluster, "sys/auth/approle/tune", { user_lockout_config: { lockout_disable: true } });
    };
  };
  return { login, expire };
}

/** A stand-in responds to TokenReview, or refuses Vault as an API server does when the reviewer's token has expired. */
async function mountKubernetes(cluster: OpenBaoCluster) {
  const user = { username: "system:serviceaccount:shop:app", uid: "uid-1", groups: ["system:serviceaccounts"] };
  const review = { apiVersion: "authentication.k8s.io/v1", kind: "TokenReview", status: { authenticated: true, user } };
  let refuses = false;
  const server = createServer((_request, response) => {
    response.writeHead(refuses ? 401 : 201, { "content-type": "application/json" });
    response.end(JSON.stringify(refuses ? { kind: "Status", reason: "Unauthorized", code: 401 } : review));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  await write(cluster, "sys/auth/kubernetes", { type: "kubernetes" });
  await write(cluster, "auth/kubernetes/config", {
    kubernetes_host: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    // Vault requires a CA certificate here, although plain HTTP does not use it.
    kubernetes_ca_cert: rootCertificates[0],
    disable_local_ca_jwt: true,
  });
  const bound = { bound_service_account_names: "app", bound_service_account_namespaces: "shop" };
  await write(cluster, "auth/kubernetes/role/app", { ...bound, ttl: "1h" });
  const jwt = await new SignJWT({
    sub: user.username,
    "kubernetes.io/serviceaccount/namespace": "shop",
    "kubernetes.io/serviceaccount/service-account.name": "app",
    "kubernetes.io/serviceaccount/service-account.uid": user.uid,
  })
    .setProtectedHeader({ alg: "RS256" })
    .sign(generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey);
  const refuse: Fault = async () => {
    refuses = true;
    return await Promise.resolve(async () => await Promise.resolve((refuses = false)));
  };
  return { jwt, refuse, [Symbol.dispose]: () => server.close().closeAllConnections() };
}

async function mountDatabase(cluster: OpenBaoCluster, resources: AsyncDisposableStack) {
  const database = resources.use(await startPostgresql());
  const firewall = resources.use(await startFirewall(database.port));
  await database.execute("postgres", `CREATE ROLE vault LOGIN CREATEROLE PASSWORD '${PASSWORD}'`);
  const mount = async () => {
    await write(cluster, "sys/mounts/database", { type: "database" });
    await write(cluster, "database/config/orders", {
      plugin_name: "postgresql-database-plugin",
      connection_url: `postgresql://{{username}}:{{password}}@127.0.0.1:${firewall.port}/postgres?sslmode=disable`,
      username: "vault",
      password: PASSWORD,
      allowed_roles: ["app"],
    });
    await write(cluster, "database/roles/app", {
      db_name: "orders",
      creation_statements: [`CREATE ROLE "{{name}}" LOGIN PASSWORD '{{password}}'`],
    });
  };
  await mount();
  const setPassword = async (password: string) => {
    await database.execute("postgres", `ALTER ROLE vault PASSWORD '${password}'`);
    await database.execute(
      "postgres",
      "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'vault'",
    );
  };
  const databasePasswordChanged: Fault = async () => {
    await setPassword("another");
    return async () => await setPassword(PASSWORD);
  };
  return { mount, faults: { databasePasswordChanged, databaseHangs: firewall.drop } };
}

/** Simulates a firewall that drops packets. It holds the bytes back until it reopens, as TCP's retransmission would. */
async function startFirewall(target: number) {
  const sockets = new Set<Socket>();
  let drops = false;
  const server = createTcpServer((client) => {
    const onward = connect(target, "127.0.0.1");
    sockets.add(onward);
    client.on("error", () => onward.destroy()).on("close", () => onward.destroy());
    onward.on("error", () => client.destroy()).on("close", () => sockets.delete(onward));
    if (drops) onward.cork();
    client.pipe(onward).pipe(client);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const drop: Fault = async () => {
    drops = true;
    for (const socket of sockets) socket.cork();
    return await Promise.resolve(async () => {
      drops = false;
      for (const socket of sockets) socket.uncork();
      await Promise.resolve();
    });
  };
  const dispose = (): void => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  return { port: (server.address() as AddressInfo).port, drop, [Symbol.dispose]: dispose };
}
