import { createHash, randomUUID } from "node:crypto";
import type { CompletedPart, HeadObjectCommandOutput } from "@aws-sdk/client-s3";
import { timeoutSignal } from "../../lib/running-time.ts";
import type { S3Options, S3Session } from "./s3-client.ts";
import { isMissing, isUnsupported, statusOf, UnusableResponseError } from "./s3-failure.ts";

/** One multipart upload. Its object does not exist until it is completed. */
type Upload = { readonly Bucket: string; readonly Key: string; readonly UploadId: string | undefined };

/** The metadata by which an upload recognises its own object. */
const MARK = "sealwatch-upload";

/**
 * Every part carries a checksum, which buckets with Object Lock require: CRC32 if the server confirms it when the
 * upload is created, or else `Content-MD5`, which older servers support.
 */
export async function uploadObject(s3: S3Session, Key: string, content: AsyncIterable<Uint8Array>): Promise<void> {
  const { sdk, client, Bucket, sending } = s3;
  // Unlike HEAD, a listing says why it fails. It also shows that the bucket is missing, which some servers would create
  // on an upload.
  const { Contents } = await client.send(new sdk.ListObjectsV2Command({ Bucket, Prefix: Key, MaxKeys: 1 }), sending);
  if (Contents?.[0]?.Key === Key) throw nameTaken();
  const mark = randomUUID();
  const { UploadId, ChecksumAlgorithm } = await createUpload(s3, Key, mark);
  const upload = { Bucket, Key, UploadId };
  const usesCrc32 = ChecksumAlgorithm === "CRC32";
  await abortOnFailure(s3, upload, async () => {
    const parts: CompletedPart[] = [];
    for await (const Body of inParts(content, s3.limits.partBytes)) {
      const PartNumber = parts.length + 1;
      const checksum = usesCrc32
        ? { ChecksumAlgorithm }
        : { ContentMD5: createHash("md5").update(Body).digest("base64") };
      const command = new sdk.UploadPartCommand({ ...upload, PartNumber, Body, ...checksum });
      const { ETag, ChecksumCRC32 } = await client.send(command, sending);
      parts.push({ PartNumber, ETag, ...(usesCrc32 ? { ChecksumCRC32 } : {}) });
    }
    try {
      await completeIfAbsent(s3, upload, parts);
    } catch (error) {
      // If only the response was lost, the SDK's second attempt finds the upload gone or the name taken.
      const stored = await head(s3, Key).catch(() => undefined);
      if (stored?.Metadata?.[MARK] !== mark) throw error;
    }
  });
  await checkEncryption(s3, Key);
}

async function createUpload({ sdk, client, Bucket, sending, options }: S3Session, Key: string, mark: string) {
  const object = { Bucket, Key, Metadata: { [MARK]: mark }, ...encryptionOf(options) };
  try {
    return await client.send(new sdk.CreateMultipartUploadCommand({ ...object, ChecksumAlgorithm: "CRC32" }), sending);
  } catch (error) {
    if (!isUnsupported(error)) throw error;
    return await client.send(new sdk.CreateMultipartUploadCommand(object), sending);
  }
}

function encryptionOf({ encryption, kmsKeyId }: S3Options) {
  if (encryption === undefined) return {};
  return { ServerSideEncryption: encryption === "sse-kms" ? "aws:kms" : "AES256", SSEKMSKeyId: kmsKeyId } as const;
}

/** This only warns, because a snapshot's secrets are encrypted anyway, and having no backup would be worse. */
async function checkEncryption(s3: S3Session, key: string): Promise<void> {
  const { name: destination, bucket, encryption, logger } = s3.options;
  if (encryption === undefined) return;
  const stored = await head(s3, key).catch(() => undefined);
  if (stored?.ServerSideEncryption === encryptionOf(s3.options).ServerSideEncryption) return;
  logger?.warn("the S3 server does not confirm that it encrypted the object", { destination, bucket, key, encryption });
}

/** All parts but the last have the same size, which some servers demand. Empty content is one empty part. */
async function* inParts(content: AsyncIterable<Uint8Array>, partBytes: number): AsyncGenerator<Buffer> {
  const part = Buffer.allocUnsafe(partBytes);
  let filled = 0;
  for await (const chunk of content) {
    for (let rest = chunk; rest.length > 0;) {
      if (filled === partBytes) {
        yield part;
        filled = 0;
      }
      const taken = rest.subarray(0, partBytes - filled);
      part.set(taken, filled);
      filled += taken.length;
      rest = rest.subarray(taken.length);
    }
  }
  yield part.subarray(0, filled);
}

