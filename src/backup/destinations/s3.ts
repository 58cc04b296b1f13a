import type { _Object as S3Object, ListObjectsV2CommandOutput } from "@aws-sdk/client-s3";
import { NoSuchObject } from "../../cloud/object-failures.ts";
import type { AttributionOptions } from "../attribution.ts";
import type { BackupObject } from "../listing.ts";
import { watchContent, type BackupStorage, type StorageDestination } from "../destination-client.ts";
import { createBucketDestination } from "./bucket.ts";
import { createS3Opener, type OpenS3, type S3Options, type S3Session } from "./s3-client.ts";
import { isMissing, s3Failure, UnusableResponseError, WRONG_SERVER, type S3Task } from "./s3-failure.ts";
import { copyObject, uploadObject } from "./s3-upload.ts";

/**
 * A bucket of S3 or a compatible server. Incomplete uploads are not counted, because S3 does not list them. No error
 * contains the credentials.
 */
export function createS3Destination(options: S3Options & AttributionOptions): StorageDestination {
  return createBucketDestination({ ...options, storage: createS3Storage(options) });
}

const PUT = "s3:GetObject, s3:PutObject, s3:AbortMultipartUpload and s3:ListBucket";
const USE_KEY = "kms:GenerateDataKey and kms:Decrypt";
const SWEEP = "s3:ListBucketMultipartUploads and s3:AbortMultipartUpload";

function createS3Storage(options: S3Options): BackupStorage {
  const open = createS3Opener(options);
  const toPut = options.encryption === "sse-kms" ? `${USE_KEY} on the key, and ${PUT}` : PUT;
  const change = async (task: S3Task, signal: AbortSignal, run: (s3: S3Session) => Promise<unknown>): Promise<void> => {
    try {
      using s3 = await open("transfer", signal);
      await run(s3);
    } catch (error) {
      throw s3Failure(error, signal, options, task);
    }
  };
  return {
    where: `s3://${options.bucket}/${options.prefix}`,
    keyOf: (name) => `${options.prefix}${name}`,
    pages: (query) => pages(open, options, query),
    read: (key, query) => read(open, options, key, query),
    write: async (key, content, { signal }) => {
      const task = { task: `write ${key}`, does: "write it", needs: toPut };
      await watchContent(content, signal, async (chunks) => {
        await change(task, signal, async (s3) => await uploadObject(s3, key, chunks));
      });
    },
    point: async (key, target, { signal }) => {
      const task = { task: `copy ${target} to ${key}`, does: "copy it", needs: toPut };
      await change(task, signal, async (s3) => await copyObject(s3, target, key));
    },
    remove: async (Key, { signal }) => {
      const task = { task: `remove ${Key}`, does: "remove it", needs: "s3:DeleteObject" };
      await change(task, signal, async ({ sdk, client, Bucket, sending }) => {
        await client.send(new sdk.DeleteObjectCommand({ Bucket, Key }), sending).catch(ignoreMissing);
      });
    },
    removeUnfinished: async ({ signal, ...which }) => {
      const task = { task: "remove unfinished uploads", does: "do that", needs: SWEEP };
      await change(task, signal, async (s3) => await abortUploads(s3, which));
    },
  };
}

async function* pages(
  open: OpenS3,
  options: S3Options,
  { signal, from }: Parameters<BackupStorage["pages"]>[0],
): AsyncGenerator<readonly BackupObject[]> {
  try {
    using s3 = await open("listing", signal);
    const { sdk, client, Bucket, sending, limits } = s3;
    // StartAfter leaves out the key itself, so the listing starts one character earlier.
    const StartAfter = from?.replace(/.$/su, "") || undefined;
    const query = { Bucket, Prefix: options.prefix || undefined, StartAfter };
    for await (const page of validatePages(sdk.paginateListObjectsV2({ client }, query, sending), limits.pages))
      yield page.map(toObject);
  } catch (error) {
    throw s3Failure(error, signal, options);
  }
}

