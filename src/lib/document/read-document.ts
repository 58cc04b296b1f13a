import type { z } from "zod";
import { EncodingError } from "../decode-text.ts";
import { errorCode } from "../failure.ts";
import { FileTooLargeError } from "../file-too-large.ts";
import type { Finding } from "../finding.ts";
import { findSecretByForm, redact } from "../secret.ts";
import { explainIssue, type DocumentProblem, type ValidationContext } from "./explain-issue.ts";
import { MAX_CHARACTERS, parseYaml } from "./parse-yaml.ts";
import type { Positions } from "./positions.ts";
import type { ChooseOption } from "./schema-at.ts";

/** A file as its schema's value with its positions, or all findings at once. */
type DocumentReading<T> =
  | { readonly ok: true; readonly value: T; readonly positions: Positions }
  | { readonly ok: false; readonly findings: readonly Finding[] };

/** `choose` picks the option of a union that a value was meant to be. */
type DocumentRequest<T> = {
  readonly file: string;
  readonly text: string;
  readonly schema: z.ZodType<T>;
  readonly choose?: ChooseOption;
  readonly maxCharacters?: number;
  /** Checks size limits before the schema does its slower work on every value. */
  readonly precheck?: (value: unknown) => readonly DocumentProblem[];
};

/** At most this many findings; further ones mostly repeat them. */
const MAX_FINDINGS = 100;

/** Reads YAML text that a person wrote. Never throws, and never repeats a value that could be a secret. */
export function readDocument<T>({
  file,
  text,
  schema,
  choose = () => undefined,
  maxCharacters = MAX_CHARACTERS,
  precheck = () => [],
}: DocumentRequest<T>): DocumentReading<T> {
  const yaml = parseYaml(file, text, maxCharacters);
  const secrets = text.length > maxCharacters ? [] : findSecretsInText(file, text);
  if (!yaml.ok) return { ok: false, findings: firstFindings([...yaml.findings, ...secrets]) };
  const findingOf = ({ path, on, rule, message }: DocumentProblem): Finding => ({
    file,
    ...yaml.positions.at(path, { on }),
    rule,
    message: redact(message),
  });
  const tooMuch = precheck(yaml.value);
  if (tooMuch.length > 0) return { ok: false, findings: firstFindings(tooMuch.map(findingOf)) };
  const parsed = schema.safeParse(yaml.value);
  if (parsed.success && secrets.length === 0) return { ok: true, value: parsed.data, positions: yaml.positions };
  const context = { schema, value: yaml.value, choose };
  const problems = firstProblems(parsed.error?.issues ?? [], context, MAX_FINDINGS);
  return { ok: false, findings: firstFindings(sortFindings([...problems.map(findingOf), ...secrets])) };
}

function firstProblems(
  issues: readonly z.core.$ZodIssue[],
  context: ValidationContext,
  count: number,
): readonly DocumentProblem[] {
  const problems: DocumentProblem[] = [];
  for (const issue of issues) {
    problems.push(...explainIssue(issue, context));
    if (problems.length > count) break;
  }
  return problems.slice(0, count + 1);
}

/** Keeps the first hundred findings, and says that there are more. */
export function firstFindings(findings: readonly Finding[]): readonly Finding[] {
  const last = findings[MAX_FINDINGS - 1];
  if (findings.length <= MAX_FINDINGS || last === undefined) return findings;
  const more = { ...last, rule: "too-many-findings", message: "there are more findings than these" };
  return [...findings.slice(0, MAX_FINDINGS), more];
}

export function sortFindings(findings: readonly Finding[]): readonly Finding[] {
  return [...findings].sort(
    (left, right) => left.file.localeCompare(right.file) || left.line - right.line || left.column - right.column,
  );
}

/** A bcrypt hash belongs in the file, but part of it can look like a key share. */
const BCRYPT = /\$2[aby]\$\d\d\$[./A-Za-z0-9]{53}/gu;

/** Finds secret-like text anywhere in a file, comments too, one finding a line. Names its form, never the text. */
export function findSecretsInText(file: string, text: string): readonly Finding[] {
  // One search of the whole text is much quicker than one per line, and almost always finds nothing.
  if (findSecretByForm(text) === undefined) return [];
  return text.split("\n").flatMap((written, index) => {
    const line = written.replaceAll(BCRYPT, (hash) => " ".repeat(hash.length));
    const form = findSecretByForm(line);
    if (form === undefined) return [];
    const word = [...line.matchAll(/\S+/gu)].find(([held]) => findSecretByForm(held) !== undefined);
    const message = `this looks like a ${form}; take it out, and rotate it if it is real`;
    return [{ file, line: index + 1, column: (word?.index ?? 0) + 1, rule: "secret-in-text", message }];
  });
}

/** Makes the finding about a file that cannot be read. `advice` follows the system's code (`ENOENT`, `EACCES`). */
export function unreadableFile(file: string, error: unknown, advice = ""): Finding {
  if (error instanceof EncodingError)
    return { file, line: 1, column: 1, rule: "encoding", message: `the file ${error.message}` };
  if (error instanceof FileTooLargeError)
    return { file, line: 1, column: 1, rule: "too-much", message: `the file ${error.message}` };
  const message = `cannot be read (${errorCode(error) ?? "unknown error"})${advice}`;
  return { file, line: 1, column: 1, rule: "unreadable", message };
}
