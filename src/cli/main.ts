import { Command, CommanderError, Option } from "commander";
import type { ConfigSettings } from "../app/load-settings.ts";
import type { ServeFlags } from "../app/monitoring.ts";
import { FEATURES } from "../features/index.ts";
import { packageVersion } from "../lib/package/files.ts";
import type { ChannelKinds } from "../slack/setup/needs.ts";
import { addAuditLogCommands } from "./audit-log-commands.ts";
import { addDoctorCommand } from "./doctor-command.ts";
import { addHelp } from "./help/add-help.ts";
import { HELP_FORMAT } from "./help/format.ts";
import { overview } from "./help/overview.ts";
import { addIncidentsCommand } from "./incidents-command.ts";
import { addInitCommand } from "./init-command.ts";
import { type Io, EXIT, reportFailure } from "./io.ts";
import type { LoginFlags } from "./login-script.ts";
import {
  backupIntervalOption,
  backupsOption,
  collect,
  configOption,
  jsonOption,
  type Cli,
  type WithConfig,
} from "./options.ts";
import { addPeopleCommands } from "./people-commands.ts";
import { addReportCommands } from "./report-commands.ts";
import { addRunCommands } from "./run-commands.ts";
import { addRunbookCommands } from "./runbook-commands.ts";
import { addRunbooks, withSettings } from "./settings.ts";
import { addSnapshotCommands } from "./snapshot-commands.ts";
import { addStoreCommands } from "./store-commands.ts";
import type { AlertsFlags } from "./subcommands/alerts.ts";
import type { SlackManifestOptions } from "./subcommands/slack-manifest.ts";
import { wrapping } from "./wrap.ts";

/** Runs one subcommand and returns the exit code: 0 success, 1 failure, 2 invalid input. Never throws. */
export async function main(args: readonly string[], { io: plain, env, signal }: Omit<Cli, "done">): Promise<number> {
  const { out, err } = wrapping(plain);
  let isDocument = false;
  const io: Io = { ...plain, err, out: (line) => (isDocument ? plain.out : out)(line) };
  let code: number = EXIT.fine;
  const program = createProgram({ io, env, signal, done: (given) => void (code = given) });
  program.hook("preAction", (_program, command) => void (isDocument = printsDocument(command)));
  try {
    await program.parseAsync(args, { from: "user" });
    return code;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.fine : EXIT.badInput;
    reportFailure(io, error);
    return EXIT.failed;
  }
}

const DOCUMENT_COMMANDS: ReadonlySet<string> = new Set(["alerts", "completion", "export", "manifest", "mcp", "policy"]);

/**
 * Whether the output is a document, such as JSON or a policy. People copy documents into files, so they are not
 * wrapped.
 */
function printsDocument(command: Command): boolean {
  const { json, sarif, print, list } = command.optsWithGlobals();
  return [json, sarif, print].includes(true) || (DOCUMENT_COMMANDS.has(command.name()) && list !== true);
}

// Subcommands are imported only when they run, so that `config check`, say, loads neither Slack nor a database.
export function createProgram(cli: Cli): Command {
  const program = new Command("sealwatch")
    .version(packageVersion())
    .configureHelp(HELP_FORMAT)
    .helpOption("-h, --help", "Show this help")
    .helpCommand("help [command]", "Show the help for a command")
    .exitOverride()
    .configureOutput({ writeOut: (text) => cli.io.out(text.trimEnd()), writeErr: (text) => cli.io.err(text.trimEnd()) })
    .showHelpAfterError("(see sealwatch --help)")
    .showSuggestionAfterError();
  program.helpInformation = overview;
  addServerCommands(program, cli);
  addReportCommands(program, cli);
  addIncidentsCommand(program, cli);
  addRunCommands(program, cli);
  addPeopleCommands(program, cli);
  addRunbookCommands(program, cli);
  addSnapshotCommands(program, cli);
  addStoreCommands(program, cli);
  addInitCommand(program, cli);
  addSetupCommands(program, cli);
  addAlertsCommand(program, cli);
  addSlackCommands(program, cli);
  addAuditLogCommands(program, cli);
  for (const { addCommands } of FEATURES) addCommands?.(program, cli);
  addHelp(program);
  return program;
}

function addServerCommands(program: Command, cli: Cli): void {
  const { io, env, signal, done } = cli;
  program
    .command("serve")
    .addOption(configOption(env))
    .addOption(backupsOption())
    .addOption(backupIntervalOption())
    .option("--listen <host:port>", "Listen on this address. It overrides `listen`, whose default is 127.0.0.1:9410")
    .option(
      "--web-config-file <file>",
      "Read the TLS and basic auth settings from this file, in the format of Prometheus' exporter-toolkit. It overrides `exporter.webConfigFile`",
    )
    .option(
      "--health-listen <address>",
      "Also serve /-/healthy and /-/ready on this host:port or Unix socket, without TLS or authentication. You can set SEALWATCH_HEALTH_LISTEN instead",
      env["SEALWATCH_HEALTH_LISTEN"],
    )
    .option(
      "--allowed-hosts <names>",
      "Also serve the web UI under these host names, separated by commas. The name in `externalUrl` is always allowed. You can set SEALWATCH_ALLOWED_HOSTS instead",
      env["SEALWATCH_ALLOWED_HOSTS"],
    )
    .option(
      "--compat-metrics",
      "Also export the nine metrics of grapeshot/vault_exporter, so that existing dashboards keep working",
    )
    .action(async ({ config, ...flags }: { config: string } & ServeFlags) => {
      const { serve } = await import("./subcommands/serve.ts");
      done(await serve(io, config, env, flags));
    });
  addDoctorCommand(program, cli);
  program
    .command("demo")
    .option("--tour", "Play a scripted series of failures and repairs in the terminal, then exit", false)
    .option(
      "--vault-bin <path>",
      "Start a real cluster with this vault or bao binary, instead of the simulated cluster",
    )
    .option("--upgrade-bin <path>", "Use this newer binary when you try the upgrade runbook. It needs --vault-bin")
    .option(
      "--port <number>",
      "Serve the demo's page, the web UI and the metrics on this port. With 0, sealwatch picks a free port",
      "9410",
    )
    .action(async (options: { tour: boolean; vaultBin?: string; upgradeBin?: string; port: string }) => {
      const { demo } = await import("./subcommands/demo.ts");
      done(await demo(io, options, signal));
    });
}

