import type { Canary, Clients } from "../config/sections/clients.ts";
import { CLIENT_ADDRESS } from "../vocabulary/client-address.ts";
import { FailureError } from "../lib/failure.ts";
import type { Secret } from "../lib/secret.ts";
import type { CallOptions, VaultTransport } from "./call.ts";
import { createTokenSource, type LoginDependencies } from "./cluster-tokens.ts";
import type { ClientCanary, ClusterClients } from "./cluster.ts";
import { escapePath } from "./endpoint.ts";
import { chooseNode, createTokenApi, loginPath } from "./login/token-api.ts";
import { createVaultNode } from "./node.ts";
import { createVaultTransport, type TransportOptions } from "./transport.ts";

type ClientDependencies = {
  readonly cluster: string;
  readonly namespace: string | undefined;
  readonly tls: TransportOptions["tls"];
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Without it, canaries cannot log in: the command makes no tokens. */
  readonly login: LoginDependencies | undefined;
  readonly transports: () => readonly VaultTransport[];
  readonly clusterId: () => string | undefined;
};

const REVOKE_MS = 2000;

/** Opens no connection yet. sealwatch's own tokens are NEVER sent to the client address. */
export function openClients(
  settings: Clients,
  dependencies: ClientDependencies,
): ClusterClients & { readonly close: () => Promise<void> } {
  const { address, tls, tokens, canaries } = settings;
  const entry =
    address === undefined
      ? undefined
      : createVaultTransport({
          node: { name: CLIENT_ADDRESS, address },
          tls: tls ?? dependencies.tls ?? {},
          tokens: {},
          namespace: dependencies.namespace,
        });
  const canaryDependencies = {
    ...dependencies,
    transports: entry === undefined ? dependencies.transports : () => [entry],
  };
  const revoking = new Set<Promise<void>>();
  return {
    address: entry && createVaultNode(entry, CLIENT_ADDRESS),
    tokens,
    settings,
    canaries: canaries.map((canary) => createCanary(canary, canaryDependencies, revoking)),
    close: async () => {
      await Promise.all(revoking);
      await entry?.close();
    },
  };
}

function createCanary(
  canary: Canary,
  canaryDependencies: ClientDependencies,
  revoking: Set<Promise<void>>,
): ClientCanary {
  const { name, auth, token, read, interval } = canary;
  const authKey = `the canary ${name}`;
  const namespace = auth?.namespace ?? canaryDependencies.namespace;
  const api =
    auth &&
    canaryDependencies.login &&
    createTokenApi({
      ...canaryDependencies,
      auth,
      authKey,
      namespace,
      readSecret: canaryDependencies.login.readSecret,
    });
  // Not within the poll's time: a token that is left behind would stay valid for its whole TTL.
  const revokeLater = (issued: Secret): void => {
    const ending = (api?.revoke(issued, { timeoutMs: REVOKE_MS }) ?? Promise.resolve())
      .catch(() => undefined)
      .finally(() => revoking.delete(ending));
    revoking.add(ending);
  };
  const ask: NonNullable<ClientCanary["request"]> = async (call) => {
    let path = auth === undefined ? (read ?? "") : loginPath(auth);
    let issued: Secret | undefined;
    try {
      issued = (await api?.login(call))?.token;
      const secret = issued ?? (token && (await createTokenSource(token, canaryDependencies.env).read(call)));
      if (read === undefined || secret === undefined) return { path };
      path = read;
      await readPath({ ...canaryDependencies, namespace }, { path, token: secret }, call);
      return { path };
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
      return { path, error };
    } finally {
      if (issued !== undefined) revokeLater(issued);
    }
  };
  return { name, intervalMs: interval, request: auth !== undefined && api === undefined ? undefined : ask };
}

/** THE RESPONSE IS SECRET, and is dropped here. */
async function readPath(
  { cluster, namespace, transports, clusterId }: ClientDependencies,
  { path, token }: { readonly path: string; readonly token: Secret },
  call: CallOptions,
): Promise<void> {
  const transport = await chooseNode({ cluster, transports: transports(), clusterId: clusterId() }, call);
  const where = namespace === undefined ? {} : { namespace };
  await transport.request({ ...call, ...where, method: "GET", path: escapePath(path), token });
}
