import type { Settings } from "../../../app/load-settings.ts";
import type { Config } from "../../../config/schema.ts";
import { postsProblems } from "../../../config/sections/slack.ts";
import { requirementsOf, scopesFor } from "../../../slack/setup/needs.ts";
import { ADDITIONS_FILE, SCRIPT_FILE } from "../file-names.ts";
import type { Plan } from "../plan.ts";
import { describeGates } from "../team.ts";
import type { NewFile } from "../write-files.ts";
import { alertSections } from "./alerts.ts";
import { bullets, code, codes } from "./markdown.ts";
import { rightsSections } from "./rights.ts";

/** Renders REVIEW.md, which summarises the other `files` for a reviewer. It contains no secret. */
export async function reviewPage(plan: Plan, settings: Settings, files: readonly NewFile[]): Promise<string> {
  const parts = [
    `# sealwatch for ${plan.name}: what you approve`,
    "`sealwatch init` made this page from the files beside it. The page does not follow later edits of those files.",
    bullets(overview(plan, settings.config, files)),
    ...(await alertSections(plan, settings.config, files)),
    ...rightsSections(settings),
    "## What goes to Slack",
    slackSection(settings.config),
  ];
  return `${parts.join("\n\n")}\n`;
}

function overview(plan: Plan, { access, clusters }: Config, files: readonly NewFile[]): readonly string[] {
  const { helm, listen, isWatchOnly, found } = plan;
  const [mount = ""] = clusters.flatMap(({ auth }) => auth?.mount ?? []);
  const approvers = `${codes(access.people.map(({ name }) => name))} may approve.`;
  return [
    isWatchOnly
      ? "**sealwatch only watches.** It gets no right to change the cluster."
      : "**sealwatch watches, and makes changes that people approve.**",
    [approvers, ...describeGates(plan)].join(" "),
    `${code(SCRIPT_FILE)} writes the policies below, and ${isWatchOnly ? "one login" : "two logins"} at ${code(`auth/${mount}`)}. It enables that auth method if it is missing.`,
    files.some(({ path }) => path === ADDITIONS_FILE)
      ? `${code(ADDITIONS_FILE)} has what the servers themselves lack. Read it too.`
      : "init found nothing that the servers themselves lack.",
    ...(found.audit === undefined
      ? ["init could not list the audit devices, so it is unknown whether one is missing."]
      : []),
    `sealwatch listens on ${helm === undefined ? code(listen) : "a Service inside Kubernetes"}. Its \`/metrics\` needs no login.`,
  ];
}

function slackSection(config: Config): string {
  const { slack } = config;
  if (slack === undefined) return "Nothing: Slack is not set up.";
  const alerts = postsProblems(config)
    ? "critical problem that sealwatch finds"
    : "alert that has a runbook, page or ticket";
  return bullets([
    `The channel ${code(slack.channel)} gets a card for each ${alerts}, and for each run with its approvals.`,
    "Everyone in the channel sees node names, versions and results. If the channel has no guests and is not shared with another company, they also see redacted lines of the servers' logs, and the names and paths of failing callers; `slack.quoteLogs: false` turns those quotes off.",
    "sealwatch sends no token, key share or secret's value. It reads the channel's messages to notice pasted secrets, and stores none of them.",
    slack.directMessages === false
      ? "People who must act are mentioned in the channel. Direct messages are off."
      : "People who must act are mentioned in the channel, and get a direct message. `init --no-direct-messages` turns that message off.",
    `The app's scopes are ${codes(scopesFor(requirementsOf(config, "both"), "bot"))}.`,
  ]);
}
