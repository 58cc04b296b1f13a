import { z } from "zod";
import { parseIsoTime } from "../../lib/iso-time.ts";
import { NOBODY, Role } from "../../people/access/person.ts";
import type { Roster } from "../../people/access/roster.ts";
import { Interval } from "../../runbook/schema.ts";
import { checkHttpClient, connectionKeys, Headers } from "./http-client.ts";
import { BaseUrl, baseUrlWithout, SecretSource } from "./values.ts";

/** One entry holds all ids of a person, so that they have one vote whether they use Slack or a terminal. */
export const PersonEntry = z.strictObject({
  name: z.string().min(1).describe("The person's name, the same in Slack and in a terminal."),
  role: Role.optional().describe(
    "Their own role; a group may give them a higher one. Without either, they have no rights.",
  ),
  slack: z
    .string()
    .min(1)
    .optional()
    .describe(`Slack member id, for instance U012AB3CD; \`${NOBODY}\` for someone who has no Slack account.`),
  cli: z.string().min(1).optional().describe("Their user name in the operating system."),
  oidc: z
    .string()
    .min(1)
    .optional()
    .describe(`Their value of \`oidc.subjectClaim\`; \`${NOBODY}\` for someone who gets no ID tokens.`),
  token: SecretSource.optional().describe(
    "Their personal token, of at least 32 random characters. With `signIn`, it identifies them without a provider.",
  ),
  tokenExpires: z
    .string()
    .refine(
      (text) => parseIsoTime(text) !== undefined,
      "write a date like 2027-03-31, or a time like 2027-03-31T18:00:00Z",
    )
    .optional()
    .describe("When `token` and its sessions expire: a date (at 00:00 UTC), or a time with its zone. Default: never."),
  email: z.string().min(1).optional().describe("Their e-mail address in PagerDuty or Opsgenie, for `groups[].onCall`."),
  groups: z.array(z.string().min(1)).default([]).describe("Names of the groups that they belong to."),
});
export type PersonEntry = z.infer<typeof PersonEntry>;

export const OnCall = z
  .strictObject({
    service: z.enum(["pagerduty", "opsgenie"]).describe("The service that keeps the schedule."),
    schedule: z.string().min(1).describe("The schedule's id; at Opsgenie, its name works too."),
    token: SecretSource.describe("An API key that may read schedules."),
    url: BaseUrl.optional().describe("The API's address, for an account in the EU; default: the one in the US."),
    headers: Headers.optional(),
    ...connectionKeys("environment"),
  })
  .superRefine(checkHttpClient);
export type OnCall = z.infer<typeof OnCall>;

/** Members may come from several sources. All of them get the group's role. */
export const GroupEntry = z.strictObject({
  name: z.string().min(1).describe("Name that gates refer to and that people see."),
  role: Role.optional().describe("Role of its members; without one, the group only serves gates that name it."),
  slackUserGroup: z
    .string()
    .min(1)
    .optional()
    .describe(
      "Slack user group, by id (S012AB3CD) or handle; paid plans only. Anyone who can edit it in Slack controls the membership.",
    ),
  people: z.array(z.string().min(1)).default([]).describe("Names from `access.people`."),
  claim: z
    .strictObject({
      name: z.string().min(1).optional().describe("Claim of the ID token; default: oidc.groupsClaim."),
      value: z.string().min(1).describe("Value that the claim must equal or, if it is a list, contain."),
    })
    .optional()
    .describe("Anyone with an ID token that has this claim is a member."),
  onCall: OnCall.optional().describe("A listed person is a member while this schedule has their `email` on call."),
  askFirst: z
    .boolean()
    .optional()
    .describe("A gate mentions only this group's members at first, if they are enough; default: true with `onCall`."),
});
export type GroupEntry = z.infer<typeof GroupEntry>;

const IssuerUrl = baseUrlWithout(
  /\/\.well-known\/openid-configuration\/*$/u,
  "it is the issuer's discovery document; end it before /.well-known",
);

/** The issuer whose ID tokens identify people. */
export const Oidc = z
  .strictObject({
    issuer: IssuerUrl.describe("The issuer, as in the token's `iss`; https, or http on loopback."),
    audience: z.string().min(1).describe("The client id that tokens are issued for."),
    subjectClaim: z
      .string()
      .min(1)
      .default("sub")
      .describe(
        "Claim that `people[].oidc` is compared with; `email` counts only with `email_verified` or `xms_edov`.",
      ),
    groupsClaim: z
      .string()
      .min(1)
      .default("groups")
      .describe("Claim that lists a person's groups, unless a group names another claim."),
    maxAge: Interval.prefault("10m").describe("Maximum age of a token (`iat`), even if it expires later."),
    ...connectionKeys("environment"),
  })
  .superRefine(checkHttpClient);
export type Oidc = z.infer<typeof Oidc>;

/** Lets one person approve alone in an emergency. They must give a reason, and it is announced. */
const BreakGlass = z.strictObject({
  enabled: z.boolean().default(false).describe("Whether one person may approve alone in an emergency."),
  role: z.enum(["approver", "admin"]).default("admin").describe("Role required to break the glass."),
});

export const Access = z.strictObject({
  people: z.array(PersonEntry).default([]),
  groups: z.array(GroupEntry).default([]),
  starterMayApprove: z
    .boolean()
    .optional()
    .describe(
      "Where a gate needs two or more approvers, the one who started the run may be one of them; default: false.",
    ),
  breakGlass: BreakGlass.prefault({}),
  oidc: Oidc.optional().describe(
    "The issuer of the ID tokens that identify people at a shared terminal, and for `signIn.oidc`.",
  ),
});
export type Access = z.infer<typeof Access> & Pick<Roster, "isListedOnly">;
