import type { DocumentPath } from "../lib/document/positions.ts";
import { covers, NOBODY } from "../people/access/person.ts";
import { openSources, SURFACES, unlistedMayBelong } from "../people/access/roster.ts";
import { isProtectedAddress } from "../people/access/sources.ts";
import { configError, unknownName, type ConfigProblem } from "./check-config.ts";
import { checkSignIn } from "./check-sign-in.ts";
import type { Config } from "./schema.ts";
import type { Access, GroupEntry, PersonEntry } from "./sections/access.ts";

/**
 * Refuses unknown names, and people who could appear under two ids and vote twice. What revoking a person leaves behind,
 * such as an empty group, is only a warning.
 */
export function checkAccess(config: Config): readonly ConfigProblem[] {
  const { access } = config;
  return [
    ...access.people.flatMap((person, index) => checkPerson(person, ["access", "people", index], config)),
    ...access.groups.flatMap((group, index) => checkGroup(group, ["access", "groups", index], config)),
    ...checkBreakGlass(access),
    ...checkIssuer(access),
    ...checkSignIn(config),
  ];
}

function checkPerson(person: PersonEntry, path: DocumentPath, config: Config): readonly ConfigProblem[] {
  const { access, signIn } = config;
  const { name, oidc, groups } = person;
  const surface = SURFACES.find((prefix) => name.startsWith(`${prefix}:`));
  return [
    ...groups.flatMap((group, at) => unknownName("group", group, [...path, "groups", at], access.groups)),
    ...(oidc === undefined || oidc === NOBODY || access.oidc !== undefined || signIn?.proxy !== undefined
      ? []
      : [configError([...path, "oidc"], "no-issuer", "no issuer of ID tokens is configured: add `access.oidc`")]),
    ...(surface === undefined
      ? []
      : [
          configError(
            [...path, "name"],
            "reserved-name",
            `"${surface}:" is reserved for the ids of people who are not listed`,
          ),
        ]),
    ...(person.tokenExpires !== undefined && person.token === undefined
      ? [
          configWarning(
            [...path, "tokenExpires"],
            "choice",
            "only a personal token can expire: give `token`, or remove this",
          ),
        ]
      : []),
    ...checkIds(person, path, access),
    ...checkSubject(person, path, config),
  ];
}

/** Few providers put an e-mail address into `sub`. */
function checkSubject(
  { name, oidc }: PersonEntry,
  path: DocumentPath,
  { access, signIn }: Config,
): readonly ConfigProblem[] {
  if (oidc?.includes("@") !== true || access.oidc?.subjectClaim !== "sub" || signIn?.proxy !== undefined) return [];
  const message = `this is compared with the claim \`sub\`, which is rarely an e-mail address, so "${name}" may not be recognised; set access.oidc.subjectClaim to \`email\`, or write their \`sub\``;
  return [{ path: [...path, "oidc"], rule: "address-as-subject", severity: "warning", message }];
}

/**
 * If Slack user groups or ID token claims admit unlisted people, every listed person needs an id there too. Otherwise a
 * listed person could also appear as an unlisted one and vote twice.
 */
function checkIds(person: PersonEntry, path: DocumentPath, access: Access): readonly ConfigProblem[] {
  const key = openSources(access).slack ? "slack" : "oidc";
  const isElsewhere = [...SURFACES, "token" as const].some(
    (surface) => surface !== key && person[surface] !== undefined,
  );
  if (!unlistedMayBelong(access) || person[key] !== undefined || !isElsewhere) return [];
  const source = key === "slack" ? "a Slack user group" : "a claim of ID tokens";
  const why = `${source} admits people who are not listed, and "${person.name}" could be one of them under a second id, with a second vote`;
  return [configError([...path, "name"], "two-ids", `${why}: give \`${key}\`, or \`${key}: ${NOBODY}\``)];
}

function checkGroup(
  group: GroupEntry,
  path: DocumentPath,
  { access, slack, signIn }: Config,
): readonly ConfigProblem[] {
  const { slackUserGroup, claim, onCall, people, name } = group;
  const listed = people.length > 0 || access.people.some(({ groups }) => groups.includes(name));
  const isEmpty = !listed && [slackUserGroup, claim, onCall].every((source) => source === undefined);
  return [
    ...people.flatMap((person, at) => unknownName("person", person, [...path, "people", at], access.people)),
    ...(isEmpty
      ? [
          configWarning(
            path,
            "empty-group",
            "this group can have no members: give `people`, `slackUserGroup`, `claim` or `onCall`",
          ),
        ]
      : []),
    ...(slackUserGroup !== undefined && slack === undefined
      ? [configError([...path, "slackUserGroup"], "no-slack", "a Slack user group needs the `slack` section")]
      : []),
    ...(claim !== undefined && access.oidc === undefined && signIn?.proxy?.groupsHeader === undefined
      ? [configError([...path, "claim"], "no-issuer", "no issuer of ID tokens is configured: add `access.oidc`")]
      : []),
    ...checkOnCall(group, [...path, "onCall"], access),
  ];
}

function checkOnCall({ onCall }: GroupEntry, path: DocumentPath, { people }: Access): readonly ConfigProblem[] {
  if (onCall?.url !== undefined && !isProtectedAddress(onCall.url))
    return [configError([...path, "url"], "unprotected-schedule", "it must use https, except on loopback")];
  if (onCall === undefined || people.some(({ email }) => email !== undefined)) return [];
  return [
    configWarning(path, "empty-group", "a schedule names people by e-mail address: give them `email` under `people`"),
  ];
}

function checkBreakGlass({ breakGlass, people, groups }: Access): readonly ConfigProblem[] {
  const { enabled, role } = breakGlass;
  if (!enabled || [...people, ...groups].some((held) => covers(held.role, role))) return [];
  return [
    configWarning(["access", "breakGlass"], "no-role", `no person or group has the role ${role}: give it to one`),
  ];
}

function checkIssuer({ oidc }: Access): readonly ConfigProblem[] {
  if (oidc === undefined || isProtectedAddress(oidc.issuer)) return [];
  const why = "the issuer must use https, except on loopback: over http, anyone in between could forge ID tokens";
  return [configError(["access", "oidc", "issuer"], "unprotected-issuer", why)];
}

function configWarning(path: DocumentPath, rule: string, message: string): ConfigProblem {
  return { path, rule, severity: "warning", message };
}
