/*
 * `sealwatch snapshot inspect`, start included, beside `gunzip | sha256sum`, for a snapshot of 1 GB (or `node verify.ts MEGABYTES`) packed as each product
 * does. Its records are those of a cluster full of tokens: for each a lease, the token and its accessor.
 */
import { execFile } from "node:child_process";
import { createCipheriv, createHash } from "node:crypto";
import { createWriteStream } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { createGzip } from "node:zlib";
import { head, makeSnapshot, padded, record, tar } from "../../backup/make-snapshot.ts";
import { median, reportRow } from "./report.ts";

const MEGABYTES = Number(process.argv[2] ?? 1000);
const ROUNDS = 3;
const MOST_MB_ABOVE_IDLE = 64;
const MAIN = fileURLToPath(new URL("../../../src/main.ts", import.meta.url));
const PEAK_MEMORY = new URL("peak-memory.ts", import.meta.url).href;
const PRINT_RSS = `data:text/javascript,import { peakRssMb } from "${PEAK_MEMORY}"; process.on("exit", () => console.error(peakRssMb()))`;
const run = promisify(execFile);

const cipher = createCipheriv("aes-128-ctr", Buffer.alloc(16), Buffer.alloc(16));
const noise = (bytes: number): Buffer => cipher.update(Buffer.alloc(bytes));
const kinds = [
  ["sys/expire/id/auth/token/create/h", 1040],
  ["sys/token/accessor/h", 200],
  ["sys/token/id/h", 650],
] as const;

/**
 * The snapshot repeats this block. That does not help compression, because the block is far longer than gzip's 32 KiB
 * window.
 */
const stretch = Buffer.concat(
  kinds.flatMap(([prefix, bytes]) =>
    Array.from({ length: 1000 }, () => record(prefix + noise(32).toString("hex"), noise(bytes))),
  ),
);
const stretches = Math.ceil((MEGABYTES * 1_000_000) / stretch.length);

function* archive(): Generator<Buffer> {
  const size = stretches * stretch.length;
  const meta = Buffer.from(JSON.stringify({ Version: 1, Index: 1, Term: 1, Size: size }));
  const sum = createHash("sha256");
  yield* [head("meta.json", meta.length), padded(meta), head("state.bin", size)];
  for (let count = 0; count < stretches; count++) {
    sum.update(stretch);
    yield stretch;
  }
  const sums = `${createHash("sha256").update(meta).digest("hex")}  meta.json\n${sum.digest("hex")}  state.bin\n`;
  const rest = tar([
    { name: "SHA256SUMS", content: Buffer.from(sums) },
    { name: "SHA256SUMS.sealed", content: noise(180) },
  ]);
  yield Buffer.concat([Buffer.alloc((512 - (size % 512)) % 512), rest]);
}

async function inspect(file: string): Promise<{ readonly leases: number; readonly rssMb: number }> {
  const { stdout, stderr } = await run(process.execPath, [
    "--import",
    PRINT_RSS,
    MAIN,
    "snapshot",
    "inspect",
    file,
    "--json",
  ]);
  return { leases: JSON.parse(stdout).leases, rssMb: Number(stderr) };
}

async function compare(product: string, file: string, idleMb: number): Promise<void> {
  const ours: number[] = [];
  const floor: number[] = [];
  let aboveIdle = 0;
  for (let round = 0; round < ROUNDS; round++) {
    const startedAt = performance.now();
    await run("sh", ["-c", 'gunzip < "$0" | sha256sum', file]);
    const between = performance.now();
    const { leases, rssMb } = await inspect(file);
    ours.push(performance.now() - between);
    floor.push(between - startedAt);
    aboveIdle = Math.max(aboveIdle, rssMb - idleMb);
    if (leases !== stretches * 1000) throw new Error(`counted ${leases} leases instead of ${stretches * 1000}`);
  }
  const what = `verifying ${MEGABYTES} MB of ${product}`;
  const time = { ours: median(ours), floor: median(floor), target: { atMost: 1.3 } };
  reportRow({ what: `${what}, beside gunzip | sha256sum`, unit: "ms", ...time });
  const memory = { ours: aboveIdle, floor: MOST_MB_ABOVE_IDLE, target: { atMost: 1 } };
  reportRow({ what: `${what}: memory above that for 16 KB, beside its limit`, unit: "MB", ...memory });
}

const directory = await mkdtemp(join(tmpdir(), "sealwatch-bench-"));
try {
  const file = join(directory, "bench.snap");
  await writeFile(file, makeSnapshot());
  // The first start fills the compile cache, which takes memory.
  await inspect(file);
  const { rssMb: idleMb } = await inspect(file);
  for (const [product, level] of Object.entries({ "Vault (compressed)": 6, "OpenBao (stored)": 0 })) {
    await pipeline(archive, createGzip({ level }), createWriteStream(file));
    await compare(product, file, idleMb);
  }
} finally {
  await rm(directory, { recursive: true });
}
