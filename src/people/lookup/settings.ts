import type { ListedGroup, ListedPerson } from "../access/roster.ts";
import type { OidcSettings } from "../identity/id-tokens.ts";
import type { TokenHolder } from "../identity/personal-tokens.ts";
import type { OnCallSchedule } from "../identity/schedules.ts";

export type GroupSettings = ListedGroup & {
  readonly onCall?: OnCallSchedule | undefined;
  readonly askFirst?: boolean | undefined;
};

/** The section `access` of the configuration: the roster, with the sources that identify its people. */
export type AccessSettings = {
  readonly people: readonly (ListedPerson & TokenHolder)[];
  readonly groups: readonly GroupSettings[];
  readonly oidc?: OidcSettings | undefined;
};
