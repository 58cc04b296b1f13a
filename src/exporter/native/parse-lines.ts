import {
  NAME,
  parseDeclaration,
  parseSeries,
  splitSample,
  USUAL_NUMBER,
  type Declaration,
  type PageFamily,
} from "./text-format.ts";

/** A sample as our page writes it, whatever white space the node used. */
export type PageSample = {
  readonly name: string;
  /** What stands between the braces; empty if there are no labels. */
  readonly labels: string;
  /** Includes the timestamp, if the line has one. */
  readonly value: string;
};

export type LineReceiver = {
  readonly sample: (sample: PageSample) => void;
  readonly declaration: (declaration: Declaration) => void;
  readonly invalid: () => void;
};

/*
 * Nearly every line is written the way Go writes it, in plain ASCII. One of the two expressions below checks and splits
 * such a line in one pass, many times faster than `parseLine`. They must accept nothing that it would refuse or change.
 */
const VALUE = String.raw`"[ !#-\[\]-~]*"`;
const NOT_RESERVED = "(?!__|vault_)";
const NOT_REPEATED = String.raw`(?!(?:,\w+=${VALUE})*,\3=)`;
const LABEL = String.raw`${NOT_RESERVED}([a-zA-Z_]\w*)=${VALUE}(?:(?=\})|${NOT_REPEATED},(?=\w))`;
const USUAL_SAMPLE = new RegExp(String.raw`(${NAME})(?:\{((?:${LABEL}){1,16})\})? (${USUAL_NUMBER})\n`, "uy");
const USUAL_HEADER = new RegExp(
  String.raw`# HELP (${NAME}) (?! )([ -\[\]-~]+)(?<! )\n# TYPE \1 (counter|gauge|summary|histogram)\n`,
  "uy",
);

/** Parses a text that ends with a line feed. Other comments than HELP and TYPE, and blank lines, are skipped. */
export function parseLines(text: string, receiver: LineReceiver): void {
  for (let at = 0; at < text.length;) {
    const usual = text.startsWith("#", at) ? USUAL_HEADER : USUAL_SAMPLE;
    usual.lastIndex = at;
    const found = usual.exec(text);
    const end = found === null ? text.indexOf("\n", at) + 1 : usual.lastIndex;
    if (found === null) parseLine(text.slice(at, end - 1), receiver);
    else if (usual === USUAL_SAMPLE)
      receiver.sample({ name: found[1] ?? "", labels: found[2] ?? "", value: found[4] ?? "" });
    else receiver.declaration({ name: found[1] ?? "", type: found[3] as PageFamily["type"], help: found[2] });
    at = end;
  }
}

const BLANK = /^[ \t]*\r?$/u;

/** Parses any line, without its line feed. */
export function parseLine(line: string, receiver: LineReceiver): void {
  if (line.startsWith("#")) {
    const declaration = parseDeclaration(line);
    if (declaration !== undefined) receiver.declaration(declaration);
    return;
  }
  const sample = splitSample(line);
  const series = sample && parseSeries(sample.series);
  if (sample !== undefined && series !== undefined) {
    const pairs = [...series.labels].map(([label, value]) => `${freeName(label, series.labels)}="${value}"`);
    receiver.sample({ name: series.name, labels: pairs.join(","), value: sample.value });
  } else if (!BLANK.test(line)) receiver.invalid();
}

/** A label that is named like one of ours gets `exported_` in front, as in Prometheus. */
function freeName(name: string, labels: ReadonlyMap<string, string>): string {
  if (name !== "vault_cluster" && name !== "vault_node") return name;
  let free = name;
  while (labels.has(free)) free = `exported_${free}`;
  return free;
}
