import type { Command } from "commander";
import type { SearchFlags } from "./audit-log/parse-search.ts";
import { collect, configOption, jsonOption, type Cli } from "./options.ts";

export function addAuditLogCommands(program: Command, { io, env, signal, done }: Cli): void {
  const search = program
    .command("audit-log")
    .command("search")
    .requiredOption(
      "--file <file>",
      "Search this log file of an audit device, plain or gzipped. Give - for standard input. You can repeat this option",
      collect,
    );
  addFilters(search);
  search
    .option("--paths", "Also count the requests for each path", false)
    .option(
      "--list <name>",
      "Find the matching tokens that are still valid, and save them as a revocation list with this name",
    )
    .option("--most-tokens <number>", "Let --list compare at most this many of Vault's tokens with the log", "50000")
    .option("--cluster <name>", "Contact this cluster. Required if you have several clusters")
    .option(
      "--token-file <file>",
      "Use the Vault token in this file. Give - for standard input. Default: sealwatch's own read token",
    )
    .addOption(configOption(env))
    .addOption(jsonOption())
    .action(async ({ config, ...flags }: SearchFlags & { readonly config: string }) => {
      const { auditLogSearch } = await import("./subcommands/audit-log-search.ts");
      done(await auditLogSearch({ io, env, signal, stdin: process.stdin, configFile: config }, flags));
    });
}

function addFilters(search: Command): void {
  search
    .option(
      "--from <time>",
      "Match only records from this time on. Write 2026-01-31T03:02:00Z, or 90m for 90 minutes ago",
    )
    .option("--to <time>", "Match only records before this time")
    .option(
      "--path <prefix>",
      "Match only paths that start with this prefix. Write it as for the API or for `vault kv get`",
    )
    .option(
      "--operation <name>",
      "Match only this operation, such as read, list, create, update or write. You can repeat this option",
      collect,
    )
    .option(
      "--display-name <name>",
      "Match only tokens with this display name. The prefix token- is optional. You can repeat this option",
      collect,
    )
    .option("--entity <id>", "Match only this entity id. You can repeat this option", collect)
    .option(
      "--accessor <accessor>",
      "Match only the token with this accessor, as an earlier search printed it. You can repeat this option",
      collect,
    )
    .option(
      "--hash-of <file>",
      "Match only records that contain an accessor, token or secret from this file, which has one value per line. Give - for standard input. sealwatch asks Vault to hash the values",
    )
    .option(
      "--device <name>",
      "Name the audit device that wrote the log. --hash-of needs this option. Without it, --list tries every device",
    )
    .option("--failed", "Match only requests that got an error or a 404");
}
