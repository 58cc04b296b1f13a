import { checkServerIdentity, type ConnectionOptions } from "node:tls";
import type { ClientConfig } from "pg";
import type { Timers } from "../../../lib/clock.ts";
import { createReloadingTls } from "../../../lib/files/tls-files.ts";
import type { Logger } from "../../../lib/logger.ts";
import type { Secret } from "../../../lib/secret.ts";
import type { Machine } from "../holder.ts";

export type PostgresOptions = {
  readonly host: string;
  readonly port: number;
  readonly database: string;
  readonly user: string;
  /** Called for every new connection, so that the password can be rotated. */
  readonly readPassword: () => Promise<Secret>;
  readonly tls: PostgresTls;
  readonly timers: Timers;
  readonly logger?: Logger;
  /** Where holders' processes are looked up; default: this machine. */
  readonly machine?: Machine;
};

const CONNECT_MS = 2000;
const STATEMENT_MS = 5000;
/** Longer than the server's limit, so that the server cancels a statement first and its outcome is known. */
const RESPONSE_TIMEOUT_MS = STATEMENT_MS + 1000;
/** Keep-alive probes start after this idle time; the kernel then waits 10 s for a response. */
const KEEP_ALIVE_MS = 10_000;

/** Sets everything that pg would otherwise take from PGHOST and the like: only the configuration decides. */
export function clientConfig(options: PostgresOptions): ClientConfig {
  const { host, port, database, user, readPassword, tls } = options;
  return {
    host,
    port,
    database,
    user,
    password: async () => (await readPassword()).reveal(),
    ssl: tlsOptions(tls, options.logger),
    application_name: "sealwatch",
    client_encoding: "UTF8",
    connectionTimeoutMillis: CONNECT_MS,
    query_timeout: RESPONSE_TIMEOUT_MS,
    keepAlive: true,
    keepAliveInitialDelayMillis: KEEP_ALIVE_MS,
  };
}

/**
 * A commit is acknowledged only when it is on the disk of the server and of any synchronous standby. A stronger setting
 * by the administrator is kept.
 */
export const SESSION = `
  SELECT
    set_config('statement_timeout', '${STATEMENT_MS}', false),
    set_config('idle_in_transaction_session_timeout', '${STATEMENT_MS}', false),
    set_config('default_transaction_isolation', 'read committed', false),
    set_config('synchronous_commit', CASE WHEN held IN ('off', 'local') THEN 'on' ELSE held END, false)
  FROM (SELECT current_setting('synchronous_commit') AS held) AS administrator`;

export function describeDatabase({ host, port, database }: PostgresOptions): string {
  return `PostgreSQL database ${database} on ${host}:${port}`;
}

/** The modes are those of libpq's `sslmode`. */
export type PostgresTls = {
  readonly mode: "disable" | "require" | "verify-ca" | "verify-full";
  /** Path of a PEM file; default: the certificate authorities of Node and of the system. */
  readonly caFile?: string | undefined;
  readonly certFile?: string | undefined;
  readonly keyFile?: string | undefined;
  /** Name to expect in the server's certificate instead of its host. */
  readonly serverName?: string | undefined;
};

/** Returns false for no TLS. Throws reason `refused` for files that cannot be used. */
function tlsOptions(tls: PostgresTls, logger: Logger | undefined): ConnectionOptions | false {
  const { mode, serverName } = tls;
  if (mode === "disable") return false;
  const current = createReloadingTls(tls, { section: "store.postgres.tls", logger });
  // Fail here: pg reads the getter inside a socket listener, where a throw would end the process.
  current();
  return {
    rejectUnauthorized: mode !== "require",
    ...nameCheck(mode, serverName),
    // pg copies these options for each new connection.
    get secureContext() {
      return current();
    },
  };
}

/** Setting `servername` would not work, because pg overwrites it with the host. */
function nameCheck(mode: PostgresTls["mode"], serverName: string | undefined): ConnectionOptions {
  if (mode === "verify-ca") return { checkServerIdentity: () => undefined };
  if (serverName === undefined) return {};
  return { checkServerIdentity: (_host, certificate) => checkServerIdentity(serverName, certificate) };
}