/**
 * Amazon supports `If-None-Match` since 2024. Other servers may ignore or refuse it, so the name is checked first too.
 */
async function completeIfAbsent(s3: S3Session, upload: Upload, parts: CompletedPart[]): Promise<void> {
  await throwIfExists(s3, upload.Key);
  try {
    await complete(s3, { ...upload, IfNoneMatch: "*" }, parts);
  } catch (error) {
    if (statusOf(error) === 412) throw nameTaken();
    if (!isUnsupported(error)) throw error;
    await throwIfExists(s3, upload.Key);
    await complete(s3, upload, parts);
    s3.options.logger?.warn(
      "the S3 server refuses If-None-Match: the object was saved after a check that its name is free",
      {
        destination: s3.options.name,
        bucket: upload.Bucket,
        key: upload.Key,
      },
    );
  }
}

async function complete(
  { sdk, client, sending }: S3Session,
  upload: Upload & { readonly IfNoneMatch?: "*" },
  Parts: CompletedPart[],
): Promise<void> {
  await client.send(new sdk.CompleteMultipartUploadCommand({ ...upload, MultipartUpload: { Parts } }), sending);
}

async function throwIfExists(s3: S3Session, key: string): Promise<void> {
  try {
    await head(s3, key);
  } catch (error) {
    if (isMissing(error)) return;
    throw error;
  }
  throw nameTaken();
}

async function head({ sdk, client, Bucket, sending }: S3Session, Key: string): Promise<HeadObjectCommandOutput> {
  return await client.send(new sdk.HeadObjectCommand({ Bucket, Key }), sending);
}

function nameTaken(): UnusableResponseError {
  return new UnusableResponseError("refused", "there is an object of this name", "choose another name");
}

/** The server makes the copy, so no byte passes through sealwatch. */
export async function copyObject(s3: S3Session, from: string, Key: string): Promise<void> {
  const { sdk, client, Bucket, sending, limits, options } = s3;
  // A copy gets the bucket's default encryption, not that of its source.
  const object = { Bucket, Key, ...encryptionOf(options) };
  const CopySource = `${Bucket}/${from.split("/").map(encodeURIComponent).join("/")}`;
  const { ContentLength: bytes = 0 } = await head(s3, from);
  if (bytes <= limits.copyBytes) {
    await client.send(new sdk.CopyObjectCommand({ ...object, CopySource }), sending);
    return;
  }
  const { UploadId } = await client.send(new sdk.CreateMultipartUploadCommand(object), sending);
  const upload = { Bucket, Key, UploadId };
  await abortOnFailure(s3, upload, async () => {
    const parts: CompletedPart[] = [];
    for (let start = 0; start < bytes; start += limits.copyBytes) {
      const PartNumber = parts.length + 1;
      const CopySourceRange = `bytes=${start}-${Math.min(start + limits.copyBytes, bytes) - 1}`;
      const command = new sdk.UploadPartCopyCommand({ ...upload, PartNumber, CopySource, CopySourceRange });
      const { CopyPartResult } = await client.send(command, sending);
      parts.push({ PartNumber, ETag: CopyPartResult?.ETag });
    }
    await complete(s3, upload, parts);
  });
  await removeIfGarbled(s3, from, Key);
}

/** SeaweedFS 4.18 copies the parts of an encrypted object without decrypting them, and reports success. */
async function removeIfGarbled(
  { sdk, client, Bucket, sending }: S3Session,
  original: string,
  copy: string,
): Promise<void> {
  const beginningOf = async (Key: string) => {
    const { Body } = await client.send(new sdk.GetObjectCommand({ Bucket, Key, Range: "bytes=0-63" }), sending);
    return await Body?.transformToString("base64");
  };
  if ((await beginningOf(original)) === (await beginningOf(copy))) return;
  const outcome = await client.send(new sdk.DeleteObjectCommand({ Bucket, Key: copy }), sending).then(
    () => "it was removed; update the server",
    () => "remove it, and update the server",
  );
  throw new UnusableResponseError("invalid-answer", `the server's copy differs from the original`, outcome);
}

async function abortOnFailure({ sdk, client, limits }: S3Session, upload: Upload, run: () => Promise<void>) {
  try {
    await run();
  } catch (error) {
    // The abort has its own signal, because the caller's signal may have caused the failure. If the abort fails too,
    // `removeUnfinished` can still clean up.
    const abortSignal = timeoutSignal(limits.idleTimeoutMs);
    await client.send(new sdk.AbortMultipartUploadCommand(upload), { abortSignal }).catch(() => undefined);
    throw error;
  }
}
