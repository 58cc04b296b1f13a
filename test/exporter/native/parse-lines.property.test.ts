import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { parseLine, parseLines, type LineReceiver } from "../../../src/vault/telemetry/parse-lines.ts";
import { belongsTo } from "../../../src/vault/telemetry/text-format.ts";
import { merge } from "./merge.ts";

/** Mostly the first value, which Go would write, so that most lines differ from a usual one in at most one place. */
const mostly = (usual: string, ...others: string[]) =>
  fc.oneof({ weight: 4, arbitrary: fc.constant(usual) }, fc.constantFrom(...others));

const name = mostly("vault_a", "vault_a_b", "vault_a_sum", "vault_a_count", "vault_a_bucket", "vault:a", "1a", "");
const labelName = fc.oneof(
  fc.constantFrom("a", "b", "c", "ab", "cluster"),
  mostly("d", "__name__", "__a", "vault_node", "vault_cluster", "exported_vault_node", "1a", ""),
);
const labelValue = mostly(
  "x",
  "",
  "a b",
  ",a=",
  "}",
  String.raw`\"`,
  String.raw`\t`,
  '"',
  "\t",
  "\xc3\xa4",
  "\xff",
  "\0",
);
const label = fc
  .tuple(labelName, mostly("=", " = ", ""), labelValue)
  .map(([left, sign, right]) => `${left}${sign}"${right}"`);
const labels = fc
  .tuple(fc.array(label, { maxLength: 4 }), mostly(",", ", ", ""), mostly("}", ",}", " }", ""))
  .map(([pairs, comma, end]) => `{${pairs.join(comma)}${end}`);
const value = mostly("1.5e+07", "0", "-1.", "NaN", "nan", "+Inf", "1e999", "1e+", "1 17", "1 # {} 2", "1 ", "1\r", "");
const sample = fc
  .tuple(name, fc.oneof(fc.constant(""), labels), mostly(" ", "  ", ""), value)
  .map((parts) => parts.join(""));
const help = mostly("Some help.", "", " a", "a ", "a\t", String.raw`a\n`, String.raw`a\b`, "\xc3\xa4", "\xff");
const type = fc.oneof(
  fc.constant("summary"),
  mostly("gauge", "counter", "histogram", "gauges", "untyped", "gauge x", ""),
);
const header = fc.tuple(name, help, name, type).map(([a, b, c, d]) => `# HELP ${a} ${b}\n# TYPE ${c} ${d}`);

/** What a parser found. A whole family counts as its HELP, its TYPE and each of its samples. */
function foundBy(parse: (receiver: LineReceiver) => void, families: string[] = []): readonly unknown[] {
  const found: unknown[] = [];
  parse({
    sample: (...each) => found.push(each),
    invalid: () => found.push("invalid"),
    declaration: (each) => found.push(each),
    family: (family, lines) => {
      families.push(family.type);
      found.push({ name: family.name, help: family.help }, { name: family.name, type: family.type });
      for (const line of lines.split(/(?<=\n)/u)) {
        const [sampleName = ""] = line.split(/[ {]/u);
        found.push(belongsTo(family, sampleName) ? [sampleName, line] : "a sample of another family");
      }
    },
  });
  return found;
}

describe("the quick way to read a usual line or family", () => {
  it("finds exactly what the parser for any line finds", async () => {
    const families: string[] = [];

    await fc.assert(
      fc.property(fc.array(fc.oneof(sample, sample, header), { minLength: 1 }), (pieces) => {
        const text = pieces.join("\n");

        expect(foundBy((receiver) => parseLines(`${text}\n`, receiver), families)).toEqual(
          foundBy((receiver) => text.split("\n").forEach((line) => parseLine(line, receiver))),
        );
      }),
      { seed: 5, numRuns: 5000 },
    );

    expect(new Set(families)).toEqual(new Set(["counter", "gauge", "summary"]));
  });
});

describe("a series that a node writes twice", () => {
  it.each([1, 8, 9, 500])("is shown once in a family of %d series", async (count) => {
    const once = Array.from({ length: count }, (_line, index) => `vault_a{b="${index}"} 1\n`).join("");

    const { samples, dropped } = await merge([{ page: `# TYPE vault_a gauge\n${once}${once}` }]);

    expect([samples, dropped]).toEqual([[count], [{ duplicate: count }]]);
  });

  it("is shown once also if only the renaming of a label makes the two the same", async () => {
    const { dropped } = await merge([{ page: `vault_a{vault_node="x"} 1\nvault_a{exported_vault_node="x"} 2\n` }]);

    expect(dropped).toEqual([{ duplicate: 1 }]);
  });
});
