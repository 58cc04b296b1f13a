import type { S3ClientConfig } from "@aws-sdk/client-s3";
import type { Clock } from "../lib/clock.ts";
import { FailureError } from "../lib/failure.ts";
import type { Secret } from "../lib/secret.ts";

type S3Keys = {
  readonly accessKeyId: Secret;
  readonly secretAccessKey: Secret;
  readonly sessionToken?: Secret | undefined;
};

export type S3Login = {
  readonly region: string;
  /** Called for each operation. Default: the SDK's credential chain (environment, web identity, instance). */
  readonly readCredentials?: (() => Promise<S3Keys>) | undefined;
  /** Assumed with those credentials. */
  readonly roleArn?: string | undefined;
  readonly externalId?: string | undefined;
  readonly stsEndpoint?: string | undefined;
  /** Without it nothing is reused: every operation logs in, and every listing is a full one. */
  readonly clock?: Clock | undefined;
};

type Credentials = ReturnType<typeof reveal> & { readonly expiration?: Date };
type Connection = Pick<S3ClientConfig, "maxAttempts" | "requestHandler">;

/** Temporary credentials are renewed this long before they expire, as the SDK does it. */
const RENEW_BEFORE_MS = 300_000;

/** Gives the current credentials. Temporary ones are shared by all operations; the others are read for each. */
export function createS3Login(
  login: S3Login,
  connectToSts: () => Promise<Connection>,
  explain: (error: unknown, roleArn: string | undefined) => Error,
): () => Promise<Credentials> {
  let held: Credentials | undefined;
  return async () => {
    const now = login.clock?.now() ?? Infinity;
    if (held?.expiration !== undefined && held.expiration.getTime() - now > RENEW_BEFORE_MS) return held;
    try {
      held = await logIn(login, connectToSts);
      return held;
    } catch (error) {
      // Else a refusal by STS would be taken for one by the bucket.
      throw error instanceof FailureError ? error : explain(error, login.roleArn);
    }
  };
}

async function logIn(login: S3Login, connectToSts: () => Promise<Connection>): Promise<Credentials> {
  const { region, readCredentials, roleArn, externalId, stsEndpoint } = login;
  const keys = readCredentials && reveal(await readCredentials());
  if (keys !== undefined && roleArn === undefined) return keys;
  const { fromNodeProviderChain, fromTemporaryCredentials } = await import("@aws-sdk/credential-providers");
  const clientConfig = {
    region,
    ...(await connectToSts()),
    ...(stsEndpoint === undefined ? {} : { endpoint: stsEndpoint }),
  };
  const masterCredentials = keys ?? (await fromNodeProviderChain({ clientConfig })());
  if (roleArn === undefined) return masterCredentials;
  const params = { RoleArn: roleArn, ExternalId: externalId, RoleSessionName: "sealwatch" };
  return await fromTemporaryCredentials({ clientConfig, masterCredentials, params })();
}

function reveal({ accessKeyId, secretAccessKey, sessionToken }: S3Keys) {
  const keys = { accessKeyId: accessKeyId.reveal(), secretAccessKey: secretAccessKey.reveal() };
  return sessionToken === undefined ? keys : { ...keys, sessionToken: sessionToken.reveal() };
}
