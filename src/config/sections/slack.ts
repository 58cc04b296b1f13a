import { z } from "zod";
import { Interval } from "../../runbook/schema.ts";
import { BaseUrl, SecretSource } from "./values.ts";

const Channel = z
  .string()
  .regex(/^[CG][A-Z0-9]+$/u, "a channel id like C0123ABCD (the last line of the channel's details)");

export const Slack = z.strictObject({
  mode: z
    .enum(["socket", "http"])
    .default("socket")
    .describe("`socket`: Socket Mode, no inbound traffic. `http`: Slack posts to `<externalUrl>/slack/events`."),
  appToken: SecretSource.optional().describe("App-level token (xapp-…) with connections:write; for `socket`."),
  signingSecret: SecretSource.optional().describe("The app's signing secret; for `http`."),
  connections: z
    .int()
    .min(1)
    .max(4)
    .default(2)
    .describe("Socket Mode connections per replica. Slack allows 10 per app; leave room for a rolling restart."),
  botToken: SecretSource.describe("Bot token (xoxb-…)."),
  channel: Channel.describe("Channel id where cards appear."),
  channels: z
    .record(z.string(), Channel)
    .default({})
    .describe("Channel ids by cluster name, for clusters whose cards go elsewhere."),
  command: z
    .string()
    .regex(/^\/[a-z0-9_-]{1,31}$/u, "a slash and up to 31 lowercase letters, digits, - or _, like /vault-staging")
    .optional()
    .describe(
      "The slash command in the manifest and in texts, one for each installation in a workspace; default: `/vault`.",
    ),
  postProblems: z
    .boolean()
    .optional()
    .describe(
      "Post critical problems, and callers that fail, without waiting for an alert; default: only without `alertmanager`. With it, this needs `alertmanager.api`.",
    ),
  quoteLogs: z
    .boolean()
    .optional()
    .describe(
      "Show redacted log lines, callers and paths, except in channels with guests or other companies; default: yes.",
    ),
  directMessages: z
    .boolean()
    .optional()
    .describe("Also send a direct message to people who must act; default: yes. Mentions in the channel always stay."),
  steps: z
    .enum(["classic", "plan"])
    .default("classic")
    .describe("How a card shows its phases: `plan` is Slack's plan block, which old clients cannot show."),
  remindAfter: Interval.prefault("5m").describe(
    "Time without an answer after which people are reminded, in the thread and by direct message.",
  ),
  escalateAfter: Interval.prefault("15m").describe(
    "Time without an answer after which `escalateTo` is notified, once.",
  ),
  escalateTo: z
    .string()
    .regex(/^[CGSUW][A-Z0-9]+$/u, "an id of a channel (C…), a user group (S…) or a person (U…)")
    .optional()
    .describe("Channel, user group or person to escalate to, also notified if Slack refuses a channel; default: none."),
  deletionToken: SecretSource.optional().describe(
    "User token (xoxp-…) of an admin with chat:write: lets a person who pasted a secret delete the message with a button.",
  ),
  apiUrl: BaseUrl.default("https://slack.com/api/").describe("Base URL of the Web API; for tests and proxies."),
});

export type Slack = z.infer<typeof Slack>;

export function postsProblems({
  slack,
  alertmanager,
}: {
  readonly slack?: Slack | undefined;
  readonly alertmanager?: unknown;
}): boolean {
  return slack !== undefined && (slack.postProblems ?? alertmanager === undefined);
}

/** Where a cluster's cards appear. */
export function channelOf({ channel, channels }: Slack, cluster: string | undefined): string {
  return cluster !== undefined && Object.hasOwn(channels, cluster) ? (channels[cluster] ?? channel) : channel;
}
