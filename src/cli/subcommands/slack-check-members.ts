import type { Config } from "../../config/schema.ts";
import { channelOf, type Slack } from "../../config/sections/slack.ts";
import { covers, NOBODY } from "../../people/access/person.ts";
import type { ApiResult, SlackCheckResults } from "../../slack/setup/examine-slack.ts";
import { ok, problem, warning, type Verdict } from "../verdict.ts";

type Settings = Pick<Config, "access" | "clusters"> & { readonly slack: Slack };

const MEMBERS_ONLY = ". Direct messages are off, so make sure that every approver and key holder is in the channel";

/**
 * Checks that the people whom sealwatch may mention in a channel are members of it. The result is keyed by channel id.
 */
export function evaluateMembers(config: Settings, exam: SlackCheckResults): ReadonlyMap<string, Verdict> {
  const byChannel = Map.groupBy(config.clusters, ({ name }) => channelOf(config.slack, name));
  return new Map([...byChannel].map(([id, clusters]) => [id, evaluateChannel(id, { ...config, clusters }, exam)]));
}

function evaluateChannel(channel: string, config: Settings, exam: SlackCheckResults): Verdict {
  const members = exam.members.get(channel) ?? { error: "no response" };
  if (!("value" in members)) {
    if (!("needed" in members))
      return warning(`not checked: ${members.error}`, "correct the bot token or the channel, and run this check again");
    const advice = config.slack.directMessages === false ? MEMBERS_ONLY : "";
    return ok(`not checked: to see who is outside the channel, add the scope ${members.needed}${advice}`);
  }
  const { needed, unknown } = neededPeople(config, exam);
  const absent = needed.filter(({ id }) => !members.value.includes(id));
  const outside = [...Map.groupBy(absent, ({ id }) => id)].map(([id, entries]) => {
    const name = config.access.people.find(({ slack }) => slack === id)?.name ?? id;
    return `${name} (${[...new Set(entries.map(({ duty }) => duty))].join(", ")})`;
  });
  const rest = unknown.length === 0 ? "" : `; not checked, because no member id is known: ${unknown.join(", ")}`;
  // If direct messages are off, a person outside the channel gets no notification at all.
  const verdict = config.slack.directMessages === false ? problem : warning;
  return outside.length === 0
    ? ok(`no approver, key holder or escalation contact is outside the channel${rest}`)
    : verdict(
        `outside the channel: ${outside.join(", ")}${rest}`,
        "invite them: Slack does not notify them of mentions there",
      );
}

/** Says whether each channel that gets cards also gets log text. The result is keyed by channel id. */
export function evaluateOutsiders(
  { slack, clusters }: Settings,
  exam: SlackCheckResults,
): ReadonlyMap<string, Verdict> {
  const channels = slack.quoteLogs === false ? [] : clusters.map(({ name }) => channelOf(slack, name));
  const describe = (result: ApiResult<boolean> = { error: "no response", unclear: true }): string => {
    if (!("value" in result)) return `hidden until sealwatch can tell who is in the channel: ${result.error}`;
    return result.value
      ? "hidden, because the channel has guests or is shared with another company"
      : "shown, because the channel has no guests and is not shared with another company";
  };
  // Hiding is safe, and a missing scope or channel has a row of its own.
  return new Map(channels.map((id) => [id, ok(describe(exam.outsiders.get(id)))]));
}

type Needed = {
  readonly needed: readonly { readonly id: string; readonly duty: string }[];
  /** People without a member id, and user groups that could not be read. */
  readonly unknown: readonly string[];
};

function neededPeople({ access, clusters, slack }: Settings, { userGroups }: SlackCheckResults): Needed {
  const person = (name: string) => {
    const id = access.people.find((each) => each.name === name)?.slack;
    return { name, ids: id === undefined || id === NOBODY ? undefined : [id] };
  };
  const group = (name: string) => {
    const read = userGroups.get(name);
    return { name, ids: read !== undefined && "value" in read ? read.value : undefined };
  };
  const groups = access.groups.filter(({ role }) => covers(role, "approver"));
  const approvers = access.people.filter(
    (each) =>
      covers(each.role, "approver") ||
      groups.some(
        ({ name, people, onCall }) =>
          people.includes(each.name) ||
          each.groups.includes(name) ||
          (onCall !== undefined && each.email !== undefined),
      ),
  );
  const to = slack.escalateTo ?? "";
  const duties = Object.entries({
    approver: [
      ...approvers.map(({ name }) => person(name)),
      ...groups.flatMap(({ slackUserGroup }) => slackUserGroup ?? []).map(group),
    ],
    "key holder": clusters.flatMap(({ keyHolders = [] }) => keyHolders).map(person),
    "slack.escalateTo": to.startsWith("S") ? [group(to)] : [{ name: to, ids: /^[UW]/u.test(to) ? [to] : [] }],
  }).flatMap(([duty, entries]) => entries.map((entry) => ({ ...entry, duty })));
  return {
    needed: duties.flatMap(({ ids = [], duty }) => ids.map((id) => ({ id, duty }))),
    unknown: [...new Set(duties.filter(({ ids }) => ids === undefined).map(({ name }) => name))],
  };
}
