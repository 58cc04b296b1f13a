import type { ActionContext } from "../action.ts";

/** A step's result reaches Slack, so it has no line of a log if the team keeps those out of there. */
export function unlessHidden({ services }: Pick<ActionContext, "services">, lines: readonly string[]): string[] {
  return services.hidesLogs === true && lines.length > 0 ? ["(not shown: slack.quoteLogs is false)"] : [...lines];
}
