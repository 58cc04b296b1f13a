/* Messages, runbooks and alert rules write the slash command as inline code with its default name: `/vault status`. */
import { DEFAULT_COMMAND } from "../../vocabulary/slash-command.ts";

/** Invisible, and removed by `clean` before anything is sent. */
const VERBATIM = "\u2060";

/** A code block, which is skipped, or the command with a subcommand. Without one it could be a path. */
const WRITTEN = /```[^]*?```|`\/vault(?= [a-z])/gu;

/** Renames the command in the texts of a message or view. The values of fields and buttons stay as they are. */
export function renameCommand<T>(value: T, command: string): T {
  if (command === DEFAULT_COMMAND || typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((item: unknown) => renameCommand(item, command)) as T;
  const entries = Object.entries(value).map(([key, item]: [string, unknown]) => [
    key,
    key === "text" && typeof item === "string"
      ? item.replaceAll(WRITTEN, (found) => (found.startsWith("```") ? found : `\`${command}`))
      : renameCommand(item, command),
  ]);
  return Object.fromEntries(entries) as T;
}

/** Exempts what a person or a server wrote from renaming. */
export function keepCommand(text: string): string {
  return text.replaceAll("`/vault ", `\`${VERBATIM}/vault `);
}

/** The reverse, for an alert's description, which is escaped like any other text but tells people what to type. */
export function allowRenaming(text: string): string {
  return text.replaceAll(VERBATIM, "");
}
