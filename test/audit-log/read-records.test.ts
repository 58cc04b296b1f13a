import { gzipSync } from "node:zlib";
import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { openLog, STDIN } from "../../src/audit-log/open-log.ts";
import { searchLogs, type LogSearchResult } from "../../src/audit-log/search-log.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { settle } from "../support/contracts/action.contract.ts";
import { cri, dockerJournal, dockerJson, fileOf, fluentBit, journal, PART_BYTES } from "./ship-log.ts";

/** A record in OpenBao's order of keys; `padding` makes its request long. */
function recordOf(name: string, padding = ""): Record<string, unknown> {
  return {
    time: "2026-01-01T00:00:00Z",
    type: "response",
    auth: { accessor: `hmac-sha256:${name}`, display_name: name },
    request: { id: name, operation: "update", data: { [padding]: "hmac-sha256:00" }, path: `secret/küche/${name}` },
    response: { mount_type: "kv" },
  };
}

const lineOf = (name: string, padding?: string): string => JSON.stringify(recordOf(name, padding));

/** Three-byte characters, so that most chunk boundaries fall inside a character. */
const LONG = "€".repeat(40_000);
const LINES = [lineOf("first"), lineOf("long", LONG), lineOf("last", 'a "quote", a } and a \\')];
const RECORDS = LINES.map((line) => JSON.parse(line) as object);
const ALL = ["first", "long", "last"];
const SERVER = "2026-01-01T00:00:00.000Z [INFO]  core: vault is unsealed";

async function search(
  files: readonly Buffer[],
  { pieceBytes = 4099, longestLine = 1024 * 1024 } = {},
): Promise<LogSearchResult> {
  const { signal } = new AbortController();
  const piecesOf = async function* (file: Buffer): AsyncGenerator<Buffer> {
    for (let at = 0; at < file.length; at += pieceBytes)
      yield await Promise.resolve(file.subarray(at, at + pieceBytes));
  };
  const logs = files.map((file) => async () => await openLog(STDIN, { stdin: piecesOf(file), signal }));
  return await searchLogs({ logs, filter: { path: "secret/küche/" }, paths: true, onProgress: () => {}, longestLine });
}

const namesOf = ({ actors }: LogSearchResult): readonly string[] => actors.map(({ displayName }) => displayName);
const wrapped = (wrap: (line: string) => object): Buffer => fileOf(LINES.map((line) => JSON.stringify(wrap(line))));
const parsed = (wrap: (record: object) => object): Buffer => fileOf(RECORDS.map((each) => JSON.stringify(wrap(each))));
const utf16 = (text: string): Buffer => Buffer.from(`\uFEFF${text}`, "utf16le");

