import { marksOf } from "../../../../src/runbook/assembly/marks.ts";
import { readShipped } from "../../../support/shipped-runbook.ts";

const COMMAND = /^(?:\$\{program\}|vault|bao|sealwatch|kubectl|sudo|printf|read|aws|gcloud|az) /u;

/** The entries of `commands`, and the commands in backticks, anywhere in steps or in what a run has shown. */
export function commandsIn(value: unknown, isCommand = false): readonly string[] {
  if (typeof value === "string" && isCommand) return [value];
  if (typeof value === "string")
    return [...value.matchAll(/`+\n?(?<code>[^`]+?)\n?`+/gu)]
      .map(([, code = ""]) => code)
      .filter((code) => COMMAND.test(code));
  return Object.entries(value ?? {}).flatMap(([key, inner]) =>
    ["when", "elseWhen", "runbook"].includes(key) ? [] : commandsIn(inner, isCommand || key === "commands"),
  );
}

/** Every command of both emergency runbooks, with its `${…}`. Parts have their own drills. */
export const EMERGENCY_COMMANDS: readonly string[] = [
  ...new Set(
    ["emergency-seal", "reopen-after-seal"].flatMap((id) => {
      const { steps, onCancel } = readShipped(id).runbook;
      return commandsIn([steps.filter((step) => marksOf(step).part === undefined), onCancel]);
    }),
  ),
];

export function isRenderingOf(template: string, line: string): boolean {
  const parts = template.split(/\$\{[^}]*\}/u).map((part) => part.replaceAll(/[$()*+.?[\\\]^{|}]/gu, String.raw`\$&`));
  return new RegExp(parts.join(".+"), "u").test(line);
}

/** Replaces the placeholders in capitals, as a person does. */
export function fillIn(line: string, values: Readonly<Record<string, string>>): string {
  return line.replaceAll(/\b[A-Z_]{3,}\b/gu, (placeholder) => values[placeholder] ?? placeholder);
}
