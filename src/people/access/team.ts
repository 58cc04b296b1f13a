import { covers, NOBODY, explainDenial, type Actor, type Person, type Role } from "./person.ts";
import { evaluate, type ListedPerson, type Roster } from "./roster.ts";

/** The people, and the settings that decide whether they are enough for a gate. */
export type Team = Roster & {
  readonly starterMayApprove?: boolean | undefined;
  readonly breakGlass: { readonly enabled: boolean; readonly role: Role };
};

export type Approvals = {
  readonly approvals: number;
  readonly notTheStarter: boolean;
  readonly role: Role;
  readonly groups: readonly string[];
};

/**
 * Whether the starter is barred from approving. `starterMayApprove` applies only to a gate with several approvals, so
 * the starter never passes such a gate alone.
 */
export function excludesStarter(
  { notTheStarter, approvals }: Omit<Approvals, "role">,
  team: Team | undefined,
): boolean {
  return notTheStarter && !(team?.starterMayApprove === true && approvals > 1);
}

/** The listed people who may start a run. */
export function possibleStarters(team: Team): readonly Person[] {
  return team.people.map((person) => bestCaseActor(team, person)).filter(({ role }) => covers(role, "responder"));
}

/**
 * Why the team cannot pass a gate while these people drive the run: `needs 2 approvers …`. Undefined if
 * it can, or if a group may admit people whom the configuration does not list.
 */
export function findShortage(team: Team, gate: Approvals, drivers: readonly Person[]): string | undefined {
  const all = approversOf(team, gate);
  const excluded = all.filter(({ id }) => gate.notTheStarter && drivers.some((driver) => driver.id === id));
  const able = all.filter((person) => !excluded.includes(person));
  if (able.length >= gate.approvals || mayApprove(bestCaseActor(team, undefined), gate)) return undefined;
  const besides = excluded.length === 0 ? "" : ` besides ${names(excluded, "and")}, whose run it is`;
  const who = able.length === 0 ? "no one" : `only ${names(able, "and")}`;
  return `needs ${describe(gate)}${besides}, and ${who} can approve.`;
}

function approversOf(team: Team, gate: Approvals): readonly Actor[] {
  return team.people.map((person) => bestCaseActor(team, person)).filter((actor) => mayApprove(actor, gate));
}

function mayApprove(actor: Actor, gate: Approvals): boolean {
  return explainDenial(actor, { verb: "approve", ...gate }) === undefined;
}

function describe({ approvals, role, groups }: Approvals): string {
  return `${approvals} ${role}${approvals === 1 ? "" : "s"}${groups.length === 0 ? "" : ` of ${groups.join(" or ")}`}`;
}

/** Remedies that need no configuration change come first. */
export function describeRemedies(team: Team, gate: Approvals): string {
  const { approvals, role } = gate;
  const approvers = approversOf(team, gate);
  const { enabled, role: breaks } = team.breakGlass;
  const areEnough = approvers.length >= approvals;
  const starters = possibleStarters(team).filter(
    ({ id }) => approvers.filter((approver) => approver.id !== id).length >= approvals,
  );
  const fixes = [
    `add ${role === "approver" ? "an approver" : "a responder"} to \`access.people\``,
    ...(areEnough && approvals > 1 ? ["set `access.starterMayApprove` and start again"] : []),
    ...(enabled ? [] : ["enable `access.breakGlass`"]),
  ];
  return [
    ...(enabled ? [`An ${breaks} can pass it alone with break-glass.`] : []),
    ...(starters.length > 0 ? [`Have ${names(starters.slice(0, 3), "or")} start the run instead.`] : []),
    `For a lasting fix, ${fixes.join(", or ")}.`,
  ].join(" ");
}

/** The actor for a listed or unlisted person, assuming that every group lookup that could find the person succeeds. */
function bestCaseActor(team: Team, listed: ListedPerson | undefined): Actor {
  const { name = "", email } = listed ?? {};
  const has = (surface: "slack" | "oidc"): boolean => listed === undefined || (listed[surface] ?? NOBODY) !== NOBODY;
  const hasSchedule = (group: string): boolean => team.groups.some((each) => each.name === group && each.onCall);
  return evaluate(team, {
    person: { id: name, name },
    listed,
    inSlackGroup: () => ({ ok: true, value: has("slack") }),
    hasClaim: () => has("oidc"),
    isOnCall: (group) => ({ ok: true, value: email !== undefined && hasSchedule(group) }),
  });
}

function names(people: readonly Person[], conjunction: "and" | "or"): string {
  return people.map(({ name }) => name).join(` ${conjunction} `);
}
