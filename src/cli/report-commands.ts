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
    .description(
      "show each cluster's problems, what to do about them, and the state of its nodes; exit code 1 if a node is unavailable or a problem is critical",
    )
    .addOption(configOption(env))
    .addOption(idTokenOption(env))
    .addOption(serverOption(env))
    .addOption(jsonOption())
    .option("--watch", "refresh every five seconds until Ctrl-C; with --json, print a line for each change", false)
    .option("--login", "log in with clusters[].auth in a script too; at a terminal it always does", false)
    .action(async (cluster: string | undefined, flags: StatusFlags, command: Command) => {
      const { status } = await import("./subcommands/status.ts");
      await withClusterTerminal(cli, command, async (terminal) => await status(terminal, cluster, flags));
    });
}

function addExpiry(program: Command, cli: Cli): void {
  const { env } = cli;
  program
    .command("expiry [cluster]")
    .description(
      "list by date when PKI issuers, CRLs, named tokens, certificates, KMS keys and the licence expire, and which secrets are due for rotation; exit code 1 if some could not be read",
    )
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
    .description(
      "explain why a client fails, and what fixes it; without an argument, list what is new; exit code 1 if something fails or is unknown",
    )
    .option("--cluster <name>", "only this cluster")
    .option(
      "--policies <names>",
      "explain the path for a token with these policies, such as default,shop; uses VAULT_ADDR and your own token",
    )
    .addOption(new Option("--operation <name>", "the operation for --policies; default: read").choices(OPERATIONS))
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
    .description(
      "list recent administrative writes and security events from the audit log, never a value; exit code 1 if some may be missing",
    )
    .option("--from <time>", "only from this time on: 2026-01-31T03:02:00Z, or 90m for 90 minutes ago")
    .option("--to <time>", "only before this time")
    .option("--path <prefix>", "only paths that start with this, written as for the API or for `kv get`")
    .option("--caller <text>", "only callers whose name contains this, or who have this address")
    .option("--event <kind>", "only this kind of security event, such as root-token or sensitive-path")
    .option("--limit <number>", "only the newest; default: 50, or all with --json")
    .addOption(configOption(env))
    .addOption(idTokenOption(env))
    .addOption(serverOption(env))
    .addOption(jsonOption())
    .action(async (cluster: string | undefined, flags: ChangesFlags & WithConfig, command: Command) => {
      const { changes } = await import("./subcommands/changes.ts");
      await withClusterTerminal(cli, command, async (terminal) => await changes(terminal, { ...flags, cluster }));
    });
}
