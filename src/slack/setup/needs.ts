import type { Config } from "../../config/schema.ts";
import { NOBODY } from "../../people/access/person.ts";

export type ChannelKinds = "public" | "private" | "both";

/** What a configuration requires of the Slack app. */
export type SlackRequirements = {
  readonly mode: "socket" | "http";
  /** At least one of `access.groups` is a Slack user group. */
  readonly userGroups: boolean;
  /** The kinds of channels that get cards; a channel's id does not reveal this. */
  readonly channels: ChannelKinds;
  /** `slack.deletionToken` is set. */
  readonly deletion: boolean;
  readonly command?: string | undefined;
  readonly directMessages?: boolean | undefined;
};

export function requirementsOf(
  { slack, access }: Pick<Config, "slack" | "access">,
  channels: ChannelKinds = "public",
): SlackRequirements {
  return {
    mode: slack?.mode ?? "socket",
    userGroups: access.groups.some(({ slackUserGroup }) => slackUserGroup !== undefined),
    channels,
    command: slack?.command,
    directMessages: slack?.directMessages,
    deletion: slack?.deletionToken !== undefined,
  };
}

/** `uses` are the configuration keys that name the channel. */
export type NamedChannel = { readonly id: string; readonly uses: readonly string[] };

export function channelsOf({ channel, channels, escalateTo }: NonNullable<Config["slack"]>): readonly NamedChannel[] {
  const named = [
    { id: channel, use: "slack.channel" },
    ...Object.entries(channels).map(([cluster, id]) => ({ id, use: `slack.channels.${cluster}` })),
    ...(escalateTo !== undefined && /^[CG]/u.test(escalateTo) ? [{ id: escalateTo, use: "slack.escalateTo" }] : []),
  ];
  return [...Map.groupBy(named, ({ id }) => id)].map(([id, of]) => ({ id, uses: of.map(({ use }) => use) }));
}

/** Pairs of a member id and the name under which the configuration has it. */
export function membersOf({ slack, access }: Pick<Config, "slack" | "access">): readonly (readonly [string, string])[] {
  const people = access.people.flatMap(({ name, slack: id }): [string, string][] =>
    id === undefined || id === NOBODY ? [] : [[id, name]],
  );
  const to = slack?.escalateTo;
  return to !== undefined && /^[UW]/u.test(to) && !people.some(([id]) => id === to)
    ? [...people, [to, "slack.escalateTo"]]
    : people;
}

/** Pairs of a user group's id or handle and the name under which the configuration has it. */
export function userGroupsOf({
  slack,
  access,
}: Pick<Config, "slack" | "access">): readonly (readonly [string, string])[] {
  const groups = access.groups.flatMap(({ name, slackUserGroup }): [string, string][] =>
    slackUserGroup === undefined ? [] : [[slackUserGroup, name]],
  );
  const to = slack?.escalateTo;
  // Mentioning a group needs no scope, so `escalateTo` is checked only if other groups need that scope anyway.
  return to?.startsWith("S") === true && groups.length > 0 ? [...groups, [to, "slack.escalateTo"]] : groups;
}

export type SlackTokenKind = "bot" | "app" | "user";

/** A permission of the app, what it is for, and what does not work without it. */
export type ScopeRequirement = {
  readonly scope: string;
  readonly token: SlackTokenKind;
  readonly why: string;
  readonly without: string;
  /** True if sealwatch can work without it. */
  readonly spare: boolean;
  /** The cases in which it is required although it is `spare`. */
  readonly isEssential?: (needs: SlackRequirements, isGrid: boolean) => boolean;
  /** When it is needed, for the manual. */
  readonly when: string;
  readonly isNeeded: (needs: SlackRequirements) => boolean;
};

