import { statusUpdate } from "../../incidents/status-update.ts";
import { covers } from "../../people/access/person.ts";
import { readValue } from "../ids.ts";
import { escape } from "../render/mrkdwn.ts";
import { needsRole, type ButtonHandler } from "./button.ts";

/** The reply has nothing but the update, because a phone copies only whole messages. */
export const showStatusUpdate: ButtonHandler = async (bot, { identify, value }) => {
  if (!covers((await identify()).role, "viewer")) {
    bot.observer.refused("role");
    return needsRole("viewer", "get a status update");
  }
  const incident = await bot.incidents?.get(readValue(value).runId, { withLogs: false });
  return incident === undefined
    ? "There is no status update, because no incident is recorded for this. Drills and routine runs have none."
    : escape(statusUpdate(incident, bot.clock.now()));
};
