import { createHash, randomUUID } from "node:crypto";
import { Readable } from "node:stream";
import type { BlobItem, BlockBlobClient, ContainerClient, IHttpClient } from "@azure/storage-blob";
import { createAzureLogin, type AzureLogin, type AzureLoginOptions } from "../../cloud/azure-login.ts";
import {
  cloudFailure,
  findCause,
  ExplainedError,
  NAME_TAKEN,
  HttpStatusError,
  WRONG_SERVER,
} from "../../cloud/cloud-failure.ts";
import { CLOUD_LIMITS, createTransport, type CloudLimits, type Send } from "../../cloud/cloud-transport.ts";
import type { FailureError } from "../../lib/failure.ts";
import { trimTrailingSlashes } from "../../lib/slashes.ts";
import type { BackupObject } from "../listing.ts";
import type { BackupStorage } from "../destination-client.ts";
import { explainAzure, type AzureTask } from "./azure-failure.ts";
import { paginate, partsOf, type Page } from "./pages-and-parts.ts";

export type AzureOptions = AzureLoginOptions & {
  readonly container: string;
  readonly prefix: string;
  readonly endpoint?: string | undefined;
  readonly encryptionScope?: string | undefined;
  readonly limits?: CloudLimits | undefined;
};

type OnDownload = (stream: Readable) => void;

/** One call of the storage. */
type Call = {
  readonly options: AzureOptions;
  readonly limits: CloudLimits;
  /** Opens a client with the current secret. Its requests carry the call's signal. */
  readonly open: (
    onDownload?: OnDownload,
  ) => Promise<{ readonly container: ContainerClient; readonly login: AzureLogin }>;
  readonly failure: (error: unknown) => FailureError;
};

/** A container of Azure Blob Storage. The SDK is loaded by the first call. */
export function createAzureStorage(options: AzureOptions): BackupStorage {
  const { account, container, prefix, endpoint, proxies, limits = CLOUD_LIMITS } = options;
  const where = `azure://${account}/${container}/${prefix}`;
  const location = endpoint === undefined ? where : `${where} at ${new URL(endpoint).host}`;
  const url = `${(endpoint && trimTrailingSlashes(endpoint)) ?? `https://${account}.blob.core.windows.net`}/${container}`;
  const send = createTransport({ limits, proxies, errorCodeOf: ({ headers }) => headers["x-ms-error-code"] });
  const logIn = createAzureLogin(options, limits);
  const begin = (task: AzureTask, what: string, signal: AbortSignal): Call => ({
    options,
    limits,
    open: async (onDownload) => {
      const login = await logIn(signal);
      return { login, container: await openContainer(url, login, createHttpClient(send, signal, onDownload)) };
    },
    failure: (error) =>
      cloudFailure(error, {
        what: `${what} in ${location}`,
        signal,
        explain: (refusal) => explainAzure(refusal, task),
      }),
  });
  return {
    where,
    keyOf: (name) => `${prefix}${name}`,
    // Always from the beginning: an account with a hierarchical namespace does not list in key order.
    pages: ({ signal }) => list(begin("list", "list backups", signal)),
    read: (key, { signal, range }) => read(begin("read", `read ${key}`, signal), key, range),
    write: async (key, content, { signal }) => await write(begin("write", `write ${key}`, signal), key, content),
    point: async (key, target, { signal }) =>
      await copy(begin("point", `copy ${target} to ${key}`, signal), target, key),
    remove: async (key, { signal }) => await remove(begin("remove", `remove ${key}`, signal), key),
    // Azure drops uncommitted blocks after a week. Deleting them sooner could hit a blob that is committed just then.
    removeUnfinished: async () => {},
  };
}

async function openContainer(url: string, login: AzureLogin, httpClient: IHttpClient): Promise<ContainerClient> {
  const { ContainerClient: Client } = await import("@azure/storage-blob");
  const pipeline = { httpClient, retryOptions: { maxTries: 1 } };
  if (login.by === "sas") return new Client(`${url}?${login.query.reveal()}`, undefined, pipeline);
  return new Client(url, login.credential, pipeline);
}