describe("a log gives the same result", () => {
  const containerd = LINES.flatMap((line) => cri(line));
  const forms: Readonly<Record<string, Buffer>> = {
    "from containerd": fileOf(containerd),
    "from containerd, with CRLF": fileOf(containerd, "\r\n"),
    "from Docker's json-file": fileOf(LINES.flatMap((line) => dockerJson(line))),
    "from journald": fileOf(LINES.flatMap(journal)),
    "from Docker through journald": fileOf(LINES.flatMap(dockerJournal)),
    "from Fluent Bit, in parts": fileOf(LINES.flatMap((line) => fluentBit(line))),
    "from Fluent Bit, joined": wrapped((log) => ({ log, stream: "stdout" })),
    "from containerd through Filebeat": fileOf(
      containerd.map((line) => JSON.stringify({ log: { offset: 1 }, message: line.toString() })),
    ),
    "from Loki": wrapped((line) => ({ labels: { app: "vault" }, line })),
    "from Splunk": wrapped((_raw) => ({ preview: false, result: { _raw } })),
    "from Elasticsearch": wrapped((message) => ({ _id: "1", _source: { message } })),
    "as objects under message": parsed((message) => ({ host: "vault-0", message })),
    "as objects beside another message": parsed((json) => ({ message: "audit", json })),
    "with its time moved by a shipper": parsed((record) => ({
      ...record,
      time: undefined,
      "@timestamp": "2026-01-01",
    })),
    "as a JSON array": Buffer.from(JSON.stringify(RECORDS)),
    "as an indented array with a byte-order mark": Buffer.from(`\uFEFF${JSON.stringify(RECORDS, undefined, 2)}`),
    "as an array of wrappers": Buffer.from(JSON.stringify(LINES.map((message) => ({ message })))),
    "as jq prints it": fileOf(RECORDS.map((record) => JSON.stringify(record, undefined, 2))),
    "with the pod in front, as kubectl prints it": fileOf(LINES.map((line) => `[pod/vault-0/vault] ${line}`)),
    "with blank lines": fileOf(["", ...LINES, " \t"], "\r\n\r\n"),
    "in UTF-16": utf16(LINES.join("\r\n")),
    "in UTF-16, big-endian": utf16(LINES.join("\n")).swap16(),
    "in UTF-16 and gzip": gzipSync(utf16(LINES.join("\n"))),
  };
  it.each(Object.entries(forms))("%s", async (_, file) => {
    const [found, plain] = [await search([file]), await search([fileOf(LINES)])];
    expect(namesOf(found)).toEqual(ALL);
    expect(found).toMatchObject({ actors: plain.actors, records: 3, unreadable: 0, flaws: [] });
  });

  it("wherever a runtime cuts its lines, however two streams interleave, and wherever the file is rotated", async () => {
    const sizes = fc.record({ part: fc.integer({ min: 1, max: 300 }), pieceBytes: fc.integer({ min: 1, max: 999 }) });
    const turns = fc.iterator(fc.boolean(), { minLength: Infinity });
    await fc.assert(
      fc.property(sizes, turns, fc.nat(), async ({ part, pieceBytes }, isOut, rotation) => {
        const out = ["a", "b"].flatMap((name) => cri(lineOf(name, "€€€"), "stdout", part));
        const err = [...cri(lineOf("c", "€€€"), "stderr", part)];
        const lines: Buffer[] = [];
        while (out.length + err.length > 0) lines.push(...(isOut.next().value === true ? out : err).splice(0, 1));
        const at = rotation % lines.length;
        const found = await search([fileOf(lines.slice(0, at)), fileOf(lines.slice(at))], { pieceBytes });
        expect(namesOf(found).toSorted()).toEqual(["a", "b", "c"]);
        expect(found.flaws).toEqual([]);
      }),
      { seed: 16, numRuns: 100 },
    );
  });

  it("when the parts of two pods interleave", async () => {
    const [left, right] = [fluentBit(lineOf("a", LONG), "vault-0"), fluentBit(lineOf("b", LONG), "vault-1")];
    const found = await search([fileOf(left.flatMap((part, at) => [part, right[at] ?? ""]))]);
    expect([namesOf(found), found.flaws]).toEqual([["a", "b"], []]);
  });

  it("when a whole record without a line feed is as long as a part of Docker's", async () => {
    const exact = lineOf("exact", "x".repeat(PART_BYTES - Buffer.byteLength(lineOf("exact"))));
    const found = await search([fileOf([exact, lineOf("next")].map((log) => JSON.stringify({ log })))]);
    expect([namesOf(found), found.flaws]).toEqual([["exact", "next"], []]);
  });
});

describe("a line that cannot be read is reported with its number", () => {
  const parts = cri(lineOf("long", LONG));
  const [first, last] = [cri(lineOf("first")), cri(lineOf("last"))];

  it("as another program's when it is the server's own", async () => {
    const found = await search([fileOf([...first, "", ...cri(SERVER, "stderr"), ...last])]);
    expect(found).toMatchObject({ requests: 2, unreadable: 1, flaws: [{ kind: "foreign", count: 1, lines: [3] }] });
  });

  it.each([
    { name: "its last part", rest: parts.slice(0, -1) },
    { name: "its first part", rest: parts.slice(1) },
  ])("as a broken record when $name is lost, and the next record is not lost with it", async ({ rest }) => {
    const found = await search([fileOf([...first, ...rest, ...last])]);
    expect(namesOf(found)).toEqual(["first", "last"]);
    expect(found.flaws).toEqual([{ kind: "broken", file: "-", count: rest.length, lines: [2] }]);
  });

  it("as a broken record when the file ends inside it", async () => {
    const found = await search([fileOf([...first, ...parts.slice(0, 2)])]);
    expect(found).toMatchObject({ requests: 1, flaws: [{ kind: "broken", count: 2, lines: [2] }] });
  });

  it("when it breaks off in an indented array, whose next record is read", async () => {
    const lines = JSON.stringify([recordOf("a"), recordOf("b")], undefined, 2).split("\n");
    const found = await search([fileOf([...lines.slice(0, 3), '    "type": "resp', ...lines.slice(20)])]);
    expect([namesOf(found), found.flaws]).toMatchObject([["b"], [{ kind: "broken", lines: [2] }]]);
  });

  it("when journalctl left it out", async () => {
    const found = await search([fileOf([...journal(lineOf("a")), '{"MESSAGE":null}'])]);
    expect(found).toMatchObject({ unreadable: 1, flaws: [{ kind: "omitted", lines: [2] }] });
  });

  it("when a second record stands behind the first", async () => {
    const found = await search([fileOf([lineOf("a") + lineOf("b")])]);
    expect(found.flaws).toMatchObject([{ kind: "partial", lines: [1] }]);
  });

  it.each([
    { name: "plain", ship: (line: string) => line },
    { name: "wrapped", ship: (message: string) => JSON.stringify({ message }) },
  ])("when it is $name and not UTF-8, and its record counts", async ({ ship }) => {
    const [good = "", bad = ""] = [lineOf("a"), lineOf("jürgen")].map(ship);
    const latin = Buffer.from(bad.replace("küche", "kÃ¼che"), "latin1");
    const found = await search([fileOf([good, latin])]);
    expect(namesOf(found)).toEqual(["a", "j\uFFFDrgen"]);
    expect(found).toMatchObject({ unreadable: 0, flaws: [{ kind: "not-utf8", count: 1, lines: [2] }] });
  });
});

