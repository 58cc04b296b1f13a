import type NodeVaultLibrary from "node-vault";
import type { Dispatcher } from "../lib/wire/dispatcher.ts";
import { send, type WireRequest, type WireResponse } from "../lib/wire/send.ts";

/** The options that node-vault passes on to its HTTP layer unread. */
type RequestOptions = Omit<WireRequest, "url"> & { readonly dispatcher: Dispatcher };

/** Makes a call to a path below `/v1/`, with its query, and returns the response with any status code. */
export type NodeVault = (path: string, options: RequestOptions) => Promise<WireResponse>;

let library: Promise<{ readonly default: typeof NodeVaultLibrary }> | undefined;

/** Loaded with the first call, because it would slow down the start. */
export async function loadNodeVault(): Promise<typeof NodeVaultLibrary> {
  return (await (library ??= import("node-vault"))).default;
}

/**
 * Every plain call is node-vault's `request`. Its named commands drop the fields of newer servers, and a body must be
 * sent exactly as it was approved. These parts of the library are replaced:
 * - its HTTP layer, which follows redirects with the token, cannot be aborted and has no timeouts;
 * - its response handler, which loses the status code of `sys/health` and refuses a 202;
 * - token, namespace and path prefix from the environment, and the logging of bodies when DEBUG is set.
 */
export async function openNodeVault(endpoint: string): Promise<NodeVault> {
  const nodeVault = await loadNodeVault();
  const http = async ({ uri, dispatcher, ...request }: RequestOptions & { readonly uri: string }) =>
    await send(dispatcher, { ...request, url: uri });
  const client = nodeVault({ endpoint, debug: () => {}, "request-promise": { defaults: () => http } });
  Object.assign(client, { token: "", namespace: "", pathPrefix: "" });
  client.handleVaultResponse = async (response) => response;
  return async (path, options) => (await client.request({ ...options, path: `/${path}` })) as WireResponse;
}
