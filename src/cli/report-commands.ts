import { Option, type Command } from "commander";
import { withClusterTerminal } from "./cluster-terminal.ts";
import { EXIT } from "./io.ts";
import {
  configOption,
  idTokenOption,
  isTyped,
  jsonOption,
  serverOption,
  type Cli,
  type WithConfig,
} from "./options.ts";
import type { ChangesFlags } from "./subcommands/changes.ts";
import type { StatusFlags } from "./subcommands/status.ts";

/** The commands that report on clusters, from this machine or through a server. */
export function addReportCommands(program: Command, cli: Cli): void {
  for (const add of [addStatus, addExpiry, addWhy, addChanges]) add(program, cli);
}

function addStatus(program: Command, cli: Cli): void {
  const { env } = cli;
  program
    .command("status [cluster]")
    .addOption(configOption(env))
    .addOption(idTokenOption(env))
    .addOption(serverOption(env))
    .addOption(jsonOption())
    .option(
      "--watch",
      "Refresh every five seconds until you press Ctrl-C. With --json, print one line for each change",
      false,
    )
    .option(
      "--login",
      "Log in to Vault with `clusters[].auth` even in a script. By default, status logs in only in a terminal, so that polling does not create a token each time",
      false,
    )
    .action(async (cluster: string | undefined, flags: StatusFlags, command: Command) => {
      const { status } = await import("./subcommands/status.ts");
      await withClusterTerminal(cli, command, async (terminal) => await status(terminal, cluster, flags));
    });
}

function addExpiry(program: Command, cli: Cli): void {
  const { env } = cli;
  program
    .command("expiry [cluster]")
    .addOption(configOption(env))
    .addOption(idTokenOption(env))
    .addOption(serverOption(env))
    .addOption(jsonOption())
    .action(async (cluster: string | undefined, { json }: WithConfig, command: Command) => {
      const { expiry } = await import("./subcommands/expiry.ts");
      await withClusterTerminal(cli, command, async (terminal) => await expiry(terminal, cluster, json));
    });
}

type WhyFlags = WithConfig & { readonly cluster?: string; readonly policies?: string; readonly operation?: string };

const OPERATIONS = ["read", "list", "create", "update", "patch", "delete"];

function addWhy(program: Command, cli: Cli): void {
  const { io, env, done } = cli;
  program
    .command("why [caller-or-path...]")
    .option("--cluster <name>", "Look only at this cluster")
    .option(
      "--policies <names>",
      "Explain whether a token with these policies may use the path. Separate the names with commas. sealwatch reads the policies from VAULT_ADDR with your own Vault token",
    )
    .addOption(
      new Option("--operation <name>", "Let --policies check this operation instead of read").choices(OPERATIONS),
    )
    .addOption(configOption(env))
    .addOption(idTokenOption(env))
    .addOption(serverOption(env))
    .addOption(jsonOption())
    .action(async (words: readonly string[], { policies, ...flags }: WhyFlags, command: Command) => {
      const query = words.join(" ");
      if (policies === undefined) {
        const { why } = await import("./subcommands/why.ts");
        await withClusterTerminal(cli, command, async (terminal) => await why(terminal, { ...flags, query }));
      } else if (isTyped(command, "server")) {
        io.err("sealwatch why: --policies reads them from VAULT_ADDR with your own Vault token; leave out --server");
        done(EXIT.badInput);
      } else {
        const { whyPolicies } = await import("./subcommands/why-policies.ts");
        done(await whyPolicies(cli, { ...flags, policies, query }));
      }
    });
}

function addChanges(program: Command, cli: Cli): void {
  const { env } = cli;
  program
    .command("changes [cluster]")
    .option(
      "--from <time>",
      "List only changes from this time on. Write 2026-01-31T03:02:00Z, or 90m for 90 minutes ago",
    )
    .option("--to <time>", "List only changes before this time")
    .option(
      "--path <prefix>",
      "List only paths that start with this prefix. Write it as for the API or for `vault kv get`",
    )
    .option("--caller <text>", "List only callers whose name contains this text, or who have this IP address")
    .option("--event <kind>", "List only this kind of security event, such as root-token or sensitive-path")
    .option("--limit <number>", "List at most this many of the newest changes. Default: 50, or all changes with --json")
    .addOption(configOption(env))
    .addOption(idTokenOption(env))
    .addOption(serverOption(env))
    .addOption(jsonOption())
    .action(async (cluster: string | undefined, flags: ChangesFlags & WithConfig, command: Command) => {
      const { changes } = await import("./subcommands/changes.ts");
      await withClusterTerminal(cli, command, async (terminal) => await changes(terminal, { ...flags, cluster }));
    });
}
