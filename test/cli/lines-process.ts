/*
 * Calls the program for many command lines in one process, which costs one start: `node lines-process.ts LINES.json
 * RESULTS.json`. Each line has the real terminal; what reached the two streams is written to the second file, with
 * every command of the program and its options.
 */
import { readFile, writeFile } from "node:fs/promises";
import type { Command } from "commander";
import { request } from "undici";
import { createTerminal, type Io } from "../../src/cli/io.ts";
import { createProgram, main } from "../../src/cli/main.ts";

/** A command line, and what is done while it runs. */
export type Line = {
  readonly args: readonly string[];
  /** As soon as this is printed the command is interrupted, as by Ctrl-C; a server after it gave the page of `get`. */
  readonly until?: string | undefined;
  readonly get?: string | undefined;
  /** The `Host` header of that request. */
  readonly host?: string | undefined;
  /** What a person types; without it nobody is there. */
  readonly typed?: readonly string[] | undefined;
  /** Variables for this line alone. */
  readonly env?: Readonly<Record<string, string | undefined>>;
};

/** What came out of a line. */
export type CommandResult = {
  readonly code: number;
  readonly out: string;
  readonly err: string;
  readonly page: string;
};

/** Stops only what hangs: on a busy machine the demo may need a minute to start. */
const LONGEST_MS = 120_000;

async function runLine({ args, until, get, host, typed, env }: Line): Promise<CommandResult> {
  const result = { out: "", err: "", page: "" };
  const controller = new AbortController();
  const end = async (): Promise<void> => {
    const address = /listens on (?<address>\S+)/u.exec(result.err)?.groups?.["address"] ?? "";
    if (get !== undefined) result.page = await (await request(address + get, { headers: { host } })).body.text();
    controller.abort();
    process.emit("SIGTERM", "SIGTERM");
  };
  let seen = until === undefined;
  const take = (stream: "out" | "err") => (text: string | Uint8Array) => {
    result[stream] += String(text);
    if (!seen && (result.out + result.err).includes(until ?? "")) {
      seen = true;
      setTimeout(() => void end(), 0);
    }
    return true;
  };
  const { stdout, stderr } = process;
  stdout.write = take("out");
  stderr.write = take("err");
  const left = [...(typed ?? [])];
  const ask: Io["ask"] = async () => left.shift();
  const io = typed === undefined ? createTerminal() : { ...createTerminal(), interactive: true, ask };
  const late = new Promise<number>((resolve) => void setTimeout(() => resolve(-1), LONGEST_MS).unref());
  try {
    const code = await Promise.race([
      main(args, { io, env: { ...process.env, ...env }, signal: controller.signal }),
      late,
    ]);
    return { code, ...result };
  } finally {
    // The streams' own ways to write are below.
    for (const stream of [stdout, stderr]) Reflect.deleteProperty(stream, "write");
  }
}

function optionsOf(command: Command, path: readonly string[] = []): readonly string[] {
  const own = command.options.map(({ long, short }) => [...path, long ?? short].join(" "));
  return [...own, ...command.commands.flatMap((each) => optionsOf(each, [...path, each.name()]))];
}

const [, , linesFile = "", resultsFile = ""] = process.argv;
const lines = JSON.parse(await readFile(linesFile, "utf8")) as readonly Line[];
const result: CommandResult[] = [];
for (const line of lines) result.push(await runLine(line));
const cli = { io: createTerminal(), env: {}, signal: new AbortController().signal, done: () => {} };
await writeFile(resultsFile, JSON.stringify({ told: result, options: optionsOf(createProgram(cli)) }));
process.exit(0);
