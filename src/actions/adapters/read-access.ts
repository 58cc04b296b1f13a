import type { ClusterConfig } from "../../config/sections/cluster.ts";
import type { SecretSource } from "../../config/sections/values.ts";
import { FailureError, toFailure } from "../../lib/failure.ts";
import { readSecret, readToken, type SecretEnvironment } from "../../lib/files/read-secret.ts";
import { createReloadingTls } from "../../lib/files/tls-files.ts";
import { trimSlashes } from "../../lib/slashes.ts";
import type { PolicyRule } from "../../vocabulary/vault-policy.ts";
import type { CallOptions } from "../../vault/call.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import { anyValidToken, ownCapabilities, ownNames, tokenLookupSelf } from "../../vault/endpoints/tokens.ts";
import { missingCapabilities, readHeldCapabilities } from "../../vault/held-capabilities.ts";
import type { ReadAccess, TokenOrigin } from "../services.ts";

type Entry = Pick<ClusterConfig, "token" | "auth"> & Partial<Pick<ClusterConfig, "tls">>;

type ReadAccessTarget = {
  readonly entry: Entry;
  /** The rules that the token must have. */
  readonly needed: readonly PolicyRule[];
  readonly environment: SecretEnvironment;
};

/** Finds where a cluster's read token comes from, whether it is valid, and which rights it lacks. */
export async function examineReadAccess(
  cluster: VaultCluster,
  { entry, needed, environment }: ReadAccessTarget,
  options: CallOptions,
): Promise<ReadAccess> {
  const origin = originOf(entry);
  if (origin.kind === "none") return { origin, finding: { is: "unconfigured" } };
  const why = await whyUnreadable(entry, environment);
  if (why !== undefined) return { origin, finding: { is: "unreadable", why } };
  return { origin, finding: await checkTokenOnCluster(cluster, needed, options) };
}

function originOf(entry: Entry): TokenOrigin {
  const { auth } = entry;
  const secret = secretOf(entry);
  if (secret === undefined) return { kind: "none", file: "", variable: "", mount: "", role: "" };
  const source = "file" in secret ? { file: secret.file, variable: "" } : { file: "", variable: secret.env };
  if (auth === undefined) return { kind: "token", ...source, mount: "", role: "" };
  const mount = trimSlashes(auth.mount);
  return { kind: auth.method, ...source, mount, role: auth.method === "approle" ? "" : (auth.role ?? "") };
}

function secretOf({ token, auth, tls }: Entry): SecretSource | undefined {
  if (auth === undefined) return token;
  if (auth.method === "approle") return auth.secretId;
  if (auth.method === "cert") return { file: auth.certFile ?? tls?.certFile ?? "" };
  return auth.method === "jwt" ? auth.jwt : { file: auth.jwtFile };
}

async function whyUnreadable(entry: Entry, environment: SecretEnvironment): Promise<string | undefined> {
  const secret = secretOf(entry);
  try {
    if (entry.auth?.method === "cert") createReloadingTls(entry.auth, { section: "auth" })();
    else if (secret !== undefined) await (entry.auth === undefined ? readToken : readSecret)(secret, environment);
    return undefined;
  } catch (error) {
    return toFailure(error).message;
  }
}

async function checkTokenOnCluster(
  cluster: VaultCluster,
  needed: readonly PolicyRule[],
  options: CallOptions,
): Promise<ReadAccess["finding"]> {
  const active = await cluster.activeNode(options);
  const responses = await orDenial(
    Promise.all([
      active.read(ownNames, options),
      active.read(tokenLookupSelf, options),
      readHeldCapabilities(active, needed, { ...options, namespace: cluster.namespace }),
    ]),
  );
  if (!(responses instanceof FailureError)) {
    const [names, life, held] = responses;
    const lacking = needed.filter((rule) => missingCapabilities(held, rule).length > 0);
    return { is: "valid", ...names, life, lacks: lacking.map(({ path }) => path) };
  }
  // A token without the `default` policy gets the same 403 as a dead one.
  if ((await orDenial(active.read(anyValidToken, options))) instanceof FailureError)
    return { is: "refused", why: responses.message };
  const lacks = [tokenLookupSelf.path, ownCapabilities([]).path];
  return { is: "valid", accessor: "", policies: [], life: undefined, lacks };
}

async function orDenial<T>(read: Promise<T>): Promise<T | FailureError> {
  try {
    return await read;
  } catch (error) {
    if (error instanceof FailureError && error.reason === "denied") return error;
    throw error;
  }
}
