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
    .argument("<runbook>")
    .argument("[inputs...]")
    .addOption(configOption(cli.env))
    .addOption(idTokenOption(cli.env))
    .addOption(serverOption(cli.env))
    .option(
      "--dry-run",
      "Change nothing. Show the API calls that the run would make, the approvals that they need, and whether their preconditions hold",
      false,
    )
    .option(
      "--drill",
      "Label the run as an exercise. Approved changes are still made in the real cluster. To test a backup, use `sealwatch drill restore` instead",
      false,
    )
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
    .addOption(configOption(cli.env))
    .addOption(idTokenOption(cli.env))
    .addOption(serverOption(cli.env))
    .option("--to <names>", "Call these people from `access.people`. Separate the names with commas")
    .option("--escalate", "Call the escalation contact, which is set in `slack.escalateTo`", false)
    .option("--reason <text>", "Say what you need help with")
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
    .addOption(configOption(cli.env))
    .option("--file <export.json>", "Verify this JSON export instead of a stored run. It needs no configuration")
    .option(
      "--head <hash>",
      "Also check that the timeline contains this hash, which detects a rewrite of the whole chain. Give at least 12 characters of a hash that you noted earlier, or the link at the end of the run's Slack thread",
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
    .addOption(serverOption(cli.env))
    .option(
      "--postmortem",
      "Draft a post-mortem of the run's incident instead, with impact, cause, decisions and follow-ups",
      false,
    )
    .addOption(configOption(cli.env))
    .option(
      "--format <name>",
      "Choose markdown for reading, or json for `sealwatch run verify --file`. Default: markdown",
    )
    .addOption(jsonOption())
    .option("-o, --output <file>", "Write to this file, which must not exist yet")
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
    .addOption(configOption(cli.env))
    .addOption(idTokenOption(cli.env))
    .addOption(serverOption(cli.env))
    .addOption(jsonOption())
    .option("--details", "Print every step, full error messages, and the help for the current step")
    .action(async (runId: string, { json, details }: WithConfig & { details?: boolean }, command: Command) => {
      const { followOpenRun } = await import("./run/start-run.ts");
      await withAnyTerminal(cli, command, async (terminal) => await followOpenRun(terminal, runId, json, details));
    });
}

function addRuns(program: Command, cli: Cli): void {
  program
    .command("runs")
    .addOption(configOption(cli.env))
    .addOption(jsonOption())
    .addOption(idTokenOption(cli.env))
    .addOption(serverOption(cli.env))
    .option("--limit <number>", "List at most this many runs", "20")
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
    .addOption(configOption(cli.env))
    .addOption(jsonOption())
    .action(async (options: WithConfig) => {
      const { listLocks } = await import("./subcommands/run-locks.ts");
      await withTerminal(cli, options, async (terminal) => await listLocks(terminal, options));
    });
  program
    .command("break-lock <cluster>")
    .addOption(configOption(cli.env))
    .addOption(idTokenOption(cli.env))
    .requiredOption("--reason <text>", "Record this reason in the run's timeline")
    .addOption(jsonOption())
    .action(async (cluster: string, options: WithConfig & { reason: string }) => {
      const { breakLock } = await import("./subcommands/run-locks.ts");
      await withTerminal(cli, options, async (terminal) => await breakLock(terminal, { ...options, cluster }));
    });
}
