import type { client as Client, default as NodeVaultLibrary } from "node-vault";
import type { Dispatcher } from "../lib/wire/dispatcher.ts";
import { send, type WireRequest, type WireResponse } from "../lib/wire/send.ts";

/** The options that node-vault passes on to its HTTP layer unread. `search` is empty, or begins with `?`. */
type RequestOptions = Omit<WireRequest, "url"> & { readonly search: string; readonly dispatcher: Dispatcher };

/** Makes a call to a path below `/v1/`, and returns the response with any status code. */
export type NodeVault = (path: string, options: RequestOptions) => Promise<WireResponse>;

type Schema = { readonly req?: { readonly properties?: object } };
type Commands = Readonly<Record<string, { readonly method: string; readonly path: string; readonly schema?: Schema }>>;
type Command = (values: object) => Promise<unknown>;

let library: Promise<{ readonly default: typeof NodeVaultLibrary }> | undefined;

/** Loaded with the first call, because it brings axios and would slow down the start. */
export async function loadNodeVault(): Promise<typeof NodeVaultLibrary> {
  return (await (library ??= import("node-vault"))).default;
}

/**
 * node-vault makes every plain call, with `send` as its HTTP layer. Its own HTTP layer follows redirects with the
 * token, cannot be aborted and has no timeouts. These features are also switched off:
 * - its response handler, which loses the status code of `sys/health` and refuses a 202;
 * - token, namespace and path prefix from the environment, and the logging of bodies when DEBUG is set;
 * - its schemas, which drop the fields of newer servers. A body must be sent exactly as it was approved.
 */
export async function openNodeVault(endpoint: string): Promise<NodeVault> {
  const nodeVault = await loadNodeVault();
  const http = async ({ uri, search, dispatcher, ...request }: RequestOptions & { readonly uri: string }) =>
    await send(dispatcher, { ...request, url: uri + search });
  const client = nodeVault({
    endpoint,
    debug: () => {},
    tv4: Object.assign(() => true, { validate: () => true }),
    "request-promise": { defaults: () => http },
  }) as Client & { readonly commands: Commands };
  Object.assign(client, { token: "", namespace: "", pathPrefix: "" });
  client.handleVaultResponse = async (response) => response;
  const find = commandFinder(client.commands);
  return async (path, requestOptions) => {
    const found = find(requestOptions.method, path);
    const response =
      found === undefined
        ? client.request({ ...requestOptions, path: `/${path}` })
        : (Reflect.get(client, found.name) as Command)({ ...found.values, requestOptions });
    return (await response) as WireResponse;
  };
}

type CommandMatch = { readonly name: string; readonly values: Readonly<Record<string, string>> };

/**
 * Finds node-vault's command for a call, such as `stepDown`, and the values that fill its template to give this path.
 */
export function commandFinder(commands: Commands): (method: string, path: string) => CommandMatch | undefined {
  // A command whose schema has no properties, such as `certLogin`, throws before it sends.
  const usable = Object.entries(commands).filter(
    ([, { schema }]) => schema?.req === undefined || "properties" in schema.req,
  );
  const known = usable.map(([name, { method, path }]) => ({
    name,
    method,
    pattern: patternOf(path),
  }));
  return (method, path) => {
    const command = known.find((each) => each.method === method && each.pattern.test(path));
    return command && { name: command.name, values: { ...command.pattern.exec(path)?.groups } };
  };
}

/**
 * A value matches only characters that Mustache does not escape. A login matches only at its default mount, because
 * nothing else distinguishes the login commands.
 */
function patternOf(template: string): RegExp {
  const pattern = template
    .slice(1)
    .replace("?", "[?]")
    .replace("{{kubernetesPath}}", "kubernetes")
    .replaceAll(/\{\{(\w+)\}\}\{\{\^\1\}\}(\w+)\{\{\/\1\}\}/gu, "(?<$1>$2)")
    .replaceAll(/\{\{ ?(\w+) ?\}\}/gu, "(?<$1>[\\w.-]+)")
    .replaceAll(/[{}]/gu, "[$&]");
  return new RegExp(`^${pattern}$`, "u");
}
