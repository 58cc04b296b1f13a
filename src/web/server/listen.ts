import { NOT_HOST_AND_PORT, readBindAddress } from "../../lib/address.ts";
import { FailureError } from "../../lib/failure.ts";

/** Reads `host:port`, `[ipv6]:port`, or `:port` and `*:port` (all interfaces); throws `FailureError` for anything else. */
export function parseListen(listen: string): { readonly host: string; readonly port: number } {
  const read = readBindAddress(listen);
  if (read !== undefined) return read;
  throw new FailureError({
    reason: "refused",
    message: `cannot listen on "${listen}": ${NOT_HOST_AND_PORT}`,
    retryable: false,
  });
}

/** Without a host, on all interfaces. */
export type HealthAddress = { readonly path: string } | { readonly host?: string; readonly port: number };

/** Like `parseListen`, but also accepts the absolute path of a Unix socket. */
export function parseHealthListen(listen: string): HealthAddress {
  if (listen.startsWith("/")) return { path: listen };
  const { host, port } = parseListen(listen);
  return host === "" ? { port } : { host, port };
}
