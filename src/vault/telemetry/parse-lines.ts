import {
  NAME,
  parseDeclaration,
  parseSeries,
  splitSample,
  USUAL_NUMBER,
  type Declaration,
  type PageFamily,
} from "./text-format.ts";

/** A sample's line is always given as Go writes it, whatever white space the node used, and with its line feed. */
export type LineReceiver = {
  readonly declaration: (declaration: Declaration) => void;
  readonly sample: (name: string, line: string) => void;
  /** A declaration and the samples that follow it, in one piece. All of them belong to that family. */
  readonly family: (family: PageFamily, lines: string) => void;
  readonly invalid: () => void;
};

/*
 * Nearly every line is written the way Go writes it, in plain ASCII. The two expressions below check such a line, or a
 * whole family of them, in one pass, many times faster than `parseLine`. They must accept nothing that it would refuse
 * or change.
 */
const VALUE = String.raw`"[ !#-\[\]-~]*"`;
const NOT_RESERVED = "(?!__|vault_)";

/** What follows a sample's name. It adds one group to an expression, and needs that group's number. */
function labelsAndValue(group: number): string {
  const notRepeated = String.raw`(?!(?:,\w+=${VALUE})*,${`\\${group}`}=)`;
  const label = String.raw`${NOT_RESERVED}([a-zA-Z_]\w*)=${VALUE}(?:(?=\})|${notRepeated},(?=\w))`;
  return String.raw`(?:\{(?:${label}){1,16}\})? (?:${USUAL_NUMBER})\n`;
}

const USUAL_SAMPLE = new RegExp(`(${NAME})${labelsAndValue(2)}`, "uy");

const HEADER = String.raw`# HELP (${NAME}) (?! )([ -\[\]-~]+)(?<! )\n# TYPE \1 (counter|gauge|summary)\n`;
const SUMMARY = String.raw`(?<=summary\n)(?:\1(?:_sum|_count)?${labelsAndValue(5)})+`;
const COUNTER_OR_GAUGE = String.raw`(?<!summary\n)(?:\1${labelsAndValue(6)})+`;
/** Its groups: 1 the name, 2 the help, 3 the type, 4 the samples. */
const USUAL_FAMILY = new RegExp(`${HEADER}(${SUMMARY}|${COUNTER_OR_GAUGE})`, "uy");

/** Parses a text that ends with a line feed. Other comments than HELP and TYPE, and blank lines, are skipped. */
export function parseLines(text: string, receiver: LineReceiver): void {
  for (let at = 0; at < text.length;) {
    const usual = text[at] === "#" ? USUAL_FAMILY : USUAL_SAMPLE;
    usual.lastIndex = at;
    const found = usual.exec(text);
    const end = found === null ? text.indexOf("\n", at) + 1 : usual.lastIndex;
    if (found === null) parseLine(text.slice(at, end - 1), receiver);
    else if (usual === USUAL_SAMPLE) receiver.sample(found[1] ?? "", found[0]);
    else
      receiver.family({ name: found[1] ?? "", help: found[2], type: found[3] as PageFamily["type"] }, found[4] ?? "");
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
    const labels = pairs.length === 0 ? "" : `{${pairs.join(",")}}`;
    receiver.sample(series.name, `${series.name}${labels} ${sample.value}\n`);
  } else if (!BLANK.test(line)) receiver.invalid();
}

/** A label that is named like one of ours gets `exported_` in front, as in Prometheus. */
function freeName(name: string, labels: ReadonlyMap<string, string>): string {
  if (name !== "vault_cluster" && name !== "vault_node") return name;
  let free = name;
  while (labels.has(free)) free = `exported_${free}`;
  return free;
}
