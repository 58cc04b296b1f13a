import { z } from "zod";
import { defineCheck } from "../action.ts";
import { labeledList } from "../sentence.ts";
import { nodeRead } from "../shared/calls.ts";
import {
  CONNECTION_INPUT,
  readConnection,
  readSharing,
  SHARING_POLICY,
  SHARING_WITHIN_MS,
} from "../shared/databases.ts";

/** The administrators that PostgreSQL, MySQL, SQL Server, Oracle, MongoDB, Cassandra and Elasticsearch come with. */
const SUPERUSERS = new Set(["postgres", "root", "sa", "sys", "system", "admin", "cassandra", "elastic"]);

const Paths = z.array(z.string());

/** Reads Vault's settings only, and never contacts the database. It returns neither the URL nor any part of it. */
export const databaseConnectionCheck = defineCheck({
  name: "vault.database-connection",
  summary: "Read a database connection, and what shares its user",
  input: z.strictObject(CONNECTION_INPUT),
  output: z.object({
    found: z.boolean().describe("The connection exists. If not, the other values are false or empty."),
    plugin: z.string().describe("Its plugin: `postgresql-database-plugin`."),
    user: z.string().describe("Its `username`, whose password a rotation changes; empty if it has none."),
    superuser_name: z.boolean().describe("The user is named like a database's own administrator: `postgres`, `root`."),
    templated: z
      .boolean()
      .describe("It has a `username`, and its URL, if there is one, holds `{{username}}` and `{{password}}`."),
    verifies: z.boolean().describe("Vault logs in whenever it opens the connection: `verify_connection` is not off."),
    shared: Paths.describe(
      "The mount's other connections and static roles with this user on this server: `config/reports`, `static-roles/app`.",
    ),
    alike: Paths.describe("Those with a user of this name, at an address that differs or is unknown."),
    unread: Paths.describe("The connections or static roles that could not be read, with why."),
  }),
  sentence: (result, { connection, mount }) =>
    result.found
      ? `The connection ${connection} uses ${result.plugin}.${labeledList("Its user is shared with", result.shared)}`
      : `There is no connection ${connection} in ${mount}.`,
  policy: SHARING_POLICY,
  readWithinMs: SHARING_WITHIN_MS,
  read: async (context, name) => {
    const active = await context.cluster.activeNode(nodeRead(context));
    const found = await readConnection(context, active, name);
    if (found === undefined) return NOT_FOUND;
    const { shared, alike, unread } = await readSharing(context, active, { ...name, ...found });
    const { plugin, user, usesStoredPassword, verifies } = found;
    return {
      found: true,
      plugin,
      user,
      superuser_name: SUPERUSERS.has(user.toLowerCase()),
      templated: user !== "" && usesStoredPassword,
      verifies,
      shared: [...shared],
      alike: [...alike],
      unread: [...unread],
    };
  },
});

const NOT_FOUND = {
  found: false,
  plugin: "",
  user: "",
  superuser_name: false,
  templated: false,
  verifies: false,
  shared: [],
  alike: [],
  unread: [],
};
