import type { client as Client } from "node-vault";
import type { WireRequest, WireResponse } from "../wire/send.ts";

/** Request is what is asked of a node: all but where. */
type Request = Omit<WireRequest, "url">;

/**
 * Creates the node-vault client of one node; what it gives sends a request to a path below `/v1/`, with `?query` if any.
 *
 * What node-vault is used for: it builds the request (address, API version, path) and gives the answer back. What it is
 * kept from: its own HTTP layer follows redirects with the token, cannot be aborted and has no time-outs, so `send`
 * replaces it; its answer handler loses the code of `sys/health` and refuses 202, so ours passes everything on; it takes
 * token, namespace and path prefix from the environment and logs bodies with DEBUG set, so all of that is emptied. It would
 * also check what we hand over against a JSON schema; the compiler did that.
 */
export function createNodeVault(
  address: string,
  send: (request: WireRequest) => Promise<WireResponse>,
): (path: string, request: Request) => Promise<WireResponse> {
  let opening: Promise<Client> | undefined;
  let client: Client | undefined;
  return async (path, request) => {
    client ??= await (opening ??= openClient(address, send));
    return (await client.request({ ...request, path: `/${path}` })) as WireResponse;
  };
}

async function openClient(address: string, send: (request: WireRequest) => Promise<WireResponse>): Promise<Client> {
  // With the first call, because it brings axios: a program that has asked nothing yet starts without it.
  const { default: nodeVault } = await import("node-vault");
  const client = nodeVault({
    endpoint: address,
    commands: {},
    debug: () => {},
    tv4: Object.assign(() => true, { validate: () => true }),
    "request-promise": {
      defaults: () => (request: Request & { readonly uri: string }) => send({ ...request, url: request.uri }),
    },
  });
  Object.assign(client, { token: "", namespace: "", pathPrefix: "" });
  client.handleVaultResponse = async (response) => response;
  return client;
}
