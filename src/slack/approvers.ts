import type { Gate, OpenRun } from "../runs/engine/run.ts";
import type { SlackBotOptions, SlackPerson } from "./bot.ts";
import type { Approvers, BarredAccount } from "./render/run-context.ts";

/** Limit for mentions, and for the accounts looked up for one gate: a user group can have thousands of members. */
const MAX_MENTIONS = 20;

/** Finds whom to mention at a gate: people who may approve, have not voted yet, and have a usable account. */
export function approversOf({
  approvers,
  accountOf,
}: Pick<SlackBotOptions, "approvers" | "accountOf">): (run: OpenRun, gate: Gate) => Promise<Approvers> {
  return async (run, gate) => {
    const { people = [], userGroups = [], askFirst = [] } = (await approvers?.(gate)) ?? {};
    const drives = ({ personId }: SlackPerson): boolean => [run.startedBy.id, run.assignee.id].includes(personId);
    const hasVoted = ({ personId }: SlackPerson): boolean => gate.votes.some((vote) => vote.by.id === personId);
    const allowed = people.filter((person) => !(gate.notTheStarter && drives(person)) && !hasVoted(person));
    const barred = await barredAmong(allowed.slice(0, MAX_MENTIONS), accountOf);
    const able = allowed.filter(({ slackId }) => !barred.has(slackId));
    const missing = gate.approvals - gate.votes.length;
    const drivers = idsOf(able.filter(drives));
    const preferred = idsOf(preferApprovers(able, missing));
    const byGroup = userGroups.length > 0 && able.length > 0;
    const others = byGroup ? userGroups : preferred;
    const onCall = idsOf(able).filter((slackId) => askFirst.includes(slackId));
    const all = [...new Set([...drivers, ...onCall, ...others])].slice(0, MAX_MENTIONS);
    const isShort = people.length > 0 && able.length < missing;
    return {
      first: [drivers, onCall.slice(0, MAX_MENTIONS)].find(({ length }) => length >= missing) ?? all,
      all,
      ...(byGroup && { inGroups: preferred.slice(0, MAX_MENTIONS) }),
      ...(isShort && { shortage: { able: able.length, barred: [...barred.values()] } }),
    };
  };
}

/** An account that cannot be looked up counts as usable, and is mentioned. */
async function barredAmong(
  people: readonly SlackPerson[],
  accountOf: SlackBotOptions["accountOf"],
): Promise<ReadonlyMap<string, BarredAccount>> {
  const found = people.map(async ({ slackId }) => {
    const account = await accountOf?.(slackId);
    if (account?.ok !== true) return [];
    const { kind, name } = account.value;
    return kind === "member" || kind === "guest" ? [] : [[slackId, { kind, name }] as const];
  });
  return new Map((await Promise.all(found)).flat());
}

/** Responders may approve a reversible call too, but are notified only if there are too few approvers. */
function preferApprovers(people: readonly SlackPerson[], missing: number): readonly SlackPerson[] {
  const approvers = people.filter(({ isApprover }) => isApprover);
  return approvers.length >= missing ? approvers : people;
}

function idsOf(people: readonly SlackPerson[]): readonly string[] {
  return people.map(({ slackId }) => slackId);
}
