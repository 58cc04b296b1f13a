import { createHash } from "node:crypto";
import { pipeline, type Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import type { Bucket, File } from "@google-cloud/storage";
import { z } from "zod";
import { cloudFailure, findCause, ExplainedError, HttpStatusError, WRONG_SERVER } from "../../cloud/cloud-failure.ts";
import { CLOUD_LIMITS, createTransport } from "../../cloud/cloud-transport.ts";
import type { CloudResponse, CloudLimits, Send } from "../../cloud/cloud-transport.ts";
import { ANY_PROJECT, createGcsLogin, through, type GcsLoginOptions } from "../../cloud/google-login.ts";
import { NoSuchObject } from "../../cloud/object-failures.ts";
import type { FailureError } from "../../lib/failure.ts";
import { parseUntrusted } from "../../lib/parse-untrusted.ts";
import type { BackupStorage } from "../destination-client.ts";
import { paginate, partsOf, type Page, type Part } from "./pages-and-parts.ts";
import { explainGcs, gcsErrorCodeOf, NO_SUCH_BUCKET, type GcsTask } from "./gcs-failure.ts";
import { cancelUpload, sendPart, type Upload } from "./gcs-upload.ts";

export type GcsOptions = GcsLoginOptions & {
  readonly bucket: string;
  readonly prefix: string;
  readonly endpoint?: string | undefined;
  readonly kmsKeyName?: string | undefined;
  readonly limits?: CloudLimits | undefined;
};

/** One call of the storage. */
type Call = {
  readonly options: GcsOptions;
  readonly limits: CloudLimits;
  /** Sends with the login's headers. */
  readonly send: Send;
  readonly signal: AbortSignal;
  readonly failure: (error: unknown) => FailureError;
};

/** A bucket of Google Cloud Storage. The SDK is loaded by the first call. */
export function createGcsStorage(options: GcsOptions): BackupStorage {
  const { bucket, prefix, endpoint, proxies, limits = CLOUD_LIMITS } = options;
  const where = `gs://${bucket}/${prefix}`;
  const location = endpoint === undefined ? where : `${where} at ${new URL(endpoint).host}`;
  const transport = createTransport({ limits, proxies, errorCodeOf: gcsErrorCodeOf });
  const login = createGcsLogin(options, limits);
  const send: Send = async (request) =>
    await transport({ ...request, headers: { ...request.headers, ...(await login(request.signal)) } });
  const begin = (task: GcsTask, what: string, signal: AbortSignal): Call => {
    const explain = (refusal: HttpStatusError) => explainGcs(refusal, task, options.kmsKeyName !== undefined);
    const failure = (error: unknown) => cloudFailure(error, { what: `${what} in ${location}`, signal, explain });
    return { options, limits, send, signal, failure };
  };
  return {
    where,
    keyOf: (name) => `${prefix}${name}`,
    pages: ({ signal, from }) => list(begin("list", "list backups", signal), from),
    read: (key, { signal, range }) => read(begin("read", `read ${key}`, signal), key, range),
    write: async (key, content, { signal }) => await write(begin("write", `write ${key}`, signal), key, content),
    point: async (key, target, { signal }) =>
      await copy(begin("point", `copy ${target} to ${key}`, signal), target, key),
    remove: async (key, { signal }) => await remove(begin("remove", `remove ${key}`, signal), key),
    // An upload that was never finalised cannot be listed, and Google drops it after a week.
    removeUnfinished: async () => {},
  };
}

const GOOGLE = "https://storage.googleapis.com";

/** The SDK takes no signal, so each call gets a client of its own, whose requests carry the call's signal. */
async function openBucket({ options, send, signal }: Call, idleTimeoutMs?: number): Promise<Bucket> {
  const { Storage } = await import("@google-cloud/storage");
  const { PassThroughClient } = await import("google-auth-library");
  type Init = { method?: string; headers: Headers; body?: string; responseType?: string };
  const carry = async (url: URL, { method = "GET", headers, body, responseType }: Init) => {
    const isDownload = responseType === "stream";
    const response = await send({
      method,
      url: url.href,
      // Only a download may come packed: that is how an object with Content-Encoding: gzip comes as it is stored.
      headers: { ...Object.fromEntries(headers), "accept-encoding": isDownload ? "gzip" : "identity" },
      body,
      signal,
      isDownload,
      idleTimeoutMs,
    });
    // The SDK would take a proxy's page with status 200 for an empty bucket, or for a removed object.
    if (response.text.trim() !== "") JSON.parse(response.text);
    const stream = response.stream && asStored(response.stream, response.headers);
    return { status: response.status, headers: new Headers(response.headers), body: stream, text: () => response.text };
  };
  return new Storage({
    apiEndpoint: options.endpoint ?? GOOGLE,
    projectId: ANY_PROJECT,
    authClient: new PassThroughClient(through(carry)),
    useAuthWithCustomEndpoint: true,
    retryOptions: { autoRetry: false, retryableErrorFn: () => false },
  }).bucket(options.bucket);
}

/** Undoes packing that was done on the way. Unpacking cannot be undone, so it is an error. */
function asStored(stream: Readable, headers: CloudResponse["headers"]): Readable {
  const [stored, sent] = [headers["x-goog-stored-content-encoding"], headers["content-encoding"]];
  if (!("x-goog-generation" in headers) || (stored === "gzip" && sent !== "gzip")) {
    stream.destroy();
    throw new ExplainedError("invalid-answer", "the answer is not the object as it is stored", WRONG_SERVER);
  }
  return stored === "identity" && sent === "gzip" ? pipeline(stream, createGunzip(), () => {}) : stream;
}

const Listing = z.object({
  kind: z.literal("storage#objects"),
  nextPageToken: z.string().optional(),
  items: z
    .array(
      z.object({
        name: z.string(),
        size: z.coerce.number(),
        // Not `updated`, which a hold or a changed label makes new.
        timeCreated: z.iso.datetime({ offset: true }),
        md5Hash: z.string().optional(),
      }),
    )
    .default([]),
});

async function* list(call: Call, from: string | undefined) {
  try {
    const bucket = await openBucket(call);
    const readPage = async (pageToken: string | undefined): Promise<Page> => {
      const [, , response] = await bucket.getFiles({
        autoPaginate: false,
        fields: "kind,nextPageToken,items(name,size,timeCreated,md5Hash)",
        maxResults: 1000,
        prefix: call.options.prefix,
        ...(from === undefined ? {} : { startOffset: from }),
        ...(pageToken === undefined ? {} : { pageToken }),
      });
      const listing = parseUntrusted(Listing, (response as { data?: unknown }).data);
      if (!listing.success) throw listing.error;
      const { items, nextPageToken } = listing.data;
      const objects = items.map(({ name, size, timeCreated, md5Hash }) => ({
        name,
        modifiedMs: Date.parse(timeCreated),
        sizeBytes: size,
        content: md5Hash,
      }));
      return { objects, next: nextPageToken };
    };
    yield* paginate(readPage, call.limits.pages);
  } catch (error) {
    throw call.failure(error);
  }
}

async function* read(call: Call, key: string, range?: { readonly start: number; readonly length: number }) {
  try {
    const bucket = await openBucket(call);
    const bounds = range === undefined ? {} : { start: range.start, end: range.start + range.length - 1 };
    // The SDK's CRC32C is slow, and a snapshot has checksums of its own.
    yield* bucket
      .file(key)
      .createReadStream({ decompress: false, validation: false, ...bounds }) as AsyncIterable<Buffer>;
  } catch (error) {
    throw call.failure(await explainNotFound(call, error));
  }
}

/** A resumable upload, whose object appears with the last part. */
async function write(call: Call, key: string, content: AsyncIterable<Uint8Array>): Promise<void> {
  const fail = (error: unknown): never => {
    throw call.failure(error);
  };
  const upload = await startUpload(call, key).catch(fail);
  const hash = createHash("md5");
  try {
    for await (const part of partsOf(content, call.limits.partBytes)) {
      hash.update(part.bytes);
      await (part.isLast ? finish(upload, part, hash.digest("base64")) : sendPart(upload, part)).catch(fail);
    }
  } catch (error) {
    await cancelUpload(upload);
    throw error;
  }
}

async function startUpload(call: Call, key: string): Promise<Upload & { readonly file: File }> {
  const { kmsKeyName, endpoint = GOOGLE } = call.options;
  const file = (await openBucket(call)).file(key, kmsKeyName === undefined ? {} : { kmsKeyName });
  const [location] = await file.createResumableUpload({
    metadata: { contentType: "application/octet-stream" },
    preconditionOpts: { ifGenerationMatch: 0 },
  });
  // The snapshot and the token go to the configured host, whichever one the response names.
  const { pathname, search } = new URL(location);
  return { file, url: `${new URL(endpoint).origin}${pathname}${search}`, send: call.send, signal: call.signal };
}

const Uploaded = z.object({ generation: z.coerce.string(), size: z.coerce.number(), md5Hash: z.string().optional() });

/** Google makes no object of bytes with another MD5. A server that does so all the same has it removed again. */
async function finish(upload: Upload & { readonly file: File }, part: Part, md5: string): Promise<void> {
  const { file } = upload;
  let response: string;
  try {
    response = await sendPart(upload, part, md5);
  } catch (error) {
    if (findCause(error, HttpStatusError)?.status === 412) throw error;
    // Perhaps only the response was lost.
    const [found] = await file.getMetadata().catch(() => []);
    if (found?.md5Hash === md5) return;
    throw error;
  }
  const { generation, size, md5Hash = md5 } = Uploaded.parse(JSON.parse(response));
  if (size === part.start + part.bytes.length && md5Hash === md5) return;
  const left = await file.delete({ ifGenerationMatch: generation }).then(
    () => "",
    () => "remove that object, and ",
  );
  throw new ExplainedError(
    "server-error",
    "the server made an object of other bytes than were sent",
    `${left}try again`,
  );
}

/** Google copies for up to half a minute before it responds. */
const COPY_TIMEOUT_FACTOR = 4;

async function copy(call: Call, source: string, key: string): Promise<void> {
  const { kmsKeyName } = call.options;
  try {
    const bucket = await openBucket(call, call.limits.idleTimeoutMs * COPY_TIMEOUT_FACTOR);
    const encryption = kmsKeyName === undefined ? {} : { destinationKmsKeyName: kmsKeyName };
    const [, response] = await bucket.file(source).copy(bucket.file(key), encryption);
    z.object({ data: z.object({ done: z.literal(true) }) }).parse(response);
  } catch (error) {
    throw call.failure(await explainNotFound(call, error));
  }
}

async function remove(call: Call, key: string): Promise<void> {
  try {
    await (await openBucket(call)).file(key).delete();
  } catch (error) {
    const failure = call.failure(await explainNotFound(call, error));
    if (!(failure instanceof NoSuchObject)) throw failure;
  }
}

/** Google returns 404 alike for a missing object and a missing bucket. A listing distinguishes them. */
async function explainNotFound(call: Call, error: unknown): Promise<unknown> {
  if (findCause(error, HttpStatusError)?.status !== 404) return error;
  try {
    await (await openBucket(call)).getFiles({ autoPaginate: false, maxResults: 1, prefix: call.options.prefix });
    return error;
  } catch (listing) {
    const status = findCause(listing, HttpStatusError)?.status;
    if (status === 404) return new ExplainedError(...NO_SUCH_BUCKET);
    return status === 403 ? error : listing;
  }
}
