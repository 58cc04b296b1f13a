import { BlockList, isIP, type Socket } from "node:net";
import { unescape } from "node:querystring";
import { explainConnection } from "../connection-error.ts";
import { FailureError } from "../failure.ts";
import { defaultTls } from "../files/tls-files.ts";
import { setLimit } from "../running-time.ts";

// A static import of node:http would also load Node's own copy of undici, which slows the start.
const { request: requestHttp } = process.getBuiltinModule("node:http");
const { request: requestHttps } = process.getBuiltinModule("node:https");

/**
 * The environment. Only `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY` are read, and their lower-case forms take
 * precedence.
 */
export type ProxyVariables = Readonly<Record<string, string | undefined>>;

/** A server to connect to. An IPv6 address has no brackets. */
export type Target = { readonly isTls: boolean; readonly hostname: string; readonly port: number };

/**
 * Gives the proxy through which a server is reached; undefined when it is reached directly. Throws reason `refused` for
 * an unusable variable.
 */
export function proxyFor(target: Target, variables: ProxyVariables): URL | undefined {
  const read = (name: string): string => (variables[name.toLowerCase()] || variables[name] || "").trim();
  const name = target.isTls ? "HTTPS_PROXY" : "HTTP_PROXY";
  const written = read(name);
  if (
    written === "" ||
    read("NO_PROXY")
      .split(/[\s,]+/u)
      .some((entry) => matches(entry.toLowerCase(), target))
  )
    return undefined;
  const proxy = URL.parse(written.includes("://") ? written : `http://${written}`);
  if (proxy?.protocol === "http:" || proxy?.protocol === "https:") return proxy;
  // The value is not shown: it may hold a password.
  const message = `cannot reach ${authorityOf(target)}: ${name} is no http:// or https:// address; correct the variable`;
  throw new FailureError({ reason: "refused", retryable: false, message });
}

/**
 * An entry of NO_PROXY is `*`, a network (`10.0.0.0/8`), or an address or a domain with its subdomains, with or without
 * a port.
 */
function matches(entry: string, { hostname, port }: Target): boolean {
  if (entry === "*") return true;
  if (entry.includes("/")) return isInNetwork(hostname, entry);
  const [, host = entry, onlyPort] = isIP(entry) === 0 ? (/^\[?(.*?)\]?(?::(\d+))?$/u.exec(entry) ?? []) : [];
  if (host === "" || (onlyPort !== undefined && Number(onlyPort) !== port)) return false;
  const domain = host.replace(/^\*?\./u, "");
  return hostname === domain || (isIP(hostname) === 0 && hostname.endsWith(`.${domain}`));
}

function isInNetwork(address: string, network: string): boolean {
  const [first = "", bits = ""] = network.split("/");
  const version = isIP(first);
  if (version === 0 || version !== isIP(address) || !/^\d+$/u.test(bits) || Number(bits) > (version === 4 ? 32 : 128))
    return false;
  const family = version === 4 ? "ipv4" : "ipv6";
  const list = new BlockList();
  list.addSubnet(first, Number(bits), family);
  return list.check(address, family);
}

/**
 * Opens a tunnel to a server through a proxy (CONNECT). Throws reason `unreachable`, naming the proxy without its
 * password. `key` is where the configuration names the proxy, if the environment does not.
 */
export async function openTunnel(proxy: URL, target: Target, timeoutMs: number, key?: string): Promise<Socket> {
  const { promise, resolve, reject } = Promise.withResolvers<Socket>();
  const path = authorityOf(target);
  const fail = (why: string): void => {
    const message = `cannot reach ${path} through the proxy ${proxy.host}: ${why}; check the proxy, ${key === undefined ? "or name the server in NO_PROXY" : `and ${key}`}`;
    reject(new FailureError({ reason: "unreachable", retryable: true, message }));
  };
  const options = { method: "CONNECT", path, headers: { host: path, ...credentialsOf(proxy) }, agent: false };
  const tls = () => ({
    secureContext: defaultTls(),
    rejectUnauthorized: true,
    servername: isIP(proxy.hostname) === 0 ? proxy.hostname : "",
  });
  const request =
    proxy.protocol === "https:"
      ? requestHttps(proxy.origin, { ...options, ...tls() })
      : requestHttp(proxy.origin, options);
  const cancelLimit = setLimit(timeoutMs, () => {
    fail(`no answer within ${timeoutMs} ms`);
    request.destroy();
  });
  request.on("error", (error) => fail(explainConnection(error).why));
  request.once("connect", ({ statusCode }, socket) => {
    if (statusCode === 200) return resolve(socket);
    socket.destroy();
    fail(statusCode === 407 ? "it wants a user and a password that it knows (407)" : `it answers ${statusCode}`);
  });
  request.end();
  return await promise.finally(cancelLimit);
}

function credentialsOf({ username, password }: URL): Record<string, string> {
  if (username === "") return {};
  return { "proxy-authorization": `Basic ${Buffer.from(unescape(`${username}:${password}`)).toString("base64")}` };
}

function authorityOf({ hostname, port }: Target): string {
  return `${isIP(hostname) === 6 ? `[${hostname}]` : hostname}:${port}`;
}
