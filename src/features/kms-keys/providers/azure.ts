import type { KeyClient, KeyClientOptions, KeyProperties, KeyRotationPolicy } from "@azure/keyvault-keys";
import { createEntraLogin, type EntraLoginOptions } from "../../../cloud/azure-login.ts";
import {
  cloudFailure,
  findCause,
  ExplainedError,
  HttpStatusError,
  type Verdict,
} from "../../../cloud/cloud-failure.ts";
import { CLOUD_LIMITS, createTransport, type CloudResponse, type Send } from "../../../cloud/cloud-transport.ts";
import type { Clock, Timestamp } from "../../../lib/clock.ts";
import { shellWord } from "../../../lib/shell-word.ts";
import type { Key, KeyDescription } from "../key.ts";
import { withRotation } from "./rotation.ts";

type AzureKeyOptions = EntraLoginOptions & {
  readonly name: string;
  readonly vaultUrl: string;
  readonly keyName: string;
  /** Default: the current one. */
  readonly version?: string | undefined;
  readonly rotation?: boolean | undefined;
  readonly clock: Clock;
};

/** The connections to Entra ID and to the vault. */
export type AzureConnections = { readonly logIn: ReturnType<typeof createEntraLogin>; readonly send: Send };

/** A description has about 2 KB. */
const LIMITS = { ...CLOUD_LIMITS, attempts: 2, bodyBytes: 1024 * 1024 };

export function createAzureConnections(options: EntraLoginOptions): AzureConnections {
  return {
    logIn: createEntraLogin(options, LIMITS, "azure.clientSecret"),
    send: createTransport({ limits: LIMITS, proxies: options.proxies, errorCodeOf }),
  };
}

type Task = { readonly verb: string; readonly rights: string };

const DESCRIBE: Task = { verb: "read the state of", rights: "the role Key Vault Reader, or the key permission get" };
const ROTATION: Task = { verb: "read the rotation of", rights: "the right to read the key's rotation policy" };
const ROUND_TRIP: Task = { verb: "encrypt and decrypt with", rights: "the key permissions wrapKey and unwrapKey" };

/** The algorithm that the seal uses. The SDK would compute the older paddings by itself, without calling the service. */
const ALGORITHM = "RSA-OAEP-256";

/** A key of Azure Key Vault or of a managed HSM. The SDK is heavy, so it is only loaded at the first read. */
export function createAzureKey(
  options: AzureKeyOptions,
  { logIn, send }: AzureConnections = createAzureConnections(options),
): Key {
  const { name, keyName, version } = options;
  const { origin } = new URL(options.vaultUrl);
  const id = [origin, "keys", keyName, ...(version === undefined ? [] : [version])].join("/");
  const request = async <T>(task: Task, signal: AbortSignal, call: (client: KeyClient) => Promise<T>): Promise<T> => {
    try {
      const { KeyClient: Client } = await import("@azure/keyvault-keys");
      const pipeline = { httpClient: createHttpClient(send, signal), retryOptions: { maxRetries: 0 } };
      return await call(new Client(origin, await logIn(signal), pipeline));
    } catch (error) {
      throw cloudFailure(error, { what: `${task.verb} key ${id}`, signal, explain: (each) => explain(each, task) });
    }
  };
  return {
    name,
    provider: "azure",
    id,
    describe: async (signal) => {
      const description = await request(DESCRIBE, signal, async (client) => await describeKey(client, options, id));
      if (options.rotation !== true || version !== undefined) return description;
      return await withRotation(description, signal, async (limit) => {
        const policy = await request(ROTATION, limit, async (client) => await client.getKeyRotationPolicy(keyName));
        return { rotatesAt: nextRotation(policy, description) };
      });
    },
    roundTrip: async (plain, signal) =>
      await request(ROUND_TRIP, signal, async (client) => {
        const key = client.getCryptographyClient(keyName, version === undefined ? {} : { keyVersion: version });
        const wrapped = await key.wrapKey(ALGORITHM, plain);
        return (await key.unwrapKey(ALGORITHM, wrapped.result)).result;
      }),
  };
}

/** The SDK begins without a token, and learns from the 401 response for which service it needs one. */
function createHttpClient(send: Send, signal: AbortSignal): NonNullable<KeyClientOptions["httpClient"]> {
  return {
    sendRequest: async (request) => {
      const { method, url, body } = request;
      const { status, headers, text } = await send({
        method,
        url,
        headers: request.headers.toJSON(),
        body: typeof body === "string" ? body : undefined,
        signal,
        expectsChallenge: !request.headers.has("authorization"),
      });
      if (status === 401 && !("www-authenticate" in headers)) throw new HttpStatusError(status, "");
      return { request, status, headers: headersOf(headers), bodyAsText: text };
    },
  };
}

