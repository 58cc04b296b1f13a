import { Argument, type Command } from "commander";
import { withClusterTerminal } from "./cluster-terminal.ts";
import { complete, COMPLETION_SCRIPTS } from "./completion.ts";
import { EXIT } from "./io.ts";
import { configOption, idTokenOption, jsonOption, serverOption, type Cli, type WithConfig } from "./options.ts";
import type { LoginOptions } from "./subcommands/login.ts";
import type { SilenceFlags } from "./subcommands/silence.ts";

/** The commands that a person on call needs besides runs: their sign-in, silences and their shell. */
export function addPeopleCommands(program: Command, cli: Cli): void {
  addSignIn(program, cli);
  addSilence(program, cli);
  program
    .command("completion")
    .addArgument(new Argument("<shell>").choices(Object.keys(COMPLETION_SCRIPTS)))
    .action((shell: string) => cli.io.exact(COMPLETION_SCRIPTS[shell] ?? ""));
  program.command("complete [words...]", { hidden: true }).action(async (words: readonly string[]) => {
    const offers = await complete(program, words, cli.env);
    for (const offer of offers) cli.io.out(offer);
    cli.done(offers.length === 0 ? EXIT.failed : EXIT.fine);
  });
}

function addSignIn(program: Command, cli: Cli): void {
  for (const name of ["login", "logout"] as const)
    program
      .command(name)
      .addOption(serverOption(cli.env, "Use the sealwatch server at this URL").makeOptionMandatory())
      .addOption(jsonOption())
      .action(async (options: LoginOptions) =>
        cli.done(await (await import("./subcommands/login.ts"))[name](cli, options)),
      );
}

function addSilence(program: Command, cli: Cli): void {
  const silence = program.command("silence");
  const add = (usage: string): Command =>
    silence
      .command(usage)
      .addOption(configOption(cli.env))
      .addOption(idTokenOption(cli.env))
      .addOption(serverOption(cli.env))
      .addOption(jsonOption());
  add("list").action(async (options: WithConfig, command: Command) => {
    const { listSilences } = await import("./subcommands/silence.ts");
    await withClusterTerminal(cli, command, async (terminal) => await listSilences(terminal, options.json));
  });
  add("add <cluster>")
    .option("--node <name>", "Silence only the alerts of this node")
    .option("--alert <name>", "Silence only the alerts with this name; if some fire now, only those")
    .option(
      "--label <name=value>",
      "Silence only the alerts with this label, such as `mount=database/`; may be repeated",
      (label: string, earlier: readonly string[] | undefined) => [...(earlier ?? []), label],
    )
    .option(
      "--all",
      "With --alert, also silence those that begin later, such as on another mount or at another severity",
    )
    .option("--for <time>", "Keep the silence for this long, from 1m up to `alertmanager.api.maxSilence`", "1h")
    .requiredOption("--reason <text>", "Record this reason as the silence's comment")
    .action(async (cluster: string, options: WithConfig & SilenceFlags, command: Command) => {
      const { addSilence: make } = await import("./subcommands/silence.ts");
      await withClusterTerminal(cli, command, async (terminal) => await make(terminal, cluster, options));
    });
  add("remove <silence>").action(async (id: string, options: WithConfig, command: Command) => {
    const { removeSilence } = await import("./subcommands/silence.ts");
    await withClusterTerminal(cli, command, async (terminal) => await removeSilence(terminal, id, options.json));
  });
}
