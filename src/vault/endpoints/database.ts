import { z } from "zod";
import { enveloped, escapePath, type Change, type Endpoint, type Parsed } from "../endpoint.ts";

/** One connection of a database secrets engine. `mount` has no trailing slash. */
export type ConnectionName = { readonly mount: string; readonly connection: string };

/** THE URL MUST NOT LEAVE THIS FILE: both products hide a password in `user:password@host`, but not in `password=…`. */
const DatabaseConnection = z
  .object({
    plugin_name: z.string(),
    verify_connection: z.boolean().default(true),
    connection_details: z.object({ username: z.string().default(""), connection_url: z.string().default("") }),
  })
  .transform(({ plugin_name, verify_connection, connection_details: { username, connection_url } }) => {
    const url = connection_url.replaceAll(/%7B/giu, "{").replaceAll(/%7D/giu, "}").replaceAll("%20", " ");
    const userInUrl = userIn(url);
    return {
      plugin: plugin_name,
      /** The user whose password a rotation changes; empty if there is none. */
      user: username,
      /** Whether Vault logs in with the password that it stores. Some plugins have no URL, and always do. */
      usesStoredPassword: url === "" || (url.includes("{{username}}") && url.includes("{{password}}")),
      /** Whether Vault logs in whenever it opens the connection. */
      verifies: verify_connection,
      logsInAs: (user: string): boolean => [username, userInUrl].some((name) => isSameUser(name, user)),
      /** Only for comparing: an odd URL may leave a part of its password here. Empty if unknown. */
      server: serverIn(url),
    };
  });
export type DatabaseConnection = Parsed<typeof DatabaseConnection>;

/** Some databases ignore the case of a user's name. */
export function isSameUser(left: string, right: string): boolean {
  return left !== "" && left.toLowerCase() === right.toLowerCase();
}

function userIn(url: string): string {
  return (
    keyword(url, "user") ?? /^(?:\w[\w+]*:\/\/)?(?<user>[^:/@]+)(?:[:/][^@]*)?@/u.exec(url)?.groups?.["user"] ?? ""
  );
}

function serverIn(url: string): string {
  const host = keyword(url, "host");
  const server =
    host === undefined
      ? /@(?<at>[^@/?]+)(?:[/?][^@]*)?$/u.exec(url)?.groups?.["at"]
      : `${host}:${keyword(url, "port") ?? ""}`;
  return (server ?? "").toLowerCase().replace(/:$/u, "");
}

/** A value of the form `host=db port=5432 user=vault`. */
function keyword(url: string, name: string): string | undefined {
  return new RegExp(`(?:^| )${name}=(?<value>\\S+)`, "u").exec(url)?.groups?.["value"];
}

/** `GET <mount>/config/<connection>` (`read`). */
export function databaseConnection({ mount, connection }: ConnectionName): Endpoint<DatabaseConnection> {
  return { path: escapePath(`${mount}/config/${connection}`), token: "read", response: enveloped(DatabaseConnection) };
}

const StaticRole = z
  .object({ username: z.string(), db_name: z.string() })
  .transform(({ username, db_name }) => ({ user: username, connection: db_name }));

/** `GET <mount>/static-roles/<role>` (`read`): the user whose password the role manages, without that password. */
export function staticRole(mount: string, role: string): Endpoint<Parsed<typeof StaticRole>> {
  return { path: escapePath(`${mount}/static-roles/${role}`), token: "read", response: enveloped(StaticRole) };
}

/** `LIST <mount>/config` or `<mount>/static-roles` (`list`). Without any, Vault returns 404 with no error text. */
export function databaseNames(mount: string, kind: "config" | "static-roles"): Endpoint<readonly string[]> {
  return {
    path: escapePath(`${mount}/${kind}`),
    query: { list: "true" },
    token: "read",
    accept: [404],
    response: z.union([
      enveloped(z.object({ keys: z.array(z.string()) })).transform(({ keys }) => keys),
      z.object({ errors: z.array(z.never()).max(0) }).transform(() => []),
    ]),
  };
}

/** `POST <mount>/reset/<connection>` (`update`): closes the connection and opens it again; 500 if the login fails. */
export function connectionReset({ mount, connection }: ConnectionName): Change {
  return { method: "POST", path: escapePath(`${mount}/reset/${connection}`) };
}

/**
 * `POST <mount>/rotate-root/<connection>` (`update`): gives the connection's user a password that only Vault knows. It
 * also returns 204 if the URL holds the old password, and Vault is then locked out.
 */
export function rootCredentialRotation({ mount, connection }: ConnectionName): Change {
  return { method: "POST", path: escapePath(`${mount}/rotate-root/${connection}`) };
}
