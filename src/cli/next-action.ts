import { runCommand, type NextAction } from "../diagnosis/next-action.ts";

/** The next action as `status` and `doctor` print it. */
export function nextActionLines(action: NextAction | undefined): readonly string[] {
  if (action === undefined) return [];
  const { title, advice, where, command, warning, run } = action;
  const guided = runCommand(action);
  const lines = [
    `${title} ${advice}`.trim(),
    where,
    ...command.split("\n").map((line) => line && `$ ${line}`),
    warning,
    guided && `${run === null ? "Step by step" : "In the open run"}: ${guided}`,
  ];
  return lines.filter((line) => line !== "").map((line, index) => `  ${(index === 0 ? "NEXT" : "").padEnd(9)}${line}`);
}
