import { toFailure, type Failure } from "../lib/failure.ts";
import { shortList } from "../lib/short-list.ts";
import { table } from "./io.ts";

/** Only a problem causes exit code 1. A warning is something that misleads, or will break later. */
export type Level = "ok" | "warning" | "problem";

/** One result of `sealwatch doctor` or `sealwatch slack check`. */
export type Verdict = {
  readonly level: Level;
  /** Undefined if it is about the whole cluster or about sealwatch itself. */
  readonly node?: string;
  readonly seen: string;
  /** Exactly what to change; absent if there is nothing to do. */
  readonly fix?: string;
  /** What would do harm now, and why. */
  readonly notNow?: string;
};

export function ok(seen: string, node?: string): Verdict {
  return { level: "ok", ...(node === undefined ? {} : { node }), seen };
}

export function warning(seen: string, fix: string, node?: string): Verdict {
  return { level: "warning", ...(node === undefined ? {} : { node }), seen, fix };
}

export function problem(seen: string, fix: string, node?: string): Verdict {
  return { level: "problem", ...(node === undefined ? {} : { node }), seen, fix };
}

/** Splits one of our error messages, "cannot …: why; what to do". `otherwise` is the advice if it has none. */
export function splitAdvice(message: string, otherwise: string): readonly [seen: string, fix: string] {
  const at = message.lastIndexOf("; ");
  return at === -1 ? [message, otherwise] : [message.slice(0, at), message.slice(at + 2)];
}

/** The problem that one of our errors describes. */
export function failed(error: unknown, otherwise: string): Verdict {
  return problem(...splitAdvice(toFailure(error).message, otherwise));
}

/** A check that got no response in time. It is neither passed nor failed. */
export function notChecked(what: string, { message }: Pick<Failure, "message">, node?: string): Verdict {
  return warning(`${what} not checked: ${splitAdvice(message, "")[0]}`, "run doctor again", node);
}

/** Names each only once. */
export function someOf(names: readonly string[]): string {
  return shortList([...new Set(names)]);
}

type Row = {
  readonly level: Level;
  readonly seen: string;
  readonly fix: string | null;
  readonly notNow?: string | null;
};

const MARKS: Readonly<Record<Level, string>> = { ok: "ok", warning: "WARNING", problem: "PROBLEM" };

/** Renders a table of level, `columns` and what was seen, with the advice below each row. */
export function verdictLines<T extends Row>(
  rows: readonly T[],
  columns: (row: T) => readonly string[],
): readonly string[] {
  const lines = table(rows.map((row) => [MARKS[row.level], ...columns(row), row.seen]));
  return rows.flatMap(({ seen, fix, notNow = null }, index) => {
    const line = lines[index] ?? "";
    const below = [...(fix === null ? [] : [`→ ${fix}`]), ...(notNow === null ? [] : [notNow])];
    return [line, ...below.map((text) => `${" ".repeat(line.length - seen.length)}${text}`)];
  });
}

/** For example "1 problem, 0 warnings". */
export function totalLine(rows: readonly Row[]): string {
  const total = (wanted: Level): string => {
    const count = rows.filter(({ level }) => level === wanted).length;
    return `${count} ${wanted}${count === 1 ? "" : "s"}`;
  };
  return `${total("problem")}, ${total("warning")}`;
}
