import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { showDetails } from "../../../src/slack/actions/run-details.ts";
import { fakeBot } from "../fake-bot.ts";

/** What a click on Details shows, as JSON. */
export async function detailsOf(events: readonly RunEvent[]): Promise<string> {
  const bot = fakeBot();
  const { runs, click, shown } = bot;
  runs.append("R1", ...events);
  await showDetails({ ...bot, insight: { ...bot.insight, cluster: async () => undefined } }, click("R1:"));
  return shown();
}
