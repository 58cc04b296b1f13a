import { parseIncidentId } from "../../incidents/derive-incidents.ts";
import { covers } from "../../people/access/person.ts";
import { line } from "../render/mrkdwn.ts";
import { readValue } from "../ids.ts";
import { needsRole, type ButtonHandler } from "./button.ts";

/**
 * Uploads a new draft into the run's thread. The list of incidents can be opened in any channel, so its button uploads
 * to the cluster's own: a draft has log lines and the reason for a seal.
 */
export const draftPostmortem: ButtonHandler = async (bot, { identify, value, location }) => {
  const { name, role } = await identify();
  if (!covers(role, "viewer")) {
    bot.observer.refused("role");
    return needsRole("viewer", "draft a post-mortem");
  }
  const { runId: id } = readValue(value);
  const cluster = parseIncidentId(id)?.cluster;
  const text = await bot.postmortem?.(id);
  if (text === undefined) return `This ${cluster === undefined ? "run" : "incident"} can no longer be found.`;
  const channel = cluster === undefined ? undefined : bot.channelOf(cluster);
  const file = `${id}-postmortem.md`;
  await bot.outgoing.upload(
    { name: file, title: file, bytes: new TextEncoder().encode(text), snippetType: "markdown" },
    {
      location: channel === undefined ? location : { channel, threadTs: undefined },
      comment: `The draft of the post-mortem, which ${line(name, 80)} asked for`,
    },
  );
  return channel && `The draft is in <#${channel}>.`;
};