function createHttpClient(send: Send, signal: AbortSignal, onDownload?: OnDownload): IHttpClient {
  return {
    sendRequest: async (request) => {
      const { status, headers, text, stream } = await send({
        method: request.method,
        url: request.url,
        headers: request.headers.toJson(),
        body: request.body as string | Uint8Array | undefined,
        signal,
        isDownload: onDownload !== undefined,
      });
      if (!("x-ms-request-id" in headers)) {
        stream?.destroy();
        throw new ExplainedError("invalid-answer", "the answer is not one of Blob Storage", WRONG_SERVER);
      }
      // The SDK exports no constructor for its headers.
      const responseHeaders = request.headers.clone();
      for (const name of responseHeaders.headerNames()) responseHeaders.remove(name);
      for (const [name, value] of Object.entries(headers)) responseHeaders.set(name, value);
      if (stream === undefined) return { request, status, headers: responseHeaders, bodyAsText: text };
      onDownload?.(stream);
      return { request, status, headers: responseHeaders, readableStreamBody: new Readable({ read: () => {} }) };
    },
  };
}

/** Snapshots, versions, deleted blobs and uncommitted ones are listed only on request, and none is requested. */
async function* list(call: Call) {
  try {
    const { container } = await call.open();
    const blobs = container.listBlobsFlat({ prefix: call.options.prefix, includeMetadata: true });
    const readPage = async (token: string | undefined): Promise<Page> => {
      const pages = blobs.byPage({ maxPageSize: 1000, ...(token === undefined ? {} : { continuationToken: token }) });
      for await (const { containerName, segment, continuationToken } of pages) {
        if (containerName) return { objects: segment.blobItems.flatMap(toObject), next: continuationToken };
        break;
      }
      throw new ExplainedError("invalid-answer", "the answer is not a listing", WRONG_SERVER);
    };
    yield* paginate(readPage, call.limits.pages);
  } catch (error) {
    throw call.failure(error);
  }
}

function toObject({ name, properties, metadata }: BlobItem): readonly BackupObject[] {
  // A folder of a hierarchical namespace is listed as an empty blob.
  if (metadata?.["hdi_isfolder"] === "true") return [];
  const { contentLength, contentMD5 = [] } = properties;
  const modifiedMs = Number(properties.lastModified);
  if (!name || contentLength === undefined || Number.isNaN(modifiedMs))
    throw new ExplainedError("invalid-answer", "a blob has no name, time or size", WRONG_SERVER);
  // Not the ETag, which differs between copies.
  const content = contentMD5.length === 0 ? undefined : Buffer.from(contentMD5).toString("base64");
  return [{ name, modifiedMs, sizeBytes: contentLength, content }];
}

/**
 * Reads the response's own stream. The SDK's wrapper around it would hide why a download broke, and wait for ever if
 * that happened before it listens.
 */
async function* read(call: Call, key: string, range?: { readonly start: number; readonly length: number }) {
  let source: Readable | undefined;
  try {
    const { container } = await call.open((stream) => (source = stream));
    await container.getBlobClient(key).download(range?.start, range?.length);
    yield* source as AsyncIterable<Buffer>;
  } catch (error) {
    throw call.failure(error);
  } finally {
    source?.destroy();
  }
}

/** Stages blocks, each with its MD5. The blob appears when their list is committed. */
async function write(call: Call, key: string, content: AsyncIterable<Uint8Array>): Promise<void> {
  const fail = (error: unknown): never => {
    throw call.failure(error);
  };
  const blob = (await call.open().catch(fail)).container.getBlockBlobClient(key);
  // Only spares a long upload. The commit's condition is what protects a blob.
  if ((await findBlob(blob).catch(fail)) !== undefined) fail(new ExplainedError(...NAME_TAKEN));
  const blocks = createBlocks();
  const hash = createHash("md5");
  for await (const { bytes } of partsOf(content, call.limits.partBytes)) {
    if (bytes.length === 0) continue;
    hash.update(bytes);
    const checked = { ...scopeOf(call), transactionalContentMD5: createHash("md5").update(bytes).digest() };
    await blob.stageBlock(blocks.add(), bytes, bytes.length, checked).catch(fail);
  }
  try {
    await blob.commitBlockList(blocks.ids, {
      ...scopeOf(call),
      conditions: { ifNoneMatch: "*" },
      blobHTTPHeaders: { blobContentMD5: hash.digest() },
      metadata: { [UPLOAD_ID]: blocks.upload },
    });
  } catch (error) {
    // If the response to the commit was lost, its repetition finds the name taken: by this very upload.
    const found = await findBlob(blob).catch(() => undefined);
    if (found?.metadata?.[UPLOAD_ID] !== blocks.upload) fail(error);
  }
}