/** The SDK's own class for them is in a package that sealwatch does not depend on. */
function headersOf(received: Readonly<Record<string, string>>) {
  const headers = new Headers(received);
  return Object.assign(headers, {
    get: (name: string): string | undefined => received[name.toLowerCase()],
    toJSON: () => ({ ...received }),
  });
}

async function describeKey(client: KeyClient, options: AzureKeyOptions, id: string): Promise<KeyDescription> {
  const { keyName, version, clock } = options;
  try {
    const { properties } = await client.getKey(keyName, version === undefined ? {} : { version });
    return descriptionOf(properties, id, clock.now());
  } catch (error) {
    const refusal = findCause(error, HttpStatusError);
    if (refusal?.serviceCode === "KeyDisabled")
      return { state: "disabled", deletionAt: undefined, command: enabling(id) };
    if (refusal?.status !== 404) throw error;
  }
  const { properties } = await client.getDeletedKey(keyName).catch((error: unknown) => {
    if (findCause(error, HttpStatusError)?.status === 404) throw error;
    const why = "there is no such key or version; it may be soft-deleted, but the deleted keys cannot be read";
    throw new ExplainedError("not-found", why, "look with `az keyvault key show-deleted`, and do not restart any node");
  });
  const deleted = new URL(`/deletedkeys/${keyName}`, id).href;
  return {
    state: "pending-deletion",
    deletionAt: properties.scheduledPurgeDate?.getTime(),
    remarks: ["it is soft-deleted, and without purge protection it can be purged at any time"],
    command: `az keyvault key recover --id ${shellWord(deleted)}`,
  };
}

function enabling(id: string): string {
  return `az keyvault key set-attributes --id ${shellWord(id)} --enabled true`;
}

function descriptionOf(key: KeyProperties, id: string, now: Timestamp): KeyDescription {
  const expiresAt = key.expiresOn?.getTime();
  const times = { deletionAt: undefined, expiresAt, rotatedAt: key.createdOn?.getTime() };
  if (key.enabled === undefined) return { ...times, state: "unknown", remarks: ["the vault does not report it"] };
  if (!key.enabled) return { ...times, state: "disabled", command: enabling(id) };
  const outside = (why: string): KeyDescription => ({
    ...times,
    state: "unavailable",
    remarks: [`${why}, so Key Vault still unwraps with it but wraps nothing`],
  });
  if (expiresAt !== undefined && expiresAt <= now) return outside("it has expired");
  if (key.notBefore !== undefined && key.notBefore.getTime() > now) return outside("its activation date is to come");
  return { ...times, state: "enabled" };
}

function nextRotation({ lifetimeActions = [] }: KeyRotationPolicy, { rotatedAt, expiresAt }: KeyDescription) {
  const { timeAfterCreate, timeBeforeExpiry } = lifetimeActions.find(({ action }) => /^rotate$/iu.test(action)) ?? {};
  return shifted(rotatedAt, timeAfterCreate, 1) ?? shifted(expiresAt, timeBeforeExpiry, -1);
}

/** `period` is like `P90D` or `P1Y6M`. */
function shifted(time: Timestamp | undefined, period: string | undefined, sign: 1 | -1): Timestamp | undefined {
  const parts = /^P(?:(\d{1,3})Y)?(?:(\d{1,4})M)?(?:(\d{1,5})D)?$/u.exec(period ?? "");
  if (time === undefined || parts === null) return undefined;
  const [, years = 0, months = 0, days = 0] = parts;
  const date = new Date(time);
  return date.setUTCMonth(
    date.getUTCMonth() + sign * (Number(years) * 12 + Number(months)),
    date.getUTCDate() + sign * Number(days),
  );
}

/** These causes share the status 403 with a missing permission; the response has them as its inner code. */
function errorCodeOf({ text }: CloudResponse): string | undefined {
  return /"(KeyDisabled|ForbiddenByFirewall|ForbiddenByConnection)"/u.exec(text)?.[1];
}

function explain({ status, serviceCode }: HttpStatusError, { rights }: Task): Verdict | undefined {
  if (serviceCode === "KeyDisabled") return ["refused", "the key is disabled", "ask its owner to enable it"];
  if (serviceCode !== "")
    return ["denied", "the vault's firewall refuses sealwatch's network", "admit it, or use a private endpoint"];
  if (status === 401) return ["denied", "the vault does not accept the token", "use an identity of the vault's tenant"];
  if (status === 403)
    return ["denied", "sealwatch's identity may not, which says nothing about the nodes'", `give it ${rights}`];
  if (status === 404)
    return [
      "not-found",
      "there is no such key or version, and no deleted key of this name",
      "check azure.keyName, and do not restart any node until it is found",
    ];
  if (status === 429) return ["rate-limited", "the vault asks for fewer requests", "look at who else uses this vault"];
  return status >= 500 ? ["server-error", `the vault said ${status}`, "look at the health of Key Vault"] : undefined;
}
