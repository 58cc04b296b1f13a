import {
  RESPONSES,
  enveloped,
  errors,
  NO_CONTENT,
  type Route,
  type RouteContext,
  type SimulatedResponse,
} from "../route.ts";

/** The engine at `database/` has this connection, and a second one only while its user is shared. */
const CONNECTION = "orders";
const SECOND = "reports";

export const DATABASE_ROUTES: readonly Route[] = [
  { method: "GET", path: "database/config/", needs: ["list"], onStandby: "read", handle: handleConnections },
  { method: "GET", path: "database/config/+", needs: ["read"], onStandby: "read", handle: handleConnection },
  {
    method: "GET",
    path: "database/static-roles/",
    needs: ["list"],
    onStandby: "read",
    handle: () => RESPONSES.nothing,
  },
  { method: "PUT", path: "database/reset/+", needs: ["update"], onStandby: "forwarded", handle: handleLogin },
  { method: "PUT", path: "database/rotate-root/+", needs: ["update"], onStandby: "forwarded", handle: handleLogin },
];

function connectionsOf({ state }: RouteContext): readonly string[] {
  return state.system.database === "user shared" ? [CONNECTION, SECOND] : [CONNECTION];
}

function nameIn({ path }: RouteContext): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

function handleConnections(context: RouteContext): SimulatedResponse {
  return enveloped({ keys: connectionsOf(context) });
}

function handleConnection(context: RouteContext): SimulatedResponse {
  if (!connectionsOf(context).includes(nameIn(context))) return RESPONSES.nothing;
  const { system, settings } = context.state;
  const login = system.database === "password in url" ? "vault:xxxxx" : "{{username}}:{{password}}";
  return enveloped({
    allowed_roles: ["*"],
    connection_details: { connection_url: `postgresql://${login}@db.example:5432/orders`, username: "vault" },
    plugin_name: "postgresql-database-plugin",
    ...(settings.product === "vault" && { verify_connection: system.database !== "unverified" }),
  });
}

/** A rotation leaves no trace that a token could read, so it responds as a reset does. */
function handleLogin(context: RouteContext): SimulatedResponse {
  const name = nameIn(context);
  if (!connectionsOf(context).includes(name)) return failed(`failed to find entry for connection with name: "${name}"`);
  if (context.state.system.database !== "down") return NO_CONTENT;
  return failed("error verifying connection: dial tcp 192.0.2.5:5432: connect: connection refused");
}

function failed(why: string): SimulatedResponse {
  return errors(500, `1 error occurred:\n\t* ${why}\n\n`);
}
