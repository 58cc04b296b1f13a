import { covers } from "../../people/access/person.ts";
import { code, line } from "../render/mrkdwn.ts";
import { readValue } from "../ids.ts";
import { needsRole, type ButtonHandler } from "./button.ts";

/** Uploads the draft into the run's thread. Each press makes a new one, because Prometheus may know more by then. */
export const draftPostmortem: ButtonHandler = async (bot, { identify, value, location }) => {
  const { name, role } = await identify();
  if (!covers(role, "viewer")) {
    bot.observer.refused("role");
    return needsRole("viewer", "draft a post-mortem");
  }
  const { runId } = readValue(value);
  const text = await bot.postmortem?.(runId);
  if (text === undefined) return "This run can no longer be found.";
  const file = `${runId}-postmortem.md`;
  await bot.outgoing.upload(
    { name: file, title: file, bytes: new TextEncoder().encode(text), snippetType: "markdown" },
    { location, comment: `The draft of the post-mortem of ${code(runId)}, which ${line(name, 80)} asked for` },
  );
  return undefined;
};
