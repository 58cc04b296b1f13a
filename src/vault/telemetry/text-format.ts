/*
 * Parses single lines of Prometheus' text format 0.0.4. Whatever Prometheus would refuse is refused here, because one
 * bad line costs it the whole page. All text is latin1, one character per byte, so that it is written back unchanged.
 */
import { isUtf8 } from "node:buffer";

type FamilyType = "counter" | "gauge" | "summary" | "histogram" | "untyped";

/** A metric family as a node's page declares it. */
export type PageFamily = { readonly name: string; readonly type: FamilyType; readonly help?: string | undefined };

/** What a `# HELP` line says, or a `# TYPE` line, or both. */
export type Declaration = Pick<PageFamily, "name"> & Partial<PageFamily>;

/** A sample's line in two parts: `name{labels}`, not yet checked, and the value with its timestamp if there is one. */
type SampleLine = { readonly series: string; readonly value: string };

/** Label values are still escaped. */
type ParsedSeries = { readonly name: string; readonly labels: ReadonlyMap<string, string> };

export const NAME = String.raw`[a-zA-Z_:][\w:]*`;
const QUOTED = String.raw`"[^"\\]*(?:\\.[^"\\]*)*"`;
const SERIES = String.raw`${NAME}(?:[ \t]*\{[^"}]*(?:${QUOTED}[^"}]*)*\})?`;
/** More than 18 digits may not fit the 64 bits that Prometheus reads. */
const TIMESTAMP = String.raw`-?\d{1,18}`;
const EXEMPLAR = "#.*";

const SAMPLE = new RegExp(
  String.raw`^(${SERIES})[ \t]+([\w.+-]+)(?![^\0- ])(?:[ \t]+(${TIMESTAMP}))?[ \t]*(?:${EXEMPLAR}|\r)?$`,
  "su",
);
const LABEL = /([a-zA-Z_]\w*)[ \t]*=[ \t]*"((?:[^"\\\0]|\\[\\"n])*)"[ \t]*(?:,[ \t]*|$)/uy;
const DECLARATION = new RegExp(
  String.raw`^#[ \t]*(HELP|TYPE)[ \t]+(${NAME})(?![^\0- ])[ \t]*(?![ \t])(.*[^\0- ])?`,
  "su",
);

/** How Go writes nearly every value. Such a number always fits a float, so it need not be converted. */
export const USUAL_NUMBER = String.raw`-?\d{1,30}(?:\.\d*)?(?:e[+-]\d\d)?|NaN`;

const DECIMAL = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/iu;
const NOT_FINITE = /^(?:[+-]?inf(?:inity)?|nan)$/iu;

/** No metric of Vault's has this many labels. */
const MAX_LABELS = 64;

/** Undefined if the line is not a sample. An exemplar is dropped. */
export function splitSample(line: string): SampleLine | undefined {
  const [, series, value = "", timestamp] = SAMPLE.exec(line) ?? [];
  if (series === undefined || !isNumber(value)) return undefined;
  return { series, value: timestamp === undefined ? value : `${value} ${timestamp}` };
}

function isNumber(text: string): boolean {
  return DECIMAL.test(text) ? Number.isFinite(Number(text)) : NOT_FINITE.test(text);
}

/** Parses the `series` of `splitSample`; undefined if a label is malformed, repeated or named `__name__`. */
export function parseSeries(series: string): ParsedSeries | undefined {
  const labels = new Map<string, string>();
  const brace = series.indexOf("{");
  if (brace === -1) return { name: series, labels };
  const text = series.slice(brace + 1, -1).replace(/^[ \t]+/u, "");
  for (LABEL.lastIndex = 0; LABEL.lastIndex < text.length;) {
    const [, name, value = ""] = LABEL.exec(text) ?? [];
    if (name === undefined || name === "__name__" || labels.has(name) || labels.size === MAX_LABELS) return undefined;
    labels.set(name, value);
  }
  return isText(text) ? { name: series.slice(0, brace).trimEnd(), labels } : undefined;
}

/** Undefined for any other comment. A HELP that Prometheus would refuse is declared without its text. */
export function parseDeclaration(line: string): Declaration | undefined {
  const [, keyword, name, text = ""] = DECLARATION.exec(line) ?? [];
  if (name === undefined) return undefined;
  if (keyword === "HELP")
    return { name, help: /^(?:[^\0\\]|\\[\\n])*$/u.test(text) && isText(text) ? text : undefined };
  const type = /^(?:counter|gauge|summary|histogram)(?![^\0- ])/u.exec(text)?.[0] as FamilyType | undefined;
  return { name, type: type ?? "untyped" };
}

function isText(text: string): boolean {
  return !/[\x80-\xff]/u.test(text) || isUtf8(Buffer.from(text, "latin1"));
}

/** For text that is kept: V8 keeps the whole chunk of a page alive for as long as a slice of it lives. */
export function copyOf(slice: string): string {
  return Buffer.from(slice, "latin1").toString("latin1");
}

/** Whether a sample with this name belongs to the family. */
export function belongsTo({ name, type }: PageFamily, sampleName: string): boolean {
  if (sampleName === name) return true;
  if (type !== "summary" && type !== "histogram") return false;
  const suffix = sampleName.slice(name.length);
  const fits = suffix === "_sum" || suffix === "_count" || (suffix === "_bucket" && type === "histogram");
  return fits && sampleName.slice(0, name.length) === name;
}

export type Sample = {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
};

/** Undefined if the line is not a sample. NaN means that nothing was measured. */
export function parseSample(line: string): Sample | undefined {
  const sample = splitSample(line);
  const series = sample && parseSeries(sample.series);
  if (sample === undefined || series === undefined) return undefined;
  const value = Number.parseFloat(sample.value.replace(/inf(?:inity)?/iu, "Infinity"));
  const labels = [...series.labels].map(([name, text]) => [name, decodeLabel(text)] as const);
  return { name: series.name, labels: Object.fromEntries(labels), value };
}

function decodeLabel(text: string): string {
  const unescaped = text.replaceAll(/\\(.)/gu, (_escape, letter: string) => (letter === "n" ? "\n" : letter));
  return Buffer.from(unescaped, "latin1").toString();
}

export function escapeValue(text: string): string {
  return text.replaceAll("\\", "\\\\").replaceAll("\n", "\\n").replaceAll('"', '\\"');
}
