/* A cluster's shared mounts, its administrators and its healthy clients. After the setup, nobody uses the root token. */
import { once } from "node:events";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { readFileSync } from "node:fs";
import http, { type IncomingMessage } from "node:http";
import https from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { OpenBaoCluster, OpenBaoNode } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import type { DrillOptions } from "../runbooks/drills/drill-fixture.ts";
import { startPostgresql } from "../../support/postgresql.ts";
import { every } from "./application.ts";
import { signInConfig } from "./client-screens.ts";
import { write } from "./operator.ts";

export const PASSWORD = "the-password-of-everyone";

export const auditLogOf = ({ directory }: OpenBaoNode, device = "file-a"): string =>
  join(directory, `audit-${device}.log`);

/** Gives sealwatch each node's file of this audit device. */
export const withAuditLogs = (device = "file-a"): DrillOptions => ({
  config: ({ directory }) => ({ auditLog: { recoverErrors: device }, ...signInConfig(directory) }),
  entry: ({ cluster }) => ({
    nodes: cluster.nodes.map((node) => ({
      name: node.name,
      address: node.address,
      auditLog: { file: auditLogOf(node, device) },
    })),
  }),
});

/** Saves the audit logs and a report in the folder that `SEALWATCH_RECORD` names, if any. */
export async function record({ nodes, product }: OpenBaoCluster, report: object): Promise<void> {
  const parent = process.env["SEALWATCH_RECORD"];
  if (parent === undefined) return;
  const directory = join(parent, product);
  await mkdir(directory, { recursive: true });
  for (const node of nodes) {
    const parts = [".1", ""].map(async (suffix) => await readFile(auditLogOf(node) + suffix).catch(() => ""));
    await writeFile(join(directory, `${node.name}.log`), await Promise.all(parts));
  }
  const json = JSON.stringify(report, (_key, value: unknown) => (value instanceof RegExp ? value.source : value), 2);
  await writeFile(join(directory, "report.json"), json);
}

/** The parts that the tests read. A response has only some of them. */
type Body = {
  readonly data: Record<string, string>;
  readonly auth: { client_token: string; accessor: string; entity_id: string };
  readonly lease_id: string;
};

/** One process at a loopback address of its own, which takes the nodes in turn. An error response throws. */
export class Client {
  token = "";
  headers: Record<string, string> = {};
  address: string;
  /** The CAs that it trusts. */
  ca = "";
  readonly #nodes: readonly OpenBaoNode[];
  #turn: number;

  constructor(nodes: readonly OpenBaoNode[], index: number) {
    this.#nodes = nodes;
    this.#turn = index;
    this.address = `127.0.1.${index}`;
  }

  async send(method: string, path: string, body?: object, token = this.token): Promise<Body> {
    const node = this.#nodes[this.#turn++ % this.#nodes.length];
    const headers = { ...this.headers, ...(token !== "" && { "x-vault-token": token }) };
    const outgoing = (this.ca === "" ? http : https).request(`${node?.address}/v1/${path}`, {
      method,
      headers,
      localAddress: this.address,
      agent: false,
      ca: this.ca,
    });
    const [response] = (await once(outgoing.end(JSON.stringify(body)), "response")) as [IncomingMessage];
    const received = await text(response);
    if ((response.statusCode ?? 0) >= 300) throw new Error(`${response.statusCode} ${path} ${received}`);
    return JSON.parse(received || "{}") as Body;
  }

  async read(path: string): Promise<Body> {
    return await this.send("GET", path);
  }

  async write(path: string, body: object = {}): Promise<Body> {
    return await this.send("POST", path, body);
  }

  async login(body: object, path = "auth/approle/login"): Promise<Body["auth"]> {
    const { auth } = await this.send("POST", path, body, "");
    this.token = auth.client_token;
    return auth;
  }
}

export const allow = (...paths: readonly string[]): { policy: string } => ({
  policy: paths
    .map((path) => `path "${path}" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }`)
    .join("\n"),
});

export const DATABASE_ROLE = {
  db_name: "main",
  default_ttl: "24h",
  creation_statements: [`CREATE ROLE "{{name}}" LOGIN PASSWORD '{{password}}'`],
  revocation_statements: [`DROP ROLE "{{name}}"`],
};

export type Environment = Awaited<ReturnType<typeof createEnvironment>>;

