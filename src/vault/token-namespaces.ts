import { FailureError } from "../lib/failure.ts";
import type { Secret } from "../lib/secret.ts";
import type { Call, VaultRequest, VaultTransport } from "./call.ts";
import { isAdministrative, namespacePath, ownNamespace } from "./endpoints/namespaces.ts";
import { sysMetrics } from "./endpoints/server.ts";

/** Explains a 403 once the namespaces of request and token are known. */
export type Locate = (explain: (namespaces: NonNullable<Call["namespaces"]>) => FailureError) => Promise<FailureError>;

type TokenNamespaces = {
  /** Throws the earlier refusal if this token can never make the request, which spares the audit log a denial per scrape. */
  readonly of: (vaultRequest: VaultRequest, token: Secret | undefined, namespace: string) => Locate | undefined;
  /** Sends a request again in the token's namespace, if the root namespace denied it and that one may be administrative. */
  readonly withAdminFallback: <T>(
    vaultRequest: Pick<VaultRequest, "path" | "token">,
    send: (namespace?: string) => Promise<T>,
  ) => Promise<T>;
};

type TokenState = {
  readonly token: Secret;
  home?: Promise<string | undefined> | undefined;
  /** Set once its namespace turned out not to have the administrative paths. */
  isAdmin?: false;
  readonly refusals: Map<string, FailureError>;
};

/**
 * A 403 does not say whether a policy rule could help; the token's namespace does. That is looked up once for each
 * token, at its first 403. Undefined for a cluster in the root namespace.
 */
export function createTokenNamespaces(
  ofCluster: string | undefined,
  send: VaultTransport["request"],
): TokenNamespaces | undefined {
  if (namespacePath(ofCluster) === "") return undefined;
  const byPurpose = new Map<string, TokenState>();
  return {
    of: (vaultRequest, token, request) => {
      if (token === undefined) return undefined;
      // A minted token may not look itself up, and may have only one use.
      if (typeof vaultRequest.token !== "string") return async (explain) => explain({ request, token: undefined });
      const last = byPurpose.get(vaultRequest.token);
      const held: TokenState = last?.token.reveal() === token.reveal() ? last : { token, refusals: new Map() };
      byPurpose.set(vaultRequest.token, held);
      const key = `${vaultRequest.method} ${request}${vaultRequest.path}`;
      const refusal = held.refusals.get(key);
      if (refusal !== undefined) throw refusal;
      return async (explain) => {
        const home = await (held.home ??= lookUp(send, { ...vaultRequest, token }));
        if (home === undefined) held.home = undefined;
        const failure = explain({ request, token: home });
        // A listener can be opened for metrics at any time.
        if (failure.namespace === "root-only" && vaultRequest.path !== sysMetrics.path) held.refusals.set(key, failure);
        return failure;
      };
    },
    withAdminFallback: async ({ path, token }, attempt) =>
      await attempt().catch(async (denial: unknown) => {
        if (!isAdministrative(path) || !(denial instanceof FailureError) || denial.reason !== "denied") throw denial;
        // A minted token's namespace is not known. On HCP, the administrative one is at the top.
        const held =
          typeof token === "string"
            ? byPurpose.get(token)
            : { home: Promise.resolve(namespacePath(ofCluster).split("/")[0]) };
        return await sendAsAdmin(held ?? {}, denial, attempt);
      }),
  };
}

async function sendAsAdmin<T>(
  held: Pick<TokenState, "home" | "isAdmin">,
  denial: FailureError,
  send: (namespace: string) => Promise<T>,
): Promise<T> {
  const home = namespacePath(await held.home).slice(0, -1);
  if (home === "" || held.isAdmin === false) throw denial;
  return await send(home).catch((error: unknown) => {
    if (!(error instanceof FailureError) || error.namespace !== "root-only") throw error;
    held.isAdmin = false;
    throw denial;
  });
}

async function lookUp(
  send: VaultTransport["request"],
  { token, signal, timeoutMs }: VaultRequest,
): Promise<string | undefined> {
  const limits = { ...(signal === undefined ? {} : { signal }), ...(timeoutMs === undefined ? {} : { timeoutMs }) };
  const response = await send({ ...limits, method: "GET", path: ownNamespace.path, token }).catch(() => undefined);
  return ownNamespace.response.safeParse(response?.body).data;
}