/** Requires `IsTruncated` on each page: otherwise a proxy's HTML with status 200 would look like an empty bucket. */
async function* validatePages(responses: AsyncIterable<ListObjectsV2CommandOutput>, mostPages: number) {
  let count = 0;
  let token: string | undefined;
  for await (const { Contents = [], IsTruncated, NextContinuationToken } of responses) {
    if (IsTruncated === undefined)
      throw new UnusableResponseError("invalid-answer", "the answer is not a listing", WRONG_SERVER);
    // The SDK would treat this as the last page, or request the same page until the limit.
    if (IsTruncated && (!NextContinuationToken || NextContinuationToken === token))
      throw new UnusableResponseError(
        "invalid-answer",
        "the listing is truncated but has no new continuation token",
        WRONG_SERVER,
      );
    token = NextContinuationToken;
    yield Contents;
    count += 1;
    if (IsTruncated && count === mostPages)
      throw new UnusableResponseError(
        "too-large",
        `it has more than ${mostPages} pages of objects`,
        "narrow s3.prefix",
      );
  }
}

function toObject({ Key, LastModified, Size, ETag }: S3Object): BackupObject {
  if (Key === undefined || LastModified === undefined || Size === undefined) {
    throw new UnusableResponseError("invalid-answer", "an object has no key, time or size", WRONG_SERVER);
  }
  return { name: Key, modifiedMs: LastModified.getTime(), sizeBytes: Size, content: ETag };
}

async function* read(
  open: OpenS3,
  options: S3Options,
  Key: string,
  { signal, range }: Parameters<BackupStorage["read"]>[1],
): AsyncGenerator<Uint8Array> {
  try {
    using s3 = await open(range === undefined ? "transfer" : "range", signal);
    const { sdk, client, Bucket, sending } = s3;
    const Range = range && `bytes=${range.start}-${range.start + range.length - 1}`;
    const { Body, ContentRange } = await client.send(new sdk.GetObjectCommand({ Bucket, Key, Range }), sending);
    if (range !== undefined && range.start > 0 && ContentRange === undefined)
      throw new UnusableResponseError("refused", "the server ignores ranges", WRONG_SERVER);
    yield* Body as AsyncIterable<Uint8Array>;
  } catch (error) {
    const failure = s3Failure(error, signal, options, { task: `read ${Key}`, does: "read it", needs: "s3:GetObject" });
    throw isMissing(error) ? new NoSuchObject(failure.message) : failure;
  }
}

async function abortUploads(
  s3: S3Session,
  { before, isOurs }: Omit<Parameters<BackupStorage["removeUnfinished"]>[0], "signal">,
): Promise<void> {
  const { sdk, client, Bucket, sending, options, limits } = s3;
  let marker = {};
  for (let page = 0; page < limits.pages; page += 1) {
    const query = { Bucket, Prefix: options.prefix || undefined, ...marker };
    const { Uploads = [], ...rest } = await client.send(new sdk.ListMultipartUploadsCommand(query), sending);
    for (const { Key, UploadId, Initiated } of Uploads) {
      if (Key === undefined || !isOurs(Key)) continue;
      const time = Initiated ?? (await timeOfFirstPart(s3, Key, UploadId));
      if (time === undefined || time.getTime() >= before) continue;
      await client.send(new sdk.AbortMultipartUploadCommand({ Bucket, Key, UploadId }), sending).catch(ignoreMissing);
    }
    if (rest.IsTruncated !== true) return;
    marker = { KeyMarker: rest.NextKeyMarker, UploadIdMarker: rest.NextUploadIdMarker };
  }
}

/** SeaweedFS does not report when an upload began. One without parts has no known age, and takes no room. */
async function timeOfFirstPart({ sdk, client, Bucket, sending }: S3Session, Key: string, UploadId: string | undefined) {
  const listed = await client.send(new sdk.ListPartsCommand({ Bucket, Key, UploadId }), sending).catch(ignoreMissing);
  return listed?.Parts?.[0]?.LastModified;
}

function ignoreMissing(error: unknown): undefined {
  if (!isMissing(error)) throw error;
}
