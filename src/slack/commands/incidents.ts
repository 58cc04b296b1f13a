import type { Incident } from "../../incidents/incident.ts";
import { formatSpan, openFirst } from "../../incidents/listing.ts";
import type { Bot } from "../bot.ts";
import { ACTIONS, writeValue } from "../ids.ts";
import { buttons, context, section, textContent, type Block } from "../render/content.ts";
import { bold, code, line, link, time } from "../render/mrkdwn.ts";
import { clustersNamed, webPage, type Subcommand } from "./subcommand.ts";

const MAX_INCIDENTS = 6;

export const incidents: Subcommand = {
  usage: "incidents [cluster]",
  summary: "open and recent incidents, with status update and post-mortem",
  open: false,
  handle: async (bot, { words }) => {
    const named = clustersNamed(bot.clusters, words);
    if ("refusal" in named) return named.refusal;
    const cluster = words.length === 0 ? undefined : named.clusters[0]?.name;
    const all = openFirst((await bot.incidents?.list({ cluster, withLogs: true })) ?? []);
    if (all.length === 0) return textContent("No incident is recorded.");
    const more = all.length - MAX_INCIDENTS;
    return {
      text: "Incidents",
      blocks: [
        ...all.slice(0, MAX_INCIDENTS).flatMap((incident) => incidentBlocks(incident, bot)),
        ...(more > 0 ? [context(`${more} more in ${webPage(listPage(bot))}`)] : []),
      ],
    };
  },
};

const STATES = {
  open: ":red_circle: Open",
  monitoring: ":eyes: Monitoring",
  resolved: ":white_check_mark: Resolved",
  unconfirmed: ":grey_question: Recovery not confirmed",
} as const;

/** Its state, duration and cause as mrkdwn, here and on Home. */
export function incidentText(incident: Incident, bot: Pick<Bot, "externalUrl">, now: number): string {
  const { id, cluster, state, title, startedAt, cause } = incident;
  const page = link(`${listPage(bot)}/${encodeURIComponent(id)}`, "Timeline") ?? code(id);
  const lines = [
    `${STATES[state]} · ${bold(cluster)} · ${formatSpan(incident, now)}`,
    line(title),
    ...(cause === undefined ? [] : [`:page_facing_up: ${logText(cause)}`]),
    `${time(startedAt)} · ${page}`,
  ];
  return lines.join("\n");
}

function incidentBlocks(incident: Incident, bot: Bot): readonly Block[] {
  const value = writeValue(incident.id, "");
  return [
    section(incidentText(incident, bot, bot.clock.now())),
    buttons(
      { action: ACTIONS.statusUpdate, text: "Status update", value },
      { action: ACTIONS.postmortem, text: "Post-mortem", value },
    ),
  ];
}

/** A quote that is cut short stays code. */
function logText(text: string): string {
  const cut = line(text, 600);
  return cut.split("`").length % 2 === 0 ? `${cut}\`` : cut;
}

function listPage({ externalUrl }: Pick<Bot, "externalUrl">): string {
  return `${externalUrl.replace(/\/+$/u, "")}/incidents`;
}
