import type { Command } from "commander";
import { addAnswerCommands } from "./answer-commands.ts";
import { EXIT } from "./io.ts";
import {
  configOption,
  idTokenOption,
  jsonOption,
  serverOption,
  withAnyTerminal,
  withTerminal,
  type Cli,
  type WithConfig,
} from "./options.ts";
import type { HelpOptions } from "./run/answer-run.ts";

export function addRunCommands(program: Command, cli: Cli): void {
  const run = addRun(program, cli);
  addVerify(run, cli);
  addExport(run, cli);
  addFollow(program, cli);
  addRuns(program, cli);
  addAnswerCommands(program, cli);
  addCallHelp(program, cli);
  addLocks(program, cli);
}

type RunOptions = WithConfig & { readonly dryRun: boolean; readonly drill: boolean };

function addRun(program: Command, cli: Cli): Command {
  return program
    .command("run")
    .argument("<runbook>", "its id, or words such as: leader loss")
    .argument("[inputs...]", "a cluster, a node or name=value, in any order")
    .description("start a runbook in this terminal, for example: run sealed-node vault-2")
    .addOption(configOption(cli.env))
    .addOption(idTokenOption(cli.env))
    .addOption(serverOption(cli.env))
    .option(
      "--dry-run",
      "change nothing: show the planned calls, the approvals they need, and whether their preconditions hold",
      false,
    )
    .option("--drill", "mark this run as a drill; its calls are real", false)
    .addOption(jsonOption())
    .action(async (runbook: string, assignments: readonly string[], options: RunOptions, command: Command) => {
      const { startRun } = await import("./run/start-run.ts");
      await withAnyTerminal(
        cli,
        command,
        async (terminal) =>
          await startRun(terminal, { runbook, assignments }, { ...options, flags: typedFlags(command) }),
      );
    });
}

function addCallHelp(program: Command, cli: Cli): void {
  program
    .command("call-help <run>")
    .description("call people to the run, by mention and direct message in Slack")
    .addOption(configOption(cli.env))
    .addOption(idTokenOption(cli.env))
    .addOption(serverOption(cli.env))
    .option("--to <names>", "responders from access.people, separated by commas")
    .option("--escalate", "call slack.escalateTo", false)
    .option("--reason <text>", "what you need")
    .addOption(jsonOption())
    .action(async (runId: string, options: HelpOptions, command: Command) => {
      const { callForHelp } = await import("./run/answer-run.ts");
      await withAnyTerminal(cli, command, async (terminal) => await callForHelp(terminal, runId, options));
    });
}

function typedFlags(command: Command): readonly string[] {
  return command.options
    .filter((option) => command.getOptionValueSource(option.attributeName()) === "cli")
    .flatMap((option) => [
      `--${option.name()}`,
      ...(option.required ? [String(command.getOptionValue(option.attributeName()))] : []),
    ]);
}

type VerifyOptions = WithConfig & { readonly file?: string; readonly head?: string };

function addVerify(run: Command, cli: Cli): void {
  run
    .command("verify [run]")
    .description("verify the hash chain of a run's timeline, stored or exported; exit code 1 if an entry was changed")
    .addOption(configOption(cli.env))
    .option("--file <export.json>", "verify this exported run instead of a stored one; needs no configuration")
    .option(
      "--head <hash>",
      "a head hash that you noted, its first 12 characters, or the link that ends the Slack thread; it must be in the chain",
    )
    .addOption(jsonOption())
    .action(async (runId: string | undefined, _options: VerifyOptions, command: Command) => {
      const options = command.optsWithGlobals<VerifyOptions>();
      const { verifyFile, verifyRun } = await import("./subcommands/run-verify.ts");
      const how = { json: options.json, head: options.head };
      if (options.file !== undefined) {
        cli.done(await verifyFile(cli.io, options.file, how));
      } else if (runId === undefined) {
        cli.io.err("sealwatch run verify: name a run, or an exported one with --file");
        cli.done(EXIT.badInput);
      } else await withTerminal(cli, options, async (terminal) => await verifyRun(terminal, runId, how));
    });
}

