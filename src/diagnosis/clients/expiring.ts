import type { CanaryResult } from "../facts/canaries.ts";
import type { Dependency } from "../facts/dependencies.ts";
import { thresholdsOf, type Finding, type Seen } from "../problem.ts";
import { expiryHelp, describeExpiry, urgencyOf, type Expiry, type ExpiryUrgency } from "./expiry.ts";

/** Limits the alerts of one problem. The list has the others. */
const MOST_FINDINGS = 20;

const URGENCIES: readonly ExpiryUrgency[] = ["far", "soon", "imminent"];

function dependenciesOf({ last }: Pick<Seen, "last">): readonly Dependency[] {
  return last.dependencies?.value.all ?? [];
}

/** One finding for each mount or token, about its first expiry of these kinds that has this urgency. */
export function findExpiring(seen: Seen, kinds: readonly Expiry["kind"][], urgency: ExpiryUrgency): readonly Finding[] {
  const days = thresholdsOf(seen).clientExpiryDays;
  const due = dependenciesOf(seen).flatMap(({ found }) => {
    if (found?.expiries === undefined) return [];
    // It counts only if a reading has seen it so near: it may have been renewed since an earlier one.
    const rankOf = (each: Expiry): number =>
      Math.min(...[seen.at, found.at].map((at) => URGENCIES.indexOf(urgencyOf(each, at, days))));
    const ofKinds = byDate(found.expiries.filter((each) => kinds.includes(each.kind)));
    const worst = Math.max(...ofKinds.map(rankOf));
    return URGENCIES[worst] === urgency ? ofKinds.filter((each) => rankOf(each) === worst).slice(0, 1) : [];
  });
  return byDate(due)
    .slice(0, MOST_FINDINGS)
    .map((each) => ({
      [each.kind === "token" ? "node" : "mount"]: each.subject,
      detail: describeExpiry(each, seen.at),
      helps: expiryHelp(each),
    }));
}

/** Why the dates of some PKI mount or token are not known. */
export function doubtOfDates(seen: Seen, kinds: readonly Dependency["kind"][]): string | undefined {
  const open = dependenciesOf(seen).find(
    ({ kind, found, unread }) => kinds.includes(kind) && (found === undefined || unread !== undefined),
  );
  return open && (open.unread ?? `${open.subject} has not been read yet`);
}

/** The status, at one poll, of the things that clients depend on. */
export type ClientSide = {
  /** Every date that was last known, the earliest first. */
  readonly expiries: readonly Expiry[];
  /** Why the list may lack some. */
  readonly unread: string | undefined;
  /** Undefined until the mounts could be listed. */
  readonly dependencies: readonly Dependency[] | undefined;
  /** Empty if they could not be tried at this poll. */
  readonly canaries: readonly CanaryResult[];
};

export function clientSideOf(seen: Seen): ClientSide {
  const { dependencies, canaries } = seen.facts;
  return {
    expiries: listExpiries(seen),
    unread:
      "unknown" in dependencies
        ? `cannot list the mounts: ${dependencies.unknown.message}`
        : doubtOfDates(seen, ["pki", "token"]),
    dependencies: seen.last.dependencies?.value.all,
    canaries: ("unknown" in canaries ? canaries.first?.value : canaries.value) ?? [],
  };
}

function listExpiries(seen: Pick<Seen, "nodes" | "last">): readonly Expiry[] {
  const { balancers, kmsKeys, license } = seen.last;
  const dated = (kind: Expiry["kind"], subject: string, at: number | undefined): Expiry[] =>
    at === undefined ? [] : [{ kind, subject, name: "", at }];
  return byDate([
    ...dependenciesOf(seen).flatMap(({ found }) => found?.expiries ?? []),
    ...[...seen.nodes, ...(balancers?.value ?? [])].flatMap(({ name, membership, certificate }) =>
      membership === "stranger" ? [] : dated("certificate", name, certificate?.chainNotAfter),
    ),
    ...(kmsKeys?.value.keys ?? []).flatMap(({ name, expiresAt }) => dated("kms-key", name, expiresAt)),
    ...dated("license", "", license?.value.expiresAt),
  ]);
}

function byDate(expiries: readonly Expiry[]): Expiry[] {
  return expiries.toSorted((left, right) => left.at - right.at);
}
