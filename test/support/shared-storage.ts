import { once } from "node:events";
import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";
import { findFreePorts } from "../../src/demo/openbao/free-ports.ts";
import { requireBinary } from "./binaries.ts";
import { startLoopbackServer } from "./loopback-server.ts";
import { portsOfWorker } from "./ports.ts";
import { ROLE, startPostgresql } from "./postgresql.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

/** A real storage server on which several nodes form a cluster without raft. */
export type SharedStorage = AsyncDisposable & {
  readonly stanza: string;
  readonly stop: () => Promise<void>;
  readonly start: () => Promise<void>;
  /** Delays the storage's writes. Pass 0 to end the delay. */
  readonly delayWrites: (milliseconds: number) => Promise<void>;
};

export const SHARED_STORAGES = { postgresql: startPostgresqlStorage, consul: startConsulStorage };

const TABLES = `
  SET ROLE ${ROLE.user};
  CREATE TABLE entries (parent_path text COLLATE "C" NOT NULL, path text COLLATE "C", key text COLLATE "C", value bytea, PRIMARY KEY (path, key));
  CREATE TABLE locks (ha_key text COLLATE "C" PRIMARY KEY, ha_identity text COLLATE "C" NOT NULL, ha_value text COLLATE "C", valid_until timestamptz NOT NULL);
  CREATE TABLE delay AS SELECT 0.0::float AS seconds;
  CREATE FUNCTION delay() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(seconds) FROM delay; RETURN NEW; END';
  CREATE TRIGGER delay BEFORE INSERT ON entries FOR EACH ROW EXECUTE FUNCTION delay();`;

export async function startPostgresqlStorage() {
  const server = await startPostgresql();
  const database = await server.createDatabase();
  await server.execute(database, TABLES);
  return {
    ...server,
    stanza: `storage "postgresql" {
      connection_url = "postgres://${ROLE.user}:${ROLE.password}@${server.host}:${server.port}/${database}?sslmode=disable"
      table = "entries"
      ha_table = "locks"
      ha_enabled = "true"
    }`,
    execute: async (sql: string) => await server.execute(database, sql),
    delayWrites: async (ms: number) => {
      await server.execute(database, `UPDATE delay SET seconds = ${ms / 1000}`);
    },
  };
}

/** Only Vault has this storage. */
export async function startEtcdStorage(quotaBytes: number): Promise<AsyncDisposable & Pick<SharedStorage, "stanza">> {
  const directory = await temporaryDirectory();
  const [peerPort] = await findFreePorts(1, portsOfWorker());
  const server = await startLoopbackServer({
    name: "etcd",
    command: requireBinary("etcd"),
    args: (port) => [
      `--quota-backend-bytes=${quotaBytes}`,
      `--listen-client-urls=http://127.0.0.1:${port}`,
      `--advertise-client-urls=http://127.0.0.1:${port}`,
      `--listen-peer-urls=http://127.0.0.1:${peerPort}`,
    ],
    directory: directory.path,
    readyPath: "/health",
  });
  return {
    stanza: `storage "etcd" {\n address = "${server.address}"\n ha_enabled = "true"\n}`,
    [Symbol.asyncDispose]: async () => {
      await server.process.kill();
      await directory[Symbol.asyncDispose]();
    },
  };
}

/** `extraSettings` is HCL that begins with a comma. */
export async function startConsulStorage(extraSettings = ""): Promise<SharedStorage & { readonly address: string }> {
  const directory = await temporaryDirectory();
  const [rpc, lan] = await findFreePorts(2, portsOfWorker());
  const settings = `disable_update_check = true, performance { raft_multiplier = 1 }${extraSettings}`;
  let server = await startLoopbackServer({
    name: "consul",
    command: requireBinary("consul"),
    args: (port) => [
      "agent",
      "-server",
      "-bootstrap",
      "-node=consul",
      "-bind=127.0.0.1",
      `-data-dir=${directory.path}/data`,
      `-hcl=${settings}, ports { http = ${port}, server = ${rpc}, serf_lan = ${lan}, serf_wan = -1, dns = -1 }`,
    ],
    directory: directory.path,
    readyPath: "/v1/catalog/nodes?consistent",
  });
  const link = await startDelayingLink(server.address);
  const stop = async () => {
    link.close();
    await server.process.kill();
  };
  return {
    address: server.address,
    stanza: `storage "consul" {
      address = "127.0.0.1:${link.port}"
      disable_registration = "true"
    }`,
    stop,
    start: async () => {
      server = await server.startAgain();
      await link.open();
    },
    delayWrites: async (ms) => link.delay(ms),
    [Symbol.asyncDispose]: async () => {
      await stop();
      await directory[Symbol.asyncDispose]();
    },
  };
}

/** Consul has no setting that slows it down. */
async function startDelayingLink(target: string) {
  let delayMs = 0;
  const server = createServer((incoming, response) => {
    const { method, headers, url = "" } = incoming;
    const forward = () => {
      const outgoing = request(target + url, { method, headers }, (upstream) =>
        upstream.pipe(response.writeHead(upstream.statusCode ?? 502, upstream.headers)),
      );
      incoming.pipe(outgoing.on("error", () => response.destroy()));
    };
    setTimeout(forward, method === "PUT" && !url.includes("/session/") ? delayMs : 0);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  return {
    port,
    delay: (ms: number) => void (delayMs = ms),
    open: async () => await once(server.listen(port, "127.0.0.1"), "listening"),
    close: () => server.close().closeAllConnections(),
  };
}
