import {
  CopyObjectCommand,
  CreateBucketCommand,
  DeleteBucketCommand,
  DeleteObjectCommand,
  ListMultipartUploadsCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  type S3Client,
} from "@aws-sdk/client-s3";
import { createS3Destination } from "../../src/backup/destinations/s3.ts";
import type { S3Options } from "../../src/backup/destinations/s3-client.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { Secret } from "../../src/lib/secret.ts";
import type { StorageFixture } from "../support/contracts/backup-storage.contract.ts";
import { MOTO_KEYS } from "../support/moto.ts";

/** The smallest part that S3 takes. */
export const PART_BYTES = 5 * 1024 * 1024;

/** A size that is uploaded in two parts. */
export const LARGE = { largeBytes: PART_BYTES + 1_000_000 };

export function keysOf({ accessKeyId, secretAccessKey }: typeof MOTO_KEYS): S3Options["readCredentials"] {
  return async () =>
    await Promise.resolve({ accessKeyId: new Secret(accessKeyId), secretAccessKey: new Secret(secretAccessKey) });
}

export function s3Options(endpoint: string, bucket: string, more: Partial<S3Options> = {}): S3Options {
  const destination = { name: "s3", bucket, prefix: "", suffix: ".snap", region: "us-east-1", forcePathStyle: true };
  return {
    ...destination,
    endpoint,
    readCredentials: keysOf(MOTO_KEYS),
    ...more,
    limits: { partBytes: PART_BYTES, ...more.limits },
  };
}

let buckets = 0;

/** A new bucket of that server. `more` may name another endpoint for the destination, such as a proxy. */
export async function openS3Fixture(
  { endpoint, client }: { readonly endpoint: string; readonly client: S3Client },
  more: Partial<S3Options> = {},
): Promise<Required<StorageFixture> & { readonly Bucket: string }> {
  buckets += 1;
  const Bucket = `place-${buckets}`;
  await client.send(new CreateBucketCommand({ Bucket }));
  return {
    Bucket,
    destination: createS3Destination(s3Options(endpoint, Bucket, more)),
    put: async (Key, bytes = 2000) => {
      await client.send(new PutObjectCommand({ Bucket, Key, Body: Buffer.alloc(bytes, "x") }));
    },
    // S3 reports whole seconds: the next object is newer only in the next one.
    tick: async () => {
      const second = thisSecond();
      await waitFor("the next second", async () => await Promise.resolve(thisSecond() > second ? true : undefined));
    },
    copy: async (from, Key) => {
      await client.send(new CopyObjectCommand({ Bucket, Key, CopySource: `${Bucket}/${from}` }));
    },
    unfinished: async () => (await client.send(new ListMultipartUploadsCommand({ Bucket }))).Uploads?.length ?? 0,
    remove: async () => {
      const { Contents = [] } = await client.send(new ListObjectsV2Command({ Bucket }));
      for (const { Key } of Contents) await client.send(new DeleteObjectCommand({ Bucket, Key }));
      await client.send(new DeleteBucketCommand({ Bucket }));
    },
    [Symbol.asyncDispose]: async () => await Promise.resolve(),
  };
}

function thisSecond(): number {
  return Math.floor(Date.now() / 1000);
}
