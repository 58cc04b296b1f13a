/** A value from an external source, or a clause that says why there is none: `could not be read from Slack since …`. */
export type LookupResult<T> = { readonly ok: true; readonly value: T } | { readonly ok: false; readonly why: string };

/** Only a `member` is a full member of our workspace or organisation. */
export type SlackAccountKind =
  | "member"
  /** Invited to some channels only. */
  | "guest"
  | "deactivated"
  | "bot"
  /** From another workspace or organisation, here through Slack Connect. */
  | "stranger";

/** People choose their own name in Slack and can copy another's, so never identify a person by `name` alone. */
export type SlackAccount = { readonly kind: SlackAccountKind; readonly name: string };

/** Both calls throw `FailureError`. Neither is cached. */
export type SlackDirectory = {
  /** The member ids of a user group, by its id or handle (`usergroups.users.list`). */
  readonly members: (userGroup: string) => Promise<readonly string[]>;
  /** `users.info` */
  readonly account: (memberId: string) => Promise<SlackAccount>;
};

const LOOPBACK = /^(?:localhost|127(?:[.]\d{1,3}){3}|\[::1\])$/u;

/** Whether responses from this address cannot be altered in transit: https, or http on loopback. */
export function isProtectedAddress(address: string): boolean {
  if (!URL.canParse(address)) return false;
  const { protocol, hostname } = new URL(address);
  return protocol === "https:" || (protocol === "http:" && LOOPBACK.test(hostname));
}
