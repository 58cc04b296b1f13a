/* The sealwatch commands that a remote terminal prints must work on a machine that has only a token. */
import type { Command } from "commander";

const ESCAPE = "\u001B";

/** A word as `shellWord` writes it, or `name=value`. */
const WORD = String.raw`(?:[\w.:@%+/=-]|'[^'\n]*'|\\')+`;

/**
 * Matches a sealwatch command that is formatted as code, or that ends a line. It does not match a sentence such as
 * "sealwatch runs the program."
 */
const COMMAND = new RegExp(
  String.raw`(?<=\x60|${ESCAPE}\[36m)sealwatch(?: ${WORD})+(?=\x60|${ESCAPE})|(?<=^ *(?:\$ )?|: )sealwatch(?: ${WORD})+(?<![.:])$`,
  "gmu",
);

/** Adds `flags` to each command in the text that takes `--server`, unless it names a server or a configuration. */
export function addFlags(program: Command, flags: string, text: string): string {
  return text.replaceAll(COMMAND, (command) =>
    takesServer(subcommandOf(program, command)) && !/ (?:--server|--config|-c)\b/u.test(command)
      ? `${command} ${flags}`
      : command,
  );
}

/** The commands in the text that work only with the server's configuration, such as `sealwatch doctor`. */
export function findLocalCommands(program: Command, text: string): readonly string[] {
  return [...text.matchAll(/\bsealwatch (?<name>[a-z-]+)/gu)].flatMap(([command]) => {
    const found = subcommandOf(program, command);
    return found === program || [found, ...found.commands].some(takesServer) ? [] : [command];
  });
}

function subcommandOf(program: Command, command: string): Command {
  const [, first, second] = command.split(" ");
  const outer = program.commands.find((each) => each.name() === first);
  return outer?.commands.find((each) => each.name() === second) ?? outer ?? program;
}

function takesServer({ options }: Command): boolean {
  return options.some(({ long }) => long === "--server");
}
