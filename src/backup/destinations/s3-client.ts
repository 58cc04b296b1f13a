import type * as Sdk from "@aws-sdk/client-s3";
import { createS3Login, type S3Login } from "../../cloud/aws-login.ts";
import { createReloadingTls, type CurrentTls } from "../../lib/files/tls-files.ts";
import type { Logger } from "../../lib/logger.ts";
import { limitBody } from "../../lib/wire/limit-body.ts";
import type { ProxyVariables } from "../../lib/wire/proxy.ts";
import { loginFailure, UnusableResponseError, WRONG_SERVER } from "./s3-failure.ts";

export type S3Options = S3Login & {
  readonly name: string;
  readonly bucket: string;
  /** Every key with this prefix is listed, whatever slashes follow: a bucket has no folders. */
  readonly prefix: string;
  /** Key suffix of a finished backup. */
  readonly suffix: string;
  readonly otherSuffix?: string | undefined;
  readonly opaque?: boolean | undefined;
  /** URL of a server other than Amazon's. */
  readonly endpoint?: string | undefined;
  readonly forcePathStyle: boolean;
  readonly caFile?: string | undefined;
  readonly encryption?: "sse-s3" | "sse-kms" | undefined;
  readonly kmsKeyId?: string | undefined;
  readonly proxies?: ProxyVariables | undefined;
  readonly limits?: Partial<S3Limits> | undefined;
  readonly logger?: Logger | undefined;
};

export type S3Limits = {
  readonly connectMs: number;
  /** Longest wait for the response headers, and between two chunks of the body. */
  readonly idleTimeoutMs: number;
  /** The same while an object is transferred: sending a part counts as idle time, and so does a reader that pauses. */
  readonly transferMs: number;
  readonly attempts: number;
  /** Most pages in one listing. A page has up to 1000 objects. */
  readonly pages: number;
  readonly bodyBytes: number;
  /** One part of an upload is held in memory. S3 allows 10 000 parts. */
  readonly partBytes: number;
  /** A larger object is copied in parts of this size. S3 copies at most 5 GB in one request. */
  readonly copyBytes: number;
};

/** A page of 1000 keys of maximum length is under 2 MB. A prefix with a million objects is not a backup folder. */
const LIMITS: S3Limits = {
  connectMs: 5000,
  idleTimeoutMs: 15_000,
  transferMs: 120_000,
  attempts: 3,
  pages: 1000,
  bodyBytes: 16 * 1024 * 1024,
  partBytes: 16 * 1024 * 1024,
  copyBytes: 1024 * 1024 * 1024,
};

/** A client for one operation, with the keys of that moment. */
export type S3Session = Disposable & {
  readonly sdk: typeof Sdk;
  readonly client: Sdk.S3Client;
  readonly Bucket: string;
  /** The second argument of `client.send`. */
  readonly sending: { readonly abortSignal: AbortSignal };
  readonly options: S3Options;
  readonly limits: S3Limits;
};

/** The responses of a `listing` are limited in size, and a `transfer` may take longer than the others. */
export type OpenS3 = (purpose: "listing" | "range" | "transfer", signal: AbortSignal) => Promise<S3Session>;

/** The SDK is heavy, so it is only loaded at the first operation. */
export function createS3Opener(options: S3Options): OpenS3 {
  const { region, endpoint, forcePathStyle, caFile, stsEndpoint, logger } = options;
  const limits = { ...LIMITS, ...options.limits };
  const tls = createReloadingTls({ caFile }, { section: "s3", logger });
  // Amazon's own STS has a public certificate.
  const logIn = createS3Login(
    options,
    async () => await connection(options, limits, stsEndpoint === undefined ? undefined : tls),
    loginFailure,
  );
  return async (purpose, abortSignal) => {
    const sdk = await import("@aws-sdk/client-s3");
    const idleTimeoutMs = purpose === "transfer" ? limits.transferMs : limits.idleTimeoutMs;
    const client = new sdk.S3Client({
      region,
      forcePathStyle,
      ...(endpoint === undefined ? {} : { endpoint }),
      credentials: logIn,
      ...(await connection(options, { ...limits, idleTimeoutMs }, tls)),
      // By default the SDK adds checksum headers that many servers refuse. Uploads negotiate their own checksum.
      requestChecksumCalculation: "WHEN_REQUIRED",
      responseChecksumValidation: "WHEN_REQUIRED",
    });
    if (purpose === "listing") limitBody(client.config.requestHandler, limits.bodyBytes, tooLarge);
    const session = { sdk, client, Bucket: options.bucket, sending: { abortSignal }, options, limits };
    return { ...session, [Symbol.dispose]: () => client.destroy() };
  };
}

async function connection({ proxies }: S3Options, limits: S3Limits, tls: CurrentTls | undefined) {
  const { createAgents } = await import("../../lib/wire/dispatcher.ts");
  return {
    maxAttempts: limits.attempts,
    requestHandler: {
      ...createAgents({ connectMs: limits.connectMs, proxies, tls }),
      connectionTimeout: limits.connectMs,
      requestTimeout: limits.idleTimeoutMs,
      socketTimeout: limits.idleTimeoutMs,
      throwOnRequestTimeout: true,
    },
  };
}

function tooLarge(why: string): UnusableResponseError {
  return new UnusableResponseError("too-large", why, WRONG_SERVER);
}
