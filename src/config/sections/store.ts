import { z } from "zod";
import { Duration } from "../../runbook/schema.ts";
import { SecretSource } from "./values.ts";

/**
 * Without `store.path`, this file in the current folder is used if it exists, or if the user has no state directory.
 */
export const DEFAULT_STORE_PATH = "sealwatch.db";

/** SQLite also accepts `:memory:` and `file:` URIs, which are not paths. */
export function isStoreFile(path: string): boolean {
  return path !== ":memory:" && !path.startsWith("file:");
}

/** The modes are those of libpq's `sslmode`; the default is the strictest. */
const PostgresTls = z.strictObject({
  mode: z
    .enum(["disable", "require", "verify-ca", "verify-full"])
    .default("verify-full")
    .describe(
      "`verify-full` checks the CA and the name, `verify-ca` only the CA, `require` encrypts without checking, `disable` is plain text.",
    ),
  caFile: z.string().min(1).optional().describe("PEM file of the CA; default: the system's."),
  certFile: z.string().min(1).optional().describe("PEM file of sealwatch's client certificate."),
  keyFile: z.string().min(1).optional().describe("PEM file of the client certificate's key."),
  serverName: z.string().min(1).optional().describe("Name to expect in the server's certificate instead of its host."),
});

/** A database that several replicas share. */
export const Postgres = z.strictObject({
  host: z
    .string()
    .min(1)
    .describe("Host name or address that points to the primary, without a connection pooler in between."),
  port: z.int().min(1).max(65_535).default(5432).describe("Its port."),
  database: z
    .string()
    .min(1)
    .default("sealwatch")
    .describe("Database, in UTF8; the tables are in its schema `sealwatch`."),
  user: z
    .string()
    .min(1)
    .default("sealwatch")
    .describe("Database role; it must own the schema or be allowed to create it."),
  password: SecretSource.describe("Its password; a file is read again for each new connection."),
  tls: PostgresTls.prefault({}),
});
export type Postgres = z.infer<typeof Postgres>;

/** The minimum of one day also catches `6m` written for six months, which would mean six minutes. */
export const RunAge = Duration.refine((ms) => ms >= 86_400_000, "at least 1d is wanted; write days, as in 180d");

/** Holds runs, alerts and messages: a SQLite file for one instance, or PostgreSQL for several. */
export const Store = z.strictObject({
  path: z
    .string()
    .min(1)
    .optional()
    .describe(
      "SQLite file of runs, alerts and messages; default: a file for this configuration in the user's state directory.",
    ),
  postgres: Postgres.optional().describe("PostgreSQL instead of SQLite, for several instances that share a store."),
  pruneAfter: RunAge.optional().describe(
    "Deletes a finished run, and a note on an incident, after this time, such as `365d`. Default: runs are kept for ever.",
  ),
});
export type StoreConfig = z.infer<typeof Store> & {
  /**
   * True if sealwatch chose `path`; only then does it create the folder. A configured folder is never created, because
   * it may be a volume that is not mounted.
   */
  readonly isDefault?: boolean;
};
