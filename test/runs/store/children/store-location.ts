import { systemTimers } from "../../../../src/app/system.ts";
import { Secret } from "../../../../src/lib/secret.ts";
import { openPostgresStore } from "../../../../src/runs/store/postgres/open.ts";
import { openSqliteStore } from "../../../../src/runs/store/sqlite/open.ts";
import type { Store } from "../../../../src/runs/store/store.ts";

/** A store's location, as passed to a child process. Test passwords are not secrets. */
export type StoreLocation =
  | { readonly sqlite: string }
  | {
      readonly postgres: {
        readonly port: number;
        readonly database: string;
        readonly user: string;
        readonly password: string;
      };
    };

/** The location that the first argument of this process names. */
export function readLocation(): StoreLocation {
  return JSON.parse(process.argv[2] ?? "") as StoreLocation;
}

/** Opens the store that the first argument of this process names. */
export async function openStoreFromArgs(): Promise<Store> {
  const location = readLocation();
  if ("sqlite" in location) return openSqliteStore({ path: location.sqlite });
  const { password, ...rest } = location.postgres;
  const readPassword = async () => new Secret(password);
  return await openPostgresStore({
    ...rest,
    host: "127.0.0.1",
    readPassword,
    tls: { mode: "disable" },
    timers: systemTimers,
  });
}
