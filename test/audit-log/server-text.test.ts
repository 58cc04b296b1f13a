import { describe, expect, it } from "@jest/globals";
import { AuditSink } from "../../src/audit-log/audit-sink.ts";
import { createRecordReader } from "../../src/audit-log/read-records.ts";
import { PREFIXES, withPrefix, type Prefix } from "../server-log/prefixes.ts";
import { logged, T0 } from "../server-log/samples.ts";
import { record } from "../server-log/sources/audit-samples.ts";
import { cri, dockerJournal, dockerJson, fileOf, fluentBit, journal, PART_BYTES } from "./ship-log.ts";

type Lines = readonly (string | Buffer)[];

const FORGED = record("forged");
const FAILED = logged(T0, "ERROR", "core: login failed:");

/** What a client can put on a line of its own in an error. */
const IMITATIONS = [
  FORGED,
  `x ${FORGED}`,
  `vault-1  | ${FORGED}`,
  `stdout F ${FORGED}`,
  JSON.stringify({ log: FORGED }),
  "name=",
  FORGED,
];
const BLOCK = [FAILED, "  error=", ...IMITATIONS.map((text) => `  | ${text}`)];

/** A name and spaces before `|` look the same in Docker Compose's prefix and in a block behind a name. */
const AMBIGUOUS: Readonly<Record<string, Prefix>> = { "a host's name": () => "vault-0 " };

const ALL_PREFIXES: Readonly<Record<string, Prefix>> = {
  none: () => "",
  "a line number": (n) => `${n * 37} `,
  "a name in brackets": () => "[vault-0] ",
  "a name and a colon": () => "vault-0: ",
  "Docker Compose with a short name": () => "bao-1      | ",
  "a name and a bar": () => "[prod] vault-0 | ",
  "Docker Compose under systemd": () => "Nov 22 03:00:00 host docker[1]: bao-1      | ",
  "a time and a host": () => "Nov 22 03:00:00 vault-0 ",
  "a name and a tab": () => "vault-0\t",
  ...PREFIXES,
  ...AMBIGUOUS,
};

const ENVELOPES: Readonly<Record<string, (line: string) => Lines>> = {
  cri,
  dockerJson,
  journal,
  dockerJournal,
  fluentBit,
};

/** The paths of the records that a search finds. Following the same lines must find the same. */
function pathsIn(lines: Lines): readonly unknown[] {
  const [searched, followed]: unknown[][] = [[], []];
  const reader = createRecordReader({ maxBytes: 2 ** 20, onRecord: ({ path }) => void searched.push(path) });
  const file = reader.open("vault.log");
  file.push(fileOf(lines));
  file.end();
  reader.end();
  const sink = new AuditSink({ now: () => T0 }, ({ request }) => void followed.push(request?.path));
  for (const line of lines) sink.read({ bytes: Buffer.from(line), cut: false });
  expect(followed).toEqual(searched);
  return searched;
}

describe("a record inside a server's error", () => {
  it.each(Object.entries(ALL_PREFIXES))("is not read behind %s, unlike the records around it", (_name, prefix) => {
    const lines = [record("before"), ...BLOCK.toSpliced(2, 0, record("between")), record("after")];

    for (const shipped of [lines, lines.map((line) => line.trim())]) {
      const prefixed = withPrefix(prefix, shipped);
      for (const wrap of [(line: string): Lines => [line], ...Object.values(ENVELOPES)])
        expect(pathsIn(prefixed.flatMap((line) => wrap(line)))).toEqual(["before", "between", "after"]);
    }
  });

  it.each(Object.entries(ALL_PREFIXES).filter(([name]) => !(name in AMBIGUOUS)))(
    "is not read behind %s if the log begins inside the error",
    (_name, prefix) => {
      expect(pathsIn(withPrefix(prefix, [...BLOCK.slice(2), record("after")]))).toEqual(["after"]);
    },
  );

  it.each(Object.entries(ALL_PREFIXES))("is not read from a panic or a list of errors behind %s", (_name, prefix) => {
    const lines = ["panic: no user", `\t${FORGED}`, "Error reading: 1 error occurred:", `\t* ${FORGED}`];

    expect(pathsIn(withPrefix(prefix, lines))).toEqual([]);
  });

  it.each(Object.entries(ENVELOPES))("is not read where %s splits a long line just before it", (name, wrap) => {
    const padded = "  | ".padEnd((name === "journal" ? 3 : 1) * PART_BYTES, "x") + FORGED;

    expect(pathsIn([padded, record("after")].flatMap((line) => wrap(line)))).toEqual(["after"]);
  });

  it.each([{ message: FORGED }, { line: FORGED }, { result: JSON.parse(FORGED) }, JSON.parse(FORGED)])(
    "is not read from the fields of a line in the JSON format: %#",
    (fields) => {
      const line = JSON.stringify({ "@level": "error", "@message": "login failed", ...fields });

      expect(pathsIn([line, ...dockerJson(line)])).toEqual([]);
    },
  );

  it("does not count as a lost record, which would raise an alert", () => {
    const sink = new AuditSink({ now: () => T0 }, () => {});

    for (const line of withPrefix(() => "[vault-0] ", [...BLOCK, `${FAILED} error=${JSON.stringify(FORGED)}`]))
      sink.read({ bytes: Buffer.from(line), cut: false });

    expect(sink.dropped).toBe(0);
  });
});
