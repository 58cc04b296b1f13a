import type { Postgres } from "../config/sections/store.ts";
import { readSecret } from "../lib/files/read-secret.ts";
import type { Logger } from "../lib/logger.ts";
import type { PostgresOptions } from "../runs/store/postgres/connection.ts";
import { systemTimers } from "./system.ts";

/** `env` resolves a password that is configured as `{ env }`. */
export type OpenStoreOptions = {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly logger: Logger;
};

export function postgresOptions(
  { password, ...connection }: Postgres,
  { env, logger }: OpenStoreOptions,
): PostgresOptions {
  return { ...connection, readPassword: async () => await readSecret(password, { env }), timers: systemTimers, logger };
}
