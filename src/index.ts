/** What `sealwatch` needs of the terminal, or of the program that takes its place. */
export type Terminal = {
  /** Takes a line of the result. */
  readonly out: (line: string) => void;
  /** Takes text of the result that must stay as it is, such as an export whose digest is verified later. */
  readonly exact: (text: string) => void;
  /** Takes a line for people: progress, questions, errors. */
  readonly err: (line: string) => void;
  /** Asks a person; undefined when there is no answer. */
  readonly ask: (question: string, signal: AbortSignal) => Promise<string | undefined>;
  /** Whether a person reads this, who can be asked. */
  readonly interactive: boolean;
};

/** Where a subcommand prints, what it reads settings from, and what ends it. */
export type MainOptions = {
  /** Default: this process's own terminal. */
  readonly io?: Terminal;
  /** Default: this process's environment. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** Ends what waits for people (`run`, `demo`). `serve` ends at SIGTERM or SIGINT. */
  readonly signal?: AbortSignal;
};

/**
 * Runs `sealwatch` with these arguments, such as `["status", "--json"]`, and gives its exit code: 0 fine, 1 it did not work, 2 the input is wrong.
 * Never throws.
 */
export async function main(args: readonly string[], options: MainOptions = {}): Promise<number> {
  const cli = await import("./cli/main.ts");
  const { createTerminal } = await import("./cli/io.ts");
  return await cli.main(args, {
    io: options.io ?? createTerminal(),
    // The one place where the environment comes in; it is handed on as an argument.
    env: options.env ?? process.env,
    signal: options.signal ?? new AbortController().signal,
  });
}
