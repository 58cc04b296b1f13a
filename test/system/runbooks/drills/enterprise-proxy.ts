/*
 * Vault Enterprise is not available for tests. This proxy sits in front of a real community server, and handles
 * disaster recovery requests as HashiCorp documents them. So a drill shows what a run makes of such responses, and that
 * Vault's own binary accepts the printed commands. It does not show that Vault Enterprise responds this way.
 */
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { replicationOf, type ReplicationRole } from "../../../../src/sandbox/vault/replication.ts";

export type EnterpriseProxy = AsyncDisposable & {
  readonly address: string;
  /** The address of the real server. */
  vault: string;
  role: ReplicationRole;
  /** The API address that a secondary reports for its primary. */
  primary?: string;
  /** The changes of replication that were accepted, in order. */
  readonly accepted: string[];
};

type ProxyResponse = { readonly status: number; readonly body: string | Buffer };
type ProxyRequest = { readonly path: string; readonly body: string; readonly request: IncomingMessage };

export const ACTIVATION = "canary-activation-0001";

const DR = "sys/replication/dr/";
/** The real server's ceremony for a root token has the same form, and stands in for this one. */
const CEREMONY = `${DR}secondary/generate-operation-token`;
const ON_SECONDARY = new Set(["sys/health", "sys/seal-status", "sys/leader", "sys/init"]);

export async function startEnterpriseProxy(role: ReplicationRole): Promise<EnterpriseProxy> {
  const server = createServer((request, response) => {
    text(request)
      .then(
        async (body) => await handleRequest(proxy, { path: (request.url ?? "").slice("/v1/".length), body, request }),
      )
      .then(({ status, body }) => response.writeHead(status, { "content-type": "application/json" }).end(body))
      .catch(() => response.destroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const proxy: EnterpriseProxy = {
    address: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    vault: "",
    role,
    accepted: [],
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      await server[Symbol.asyncDispose]();
    },
  };
  return proxy;
}

async function handleRequest(proxy: EnterpriseProxy, incoming: ProxyRequest): Promise<ProxyResponse> {
  const [path = ""] = incoming.path.split("?");
  const dr = statusOf(proxy);
  const isSecondary = dr["mode"] === "secondary";
  if (path === "sys/replication/status") return json(200, { data: { dr, performance: replicationOf("disabled") } });
  if (path === `${DR}status`) return json(200, { data: dr });
  if (isSecondary && path.startsWith(CEREMONY))
    return await pass(proxy, { ...incoming, path: path.replace(CEREMONY, "sys/generate-root") });
  if (path.startsWith(`${DR}${String(dr["mode"])}/`)) return await change(proxy, incoming);
  if (isSecondary && !ON_SECONDARY.has(path))
    return json(400, { errors: ["path disabled in replication DR secondary mode"] });
  const passed = await pass(proxy, incoming);
  if (path !== "sys/health") return passed;
  const health = { ...(JSON.parse(String(passed.body)) as object), enterprise: true, replication_dr_mode: dr["mode"] };
  return json(isSecondary ? 472 : passed.status, health);
}

function statusOf({ role, primary }: EnterpriseProxy): Record<string, unknown> {
  const dr = replicationOf(role);
  if (primary === undefined || !Array.isArray(dr["primaries"])) return dr;
  return { ...dr, primaries: dr["primaries"].map((peer: object) => ({ ...peer, api_address: primary })) };
}

/** A secondary wants its operation token in the body, and a primary a token in the header. The real server validates both. */
async function change(proxy: EnterpriseProxy, { path, body, request }: ProxyRequest): Promise<ProxyResponse> {
  const name = path.slice(DR.length);
  const given = (JSON.parse(body || "{}") ?? {}) as { readonly dr_operation_token?: string; readonly token?: string };
  const token = name.startsWith("secondary/") ? given.dr_operation_token : request.headers["x-vault-token"];
  const lookup = await fetch(`${proxy.vault}/v1/auth/token/lookup`, {
    method: "POST",
    headers: { "x-vault-token": String(token) },
    body: JSON.stringify({ token }),
  });
  await lookup.body?.cancel();
  if (!lookup.ok || (name === "secondary/update-primary" && given.token !== ACTIVATION))
    return json(403, { errors: ["permission denied"] });
  proxy.accepted.push(name);
  if (name === "secondary/promote") proxy.role = "primary alone";
  if (name === "primary/demote") proxy.role = "secondary cut off";
  if (name === "secondary/update-primary") proxy.role = "secondary";
  return name === "primary/secondary-token" ? json(200, { wrap_info: { token: ACTIVATION } }) : json(200, {});
}

async function pass({ vault }: EnterpriseProxy, { path, body, request }: ProxyRequest): Promise<ProxyResponse> {
  const { method = "GET", headers } = request;
  const response = await fetch(`${vault}/v1/${path}`, {
    method,
    headers: { "x-vault-token": String(headers["x-vault-token"] ?? "") },
    ...(body === "" ? {} : { body }),
  });
  return { status: response.status, body: Buffer.from(await response.arrayBuffer()) };
}

function json(status: number, body: object): ProxyResponse {
  return { status, body: JSON.stringify(body) };
}
