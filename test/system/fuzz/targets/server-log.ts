import assert from "node:assert/strict";
import { LogSummary } from "../../../../src/server-log/summary.ts";
import { cri, dockerJournal, dockerJson, fileOf, fluentBit, journal } from "../../../audit-log/ship-log.ts";
import { logged, mlockExit, PANIC, started, summarize, T0 } from "../../../server-log/samples.ts";
import { fuzzerOf } from "../fuzz.ts";
import { mutateBytes, mutateJson, mutateText } from "../mutate.ts";

const FIELDS = {
  "@level": "error",
  "@message": "failed",
  "@module": "core",
  "@timestamp": "2026-11-22T03:00:00Z",
  error: "EOF",
};
const TEXTS = [
  started(T0),
  mlockExit(T0),
  PANIC,
  [logged(T0, "ERROR", 'core: failed: a=[1] error="x \\"y\\"" b=2')],
  [logged(T0, "WARN", "core: failed:"), "  error=", "  | Errors:", "  | * sealed"],
].map((lines) => lines.join("\n"));
const DICTIONARY = [
  "{",
  "}",
  "\n",
  "\n  | ",
  "error=",
  '"',
  "\\",
  ": ",
  "==> ",
  "panic: ",
  " P ",
  "[ERROR] ",
  "message",
];
const WRAPPERS: readonly ((line: string) => readonly (string | Buffer)[])[] = [
  (line) => [line],
  (line) => [`Jan  1 00:00:00 vault-0 vault[1]: ${line}`],
  (line) => cri(line, "stdout", 40),
  dockerJson,
  dockerJournal,
  journal,
  fluentBit,
];

/** Damaged lines give a summary that can be stored, with short texts of one line. They do not hide a good line after them. */
export const serverLog = fuzzerOf({
  make: (dice) => {
    const text = dice.chance(0.3)
      ? (JSON.stringify(mutateJson(dice, FIELDS, DICTIONARY)) ?? "")
      : mutateText(dice, dice.pick(TEXTS), DICTIONARY);
    const shipped = fileOf(text.split("\n").flatMap(dice.pick(WRAPPERS)));
    const damaged = dice.chance(0.3) ? mutateBytes(dice, shipped) : shipped;
    return Buffer.concat([damaged, Buffer.from(`\n${logged(T0 + 60_000, "ERROR", "untouched")}\n`)]).toString("latin1");
  },
  read: (file) => {
    const { groups } = LogSummary.parse(JSON.parse(JSON.stringify(summarize(Buffer.from(file, "latin1")))));
    assert.ok(
      groups.some(({ text }) => text === "untouched"),
      "the good line is lost",
    );
    assert.ok(
      groups.every(({ text }) => text.length <= 280 && !/[\p{Cc}`]/u.test(text)),
      "a text is not one short line",
    );
    return groups.length > 1;
  },
});
