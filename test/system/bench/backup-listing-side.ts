/*
 * One side of test/system/bench/backup-listing.ts: `node backup-listing-side.ts SIDE LOCATION COUNT` lists a destination a few
 * times and prints how long each round took and the most memory that it needed.
 */
import { lstat, readdir } from "node:fs/promises";
import { join } from "node:path";
import { Secret } from "../../../src/lib/secret.ts";
import { peakRssMb } from "./peak-memory.ts";
import type { Measured } from "./report.ts";

const ROUNDS = 2;
const keys = { accessKeyId: "key", secretAccessKey: "secret" };
const bucket = { region: "us-east-1", forcePathStyle: true };
const never = new AbortController().signal;

async function openBucket(endpoint: string) {
  const { createS3Destination } = await import("../../../src/backup/destinations/s3.ts");
  const readCredentials = async () =>
    await Promise.resolve({
      accessKeyId: new Secret(keys.accessKeyId),
      secretAccessKey: new Secret(keys.secretAccessKey),
    });
  // Just after the newest of the server's backups.
  const clock = { now: () => 1_700_000_000_000 + Number(count) * 60_000 };
  const location = {
    name: "s3",
    bucket: "backups",
    prefix: "prod/",
    suffix: ".snap",
    endpoint,
    readCredentials,
    clock,
  };
  return createS3Destination({ ...bucket, ...location });
}

let cached: Awaited<ReturnType<typeof openBucket>> | undefined;

/**
 * Each side returns the number of backups that it found. A round opens and closes its client, as sealwatch does at each
 * refresh.
 */
const sides: Readonly<Record<string, (location: string) => Promise<number>>> = {
  sdk: async (endpoint) => {
    const { S3Client, paginateListObjectsV2 } = await import("@aws-sdk/client-s3");
    const client = new S3Client({ ...bucket, endpoint, credentials: keys });
    let count = 0;
    for await (const { Contents = [] } of paginateListObjectsV2({ client }, { Bucket: "backups", Prefix: "prod/" })) {
      count += Contents.length;
    }
    client.destroy();
    return count;
  },
  s3: async (endpoint) => (await (await openBucket(endpoint)).list(never)).objects,
  // One destination for all rounds: the first, which is not counted, is its full listing.
  incremental: async (endpoint) => (await (cached ??= await openBucket(endpoint)).list(never)).objects,
  readdir: async (directory) => {
    const names = await readdir(directory);
    for (const name of names) await lstat(join(directory, name));
    return names.length;
  },
  directory: async (directory) => {
    const { createDirectoryDestination } = await import("../../../src/backup/destinations/directory.ts");
    return (await createDirectoryDestination({ name: "nfs", directory, suffix: ".snap" }).list(never)).objects;
  },
};

const [, , side = "", location = "", count = "0"] = process.argv;
const list = sides[side];
if (list === undefined) throw new Error(`there is no side ${side}`);
const rounds: number[] = [];
// The first round loads and compiles, and is not counted.
for (let round = 0; round <= ROUNDS; round += 1) {
  const began = performance.now();
  const found = await list(location);
  if (found !== Number(count)) throw new Error(`${side} found ${found} of ${count}`);
  if (round > 0) rounds.push(performance.now() - began);
}
const measured: Measured = { rounds, rssMb: peakRssMb() };
process.stdout.write(JSON.stringify(measured));