describe("a response that exceeds the line limit", () => {
  const { time, type, auth, request } = recordOf("lister");
  const response = { data: { keys: [LONG] } };
  const orders = {
    OpenBao: JSON.stringify({ time, type, auth, request, response }),
    "HashiCorp Vault": JSON.stringify({ auth, request, response, time, type }),
  };
  it.each(Object.entries(orders))("counts in the order of keys of %s, whole and in parts", async (_, line) => {
    for (const lines of [[line], cri(line)]) {
      const found = await search([fileOf(lines)], { longestLine: 20_000 });
      expect(found).toMatchObject({ requests: 1, long: 1, unreadable: 0, flaws: [{ kind: "partial", lines: [1] }] });
    }
  });
});

describe("a file that is not read", () => {
  const beginning = (hex: string): Buffer => Buffer.from(hex.padEnd(64, "0"), "hex");
  it.each([
    { file: beginning("28b52ffd"), says: "it is packed with zstd; run: zstd -dc FILE | sealwatch audit-log search" },
    { file: beginning("fd377a585a00"), says: "xz -dc FILE" },
    { file: Buffer.from("BZh91AY&SY"), says: "bzip2 -dc FILE" },
    { file: beginning("04224d18"), says: "lz4 -dc FILE" },
    { file: beginning("504b0304"), says: "unzip -p FILE" },
    { file: Buffer.from("LPKSHHRH"), says: "journalctl --all --output json --file FILE" },
    { file: gzipSync(gzipSync(lineOf("a"))), says: "gzip -dc FILE | gzip -dc |" },
    { file: Buffer.from(lineOf("a"), "utf16le"), says: "iconv -f UTF-16LE -t UTF-8 FILE" },
    { file: fileOf(['{"MESSAGE":null}']), says: "export them with --all" },
    { file: fileOf([SERVER]), says: "not the server's own log" },
    { file: Buffer.from(JSON.stringify({ hits: RECORDS })), says: "take the records out with jq -c" },
  ])("is refused with what helps: $says", async ({ file, says }) => {
    expect(await settle(search([file]))).toMatchObject({
      reason: "invalid-answer",
      message: expect.stringContaining(says),
    });
  });
});

describe("a log that is not read to its end", () => {
  // Node ends the process when it collects an open file.
  it.each([
    { name: "an unsupported format", first: Buffer.from("BZh91AY&SY".padEnd(300)) },
    { name: "corrupt gzip", first: Buffer.from("1f8b".padEnd(600, "f"), "hex") },
    { name: "a reader that stops at the first chunk", first: Buffer.from(lineOf("a", LONG)) },
  ])("is closed after $name", async ({ first }) => {
    let isClosed: true | undefined;
    const stdin = (async function* (): AsyncGenerator<Buffer> {
      try {
        for (;;) yield await Promise.resolve(first);
      } finally {
        isClosed = true;
      }
    })();
    const { content } = await openLog(STDIN, { stdin, signal: new AbortController().signal });

    const reader = content[Symbol.asyncIterator]();
    await settle(reader.next());
    await reader.return?.();

    expect(await waitFor("the log to be closed", async () => await Promise.resolve(isClosed))).toBe(true);
  });
});
