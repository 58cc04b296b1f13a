import { describe, expect, it } from "@jest/globals";
import type { Command } from "commander";
import { HELP_TEXTS } from "../../src/cli/help/add-help.ts";
import { createProgram } from "../../src/cli/main.ts";
import { call, captureIo } from "./captured-io.ts";

function newProgram(): Command {
  return createProgram({ io: captureIo().io, env: {}, signal: new AbortController().signal, done: () => {} });
}

function visibleBelow(parent: Command, parentPath = ""): readonly (readonly [path: string, command: Command])[] {
  const visible = parent.createHelp().visibleCommands(parent);
  return parent.commands
    .filter((command) => visible.includes(command))
    .flatMap((command) => {
      const path = `${parentPath} ${command.name()}`.trim();
      return [[path, command] as const, ...visibleBelow(command, path)];
    });
}

const commands = visibleBelow(newProgram());

describe("the help of the commands", () => {
  it("has a text for each command, and for nothing else", () => {
    expect(Object.keys(HELP_TEXTS).toSorted()).toEqual(commands.map(([path]) => path).toSorted());
  });

  it("describes each argument and option, and summarises each subcommand", () => {
    const missing = commands.flatMap(([path, command]) => [
      ...[...command.registeredArguments, ...command.options]
        .filter(({ description }) => description === "")
        .map((parameter) => `${path} ${parameter.name()}`),
      ...(path.includes(" ") && command.summary() === "" ? [path] : []),
    ]);

    expect(missing).toEqual([]);
  });

  it("fits into 80 columns, and breaks no line inside backticks", () => {
    const lines = commands.flatMap(([, command]) =>
      command
        .configureOutput({ getOutHelpWidth: () => 80 })
        .helpInformation()
        .split("\n"),
    );

    expect(lines.filter((line) => line.length > 80 || line.split("`").length % 2 === 0)).toEqual([]);
  });

  it("is the same for `help run` and `run --help`, and includes the examples", async () => {
    const { code, out } = await call(["help", "run"]);

    expect(code).toBe(0);
    expect(out).toBe((await call(["run", "--help"])).out);
    expect(out).toContain(HELP_TEXTS["run"]?.examples?.[0]);
  });

  it.each(Object.entries(HELP_TEXTS).flatMap(([path, { examples = [] }]) => examples.map((line) => [line, path])))(
    "has an example that the command accepts: %s",
    async (line, expected) => {
      const program = newProgram();
      const reached: string[] = [];
      for (const [path, command] of visibleBelow(program)) command.action(() => void reached.push(path));

      await program.parseAsync(line.split(" ").slice(1), { from: "user" });

      expect(reached).toEqual([expected]);
    },
  );
});