/** Every scope that sealwatch may need; docs/reference/slack.md has the same table, and a test compares them. */
export const SCOPES: readonly ScopeRequirement[] = [
  {
    scope: "commands",
    token: "bot",
    why: "`/vault`",
    without: "nobody can type `/vault`",
    spare: false,
    when: "always",
    isNeeded: () => true,
  },
  {
    scope: "chat:write",
    token: "bot",
    why: "cards, threads, gates, and messages to one person",
    without: "nothing can be posted",
    spare: false,
    when: "always",
    isNeeded: () => true,
  },
  {
    scope: "files:write",
    token: "bot",
    why: "charts on cards, and long output as a file in the thread",
    without: "there is text only, and long output is cut",
    spare: true,
    when: "always",
    isNeeded: () => true,
  },
  {
    scope: "channels:history",
    token: "bot",
    why: "finding its own message again after a post whose outcome was unclear, and noticing when somebody pastes a secret",
    without: "such a message may appear twice, and pasted secrets are not noticed",
    spare: true,
    when: "public channels",
    isNeeded: ({ channels }) => channels !== "private",
  },
  {
    scope: "groups:history",
    token: "bot",
    why: "the same in private channels",
    without: "such a message may appear twice, and pasted secrets are not noticed",
    spare: true,
    when: "private channels",
    isNeeded: ({ channels }) => channels !== "public",
  },
  {
    scope: "channels:read",
    token: "bot",
    why: "whether a public channel has guests or other companies, and who is outside it",
    without: "public channels get no log lines, callers or paths",
    spare: true,
    when: "public channels",
    isNeeded: ({ channels }) => channels !== "private",
  },
  {
    scope: "groups:read",
    token: "bot",
    why: "the same for a private channel",
    without: "private channels get no log lines, callers or paths",
    spare: true,
    when: "private channels",
    isNeeded: ({ channels }) => channels !== "public",
  },
  {
    scope: "usergroups:read",
    token: "bot",
    why: "who is in the user groups that `access.groups` names",
    without: "nobody holds a role by a user group",
    spare: false,
    when: "`access.groups` with `slackUserGroup`",
    isNeeded: ({ userGroups }) => userGroups,
  },
  {
    scope: "users:read",
    token: "bot",
    why: "whether an account is deactivated, a bot's, a guest's or another company's",
    without:
      "user groups give no role, colleagues of other Enterprise Grid workspaces are refused, gates mention deactivated accounts, and channels get no log lines",
    spare: true,
    isEssential: ({ userGroups }, isGrid) => userGroups || isGrid,
    when: "always",
    isNeeded: () => true,
  },
  {
    scope: "connections:write",
    token: "app",
    why: "Socket Mode",
    without: "no connection can be opened",
    spare: false,
    when: "`slack.mode: socket`",
    isNeeded: ({ mode }) => mode === "socket",
  },
  {
    scope: "chat:write",
    token: "user",
    why: "deleting a message with a secret for its author",
    without: "people must delete it themselves",
    spare: true,
    when: "`slack.deletionToken`",
    isNeeded: ({ deletion }) => deletion,
  },
];

type EventRequirement = {
  readonly event: string;
  readonly why: string;
  readonly isNeeded: (needs: SlackRequirements) => boolean;
};

/** Every event that sealwatch may subscribe to; `handleEvent` handles them. */
export const EVENTS: readonly EventRequirement[] = [
  { event: "app_home_opened", why: "rendering a person's Home when they open it", isNeeded: () => true },
  { event: "app_uninstalled", why: "saying so in the log", isNeeded: () => true },
  { event: "tokens_revoked", why: "saying so in the log", isNeeded: () => true },
  {
    event: "message.channels",
    why: "noticing a pasted secret in a public channel that cards appear in",
    isNeeded: ({ channels }) => channels !== "private",
  },
  {
    event: "message.groups",
    why: "noticing a pasted secret in a private channel that cards appear in",
    isNeeded: ({ channels }) => channels !== "public",
  },
  {
    event: "subteam_members_changed",
    why: "knowing at once who is in a user group, instead of within a minute",
    isNeeded: ({ userGroups }) => userGroups,
  },
  { event: "subteam_updated", why: "the same", isNeeded: ({ userGroups }) => userGroups },
];

export function scopesFor(needs: SlackRequirements, token: SlackTokenKind): readonly string[] {
  return SCOPES.filter((each) => each.token === token && each.isNeeded(needs)).map(({ scope }) => scope);
}
