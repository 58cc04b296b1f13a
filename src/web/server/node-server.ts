import { constants, type X509Certificate } from "node:crypto";
import type { RequestListener, Server } from "node:http";
import type { Server as TlsServer } from "node:https";
import { isIPv6, type Socket } from "node:net";
import { TLSSocket, type SecureContextOptions } from "node:tls";
import type { WebTls } from "../../config/web-config.ts";
import { toFailure } from "../../lib/failure.ts";
import type { Logger } from "../../lib/logger.ts";
import type { WebAccess } from "./guard.ts";

/*
 * `import … from "node:http"` reads every export of the module, and reading `WebSocket` or `CloseEvent` loads Node's
 * own copy of undici, which we do not use: 13 MiB and 50 ms for every process. `getBuiltinModule` avoids that.
 */
const http = process.getBuiltinModule("node:http");
const https = process.getBuiltinModule("node:https");

export const createHttpServer: typeof http.createServer = http.createServer;

const createHttpsServer: typeof https.createServer = https.createServer;

/** Without `access`, the server has no TLS. */
type WebServerOptions = {
  readonly access: WebAccess | undefined;
  readonly logger: Logger;
};

/**
 * Uses TLS if the web configuration has it. Each handshake uses the current certificates, CAs and versions. Whether TLS
 * is on, and whether clients are asked for certificates, is fixed at the start: a reload that changes either is
 * refused.
 */
export function createWebServer(listener: RequestListener, { access, logger }: WebServerOptions): Server {
  const tls = access?.current().tls;
  if (access === undefined || tls === undefined) return createHttpServer(listener);
  const server = createHttpsServer(
    // `refusalOf` checks clients below, by the current policy. Node supports only two of Go's five policies.
    { ...contextOf(tls), requestCert: tls.clientAuth !== "none", rejectUnauthorized: false },
    listener,
  );
  reloadBeforeHandshake(server, access, logger);
  server.prependListener("secureConnection", (socket) => {
    const refusal = refusalOf(socket, access.current().tls ?? tls);
    if (refusal === undefined) return;
    logger.warn("client refused", { client: socket.remoteAddress, why: refusal });
    socket.destroy();
  });
  return server;
}

/** Node starts the handshake in its own `connection` listener, so we call that only after reloading changed files. */
function reloadBeforeHandshake(server: TlsServer, access: WebAccess, logger: Logger): void {
  let applied = access.current();
  const apply = async (): Promise<void> => {
    await access.freshen();
    const now = access.current();
    if (now === applied || now.tls === undefined) return;
    applied = now;
    server.setSecureContext(contextOf(now.tls));
  };
  const nodeListeners = server.listeners("connection") as ((socket: Socket) => void)[];
  const accept = async (socket: Socket): Promise<void> => {
    // Until Node has the socket, a client's reset would be an error without a listener, which crashes the process.
    socket.on("error", () => socket.destroy());
    await apply().catch((error: unknown) =>
      logger.error("the new TLS settings cannot be used, the last good set stays", { why: toFailure(error).message }),
    );
    if (!socket.destroyed) for (const listener of nodeListeners) listener.call(server, socket);
  };
  server.removeAllListeners("connection");
  server.on("connection", (socket: Socket) => void accept(socket));
}

function contextOf(tls: WebTls): SecureContextOptions {
  return {
    cert: tls.certificate,
    key: tls.key.reveal(),
    ...(tls.clientCa === undefined ? {} : { ca: tls.clientCa }),
    ...(tls.ciphers === undefined ? {} : { ciphers: tls.ciphers }),
    ...(tls.curves === undefined ? {} : { ecdhCurve: tls.curves }),
    honorCipherOrder: tls.preferOurCiphers,
    minVersion: tls.minVersion,
    maxVersion: tls.maxVersion,
    // No session tickets: a resumed session is not verified again, so a withdrawn client certificate would still work.
    ...(tls.clientAuth === "none" ? {} : { secureOptions: constants.SSL_OP_NO_TICKET }),
  };
}

/** Why a client's certificate, or the lack of one, is refused; undefined if the client may connect. */
function refusalOf(socket: TLSSocket, { clientAuth, allowedSans }: WebTls): string | undefined {
  const certificate = socket.getPeerX509Certificate();
  const requires = clientAuth === "require" || clientAuth === "require-and-verify";
  if (certificate === undefined) return requires ? "it showed no certificate" : undefined;
  if (verifies(clientAuth) && !socket.authorized)
    return `its certificate is not valid (${String(socket.authorizationError)})`;
  if (allowedSans === undefined) return undefined;
  return hasName(certificate, allowedSans) ? undefined : "its certificate has none of client_allowed_sans";
}

/** `unverified`: the port does not check certificates against `client_ca_file`, so their names prove nothing. */
export type ClientVerdict = "named" | "other-name" | "no-certificate" | "unverified";

/** Whether the client of a connection has proved one of these names with its certificate. */
export function verifyClient(socket: Socket, tls: WebTls | undefined, names: readonly string[]): ClientVerdict {
  if (tls === undefined || !verifies(tls.clientAuth) || !(socket instanceof TLSSocket)) return "unverified";
  const certificate = socket.getPeerX509Certificate();
  if (certificate === undefined) return "no-certificate";
  // The connection may be older than the web configuration, and have been accepted without a check.
  if (!socket.authorized) return "unverified";
  return hasName(certificate, names) ? "named" : "other-name";
}

function verifies(clientAuth: WebTls["clientAuth"]): boolean {
  return clientAuth === "verify-if-given" || clientAuth === "require-and-verify";
}

function hasName({ subjectAltName = "" }: X509Certificate, names: readonly string[]): boolean {
  const allowed = names.map(canonical);
  return namesIn(subjectAltName).some((name) => allowed.includes(name));
}

/** Node writes `DNS:a.example, IP Address:::1, URI:…`, and quotes an ambiguous name as JSON. */
const NAME = /(?:DNS|IP Address|email|URI):(?<name>"(?:[^"\\]|\\.)*"|[^,]*)(?:, |$)/gu;

function namesIn(text: string): readonly string[] {
  return [...text.matchAll(NAME)].map(({ groups }) => {
    const name = groups?.["name"] ?? "";
    return canonical(name.startsWith('"') ? String(JSON.parse(name)) : name);
  });
}

/** One IPv6 address has many spellings. */
function canonical(name: string): string {
  return isIPv6(name) ? new URL(`http://[${name}]`).hostname : name;
}
