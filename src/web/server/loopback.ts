import type { IncomingMessage } from "node:http";

/** Not all of 127.0.0.0/8: a service mesh's sidecar passes other hosts' requests on from 127.0.0.6. */
const OWN_ADDRESS = /^(?:(?:::ffff:)?127[.]0[.]0[.]1|::1)$/u;

const LOOPBACK_NAME = /^(?:(?:.+[.])?localhost|127(?:[.]\d+){3}|\[::1\])$/u;

const PROXY_HEADER = /^(?:forwarded|via|x-forwarded-.+|x-real-ip|x-envoy-.+|.+-(?:client|connecting)-ip)$/u;

/** The `Host` header in lower case, without its port or a final dot; empty if it is missing or malformed. */
export function hostNameOf({ headers: { host = "" } }: IncomingMessage): string {
  return URL.parse(`http://${host}`)?.hostname.replace(/[.]$/u, "") ?? "";
}

export function isLoopbackName(name: string): boolean {
  return LOOPBACK_NAME.test(name);
}

/**
 * Whether the request was made on this host, or through a tunnel such as `kubectl port-forward`. A proxy on this host
 * connects from loopback too, but it passes the public name on, adds a header, or speaks HTTP/1.0, as nginx long did.
 */
export function isFromLoopback(request: IncomingMessage): boolean {
  return (
    OWN_ADDRESS.test(request.socket.remoteAddress ?? "") &&
    isLoopbackName(hostNameOf(request)) &&
    request.httpVersion !== "1.0" &&
    !Object.keys(request.headers).some((name) => PROXY_HEADER.test(name))
  );
}

/**
 * Whether `externalUrl` leads to another port than the one that took the request. A proxy then stands in front, and it
 * may run on this host and leave no trace in a request.
 */
export function hasProxyInFront({ socket }: IncomingMessage, externalUrl: string | undefined): boolean {
  const url = URL.parse(externalUrl ?? "");
  if (url === null || isLoopbackName(url.hostname)) return false;
  return url.port !== String(socket.localPort) || (url.protocol === "https:") !== "encrypted" in socket;
}
