import { Client, DatabaseError, Pool, type PoolClient } from "pg";
import { wait, type Timers } from "../../../lib/clock.ts";
import { errorCode, FailureError } from "../../../lib/failure.ts";
import { silentLogger, type Logger } from "../../../lib/logger.ts";
import { clientConfig, describeDatabase, SESSION, type PostgresOptions } from "./connection.ts";
import { postgresFailure } from "./failure.ts";

export type Statement = { readonly text: string; readonly values?: readonly unknown[] };

/**
 * When to retry after a broken connection. `unsent`: only if the statement was never sent. `once`: once, on a new
 * connection, because running it twice is harmless. `settle`: like `once`, and then until its outcome is known.
 */
type RetryPolicy = "unsent" | "once" | "settle";

/** `what` describes the statement in error messages. */
type QueryOptions = { readonly what: string; readonly again: RetryPolicy };

/** A small connection pool that replaces broken connections. */
export type Database = {
  /** The database's name in messages. */
  readonly where: string;
  /** Runs one statement as its own transaction. Throws `FailureError`. */
  readonly execute: (queryOptions: QueryOptions, statement: Statement) => Promise<readonly unknown[]>;
  /** Runs several statements on one connection, without retries. Throws `FailureError`. */
  readonly withConnection: <T>(what: string, work: (client: PoolClient) => Promise<T>) => Promise<T>;
  /** A connection outside the pool; the server shows its name. The caller connects and ends it. */
  readonly newClient: (name: string) => Client;
  readonly close: () => Promise<void>;
};

const MAX_CONNECTIONS = 5;
const IDLE_MS = 60_000;
/** The pause before each try. The first retry is immediate; the rest are for `settle`, and span a normal failover. */
const PAUSES_MS = [0, 0, 100, 200, 400, 800, 1500, 2000, 2000, 2000, 3000];

/** Does not connect yet. */
export function openDatabase(options: PostgresOptions): Database {
  return new PooledDatabase(options);
}

type Outcome =
  | { readonly ok: true; readonly rows: readonly unknown[] }
  | { readonly ok: false; readonly error: unknown; readonly fate: FailureKind };

/** `refused`: the server rejected it. `again`: it did nothing, and a retry may work. `unknown`: sent, but without a response. */
type FailureKind = "refused" | "again" | "unknown";

class PooledDatabase implements Database {
  readonly where: string;
  readonly #config;
  readonly #timers: Timers;
  readonly #logger: Logger;
  readonly #closing = new AbortController();
  #pool: Pool;

  constructor(options: PostgresOptions) {
    this.where = describeDatabase(options);
    this.#config = clientConfig(options);
    this.#timers = options.timers;
    this.#logger = options.logger ?? silentLogger;
    this.#pool = this.#newPool();
  }

  async execute({ what, again }: QueryOptions, statement: Statement): Promise<readonly unknown[]> {
    let unknown: FailureError | undefined;
    for (const [tries, pause] of PAUSES_MS.entries()) {
      if (pause > 0) await wait(pause, this.#timers, this.#closing.signal);
      const outcome = await this.#try(statement);
      if (outcome.ok) return outcome.rows;
      const failure = postgresFailure({ what, where: this.where }, outcome.error);
      if (outcome.fate === "unknown") unknown ??= failure;
      if (!this.#mayRepeat(again, tries, outcome.fate, unknown !== undefined)) throw failure;
    }
    throw this.#neverKnown(what, unknown);
  }

  #neverKnown(what: string, why: FailureError | undefined): FailureError {
    const message =
      `cannot say whether it was possible to ${what} in ${this.where}: the connection broke before the answer came, and nobody ` +
      "could be asked since; it will show when the database is up again";
    return new FailureError({ reason: "unreachable", retryable: true, message }, { cause: why });
  }

  #mayRepeat(again: RetryPolicy, tries: number, fate: FailureKind, unknown: boolean): boolean {
    if (this.#closing.signal.aborted) return false;
    if (again === "settle" && unknown) return true;
    if (tries > 0) return false;
    return fate === "again" || (fate === "unknown" && again !== "unsent");
  }

  async #try({ text, values = [] }: Statement): Promise<Outcome> {
    const pool = this.#pool;
    let client: PoolClient;
    try {
      client = await pool.connect();
    } catch (error) {
      return { ok: false, error, fate: isFinal(error) ? "refused" : "again" };
    }
    try {
      const { rows } = await client.query(text, [...values]);
      client.release();
      return { ok: true, rows };
    } catch (error) {
      const fate = classifyFailure(error);
      client.release(fate !== "refused");
      if (fate !== "refused") this.#replace(pool);
      return { ok: false, error, fate };
    }
  }

  /** If one connection broke, the idle ones are probably dead too, so the whole pool is replaced. */
  #replace(broken: Pool): void {
    if (this.#pool !== broken || this.#closing.signal.aborted) return;
    this.#pool = this.#newPool();
    this.#retire(broken);
  }

  #retire(pool: Pool): void {
    pool.end().catch((error: unknown) => this.#logger.debug("a pool did not end", { why: String(error) }));
  }

  #newPool(): Pool {
    const pool = new Pool({
      ...this.#config,
      max: MAX_CONNECTIONS,
      idleTimeoutMillis: IDLE_MS,
      // oxlint-disable-next-line typescript/no-misused-promises -- the pool waits for it, which its types do not say
      onConnect: async (client) => {
        await client.query(SESSION);
      },
    });
    // The pool has already dropped the idle connection, but an error without a listener would end the process.
    pool.on("error", (error) => this.#logger.debug("an idle connection broke", { why: error.message }));
    pool.on("connect", (client) => client.on("error", () => {}));
    return pool;
  }

  async withConnection<T>(what: string, work: (client: PoolClient) => Promise<T>): Promise<T> {
    let client: PoolClient | undefined;
    try {
      client = await this.#pool.connect();
      const result = await work(client);
      client.release();
      return result;
    } catch (error) {
      // Destroy the connection: it may be in the middle of a transaction.
      client?.release(true);
      throw postgresFailure({ what, where: this.where }, error);
    }
  }

  newClient(name: string): Client {
    return new Client({ ...this.#config, application_name: name });
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#pool.end();
  }
}

/** SQLSTATEs for a server or a connection that is shutting down or lost. A commit may or may not have happened. */
const DISCONNECT_CODES = new Set(["57P01", "57P02", "08000", "08003", "08006"]);
/** SQLSTATEs that guarantee that nothing was done, and after which a retry may work. */
const RETRYABLE_CODES = new Set(["57P03", "53300", "25006", "40001", "40P01", "08001", "08004"]);

function classifyFailure(error: unknown): FailureKind {
  if (!(error instanceof DatabaseError)) return "unknown";
  const code = errorCode(error) ?? "";
  if (DISCONNECT_CODES.has(code)) return "unknown";
  return RETRYABLE_CODES.has(code) ? "again" : "refused";
}

/** Whether connecting again would fail the same way. */
function isFinal(error: unknown): boolean {
  return error instanceof DatabaseError && classifyFailure(error) === "refused";
}
