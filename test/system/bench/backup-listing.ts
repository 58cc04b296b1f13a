/*
 * Lists 100 000 backups: a bucket by ours and by the SDK's bare paginator, a directory by ours and by bare readdir and
 * lstat. Run with `node test/system/bench/backup-listing.ts [bucket | directory]`. Each side is a process of its own and the
 * sides take turns, so that memory is its own and a busy machine slows both. The server responds from memory: a real
 * one would hide what we add behind its own time.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { nameOf, startFakeS3 } from "./fake-s3.ts";
import { measureSide } from "./processes.ts";
import { report, type Measured } from "./report.ts";

const OBJECTS = 100_000;
const TURNS = 3;

const measure = async (side: string, location: string): Promise<Measured> =>
  await measureSide("backup-listing-side.ts", side, location, OBJECTS);

async function compare(floor: string, ours: string, location: string): Promise<{ floor: Measured; ours: Measured }> {
  const sides: Record<string, Measured> = {};
  for (let turn = 0; turn < TURNS; turn += 1) {
    for (const side of turn % 2 === 0 ? [floor, ours] : [ours, floor]) {
      const { rounds, rssMb } = await measure(side, location);
      const before = sides[side] ?? { rounds: [], rssMb: 0 };
      sides[side] = { rounds: [...before.rounds, ...rounds], rssMb: Math.max(before.rssMb, rssMb) };
    }
  }
  const none = { rounds: [], rssMb: Number.NaN };
  return { floor: sides[floor] ?? none, ours: sides[ours] ?? none };
}

async function benchBucket(): Promise<string> {
  using server = await startFakeS3(OBJECTS);
  const what = `bucket of ${OBJECTS} objects, against the bare SDK paginator`;
  const { floor, ours } = await compare("sdk", "s3", server.endpoint);
  const incremental = await measure("incremental", server.endpoint);
  return [
    report({ what, target: 1.2, floor, ours }),
    report({ what: "the same bucket listed incrementally, against that paginator", floor, ours: incremental }),
  ].join("\n");
}

async function benchDirectory(): Promise<string> {
  await using directory = await temporaryDirectory();
  for (let at = 0; at < OBJECTS; at += 1) writeFileSync(join(directory.path, nameOf(at)), "x".repeat(1024));
  const what = `directory of ${OBJECTS} files, against bare readdir and lstat, one at a time`;
  return report({ what, ...(await compare("readdir", "directory", directory.path)) });
}

const only = process.argv[2];
if (only !== "directory") process.stdout.write(`${await benchBucket()}\n`);
if (only !== "bucket") process.stdout.write(`${await benchDirectory()}\n`);
