/** A problem in a file that a person wrote: where it is, what is wrong, and the rule that says so. */
export type Finding = {
  readonly file: string;
  /** 1-based. */
  readonly line: number;
  /** 1-based. */
  readonly column: number;
  /** Name of the rule, for instance `unknown-action`. */
  readonly rule: string;
  readonly message: string;
};

export function formatFinding(finding: Finding): string {
  const { file, line, column, message, rule } = finding;
  return `${file}:${line}:${column}: ${message} (${rule})`;
}

/** A part of the configuration that is wrong. The program runs without it. */
export type SkippedConfigPart = {
  /** Its display name: `cluster prod`, `slack`. */
  readonly part: string;
  /** The section that it belongs to, for instance `clusters` or `exporter.modules`. */
  readonly section: string;
  /** Set when a whole cluster is left out, and so is not watched. */
  readonly cluster?: string | undefined;
  /** At least one. */
  readonly findings: readonly Finding[];
};
