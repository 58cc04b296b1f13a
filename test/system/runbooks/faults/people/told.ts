import { silentLogger } from "../../../../../src/lib/logger.ts";
import { covers } from "../../../../../src/people/access/person.ts";
import type { LoadedRun } from "../../../../../src/runs/runner/ports.ts";
import { approversOf, deputiesOf } from "../../../../../src/slack/approvers.ts";
import type { SlackBotOptions } from "../../../../../src/slack/bot.ts";
import { KEYS } from "../../../../../src/slack/ids.ts";
import { renderRun, type RunRenderOptions } from "../../../../../src/slack/publish/render-run.ts";
import type { DesiredMessage } from "../../../../../src/slack/render/content.ts";
import { USERS } from "./simulation.ts";

const slackIdOf = (id: string): string => `U0${id.toUpperCase()}`;

const team: Pick<SlackBotOptions, "approvers"> = {
  approvers: async ({ role }) => ({
    people: [...USERS.values()]
      .filter((user) => covers(user.role, role))
      .map(({ id, role: own }) => ({ slackId: slackIdOf(id), personId: id, isApprover: own !== "responder" })),
    userGroups: [],
  }),
};

/** The message in Slack that asks what the run now waits for. */
export async function promptMessage(
  loaded: LoadedRun,
  now: number,
  changes: Partial<RunRenderOptions> = {},
): Promise<DesiredMessage | undefined> {
  const rendering: RunRenderOptions = {
    externalUrl: "https://sealwatch.example",
    steps: "classic",
    memberOf: ({ id }) => slackIdOf(id),
    approversOf: approversOf(team),
    deputiesOf: deputiesOf(team),
    facts: async () => undefined,
    insight: { withoutLogs: (view) => view },
    waits: { remindAfterMs: Infinity, escalateAfterMs: Infinity, escalateTo: undefined },
    permalink: async () => "",
    clock: { now: () => now },
    logger: silentLogger,
    ...changes,
  };
  const { run } = loaded;
  const gate = run.gates.find(({ outcome }) => outcome === "open")?.gate;
  const { messages } = await renderRun(rendering, loaded, new Map());
  return messages.find(({ key, mode }) => (gate === undefined ? mode === "open" : key === KEYS.gate(run.id, gate.id)));
}

/** The people whom the message mentions, or who get it directly. */
export function toldBy(message: DesiredMessage | undefined): readonly string[] {
  return [...USERS.keys()].filter(
    (id) => message?.text.includes(`<@${slackIdOf(id)}>`) === true || message?.direct?.to.includes(slackIdOf(id)),
  );
}
