import {
  RESPONSES,
  doubled,
  enveloped,
  errors,
  NO_CONTENT,
  raw,
  type Route,
  type RouteContext,
  type SimulatedResponse,
} from "../route.ts";
import type { IssuedToken } from "../token-access.ts";

const DAY_MS = 86_400_000;

/** For each mount: the body's fields for the role and its secret, and how OpenBao refuses a wrong one. */
const METHODS = {
  approle: { role: "role_id", secret: "secret_id", refusal: errors(400, "invalid role or secret ID") },
  kubernetes: { role: "role", secret: "jwt", refusal: errors(403, "permission denied") },
  jwt: {
    role: "role",
    secret: "jwt",
    refusal: errors(
      400,
      "error validating token: error verifying token signature: no known key successfully validated",
    ),
  },
} as const;

export const TOKEN_ROUTES: readonly Route[] = [
  login("approle"),
  login("kubernetes"),
  login("jwt"),
  { method: "GET", path: "auth/token/lookup-self", needs: ["read"], onStandby: "read", handle: handleLookupSelf },
  { method: "PUT", path: "auth/token/renew-self", needs: ["update"], onStandby: "forwarded", handle: handleRenewSelf },
  {
    method: "PUT",
    path: "auth/token/revoke-self",
    needs: ["update"],
    onStandby: "forwarded",
    handle: handleRevokeSelf,
  },
  // Any valid token may read this. sealwatch does not read which mounts it is shown.
  {
    method: "GET",
    path: "sys/internal/ui/mounts",
    needs: [],
    onStandby: "read",
    handle: () => enveloped({ auth: {}, secret: {} }),
  },
  { method: "PUT", path: "sys/capabilities-self", needs: ["update"], onStandby: "read", handle: handleCapabilities },
  {
    method: "GET",
    path: "auth/token/accessors/",
    needs: ["list", "sudo"],
    onStandby: "read",
    handle: ({ access }) => enveloped({ keys: access.accessors() }),
  },
  { method: "PUT", path: "auth/token/lookup-accessor", needs: ["update"], onStandby: "read", handle: handleAccessor },
  {
    method: "PUT",
    path: "auth/token/renew-accessor",
    needs: ["update"],
    onStandby: "forwarded",
    handle: handleRenewAccessor,
  },
  {
    method: "PUT",
    path: "auth/token/revoke-accessor",
    needs: ["update"],
    onStandby: "forwarded",
    handle: handleRevokeAccessor,
  },
];

/** A login needs no token, but it writes, so it fails on a sealed node and without a leader. */
function login(mount: "approle" | "kubernetes" | "jwt"): Route {
  return {
    method: "PUT",
    path: `auth/${mount}/login`,
    handle: (context) => {
      if (context.node.sealed) return RESPONSES.sealed;
      return context.state.leader === undefined ? RESPONSES.noLeader : handleLogin(mount, context);
    },
  };
}

function handleLogin(mount: keyof typeof METHODS, { access, body, now }: RouteContext): SimulatedResponse {
  const { role, secret, refusal } = METHODS[mount];
  const issued = access.logins.logIn(mount, body[role], body[secret], now);
  return issued === undefined ? refusal : authResponse(issued);
}

function authResponse({ token, role }: IssuedToken): SimulatedResponse {
  return raw({
    auth: {
      client_token: token,
      lease_duration: role.ttlSeconds,
      renewable: role.renewable ?? true,
      token_type: "service",
    },
  });
}

function handleLookupSelf({ access, token, now }: RouteContext): SimulatedResponse {
  const root = access.capabilities(token, "sys/health")?.[0] === "root";
  return enveloped({
    id: token,
    accessor: token === undefined ? "" : access.accessorOf(token),
    creation_time: Math.floor(now / 1000),
    creation_ttl: root ? 0 : 86_400,
    display_name: root ? "root" : "token",
    entity_id: "",
    // Like a periodic token that is always renewed for a day. The response for a root token has no "renewable".
    ...(root
      ? { expire_time: null, ttl: 0 }
      : { expire_time: new Date(now + DAY_MS).toISOString(), ttl: DAY_MS / 1000, renewable: true }),
    explicit_max_ttl: 0,
    meta: null,
    ...(access.namespaceOf(token) === "" ? {} : { namespace_path: access.namespaceOf(token) }),
    num_uses: 0,
    orphan: true,
    path: root ? "auth/token/root" : "auth/token/create",
    policies: root ? ["root"] : ["default", "granted"],
    type: "service",
  });
}

function handleRenewSelf({ access, token, now }: RouteContext): SimulatedResponse {
  const issued = access.logins.renew(token, now);
  if (issued === undefined || issued.role.renewable === false) return errors(400, "lease is not renewable");
  return authResponse(issued);
}

function handleRevokeSelf({ access, token }: RouteContext): SimulatedResponse {
  access.logins.revoke(token);
  return NO_CONTENT;
}

function handleCapabilities({ access, token, body, namespace = "" }: RouteContext): SimulatedResponse {
  const paths = Array.isArray(body["paths"]) ? body["paths"].map(String) : [];
  return doubled(Object.fromEntries(paths.map((path) => [path, access.capabilities(token, namespace + path)])));
}

function handleAccessor({ access, body, now }: RouteContext): SimulatedResponse {
  const { accessor } = body;
  if (typeof accessor !== "string" || accessor === "") return errors(400, "missing accessor");
  const token = access.tokenOf(accessor);
  if (token === undefined) return errors(400, "1 error occurred:\n\t* invalid accessor\n\n");
  const root = access.capabilities(token, "sys/health")?.[0] === "root";
  return enveloped({
    id: "",
    accessor,
    display_name: root ? "root" : "token",
    path: root ? "auth/token/root" : "auth/token/create",
    policies: root ? ["root"] : ["granted"],
    type: "service",
    orphan: true,
    ...(root
      ? { expire_time: null, ttl: 0 }
      : { expire_time: new Date(now + DAY_MS).toISOString(), ttl: DAY_MS / 1000 }),
  });
}

/** Every simulated token but the root token is periodic: it gets a day, whatever the request asks for. */
function handleRenewAccessor({ access, body }: RouteContext): SimulatedResponse {
  const token = access.tokenOf(String(body["accessor"]));
  if (token === undefined) return errors(400, "1 error occurred:\n\t* invalid accessor\n\n");
  if (access.capabilities(token, "sys/health")?.[0] === "root") return errors(400, "lease is not renewable");
  return raw({ auth: { client_token: "", lease_duration: 86_400, renewable: true } });
}

/** An unknown accessor gets a 200 with a warning. */
function handleRevokeAccessor({ access, body }: RouteContext): SimulatedResponse {
  const { accessor } = body;
  if (typeof accessor !== "string" || accessor === "") return errors(400, "missing accessor");
  const token = access.tokenOf(accessor);
  if (token === undefined) {
    const response = enveloped(null);
    const warnings = ["No token found with this accessor"];
    return raw({ ...(response.body as Record<string, unknown>), warnings });
  }
  access.withdraw(token);
  return NO_CONTENT;
}