type ExportOptions = WithConfig & { readonly format?: string; readonly output?: string; readonly postmortem: boolean };

function addExport(run: Command, cli: Cli): void {
  run
    .command("export <run>")
    .description("export a run: every step, gate, person and timeline entry, with their hashes")
    .addOption(serverOption(cli.env))
    .option("--postmortem", "draft its incident's post-mortem instead: impact, cause, decisions, follow-ups", false)
    .addOption(configOption(cli.env))
    .option("--format <name>", "markdown for reading, or json for `run verify --file` (default: markdown)")
    .addOption(jsonOption())
    .option("-o, --output <file>", "write to this file, which must not exist yet")
    .action(async (runId: string, _options: ExportOptions, command: Command) => {
      // The parent command `run` also has --json, and consumes it wherever it appears.
      const options = command.optsWithGlobals<ExportOptions>();
      const { json, output, postmortem, format = json ? "json" : postmortem ? "postmortem" : "markdown" } = options;
      if (postmortem && format !== "postmortem") {
        cli.io.err("sealwatch run export: --postmortem writes Markdown, and takes neither --json nor --format");
        cli.done(EXIT.badInput);
        return;
      }
      if (json && format !== "json") {
        cli.io.err(`sealwatch run export: --json and --format ${format} contradict each other`);
        cli.done(EXIT.badInput);
        return;
      }
      const { writeExport } = await import("./subcommands/run-export.ts");
      await withAnyTerminal(cli, command, async (terminal) => await writeExport(terminal, runId, { format, output }));
    });
}

function addFollow(program: Command, cli: Cli): void {
  program
    .command("follow <run>")
    .description("follow an open run, and continue it if the process that was running it is gone")
    .addOption(configOption(cli.env))
    .addOption(idTokenOption(cli.env))
    .addOption(serverOption(cli.env))
    .addOption(jsonOption())
    .option("--details", "print every step, and help with the current one")
    .action(async (runId: string, { json, details }: WithConfig & { details?: boolean }, command: Command) => {
      const { followOpenRun } = await import("./run/start-run.ts");
      await withAnyTerminal(cli, command, async (terminal) => await followOpenRun(terminal, runId, json, details));
    });
}

function addRuns(program: Command, cli: Cli): void {
  program
    .command("runs")
    .description("list runs, newest first")
    .addOption(configOption(cli.env))
    .addOption(jsonOption())
    .addOption(idTokenOption(cli.env))
    .addOption(serverOption(cli.env))
    .option("--limit <number>", "list at most this many", "20")
    .action(async (options: WithConfig & { limit: string }, command: Command) => {
      const limit = Number(options.limit);
      if (!Number.isInteger(limit) || limit < 1) {
        cli.io.err(`sealwatch runs: --limit takes a whole number from 1, not "${options.limit}"`);
        cli.done(EXIT.badInput);
        return;
      }
      const { listRuns } = await import("./subcommands/runs.ts");
      await withAnyTerminal(cli, command, async (terminal) => await listRuns(terminal, { json: options.json, limit }));
    });
}

function addLocks(program: Command, cli: Cli): void {
  program
    .command("locks")
    .description("list the locked clusters: which run holds the lock, for how long, and who is in charge")
    .addOption(configOption(cli.env))
    .addOption(jsonOption())
    .action(async (options: WithConfig) => {
      const { listLocks } = await import("./subcommands/run-locks.ts");
      await withTerminal(cli, options, async (terminal) => await listLocks(terminal, options));
    });
  program
    .command("break-lock <cluster>")
    .description("take a cluster's lock away from the run that holds it (admins only); recorded in the run's timeline")
    .addOption(configOption(cli.env))
    .addOption(idTokenOption(cli.env))
    .requiredOption("--reason <text>", "your reason, for the run's timeline")
    .addOption(jsonOption())
    .action(async (cluster: string, options: WithConfig & { reason: string }) => {
      const { breakLock } = await import("./subcommands/run-locks.ts");
      await withTerminal(cli, options, async (terminal) => await breakLock(terminal, { ...options, cluster }));
    });
}
