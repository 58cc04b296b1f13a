import { Command, CommanderError, Option } from "commander";
import type { ConfigSettings } from "../app/load-settings.ts";
import type { ServeFlags } from "../app/monitoring.ts";
import { packageVersion } from "../lib/package/files.ts";
import type { ChannelKinds } from "../slack/setup/needs.ts";
import type { SearchFlags } from "./audit-log/parse-search.ts";
import { addDoctorCommand } from "./doctor-command.ts";
import { addDrillCommands } from "./drill-commands.ts";
import { overview } from "./help.ts";
import { addIncidentsCommand } from "./incidents-command.ts";
import { addInitCommand } from "./init-command.ts";
import { type Io, EXIT, reportFailure } from "./io.ts";
import type { LoginFlags } from "./login-script.ts";
import { collect, configOption, jsonOption, type Cli, type WithConfig } from "./options.ts";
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

/** People copy these from the screen into files, where a line break would change them. */
function printsDocument(command: Command): boolean {
  const { json, sarif, print, list } = command.optsWithGlobals();
  return [json, sarif, print].includes(true) || (DOCUMENT_COMMANDS.has(command.name()) && list !== true);
}

// Subcommands are imported only when they run, so that `config check`, say, loads neither Slack nor a database.
export function createProgram(cli: Cli): Command {
  const program = new Command("sealwatch")
    .description("Monitors Vault and OpenBao from the outside, and guides the person on call through the repair.")
    .version(packageVersion())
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
  addDrillCommands(program, cli);
  addStoreCommands(program, cli);
  addInitCommand(program, cli);
  addSetupCommands(program, cli);
  addAlertsCommand(program, cli);
  addSlackCommands(program, cli);
  addAuditLogCommands(program, cli);
  return program;
}

function addServerCommands(program: Command, cli: Cli): void {
  const { io, env, signal, done } = cli;
  program
    .command("serve")
    .description("run the exporter, the Slack bot, the Alertmanager webhook and the web UI")
    .addOption(configOption(env))
    .option(
      "--web-config-file <file>",
      "TLS and login settings in exporter-toolkit's format; overrides exporter.webConfigFile",
    )
    .option(
      "--health-listen <address>",
      "also answer /-/healthy and /-/ready on this host:port or Unix socket, without TLS or login; default: SEALWATCH_HEALTH_LISTEN",
      env["SEALWATCH_HEALTH_LISTEN"],
    )
    .option("--compat-metrics", "also export the nine metrics of the grapeshot/vault_exporter family")
    .action(async ({ config, ...flags }: { config: string } & ServeFlags) => {
      const { serve } = await import("./subcommands/serve.ts");
      done(await serve(io, config, env, flags));
    });
  addDoctorCommand(program, cli);
  program
    .command("demo")
    .description("try sealwatch on this machine: starts a cluster, the exporter, the bot and a stand-in for Slack")
    .option("--tour", "play a night of faults in the terminal, then exit", false)
    .option("--vault-bin <path>", "start a real cluster with this bao or vault binary instead of the simulated one")
    .option("--upgrade-bin <path>", "with --vault-bin: the newer binary, for playing the upgrade")
    .option("--port <number>", "port for the metrics and the web UI; 0 picks a free one", "9410")
    .action(async (options: { tour: boolean; vaultBin?: string; upgradeBin?: string; port: string }) => {
      const { demo } = await import("./subcommands/demo.ts");
      done(await demo(io, options, signal));
    });
}

function addSetupCommands(program: Command, { io, env, done }: Cli): void {
  program
    .command("config")
    .description("check the configuration")
    .command("check [file]")
    .description("validate a configuration file; exit code 2 if it has errors")
    .addOption(configOption(env))
    .addOption(jsonOption())
    .action(async (file: string | undefined, { config, json }: WithConfig) => {
      const { configCheck } = await import("./subcommands/config-check.ts");
      done(await configCheck(io, file ?? config, { env, json }));
    });
  program
    .command("policy [part]")
    .description(
      "print a Vault policy that sealwatch needs: exporter, runbooks or all (for its own token), operator (for the login that mints tokens), actions (for the minted tokens), snapshots (for the login that takes them), drill (for a restore drill), hardening (for doctor --hardening) or investigation (for audit-log search); or kubernetes (the Roles of its service account); or kubernetes-auth or approle-auth (a script that makes the auth method, policies and roles for its logins)",
    )
    .addOption(configOption(env))
    .addOption(jsonOption())
    .option("--service-account <namespace/name>", "for kubernetes-auth: the account that logs in")
    .option("--audience <audience>", "for kubernetes-auth: the audience of that account's token")
    .option("--cluster <name>", "for those scripts: the cluster, if there are several")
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
    .description("write the generated files of a checkout")
    .option("--check", "only check that they are up to date", false)
    .action(async ({ check }: { check: boolean }) => {
      const { runGenerator } = await import("./subcommands/docs.ts");
      done(await runGenerator(io, check));
    });
}