const UPLOAD_ID = "sealwatch_upload";

/** Ids that no other upload to the same name has. Azure wants all of one length. */
function createBlocks() {
  const upload = randomUUID();
  const ids: string[] = [];
  const add = (): string => {
    const id = Buffer.from(`${upload}-${String(ids.length).padStart(5, "0")}`).toString("base64");
    ids.push(id);
    return id;
  };
  return { upload, ids, add };
}

function scopeOf({ options: { encryptionScope } }: Call): { readonly encryptionScope?: string } {
  return encryptionScope === undefined ? {} : { encryptionScope };
}

async function findBlob(blob: BlockBlobClient) {
  try {
    return await blob.getProperties();
  } catch (error) {
    if (findCause(error, HttpStatusError)?.status === 404) return undefined;
    throw error;
  }
}

/** The server copies block by block. Copy Blob would leave `key` empty meanwhile, and takes no encryption scope. */
async function copy(call: Call, sourceKey: string, key: string): Promise<void> {
  try {
    const { container, login } = await call.open();
    const [source, blob] = [container.getBlockBlobClient(sourceKey), container.getBlockBlobClient(key)];
    const { contentLength = 0, contentMD5, date } = await source.getProperties();
    const blocks = createBlocks();
    for (let start = 0; start < contentLength; start += call.limits.partBytes) {
      const { url, ...proof } = await authorizeCopySource(call, { source, sourceKey, login, date });
      const length = Math.min(call.limits.partBytes, contentLength - start);
      await blob.stageBlockFromURL(blocks.add(), url, start, length, { ...scopeOf(call), ...proof });
    }
    const blobHTTPHeaders = contentMD5 === undefined ? {} : { blobContentMD5: contentMD5 };
    await blob.commitBlockList(blocks.ids, { ...scopeOf(call), blobHTTPHeaders });
  } catch (error) {
    throw call.failure(error);
  }
}

type Source = {
  readonly source: BlockBlobClient;
  readonly sourceKey: string;
  readonly login: AzureLogin;
  /** The server's time. */
  readonly date: Date | undefined;
};

const SOURCE_OPEN_MS = 6 * 3_600_000;

/** The server reads the source as any client does, so it needs a right of its own: our token, or a signature. */
async function authorizeCopySource({ options }: Call, { source, sourceKey, login, date }: Source) {
  const { BlobSASPermissions, generateBlobSASQueryParameters, StorageOAuthScopes } =
    await import("@azure/storage-blob");
  if (login.by === "sas") return { url: source.url };
  if (login.by === "token") {
    const value = (await login.credential.getToken(StorageOAuthScopes))?.token ?? "";
    return { url: source.url, sourceAuthorization: { scheme: "Bearer", value } };
  }
  const right = {
    containerName: options.container,
    blobName: sourceKey,
    permissions: BlobSASPermissions.parse("r"),
    expiresOn: new Date(Number(date) + SOURCE_OPEN_MS),
  };
  return { url: `${source.url}?${generateBlobSASQueryParameters(right, login.credential).toString()}` };
}

/** Azure refuses to delete a blob without its snapshots. */
async function remove(call: Call, key: string): Promise<void> {
  try {
    const { container } = await call.open();
    await container.getBlobClient(key).delete({ deleteSnapshots: "include" });
  } catch (error) {
    if (findCause(error, HttpStatusError)?.serviceCode !== "BlobNotFound") throw call.failure(error);
  }
}
