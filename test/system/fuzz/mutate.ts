import type { Dice } from "../../support/dice.ts";

/** A token among the inputs. No reader may repeat it. */
export const CANARY = "hvs.CAESIFUZZcanaryFUZZcanaryFUZZcanary0000";

/**
 * Values that are known to break parsers: extreme numbers, invisible characters, lone surrogates, and built-in property
 * names.
 */
const AWKWARD = [
  ["", " ", "\t", "\n", "\r\n", "\0", "\\", '"', "'", "`", "\uD800", "\uFEFF", "\u202E", "\u2028", "漢", "👩‍🚒"],
  ["-1", "0", "1e999", "9007199254740993", "NaN", "0x10", "1.5", "null", "true", "0001-01-01T00:00:00Z"],
  ["__proto__", "constructor", "toString", "<!channel>", "%", "../", ` ${CANARY} `],
].flat();

/** Makes one to three edits. `words` are of the language that is read, so that an edit often gets past its first check. */
export function mutateText(dice: Dice, text: string, words: readonly string[]): string {
  let edited = text;
  for (let left = dice.between(1, 3); left > 0; left -= 1) edited = editText(dice, edited, words);
  return edited;
}

function editText(dice: Dice, text: string, words: readonly string[]): string {
  const word = dice.pick(dice.chance(0.6) ? words : AWKWARD);
  const at = dice.below(text.length + 1);
  const [before, after] = [text.slice(0, at), text.slice(at)];
  const lines = text.split("\n");
  const edits = [
    () => before + word + after,
    () => before + after.slice(dice.between(1, 12)),
    () => before + after.replace(/[\w.-]+/u, () => word),
    () => before + after.replace(/(?<=: ).*/u, () => word),
    () => before + text.slice(dice.below(at + 1), at) + after,
    () => lines.toSpliced(dice.below(lines.length), 1).join("\n"),
    () => lines.toSpliced(dice.below(lines.length), 0, dice.pick(lines)).join("\n"),
  ];
  return dice.chance(LONG_CHANCE) ? before + longRun(dice, word, after) + after : dice.pick(edits)();
}

const MAX_ADDED_LINES = 10_000;

/** Long inputs are slow to read even in linear time, so they are rare. */
const LONG_CHANCE = 0.02;

/** Many repetitions of a short piece, which make a reader stall if it backtracks. The lengths lie below readers' limits. */
function longRun(dice: Dice, word: string, after: string): string {
  const piece =
    dice.pick([
      word,
      after.slice(0, dice.between(1, 12)),
      dice.pick(["a", "0", "/", " ", ".", "-", ":", "@", "a/", "a."]),
    ]) || "a";
  const times = Math.ceil(dice.pick([15_000, 30_000, 60_000, 200_000]) / piece.length);
  return piece.repeat(piece.includes("\n") ? Math.min(times, MAX_ADDED_LINES) : times);
}

/** Changes, removes or adds a few bytes, or cuts off the end. */
export function mutateBytes(dice: Dice, bytes: Buffer): Buffer {
  const at = dice.below(bytes.length + 1);
  if (dice.chance(0.1)) return bytes.subarray(0, at);
  const added = Array.from({ length: dice.between(0, 4) }, () => dice.pick([0, 0x7f, 0x80, 0xff, dice.below(256)]));
  const removed = dice.chance(0.7) ? added.length : dice.between(0, 8);
  return Buffer.concat([bytes.subarray(0, at), Buffer.from(added), bytes.subarray(at + removed)]);
}

/** Changes one position in a JSON value, which stays JSON. */
export function mutateJson(dice: Dice, value: unknown, words: readonly string[]): unknown {
  const entries = typeof value === "object" && value !== null ? Object.entries(value) : [];
  if (entries.length === 0 || dice.chance(0.05)) return replace(dice, value, words);
  const index = dice.below(entries.length);
  const [key = "", held] = entries[index] ?? [];
  const changes: readonly (readonly [string, unknown][])[] = [
    [],
    [[dice.pick(AWKWARD), held]],
    [
      [key, held],
      [dice.pick(words), held],
    ],
  ];
  const changed = dice.chance(0.15) ? dice.pick(changes) : [[key, mutateJson(dice, held, words)] as [string, unknown]];
  const all = entries.toSpliced(index, 1, ...changed);
  return Array.isArray(value) ? all.map(([, item]) => item as unknown) : Object.fromEntries(all);
}

function replace(dice: Dice, value: unknown, words: readonly string[]): unknown {
  if (typeof value === "string" && dice.chance(0.7)) return mutateText(dice, value, words);
  return dice.pick([
    null,
    true,
    0,
    -1,
    1.5,
    2 ** 53,
    "",
    dice.pick(words),
    dice.pick(AWKWARD),
    [],
    {},
    [value],
    "x".repeat(4000),
  ]);
}
