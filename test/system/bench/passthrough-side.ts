/*
 * One side of test/system/bench/passthrough.ts: `node passthrough-side.ts SIDE BYTES` merges five pages of so many bytes each
 * as scrape after scrape does (`merge`), only checks and splits their lines (`parse`), or only reads every byte of them
 * once (`look`, what this machine can do now), and prints the throughputs and the most memory that it needed.
 */
import { createFamilyFilter, createFamilyRules } from "../../../src/exporter/native/family-rules.ts";
import { mergePages } from "../../../src/exporter/native/merge-pages.ts";
import { NodePage } from "../../../src/exporter/native/node-page.ts";
import { parseLines } from "../../../src/vault/telemetry/parse-lines.ts";
import { changingPages } from "./native-pages.ts";

const PIECE = 64 * 1024;
const LINE_FEED = 10;
const WARM_UP_BYTES = 100e6;
const ROUND_BYTES = 100e6;
const ROUNDS = 5;

const [, , side = "merge", size = "1000000"] = process.argv;
const pages = changingPages(Number(size));
const total = pages.reduce((sum, [page]) => sum + (page?.length ?? 0), 0);
const rules = createFamilyRules({ isShown: createFamilyFilter({ include: [], exclude: [] }), reserved: new Set() });
let scrapes = 0;

async function* inPieces(page: Buffer): AsyncGenerator<Buffer> {
  for (let at = 0; at < page.length; at += PIECE) yield page.subarray(at, at + PIECE);
}

const pagesNow = (): readonly Buffer[] => pages.map((versions) => versions[scrapes % versions.length] ?? Buffer.of());

async function merge(): Promise<number> {
  const nodes = pagesNow().map(
    (page, index) =>
      new NodePage({
        cluster: "prod",
        node: `vault-${index}`,
        body: inPieces(page),
        active: index === 1,
        unsealed: true,
      }),
  );
  let bytes = 0;
  for await (const piece of mergePages(nodes, rules)) bytes += piece.length;
  return bytes;
}

async function parse(): Promise<number> {
  let lines = 0;
  const count = (): void => void (lines += 1);
  for (const page of pagesNow())
    parseLines(page.toString("latin1"), { sample: count, declaration: count, family: count, invalid: count });
  return lines;
}

async function look(): Promise<number> {
  let lines = 0;
  for (const page of pagesNow()) for (let at = 0; at < page.length; at += 1) lines += Number(page[at] === LINE_FEED);
  return lines;
}

const work = async (): Promise<void> => {
  scrapes += 1;
  await (side === "look" ? look() : side === "parse" ? parse() : merge());
};
for (let bytes = 0; bytes < WARM_UP_BYTES; bytes += total) await work();
const before = process.memoryUsage.rss();
let rss = before;
const rounds: number[] = [];
for (let round = 0; round < ROUNDS; round++) {
  const startedAt = process.threadCpuUsage();
  let bytes = 0;
  for (; bytes < ROUND_BYTES; bytes += total) {
    await work();
    rss = Math.max(rss, process.memoryUsage.rss());
  }
  const { user, system } = process.threadCpuUsage(startedAt);
  rounds.push(bytes / (user + system));
}
process.stdout.write(JSON.stringify({ rounds, rssMb: rss / 1e6, growthMb: (rss - before) / 1e6 }));
