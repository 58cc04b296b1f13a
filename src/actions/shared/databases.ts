import { z } from "zod";
import { FailureError, toFailure } from "../../lib/failure.ts";
import type { PolicyRule } from "../../vocabulary/vault-policy.ts";
import {
  databaseConnection,
  databaseNames,
  isSameUser,
  staticRole,
  type ConnectionName,
  type DatabaseConnection,
} from "../../vault/endpoints/database.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { ActionContext } from "../action.ts";
import { ifFound, nodeRead } from "./calls.ts";

export const CONNECTION_INPUT = {
  mount: z
    .string()
    .regex(/^\w[\w.-]*(?:\/\w[\w.-]*)*$/u, "a mount without a trailing slash, like database")
    .describe("Where the engine is mounted. For any mount but `database`, repeat the policy's lines with its path."),
  connection: z
    .string()
    .regex(/^\w[\w.-]*$/u, "the name of a connection, like orders")
    .describe("The connection's name below `MOUNT/config`."),
};

/** Names the usual mount only: `+/config/*` would also open the secrets of any KV engine below `config/`. */
export const CONNECTION_POLICY: readonly PolicyRule[] = [
  { path: "database/config/*", capabilities: ["read"], readsConnections: true },
];

export const SHARING_POLICY: readonly PolicyRule[] = [
  { path: "database/config/*", capabilities: ["read", "list"], readsConnections: true },
  { path: "database/static-roles/*", capabilities: ["read", "list"], readsConnections: true },
];

const NOT_BY_DEFAULT =
  "`sealwatch policy` prints that rule only with `clusters[].readDatabaseConnections: true`, because a connection's URL may hold a password";

/** Undefined if there is no such mount or connection. */
export async function readConnection(
  context: ActionContext,
  active: VaultNode,
  name: ConnectionName,
): Promise<DatabaseConnection | undefined> {
  try {
    return await ifFound(active.read(databaseConnection(name), nodeRead(context)));
  } catch (error) {
    if (!(error instanceof FailureError) || error.reason !== "denied") throw error;
    throw new FailureError({ ...toFailure(error), message: `${error.message}; ${NOT_BY_DEFAULT}` }, { cause: error });
  }
}

/**
 * The other entries of the mount that use a connection's user, as paths below the mount: `config/reports`,
 * `static-roles/app`.
 */
export type UserSharing = {
  /** The same user on the same server. */
  readonly shared: readonly string[];
  /** A user of the same name, at an address that differs or is unknown. It may still be the same server. */
  readonly alike: readonly string[];
  /** The entries that could not be read, each with the reason. */
  readonly unread: readonly string[];
};

export async function readSharing(
  context: ActionContext,
  active: VaultNode,
  { mount, connection, user, server }: ConnectionName & DatabaseConnection,
): Promise<UserSharing> {
  const call = nodeRead(context);
  const [connections, roles] = await Promise.all([
    readEach(context, {
      kind: "connections",
      list: async () => await active.read(databaseNames(mount, "config"), call),
      read: async (name) => await active.read(databaseConnection({ mount, connection: name }), call),
    }),
    readEach(context, {
      kind: "static roles",
      list: async () => await active.read(databaseNames(mount, "static-roles"), call),
      read: async (name) => await active.read(staticRole(mount, name), call),
    }),
  ]);
  const users = [
    ...[...connections.found]
      .filter(([name, other]) => name !== connection && other.logsInAs(user))
      .map(([name]) => ({ path: `config/${name}`, through: name })),
    ...[...roles.found]
      .filter(([, role]) => isSameUser(role.user, user))
      .map(([name, role]) => ({ path: `static-roles/${name}`, through: role.connection })),
  ];
  const { shared = [], alike = [] } = Object.groupBy(users, ({ through }) =>
    through === connection || (server !== "" && connections.found.get(through)?.server === server) ? "shared" : "alike",
  );
  return {
    shared: shared.map(({ path }) => path),
    alike: alike.map(({ path }) => path),
    unread: [...connections.unread, ...roles.unread],
  };
}

/** Connections, and static roles, that are read at most: each is a request, and a line in the audit log. */
const MAX_READS = 200;
const CONCURRENCY = 20;

/** The time for one list and `MAX_READS` reads, if each round of them is slow. */
export const SHARING_WITHIN_MS = 30_000;

type Listing<T> = {
  readonly kind: string;
  readonly list: () => Promise<readonly string[]>;
  readonly read: (name: string) => Promise<T>;
};

/** Stops at the first failure, and gives what it has read until then. */
async function readEach<T>({ signal }: ActionContext, { kind, list, read }: Listing<T>) {
  const found = new Map<string, T>();
  try {
    const names = await list();
    for (let at = 0; at < Math.min(names.length, MAX_READS); at += CONCURRENCY) {
      const round = names.slice(at, at + CONCURRENCY).map(async (name) => [name, await read(name)] as const);
      for (const [name, value] of await Promise.all(round)) found.set(name, value);
    }
    const left = names.length - found.size;
    return { found, unread: left === 0 ? [] : [`${left} ${kind} after the first ${MAX_READS}`] };
  } catch (error) {
    if (signal.aborted || !(error instanceof FailureError)) throw error;
    return { found, unread: [`${kind} (${error.message})`] };
  }
}
