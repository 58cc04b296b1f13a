import type { TokenCredential, TokenCredentialOptions } from "@azure/identity";
import type { StorageSharedKeyCredential } from "@azure/storage-blob";
import { Secret } from "../lib/secret.ts";
import type { ProxyVariables } from "../lib/wire/proxy.ts";
import { ExplainedError } from "./cloud-failure.ts";
import { awaitLogin, type CloudLimits } from "./cloud-transport.ts";

/** Without a secret, Azure's default credential is used. A secret is read for each call. */
export type EntraLoginOptions = {
  readonly readClientSecret?: (() => Promise<Secret>) | undefined;
  readonly tenantId?: string | undefined;
  readonly clientId?: string | undefined;
  readonly proxies?: ProxyVariables | undefined;
};

export type AzureLoginOptions = EntraLoginOptions & {
  readonly account: string;
  readonly readAccountKey?: (() => Promise<Secret>) | undefined;
  readonly readSasToken?: (() => Promise<Secret>) | undefined;
};

export type AzureLogin =
  | { readonly by: "key"; readonly credential: StorageSharedKeyCredential }
  | { readonly by: "sas"; readonly query: Secret }
  | { readonly by: "token"; readonly credential: TokenCredential };

export function createAzureLogin(
  options: AzureLoginOptions,
  limits: CloudLimits,
): (signal: AbortSignal) => Promise<AzureLogin> {
  const byIdentity = createEntraLogin(options, limits, "azure.sasToken, azure.accountKey or azure.clientSecret");
  return async (signal) => {
    const key = await options.readAccountKey?.();
    if (key !== undefined) return await byKey(options.account, key);
    const sas = await options.readSasToken?.();
    if (sas !== undefined) return bySas(sas);
    return { by: "token", credential: await byIdentity(signal) };
  };
}

/** A token is cached until it expires or the client secret changes. `otherWays` names the settings for other logins. */
export function createEntraLogin(
  options: EntraLoginOptions,
  limits: CloudLimits,
  otherWays: string,
): (signal: AbortSignal) => Promise<TokenCredential> {
  let known: { readonly secret: string | undefined; readonly identity: TokenCredential } | undefined;
  const explain = (error: unknown): never => explainLogin(error, otherWays);
  return async (signal) => {
    const secret = (await options.readClientSecret?.())?.reveal();
    if (known === undefined || known.secret !== secret)
      known = { secret, identity: await openIdentity(secret, options, limits) };
    const { identity } = known;
    const getToken: TokenCredential["getToken"] = async (scopes) =>
      await awaitLogin(identity.getToken(scopes, { abortSignal: signal }).catch(explain), limits, signal);
    return { getToken };
  };
}

async function byKey(account: string, key: Secret): Promise<AzureLogin> {
  if (!/^[A-Za-z0-9+/]+={0,2}$/u.test(key.reveal()))
    throw new ExplainedError("denied", "azure.accountKey is not base64", "give the key alone, not a connection string");
  const { StorageSharedKeyCredential: SharedKey } = await import("@azure/storage-blob");
  return { by: "key", credential: new SharedKey(account, key.reveal()) };
}

/** The portal offers the token with a `?` before it, and as a whole URL. */
function bySas(written: Secret): AzureLogin {
  const query = written.reveal().slice(written.reveal().indexOf("?") + 1);
  if (/(?:^|&)sig=/u.test(query) && !/[;\s#]/u.test(query)) return { by: "sas", query: new Secret(query) };
  throw new ExplainedError("denied", "azure.sasToken is not a SAS token", "give the token alone: sv=…&sig=…");
}

async function openIdentity(secret: string | undefined, options: EntraLoginOptions, limits: CloudLimits) {
  const { ClientSecretCredential, DefaultAzureCredential } = await import("@azure/identity");
  const { tenantId, clientId } = options;
  const shared = {
    // The host is Microsoft's, or the one in AZURE_AUTHORITY_HOST, so there is no need to query a second host about it.
    disableInstanceDiscovery: true,
    retryOptions: { maxRetries: limits.attempts - 1, retryDelayInMs: limits.pauseMs },
    ...(await ownConnections(options, limits)),
  };
  try {
    if (secret !== undefined) return new ClientSecretCredential(tenantId ?? "", clientId ?? "", secret, shared);
    return new DefaultAzureCredential({
      ...shared,
      ...(tenantId === undefined ? {} : { tenantId }),
      ...(clientId === undefined ? {} : { managedIdentityClientId: clientId }),
    });
  } catch {
    const advice = "check azure.tenantId, azure.clientId, AZURE_AUTHORITY_HOST and AZURE_TOKEN_CREDENTIALS";
    throw new ExplainedError("denied", "the settings of the login are not valid", advice);
  }
}

/** Entra ID is reached with the same proxy and CAs as the storage. */
async function ownConnections({ proxies }: EntraLoginOptions, limits: CloudLimits): Promise<TokenCredentialOptions> {
  const { createAgents } = await import("../lib/wire/dispatcher.ts");
  const { httpsAgent } = createAgents({ connectMs: limits.connectMs, proxies });
  return {
    additionalPolicies: [
      {
        position: "perRetry",
        policy: {
          name: "sealwatchConnections",
          sendRequest: async (request, next) => {
            if (request.url.startsWith("https:")) request.agent = httpsAgent;
            request.timeout ||= limits.idleTimeoutMs;
            return await next(request);
          },
        },
      },
    ],
  };
}

/** Entra ID's number of the error is in the message only. */
function explainLogin(error: unknown, otherWays: string): never {
  const { name, message } = Object(error) as Partial<Error>;
  const number = /AADSTS\d{4,8}/u.exec(message ?? "")?.[0];
  if (number !== undefined) {
    const advice = "check the tenant, the client id, and the secret or the federated credential";
    throw new ExplainedError("denied", `Entra ID refused the login (${number})`, advice);
  }
  if (name === "AggregateAuthenticationError" || name === "CredentialUnavailableError") {
    const why = "neither the environment nor a workload identity nor a managed identity gives a token";
    throw new ExplainedError("denied", why, `assign an identity, or give ${otherWays}`);
  }
  throw new ExplainedError(
    "unreachable",
    "Entra ID gave no token",
    "check that the login service can be reached from here",
  );
}
