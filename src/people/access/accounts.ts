/*
 * SAFETY: one human, one vote. Names and ids change with the configuration, so people are compared by their accounts.
 * An account is `KIND:VALUE`. The kinds are the keys of a listed person (`slack`, `cli`, `oidc`, `email`), an ID token's
 * `sub`, `token` for a personal token, and `user` for a name that a provider or Slack shows.
 */
import type { Identity } from "./identity.ts";
import { NOBODY, type Person } from "./person.ts";
import { SURFACES, type ListedPerson } from "./roster.ts";

/** `slack:none` stays in the list: that a person has no such account is worth knowing. */
export function listedAccounts(listed: ListedPerson | undefined): readonly string[] {
  return ([...SURFACES, "email"] as const).flatMap((kind) => (listed?.[kind] ? `${kind}:${listed[kind]}` : []));
}

export function identityAccounts({ via, sub, subject, aliases = [] }: Identity): readonly string[] {
  return [`oidc:${subject}`, ...(via === "oidc" ? [`sub:${sub}`] : []), ...aliases];
}

export function splitAccount(account: string): readonly [kind: string, value: string] {
  const colon = account.indexOf(":");
  return [account.slice(0, Math.max(0, colon)), account.slice(colon + 1)];
}

/** They share their id or an account, in any letter case. */
export function isSame(one: Person, other: Person): boolean {
  const share = (kinds: readonly string[]): boolean => overlap(valuesOf(one, kinds), valuesOf(other, kinds));
  return fold(one.id) === fold(other.id) || [["slack"], ["cli"], ["token"], ["oidc", "sub", "email"]].some(share);
}

/** Also true if one of them is not listed, and nothing distinguishes the two. */
export function mayBeSame(one: Person, other: Person): boolean {
  return isSame(one, other) || mayBeUnlistedSelf(one, other) || mayBeUnlistedSelf(other, one);
}

function mayBeUnlistedSelf(unlisted: Person, other: Person): boolean {
  const surface = SURFACES.find((kind) => unlisted.id.startsWith(`${kind}:`));
  // One source gives one human one id.
  const hasSameSource = [unlisted, other].every(({ login }) => login?.account.startsWith(sourceOf(unlisted)) === true);
  if (surface === undefined || other.accounts === undefined || hasSameSource) return false;
  if (overlap(namesOf(unlisted), namesOf(other))) return true;
  if (other.accounts.includes(`${surface}:${NOBODY}`)) return false;
  // An opaque `sub` differs from a listed e-mail address whoever it belongs to, so that proves nothing.
  const own = valuesOf(unlisted, surface === "oidc" ? ["oidc", "sub", "email", "user"] : [surface]);
  return !overlap(own.map(shapeOf), valuesOf(other, [surface]).map(shapeOf));
}

function sourceOf({ login }: Person): string {
  return `${splitAccount(login?.account ?? "")[0]}:`;
}

/** `bob` for each of `bob`, `Bob@example.com` and `CORP\bob`. */
function namesOf(person: Person): readonly string[] {
  const names = [fold(person.id), ...valuesOf(person, ["cli", "oidc", "email", "user"])];
  return names.map((name) => name.replace(/^@|^.*\\/u, "").replace(/@.*/u, ""));
}

/** An address or a handle, a UUID, a long number. Anything else is a fourth shape. */
const SHAPES = [/@/u, /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/u, /^\d{15,}$/u];

function shapeOf(value: string): number {
  return SHAPES.findIndex((shape) => shape.test(value));
}

/** The id of an unlisted person is an account too, and the only one that version 1.0.0 stored. */
function valuesOf({ id, accounts = [id] }: Person, kinds: readonly string[]): readonly string[] {
  return accounts
    .map(splitAccount)
    .flatMap(([kind, value]) => (kinds.includes(kind) && value !== NOBODY ? fold(value) : []));
}

function fold(text: string): string {
  return text.normalize("NFKC").trim().toLowerCase();
}

function overlap<T>(some: readonly T[], others: readonly T[]): boolean {
  return some.some((each) => others.includes(each));
}
