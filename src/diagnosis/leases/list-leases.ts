import { FailureError } from "../../lib/failure.ts";
import { parseJson } from "../../lib/json.ts";
import { withChildNamespaces } from "../../vocabulary/vault-policy.ts";
import type { CallOptions } from "../../vault/call.ts";
import { leasesLookup } from "../../vault/endpoints/leases.ts";
import { inNamespace } from "../../vault/endpoints/namespaces.ts";
import type { VaultNode } from "../../vault/node.ts";

/** One level of the tree of leases: how many leases end there, and the prefixes below it, each with its slash. */
export type LeaseList = {
  readonly leases: number;
  /** The first `maxPrefixes` of them. */
  readonly prefixes: readonly string[];
  readonly prefixCount: number;
};

/** A prefix of leases within a namespace; `namespace` is empty for the cluster's own. */
export type LeaseLocation = { readonly namespace: string; readonly prefix: string };

export const LIST_LEASES_POLICY = withChildNamespaces([
  { path: "sys/leases/lookup/*", capabilities: ["list", "sudo"] },
]);

/** Lists one level of a node's leases. Vault returns 404 instead of an empty list. */
export async function listLeases(
  node: VaultNode,
  { namespace, prefix }: LeaseLocation,
  { maxPrefixes, ...call }: CallOptions & { readonly maxPrefixes: number },
): Promise<LeaseList> {
  const endpoint = inNamespace(namespace, leasesLookup(prefix));
  try {
    const { body } = await node.stream(endpoint, call);
    return await scanKeys(body, { maxPrefixes, what: `${endpoint.path} on ${node.name}` });
  } catch (error) {
    if (error instanceof FailureError && error.reason === "not-found") return emptyList();
    throw error;
  }
}

function emptyList(): { leases: number; readonly prefixes: string[]; prefixCount: number } {
  return { leases: 0, prefixes: [], prefixCount: 0 };
}

/** Limits the response without its keys, and a single key. Vault's is a few hundred bytes, unless it has warnings. */
const MAX_BUFFERED_BYTES = 64 * 1024;

/** A key and the comma after it. The last key of a list has no comma, and is left to `JSON.parse`. */
const KEY = /[ \t\r\n]*"[^"\\]*(?:\\.[^"\\]*)*"[ \t\r\n]*,/uy;

/**
 * Reads `{"data": {"keys": ["h1a2b…", "login/"]}}` as it arrives, because a list may have a million leases: keys are
 * counted and cut out, and the little that is left is parsed at the end. Throws `invalid-answer` for any other
 * response, and for one that was cut off. No error quotes the response, which holds lease ids.
 */
export async function scanKeys(
  body: AsyncIterable<Uint8Array>,
  { maxPrefixes, what }: { readonly maxPrefixes: number; readonly what: string },
): Promise<LeaseList> {
  let list = emptyList();
  const count = (key: unknown): void => {
    if (typeof key !== "string") throw invalidResponse(what);
    if (!key.endsWith("/")) list.leases += 1;
    else if (list.prefixCount++ < maxPrefixes) list.prefixes.push(key);
  };
  const cutKeys = (text: string): string => {
    const hasEscapes = text.includes("\\");
    let from = 0;
    for (KEY.lastIndex = 0; KEY.test(text); from = KEY.lastIndex) {
      // Nearly every key is a plain lease, which need not be parsed.
      const end = KEY.lastIndex;
      if (!hasEscapes && text[end - 2] === '"' && text[end - 3] !== "/") list.leases += 1;
      else count(parseLatin1Json(text.slice(from, end - 1)));
    }
    return text.slice(from);
  };
  /** The response up to the `[` of `data.keys`; undefined until that has come. */
  let head: string | undefined;
  let rest = "";
  for await (const chunk of body) {
    const searched = rest.length;
    rest += Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length).toString("latin1");
    const keysAt = head === undefined ? findKeys(rest.slice(0, MAX_BUFFERED_BYTES), searched) : undefined;
    if (keysAt !== undefined) [head, rest] = [rest.slice(0, keysAt), rest.slice(keysAt)];
    if (head !== undefined) rest = cutKeys(rest);
    if (rest.length > MAX_BUFFERED_BYTES) throw invalidResponse(what);
  }
  // `null` stands for the keys that were cut out. If it is gone, a second member `keys` has replaced them.
  const wasCut = list.leases + list.prefixCount > 0;
  const keys = keysOf(`${head ?? ""}${wasCut ? "null," : ""}${rest}`);
  if (keys === undefined) throw invalidResponse(what);
  if (wasCut && keys[0] === null) keys.shift();
  else list = emptyList();
  for (const key of keys) count(key);
  return list;
}

/**
 * Finds where the list of `data.keys` starts: at the first `"keys":[` that gives such a list when the JSON is closed
 * there. So other members may come first (Go sorts `key_info` before `keys`), even with a `keys` of their own.
 */
function findKeys(text: string, searched: number): number | undefined {
  for (const { 0: found, index } of text.matchAll(/"keys"\s*:\s*\[/gu)) {
    const at = index + found.length;
    if (at > searched && keysOf(`${text.slice(0, at)}null]}}`)?.[0] === null) return at;
  }
  return undefined;
}

function keysOf(text: string): unknown[] | undefined {
  const keys = (parseLatin1Json(text) as { readonly data?: { readonly keys?: unknown } | null } | null | undefined)
    ?.data?.keys;
  return Array.isArray(keys) ? keys : undefined;
}

/** Takes latin1, one character per byte of UTF-8. Undefined if it is not JSON. */
function parseLatin1Json(text: string): unknown {
  return parseJson(Buffer.from(text, "latin1").toString());
}

function invalidResponse(what: string): FailureError {
  return new FailureError({
    reason: "invalid-answer",
    retryable: true,
    message: `cannot read ${what}: its body is not the list that Vault sends; check that Vault answers and not a proxy`,
  });
}
