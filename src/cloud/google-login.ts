import type { AuthClient, AwsClientOptions, IdentityPoolClientOptions } from "google-auth-library";
import { z } from "zod";
import { timeoutSignal } from "../lib/running-time.ts";
import type { Secret } from "../lib/secret.ts";
import type { ProxyVariables } from "../lib/wire/proxy.ts";
import { ExplainedError, verdictOnConnection } from "./cloud-failure.ts";
import { awaitLogin, type CloudLimits } from "./cloud-transport.ts";

/**
 * If neither `readAccessToken` nor `readCredentials` is set, the application default credentials are used. Both
 * functions are called for each request.
 */
export type GcsLoginOptions = {
  readonly readAccessToken?: (() => Promise<Secret>) | undefined;
  /** Gives the JSON of a service account's key or of an external account. */
  readonly readCredentials?: (() => Promise<Secret>) | undefined;
  /** Where the configuration has these settings, for errors; default: `gcs`. */
  readonly section?: string;
  readonly proxies?: ProxyVariables | undefined;
};

/** The scope that every kind of login can have. The roles of the identity limit what its token may do. */
const SCOPES = ["https://www.googleapis.com/auth/cloud-platform"];

/** Google's libraries want a project, and would run `gcloud` to find one. Calls on objects need no project. */
export const ANY_PROJECT = "-";

/** Returns the headers that authorise a request. A token is cached until it expires or the credentials change. */
export function createGcsLogin(
  options: GcsLoginOptions,
  limits: CloudLimits,
): (signal: AbortSignal) => Promise<Record<string, string>> {
  let known: { readonly json: string | undefined; readonly client: Promise<AuthClient> } | undefined;
  return async (signal) => {
    const token = await options.readAccessToken?.();
    if (token !== undefined) return { authorization: `Bearer ${token.reveal()}` };
    const json = (await options.readCredentials?.())?.reveal();
    if (known === undefined || known.json !== json) known = { json, client: openClient(json, options, limits) };
    try {
      return await awaitLogin(known.client.then(readHeaders), limits, signal);
    } catch (error) {
      // The next login looks for the default credentials again, which may have been fixed.
      known = undefined;
      throw error;
    }
  };
}

/** Makes Google's libraries send through `send`, and leave the proxy variables to that function. */
export function through(send: (url: URL, init: never) => Promise<unknown>) {
  return { transporterOptions: { fetchImplementation: send as unknown as typeof fetch, noProxy: [/./u] } };
}

async function openClient(
  json: string | undefined,
  { proxies, section = "gcs" }: GcsLoginOptions,
  limits: CloudLimits,
) {
  const { GoogleAuth } = await import("google-auth-library");
  const { createFetch } = await import("../lib/wire/dispatcher.ts");
  const carry = createFetch({ connectMs: limits.connectMs, proxies });
  const send: Fetch = async (url, init) =>
    await carry(url, { ...init, redirect: "manual", signal: timeoutSignal(limits.idleTimeoutMs) });
  try {
    if (json !== undefined) return await clientOfFile(json, send);
    return await new GoogleAuth({ scopes: SCOPES, projectId: ANY_PROJECT, clientOptions: through(send) }).getClient();
  } catch {
    throw json === undefined ? noCredentials(section) : unusableFile(section);
  }
}

type Fetch = (url: string | URL, init: object) => Promise<unknown>;

const ServiceAccountKey = z.object({
  type: z.literal("service_account"),
  client_email: z.string(),
  private_key: z.string(),
  token_uri: z.url(),
});

/** The library's own readers of such files print a warning, and would run a program that the file names. */
async function clientOfFile(json: string, send: Fetch): Promise<AuthClient> {
  const { AwsClient, IdentityPoolClient, JWT } = await import("google-auth-library");
  const written = JSON.parse(json) as AwsClientOptions & IdentityPoolClientOptions;
  if (written.type === "external_account") {
    const options = { ...written, ...through(send), scopes: SCOPES };
    return written.credential_source?.environment_id ? new AwsClient(options) : new IdentityPoolClient(options);
  }
  const { client_email: email, private_key: key, token_uri: tokenUrl } = ServiceAccountKey.parse(written);
  // Unlike Google's libraries for other languages, this one would ignore `token_uri`.
  return new JWT({ email, key, scopes: SCOPES, ...through(async (_url, init) => await send(tokenUrl, init)) });
}

function noCredentials(section: string): ExplainedError {
  return new ExplainedError(
    "denied",
    "there are no usable credentials in GOOGLE_APPLICATION_CREDENTIALS, gcloud's folder or a metadata server",
    `give them there or as ${section}.credentialsFile`,
  );
}

function unusableFile(section: string): ExplainedError {
  return new ExplainedError(
    "denied",
    `${section}.credentialsFile is neither a service account's key nor an external account`,
    "give the JSON file as Google made it",
  );
}

async function readHeaders(client: AuthClient): Promise<Record<string, string>> {
  try {
    return Object.fromEntries(await client.getRequestHeaders());
  } catch (error) {
    throw loginFailure(error);
  }
}

function loginFailure(error: unknown): ExplainedError {
  const { response, code } = Object(error) as {
    response?: { status?: number; data?: { error?: unknown } };
    code?: unknown;
  };
  const { status, data } = response ?? {};
  if (status !== undefined) {
    const codeSuffix = typeof data?.error === "string" && /^[a-z_]{1,30}$/u.test(data.error) ? ` ${data.error}` : "";
    if (status === 429 || status >= 500)
      return new ExplainedError(
        status === 429 ? "rate-limited" : "server-error",
        `the login service said ${status}`,
        "try again",
      );
    const advice = "check that the key or the identity still exists, and this machine's clock";
    return new ExplainedError("denied", `the login was refused (${status}${codeSuffix})`, advice);
  }
  const connection = code === "ENOENT" || code === "EACCES" ? undefined : verdictOnConnection(error);
  if (connection !== undefined)
    return new ExplainedError(
      connection[0],
      `the login failed: ${connection[1]}`,
      "check that the login service can be reached from here",
    );
  return new ExplainedError(
    "denied",
    "the credentials give no token",
    "check their private key, or the token file that they name",
  );
}
