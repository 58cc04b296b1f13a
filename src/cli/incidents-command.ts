import { Option, type Command } from "commander";
import { configOption, idTokenOption, jsonOption, serverOption, withAnyTerminal, type Cli } from "./options.ts";
import type { IncidentsFlags } from "./subcommands/incidents.ts";

export function addIncidentsCommand(program: Command, cli: Cli): void {
  program
    .command("incidents")
    .argument("[id]")
    .addOption(
      new Option("--postmortem", "Draft the incident's post-mortem in Markdown").conflicts(["json", "statusUpdate"]),
    )
    .addOption(
      new Option("--status-update", "Print a short update on the incident for application owners").conflicts("json"),
    )
    .addOption(configOption(cli.env))
    .addOption(idTokenOption(cli.env))
    .addOption(serverOption(cli.env))
    .addOption(jsonOption())
    .action(async (id: string | undefined, flags: IncidentsFlags, command: Command) => {
      const { showIncidents } = await import("./subcommands/incidents.ts");
      await withAnyTerminal(cli, command, async (terminal) => await showIncidents(terminal, id, flags));
    });
}
