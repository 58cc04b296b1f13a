import { Option, type Command } from "commander";
import { callsOption, collect, defaultConfigFile, jsonOption, type Cli } from "./options.ts";
import { withCalls } from "./settings.ts";
import type { NewFlags } from "./subcommands/runbook-new.ts";
import type { ShowOptions } from "./subcommands/runbook-show.ts";
import type { RunbookTestOptions } from "./subcommands/runbook-test.ts";

export function addRunbookCommands(program: Command, cli: Cli): void {
  const { io, env, done } = cli;
  const runbook = program.command("runbook");
  addList(runbook, cli);
  addNewAndShow(runbook, cli);
  runbook
    .command("lint [paths...]")
    .addOption(callsOption())
    .addOption(jsonOption())
    .addOption(
      new Option("--sarif", "Print the result as SARIF 2.1.0, for code scanning tools")
        .default(false)
        .conflicts("json"),
    )
    .action(
      async (paths: readonly string[], { config, json, sarif }: { config?: string; json: boolean; sarif: boolean }) => {
        const { runbookLint } = await import("./subcommands/runbook-lint.ts");
        const format = sarif ? "sarif" : json ? "json" : "text";
        done(await withCalls({ io, env }, config, async (calls) => await runbookLint(io, paths, format, calls)));
      },
    );
  runbook
    .command("test [paths...]")
    .option(
      "-c, --config <file>",
      "Read the runbooks' `calls` and `exec` from this configuration file. Default: the configuration that each test file names",
    )
    .option("--only <name>", "Run only the tests whose name contains this text")
    .option("--crash-everywhere", "Repeat each test with a simulated crash of sealwatch at every possible point", false)
    .option("--coverage", "List the runbooks' branches that no test took. The exit code is 1 if there are any", false)
    .addOption(jsonOption())
    .action(
      async (paths: readonly string[], { only, ...flags }: Omit<RunbookTestOptions, "paths" | "defaultConfig">) => {
        const { runbookTest } = await import("./subcommands/runbook-test.ts");
        done(await runbookTest(io, { ...flags, only, paths, defaultConfig: defaultConfigFile(cli.env) }));
      },
    );
}

function addList(runbook: Command, { io, env, done }: Cli): void {
  runbook
    .command("list [words...]")
    .option(
      "-c, --config <file>",
      "Also list your own runbooks, which this configuration file names. Default: sealwatch.yaml, if it exists",
    )
    .addOption(jsonOption())
    .action(async (searchTerms: readonly string[], options: Omit<ShowOptions, "full">) => {
      const { runbookList } = await import("./subcommands/runbook-list.ts");
      done(await runbookList(io, env, searchTerms, options));
    });
}

function addNewAndShow(runbook: Command, { io, env, signal, done }: Cli): void {
  runbook
    .command("new [id]")
    .option("--title <text>", "Give the runbook this title")
    .option(
      "--kind <kind>",
      "Choose what the runbook does: `look` (check the cluster and stop), `manual` (give a person a task) or `action` (make a change after approval)",
    )
    .option("--work <text>", "Describe the person's task. Use it with --kind manual")
    .option(
      "--action <name>",
      "Name the change to make, such as vault.snapshot-save or one of your custom calls. Use it with --kind action",
    )
    .option(
      "--example <input=value>",
      "Give an input of your custom call this value in the test. You can repeat this option",
      collect,
    )
    .option(
      "--approvals <number>",
      "Require this many approvals for the action. Default: the minimum for the action's danger level",
    )
    .option("--alert <name>", "Offer the runbook when the alert with this name fires")
    .option("--directory <path>", "Write the runbook and its test into this directory", "runbooks")
    .addOption(jsonOption())
    .addOption(callsOption())
    .action(async (id: string | undefined, { config, ...given }: NewFlags & { readonly config?: string }) => {
      const { runbookNew } = await import("./subcommands/runbook-new.ts");
      const flags = { ...given, ...(id !== undefined && { id }) };
      const file = config ?? defaultConfigFile(env);
      done(
        await withCalls(
          { io, env },
          config,
          async (calls) => await runbookNew(io, flags, { calls, config: file }, signal),
        ),
      );
    });
  runbook
    .command("show <id-or-file>")
    .option("--full", "Show every step in detail instead, with its conditions, texts and approvals", false)
    .option(
      "-c, --config <file>",
      "Find your own runbooks and custom calls through this configuration file. Default: sealwatch.yaml, if it exists",
    )
    .addOption(jsonOption())
    .action(async (name: string, options: ShowOptions) => {
      const { runbookShow } = await import("./subcommands/runbook-show.ts");
      done(await runbookShow(io, env, name, options));
    });
}
