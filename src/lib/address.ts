import { trimTrailingSlashes } from "./slashes.ts";

/**
 * The part of an address before `/v1/`, without a trailing slash or a default port. The path counts, because behind one
 * proxy only the path tells nodes apart.
 */
export function apiBaseOf(address: string): string {
  const url = URL.parse(address);
  return url === null ? address : `${url.origin}${trimTrailingSlashes(url.pathname)}`;
}

export function sameServer(left: string, right: string): boolean {
  return apiBaseOf(left) === apiBaseOf(right);
}

const LISTEN = /^(?:\[(?<ipv6>[0-9a-f:.%]+)\]|(?<host>[^:[\]\s]*)):(?<port>\d{1,5})$/iu;

/** The message for an address that `readListen` refuses. */
export const NOT_HOST_AND_PORT = "it is not host:port; write for instance 127.0.0.1:9410 or [::1]:9410";

type Listen = { readonly host: string; readonly port: number };

/** Reads `host:port`, `[ipv6]:port` or `:port` (all interfaces); undefined for anything else. */
export function readListen(listen: string): Listen | undefined {
  const parts = LISTEN.exec(listen)?.groups;
  const port = Number(parts?.["port"]);
  return parts !== undefined && port <= 65_535 ? { host: parts["ipv6"] ?? parts["host"] ?? "", port } : undefined;
}

/** `readListen` for an address of our own: `*` is all interfaces too, and any other host must be a possible one. */
export function readBindAddress(listen: string): Listen | undefined {
  const read = readListen(listen.replace(/^\*:/u, ":"));
  if (read === undefined || read.host === "") return read;
  const host = listen.startsWith("[") ? read.host.replace(/%.*/u, "") : read.host;
  const isPossible =
    /^[\p{L}\d_.:-]+$/u.test(host) && URL.canParse(host.includes(":") ? `http://[${host}]` : `http://${host}`);
  return isPossible ? read : undefined;
}
