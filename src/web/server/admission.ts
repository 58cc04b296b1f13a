import { isIP } from "node:net";
import { Router, type Request, type Response } from "express";
import type { Role } from "../../people/access/person.ts";
import { hasPassword } from "./guard.ts";
import { hostNameOf, isFromLoopback, isLoopbackName } from "./loopback.ts";
import { findRoute, type Route } from "./routes.ts";
import { sendError, sendNotFound } from "./server.ts";

type AdmissionOptions = {
  /** The names by which people reach the pages. `*.example.org` stands for all names below that domain. */
  readonly hosts: readonly string[];
  /** Whether the caller's sign-in or token has this role. */
  readonly hasRole: (request: Request, role: Role) => Promise<boolean>;
};

/** These routes are called by programs, under whatever name those know, and give a browser nothing private. */
const ANY_HOST: ReadonlySet<Route["access"]> = new Set(["scrape", "health", "token"]);

/** Goes before every other router. It refuses unlisted paths, foreign host names, and strangers who reload or debug. */
export function createAdmission({ hosts, hasRole }: AdmissionOptions): Router {
  return Router().use(async (request, response, next) => {
    const route = findRoute(request.path);
    if (route === undefined) return sendNotFound(request, response);
    const access = route.access === "scrape" && request.query["debug"] === "true" ? "operator" : route.access;
    if (ANY_HOST.has(access) || hasPassword(response)) return next();
    if (!isOwnHost(request, hosts)) return sendError(request, response, 421, FOREIGN_HOST);
    if (access !== "operator" || isFromLoopback(request)) return next();
    const role = request.method === "GET" || request.method === "HEAD" ? "viewer" : "responder";
    return (await hasRole(request, role)) ? next() : refuseStranger(request, response, role);
  });
}

/**
 * Another site can point its own name at this server, and then read the pages in a visitor's browser (DNS rebinding).
 * No site owns an IP address, `localhost` or a name without a dot.
 */
export function isOwnHost(request: Request, hosts: readonly string[]): boolean {
  const name = hostNameOf(request);
  if (!name.includes(".") || isIP(name) !== 0 || isLoopbackName(name)) return true;
  return hosts
    .map((host) => host.toLowerCase().replace(/[.]$/u, ""))
    .some((host) => (host.startsWith("*.") ? name.endsWith(host.slice(1)) : name === host));
}

const FOREIGN_HOST =
  "cannot answer under this host name: sealwatch does not know it as its own. Use the address in `externalUrl`, or an IP address. If the name is right, set `externalUrl` to it, or add it to SEALWATCH_ALLOWED_HOSTS, and restart sealwatch.";

function refuseStranger(request: Request, response: Response, role: Role): void {
  sendError(
    request,
    response,
    403,
    `cannot answer: reloading and debugging need loopback or a credential. Send the request to 127.0.0.1 on sealwatch's host or through \`kubectl port-forward\`, without a proxy. Or sign in with the role ${role}, or send such a person's token as \`Authorization: Bearer TOKEN\`.`,
  );
}