function addSetupCommands(program: Command, { io, env, done }: Cli): void {
  program
    .command("config")
    .command("check [file]")
    .addOption(configOption(env))
    .addOption(jsonOption())
    .action(async (file: string | undefined, { config, json }: WithConfig) => {
      const { configCheck } = await import("./subcommands/config-check.ts");
      done(await configCheck(io, file ?? config, { env, json }));
    });
  program
    .command("policy [part]")
    .addOption(configOption(env))
    .addOption(jsonOption())
    .option("--service-account <namespace/name>", "Let this service account log in. It applies only to kubernetes-auth")
    .option(
      "--audience <audience>",
      "Require this audience in the service account's token. It applies only to kubernetes-auth",
    )
    .option(
      "--cluster <name>",
      "Print the approle-auth or kubernetes-auth script for this cluster. Required if you have several clusters",
    )
    .action(async (part: string | undefined, { config, json, ...flags }: WithConfig & LoginFlags) => {
      const { printPolicy } = await import("./subcommands/policy.ts");
      const { printLoginScript } = await import("./login-script.ts");
      const method = (["kubernetes", "approle"] as const).find((each) => part === `${each}-auth`);
      if (method === undefined ? Object.keys(flags).length > 0 : json)
        program.error("error: --service-account, --audience and --cluster are for kubernetes-auth, and --json is not");
      if (method === "approle" && (flags.serviceAccount ?? flags.audience) !== undefined)
        program.error("error: --service-account and --audience are for kubernetes-auth");
      const print = async (settings: ConfigSettings) =>
        method === undefined
          ? printPolicy(io, await addRunbooks(io, settings), part ?? "all", json)
          : printLoginScript(io, await addRunbooks(io, settings), method, flags);
      // The token may not exist yet: it is created after its policy.
      done(await withSettings({ io, env, needsSecrets: false }, config, print));
    });
  program
    .command("docs", { hidden: true })
    .description("Write the generated files of a checkout")
    .option("--check", "Only check that the files are up to date", false)
    .action(async ({ check }: { check: boolean }) => {
      const { runGenerator } = await import("./subcommands/docs.ts");
      done(await runGenerator(io, check));
    });
}

function addAlertsCommand(program: Command, { io, env, done }: Cli): void {
  program
    .command("alerts")
    .option(
      "--set <name=value>",
      "Change a threshold, or set ALERT.for, ALERT.severity or ALERT.enabled for one alert. You can repeat this option",
      collect,
    )
    .option(
      "--url <address>",
      "Link the alerts to sealwatch at this address. Default: `externalUrl` in the configuration",
    )
    .option(
      "-c, --config <file>",
      "Print the rules that can fire with this configuration file, and link them to its `externalUrl`. Default: sealwatch.yaml, if it exists",
    )
    .option(
      "--all",
      "Print every rule, also those of features that the configuration does not use. This is the default without a configuration",
    )
    .option(
      "--speed <factor>",
      "Divide every duration in the rules by this factor, so that alerts fire sooner on a test cluster",
      "1",
    )
    .option(
      "--out <directory>",
      "Write the rules into this directory instead of printing them, with one file for each subject. Files of the same names are overwritten",
    )
    .addOption(
      new Option("--list", "List the alerts with their severities and thresholds, instead of printing the rules")
        .default(false)
        .conflicts("out"),
    )
    .addOption(jsonOption().conflicts("out"))
    .action(async (flags: AlertsFlags) => {
      const { alerts } = await import("./subcommands/alerts.ts");
      done(await alerts({ io, env }, flags));
    });
}

const CHANNEL_KINDS = ["public", "private", "both"] satisfies ChannelKinds[];

export function addSlackCommands(program: Command, cli: Cli): void {
  const { io, env, done } = cli;
  const slack = program.command("slack");
  slack
    .command("check")
    .addOption(configOption(env))
    .addOption(jsonOption())
    .action(async ({ config, json }: WithConfig) => {
      const { slackCheck } = await import("./subcommands/slack-check.ts");
      done(await withSettings(cli, config, async (settings) => await slackCheck(io, settings, { env, json })));
    });
  slack
    .command("manifest")
    .addOption(configOption(env))
    .addOption(
      new Option(
        "--mode <mode>",
        "Choose how Slack reaches sealwatch. Without this option, `slack.mode` in the configuration decides",
      ).choices(["socket", "http"]),
    )
    .option(
      "--url <https>",
      "Let Slack reach sealwatch at this URL in http mode. Default: `externalUrl` in the configuration",
    )
    .addOption(
      new Option("--channels <kind>", "Request the scopes for this kind of channel")
        .choices(CHANNEL_KINDS)
        .default("public"),
    )
    .addOption(jsonOption())
    .action(async ({ config, ...options }: { config: string } & SlackManifestOptions) => {
      const { slackManifest } = await import("./subcommands/slack-manifest.ts");
      done(await slackManifest(io, config, options));
    });
}