/** `admin` sets things up and repairs them, `operator` causes the outages, and `terraform` writes only what is harmless. */
export async function createEnvironment(cluster: OpenBaoCluster, resources: AsyncDisposableStack) {
  let clients = 0;
  const ca = cluster.caFile === "" ? "" : readFileSync(cluster.caFile, "utf8");
  const createClient = (nodes = cluster.nodes) => Object.assign(new Client(nodes, ++clients), { ca });
  await write(cluster, "sys/auth/userpass", { type: "userpass" });
  await write(cluster, "sys/policies/acl/everything", allow("*"));
  const createAdministrator = async (name: string) => {
    await write(cluster, `auth/userpass/users/${name}`, { password: PASSWORD, token_policies: ["everything"] });
    const client = createClient([await cluster.activeNode()]);
    await client.login({ password: PASSWORD }, `auth/userpass/login/${name}`);
    return client;
  };
  const admin = await createAdministrator("admin");
  await admin.write("sys/auth/approle", { type: "approle" });
  await admin.write("sys/mounts/secret", { type: "kv", options: { version: "2" } });
  for (const type of ["database", "pki", "transit"]) await admin.write(`sys/mounts/${type}`, { type });
  const database = resources.use(await startPostgresql());
  const connectDatabase = async (name: string) => {
    await database.execute("postgres", `CREATE ROLE vault_${name} LOGIN SUPERUSER PASSWORD '${PASSWORD}'`);
    await admin.write(`database/config/${name}`, {
      plugin_name: "postgresql-database-plugin",
      connection_url: `postgresql://{{username}}:{{password}}@127.0.0.1:${database.port}/postgres?sslmode=disable`,
      username: `vault_${name}`,
      password: PASSWORD,
      allowed_roles: ["*"],
    });
  };
  await connectDatabase("main");
  await admin.write("pki/root/generate/internal", { common_name: "example.org", key_type: "ec", ttl: "700h" });

  /** Creates an AppRole, with a policy and a secret of the same name, and `count` clients that are logged in. */
  const createApplication = async (name: string, role: object = {}, count = 3) => {
    const secret = `secret/data/${name}/db`;
    const policy = allow(`secret/data/${name}/*`, `database/+/${name}`, `pki/issue/${name}`, `transit/+/${name}`);
    await admin.write(`sys/policies/acl/${name}`, policy);
    await admin.write(secret, { data: { password: PASSWORD } });
    await admin.write(`auth/approle/role/${name}`, { token_policies: [name], token_ttl: "24h", ...role });
    const { data } = await admin.read(`auth/approle/role/${name}/role-id`);
    const credentials = { role_id: data["role_id"], secret_id: "" };
    const issueSecretId = async () => {
      credentials.secret_id = (await admin.write(`auth/approle/role/${name}/secret-id`)).data["secret_id"] ?? "";
    };
    const instances = Array.from({ length: count }, () => createClient());
    // A standby may not have the secret ID yet.
    const login = async () => {
      for (const instance of instances)
        await waitFor("a login", async () => await instance.login(credentials), { everyMs: 500 });
    };
    await issueSecretId();
    await login();
    return { secret, policy, credentials, instances, issueSecretId, login };
  };

  const unlock = async (mount: string, alias = "") => {
    const { data } = await admin.read(`sys/auth/${mount}`);
    await admin.write(`sys/locked-users/${data["accessor"]}/unlock/${alias}`);
    // An unlock does not reach OpenBao's standbys, so the lockout is disabled instead.
    if (cluster.product === "openbao")
      await admin.write(`sys/auth/${mount}/tune`, { user_lockout_config: { lockout_disable: true } });
  };
  const [operator, terraform] = [await createAdministrator("operator"), await createAdministrator("terraform")];
  return { resources, database, admin, operator, terraform, createClient, createApplication, connectDatabase, unlock };
}

/** Matches the healthy callers, and the author and the objects of the harmless writes. */
export const BYSTANDERS = /storefront|catalog|mailer|terraform|staging/u;

export function harmlessWrites(turn: number): readonly (readonly [path: string, body: object])[] {
  return [
    ["auth/approle/role/staging", { token_ttl: 600 + turn }],
    ["secret/data/staging/db", { data: { turn } }],
    ["sys/policies/acl/staging", allow(`secret/data/staging/${turn}`)],
    ["database/roles/staging", { ...DATABASE_ROLE, default_ttl: 600 + turn }],
    ["sys/mounts/secret/tune", { description: `revision ${turn}` }],
    ["auth/approle/role/staging/secret-id", {}],
    ["pki/roles/staging", { allow_any_name: true, ttl: 600 + turn }],
    [`transit/keys/staging-${turn}`, {}],
  ];
}

/** Six requests a second on all shared mounts, with a standing 403 and a standing 404. */
export async function startHealthyClients({ admin, createApplication, resources }: Environment): Promise<void> {
  for (const name of ["storefront", "catalog", "mailer"]) {
    const { instances, secret, credentials } = await createApplication(name, {}, 2);
    await admin.write(`database/roles/${name}`, DATABASE_ROLE);
    await admin.write(`pki/roles/${name}`, { allow_any_name: true, ttl: "1h", key_type: "ec", no_store: true });
    await admin.write(`transit/keys/${name}`);
    for (const client of instances) {
      const requests = [
        () => client.read(secret),
        () => client.read(name === "mailer" ? "secret/data/shared/defaults" : `secret/data/${name}/overrides`),
        () => client.write(`transit/encrypt/${name}`, { plaintext: "b3JkZXI=" }),
        () => client.login(credentials),
        () => client.read(secret),
        () => client.write("auth/token/renew-self"),
        () => client.write(`pki/issue/${name}`, { common_name: `${name}.example.org` }),
        () => client.read(secret),
        () =>
          client.read(`database/creds/${name}`).then(({ lease_id }) => client.write("sys/leases/renew", { lease_id })),
      ];
      resources.use(every(1000, async (turn) => await requests[turn % requests.length]?.()));
    }
  }
}
