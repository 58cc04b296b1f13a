import { Option, type Command } from "commander";
import { callsOption, collect, defaultConfigFile, jsonOption, type Cli } from "./options.ts";
import { withCalls } from "./settings.ts";
import type { NewFlags } from "./subcommands/runbook-new.ts";
import type { ShowOptions } from "./subcommands/runbook-show.ts";
import type { RunbookTestOptions } from "./subcommands/runbook-test.ts";

export function addRunbookCommands(program: Command, cli: Cli): void {
  const { io, env, done } = cli;
  const runbook = program.command("runbook").description("list, read, write, lint, test and upgrade runbooks");
  addList(runbook, cli);
  addNewAndShow(runbook, cli);
  runbook
    .command("lint [paths...]")
    .description("check runbook files or directories for mistakes; exit code 2 if there are any")
    .addOption(callsOption())
    .addOption(jsonOption())
    .addOption(new Option("--sarif", "print SARIF 2.1.0, for code scanning").default(false).conflicts("json"))
    .action(
      async (paths: readonly string[], { config, json, sarif }: { config?: string; json: boolean; sarif: boolean }) => {
        const { runbookLint } = await import("./subcommands/runbook-lint.ts");
        const format = sarif ? "sarif" : json ? "json" : "text";
        done(await withCalls({ io, env }, config, async (calls) => await runbookLint(io, paths, format, calls)));
      },
    );
  runbook
    .command("test [paths...]")
    .description("run the tests in *.test.yaml against a simulated cluster; exit code 1 if a test fails")
    .option(
      "-c, --config <file>",
      "configuration with the runbooks' `calls` and `exec`; default: the one that a test file names",
    )
    .option("--only <name>", "run only the tests whose name contains this")
    .option("--crash-everywhere", "repeat each test with a crash of sealwatch at every possible point", false)
    .option("--coverage", "list the branches that no test took; exit code 1 if there are any", false)
    .addOption(jsonOption())
    .action(
      async (paths: readonly string[], { only, ...flags }: Omit<RunbookTestOptions, "paths" | "defaultConfig">) => {
        const { runbookTest } = await import("./subcommands/runbook-test.ts");
        done(await runbookTest(io, { ...flags, only, paths, defaultConfig: defaultConfigFile(cli.env) }));
      },
    );
  runbook
    .command("upgrade <paths...>")
    .description("rewrite the conditions (? :) in runbooks' texts as sentences with when, and keep the comments")
    .option("--check", "write nothing; exit code 1 if a file would change", false)
    .addOption(new Option("--print", "print the result instead of writing it").default(false).conflicts("check"))
    .addOption(jsonOption().conflicts("print"))
    .action(async (paths: readonly string[], { check, print, json }: Record<"check" | "print" | "json", boolean>) => {
      const { runbookUpgrade } = await import("./subcommands/runbook-upgrade.ts");
      done(await runbookUpgrade(io, paths, check ? "check" : print ? "print" : "write", json));
    });
}

function addList(runbook: Command, { io, env, done }: Cli): void {
  runbook
    .command("list [words...]")
    .description("list the runbooks, or those that match the words; exit code 1 if there are none")
    .option("-c, --config <file>", "configuration with your runbooks (default: sealwatch.yaml, if it is there)")
    .addOption(jsonOption())
    .action(async (searchTerms: readonly string[], options: Omit<ShowOptions, "full">) => {
      const { runbookList } = await import("./subcommands/runbook-list.ts");
      done(await runbookList(io, env, searchTerms, options));
    });
}

function addNewAndShow(runbook: Command, { io, env, signal, done }: Cli): void {
  runbook
    .command("new [id]")
    .description("ask a few questions, and write a runbook with its test; a flag answers its question")
    .option("--title <text>", "the title that people see")
    .option("--kind <kind>", "what it does: look (and stop), manual (give a person work) or action (behind a gate)")
    .option("--work <text>", "for manual: what the person has to do")
    .option("--action <name>", "for action: which one, such as vault.snapshot-save or a call of your own")
    .option("--example <input=value>", "for a call of your own: a value for its test; repeatable", collect)
    .option("--approvals <number>", "for action: how many people must approve; default: as its danger requires")
    .option("--alert <name>", "the alert that it answers; default: none")
    .option("--directory <path>", "where to write the two files", "runbooks")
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
    .description("show a runbook as a procedure: its steps with their commands, and what sealwatch may change")
    .option("--full", "show every step instead, with its conditions, texts and gate", false)
    .option(
      "-c, --config <file>",
      "configuration with your runbooks and calls (default: sealwatch.yaml, if it is there)",
    )
    .addOption(jsonOption())
    .action(async (name: string, options: ShowOptions) => {
      const { runbookShow } = await import("./subcommands/runbook-show.ts");
      done(await runbookShow(io, env, name, options));
    });
}
