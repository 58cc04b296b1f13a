import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { merge } from "../../../exporter/native/merge.ts";
import { seriesOf } from "../../../exporter/native/strict-page.ts";
import { fuzzerOf } from "../fuzz.ts";
import { mutateText } from "../mutate.ts";

const LINES = readFileSync(new URL("../../../fixtures/native/openbao-active.txt", import.meta.url), "utf8").split("\n");
const DICTIONARY = [
  "{",
  "}",
  "=",
  ",",
  '="',
  "# TYPE ",
  "# HELP ",
  "histogram",
  "summary",
  "_sum",
  "_bucket",
  'le="1"',
  'vault_node="x"',
  "+Inf",
  "\\n",
];
const VALUE = /^(?:[-+]?(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?|[-+]?inf(?:inity)?|nan)(?: -?\d+)?$/iu;

/** Whatever a node sends, the merged page is valid, since Prometheus drops a whole scrape for one bad line. */
export const exposition = fuzzerOf({
  make: (dice) => {
    const from = dice.below(LINES.length);
    const good = `${LINES.slice(from, from + 12).join("\n")}\n`;
    return { good, bad: mutateText(dice, good, DICTIONARY), pieces: dice.pick([50, 1000, 10_000]) };
  },
  read: async ({ good, bad, pieces }) => {
    const { page, dropped } = await merge([{ page: bad, active: true }, { page: good }], { pieces });
    for (const value of seriesOf(page).values()) assert.match(value, VALUE);
    return dropped[0]?.invalid === undefined;
  },
});
