import type { Command } from "commander";
import { FEATURES } from "../../features/index.ts";
import { BACKUP_HELP } from "./backups.ts";
import type { CommandHelp, HelpTexts } from "./command-help.ts";
import { REPORT_HELP } from "./reports.ts";
import { RUNBOOK_HELP } from "./runbooks.ts";
import { RUN_HELP } from "./runs.ts";
import { SETUP_HELP } from "./setup.ts";

export const HELP_TEXTS: HelpTexts = {
  ...REPORT_HELP,
  ...RUN_HELP,
  ...RUNBOOK_HELP,
  ...BACKUP_HELP,
  ...SETUP_HELP,
  ...Object.fromEntries(FEATURES.flatMap(({ help = {} }) => Object.entries(help))),
};

/** Gives each command below `parent` its help text. An option is described where it is declared. */
export function addHelp(parent: Command, parentPath: readonly string[] = []): void {
  for (const command of parent.commands) {
    const path = [...parentPath, command.name()];
    const help = HELP_TEXTS[path.join(" ")];
    if (help !== undefined) describe(command, help);
    addHelp(command, path);
  }
}

function describe(command: Command, { summary = "", description, arguments: named, examples }: CommandHelp): void {
  command.summary(toCommanderText(summary)).description(toCommanderText(description));
  for (const argument of command.registeredArguments)
    argument.description = toCommanderText(named?.[argument.name()] ?? "");
  if (examples !== undefined) command.addHelpText("after", ["\nExamples:", ...examples].join("\n  "));
}

/** Puts each paragraph and list item on one line, and removes the final full stop, which `HELP_FORMAT` adds again. */
function toCommanderText(text: string): string {
  const unindented = text.replaceAll(/^ +/gmu, "");
  return unindented.replaceAll(/(?<!\n)\n(?!\n|- )/gu, " ").replace(/\.$/u, "");
}