function addAlertsCommand(program: Command, { io, env, done }: Cli): void {
  program
    .command("alerts")
    .description("print the alert rules for Prometheus, with your changes")
    .option(
      "--set <name=value>",
      "change a threshold, or ALERT.for, ALERT.severity or ALERT.enabled; repeatable",
      collect,
    )
    .option("--url <address>", "where people reach sealwatch, for the alerts' links; default: externalUrl")
    .option("-c, --config <file>", "configuration with externalUrl (default: sealwatch.yaml, if it is there)")
    .option("--speed <factor>", "for a test cluster: divide every waiting time and range by this", "1")
    .option("--out <directory>", "write one file for each subject there, instead of printing one for all")
    .addOption(new Option("--list", "list the alerts with their thresholds").default(false).conflicts("out"))
    .addOption(jsonOption().conflicts("out"))
    .action(async (flags: AlertsFlags) => {
      const { alerts } = await import("./subcommands/alerts.ts");
      done(await alerts({ io, env }, flags));
    });
}

const CHANNEL_KINDS = ["public", "private", "both"] satisfies ChannelKinds[];

export function addSlackCommands(program: Command, cli: Cli): void {
  const { io, env, done } = cli;
  const slack = program.command("slack").description("set up the Slack app");
  slack
    .command("check")
    .description("check tokens, scopes, channels, groups and people with Slack; exit code 1 if there is a problem")
    .addOption(configOption(env))
    .addOption(jsonOption())
    .action(async ({ config, json }: WithConfig) => {
      const { slackCheck } = await import("./subcommands/slack-check.ts");
      done(await withSettings(cli, config, async (settings) => await slackCheck(io, settings, { env, json })));
    });
  slack
    .command("manifest")
    .description("print the app manifest for this configuration, ready to paste into Slack")
    .addOption(configOption(env))
    .addOption(
      new Option("--mode <mode>", "how Slack reaches sealwatch; default: slack.mode").choices(["socket", "http"]),
    )
    .option("--url <https>", "the URL at which Slack reaches sealwatch in http mode; default: externalUrl")
    .addOption(
      new Option("--channels <kind>", "whether the bot's channels are public or private")
        .choices(CHANNEL_KINDS)
        .default("public"),
    )
    .addOption(jsonOption())
    .action(async ({ config, ...options }: { config: string } & SlackManifestOptions) => {
      const { slackManifest } = await import("./subcommands/slack-manifest.ts");
      done(await slackManifest(io, config, options));
    });
}

export function addAuditLogCommands(program: Command, { io, env, signal, done }: Cli): void {
  program
    .command("audit-log")
    .description("search Vault's audit logs")
    .command("search")
    .description(
      "show who accessed what: each token's requests, errors, mounts and operations, but never a value; with --list, save the live tokens for vault.revoke-list",
    )
    .requiredOption("--file <file>", "log file of one audit device, plain or gzip; - reads stdin; repeatable", collect)
    .option("--from <time>", "only records from this time on: 2026-01-31T03:02:00Z, or 90m for 90 minutes ago")
    .option("--to <time>", "only records before this time")
    .option("--path <prefix>", "only requests whose path starts with this, written as for the API or for `kv get`")
    .option(
      "--operation <name>",
      "only this operation: read, create, update, list …, or get, put, write; repeatable",
      collect,
    )
    .option("--display-name <name>", "only this display name, with or without the prefix token-; repeatable", collect)
    .option("--entity <id>", "only this entity id; repeatable", collect)
    .option("--accessor <accessor>", "only the token with this accessor, as a search prints it; repeatable", collect)
    .option(
      "--hash-of <file>",
      "only records that contain a value from this file (accessors, tokens or secrets, one per line; - reads stdin); Vault is asked to hash them",
    )
    .option(
      "--device <name>",
      "the audit device that wrote the log; --hash-of needs it, and --list tries each without it",
    )
    .option("--failed", "only requests that got an error, or found nothing")
    .option("--paths", "also count the requests per path", false)
    .option(
      "--list <name>",
      "find the matching tokens that are still live, and save them under this name for vault.revoke-list",
    )
    .option("--most-tokens <number>", "compare at most this many live tokens", "50000")
    .option("--cluster <name>", "the cluster to ask; required if there are several")
    .option("--token-file <file>", "file with your own token; - reads stdin; default: the cluster's read token")
    .addOption(configOption(env))
    .addOption(jsonOption())
    .action(async ({ config, ...flags }: SearchFlags & { readonly config: string }) => {
      const { auditLogSearch } = await import("./subcommands/audit-log-search.ts");
      done(await auditLogSearch({ io, env, signal, stdin: process.stdin, configFile: config }, flags));
    });
}
