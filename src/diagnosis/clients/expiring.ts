import type { CanaryResult } from "../facts/canaries.ts";
import type { Dependency } from "../facts/dependencies.ts";
import { thresholdsOf, type Finding, type ClusterState } from "../evaluation/problem.ts";
import { fromFacts } from "../facts/index.ts";
import { expiryHelp, describeExpiry, urgencyOf, type Expiry, type ExpiryUrgency } from "./expiry.ts";

/** Limits the alerts of one problem. The list of expiries still shows the rest. */
const MAX_FINDINGS = 20;

const URGENCIES: readonly ExpiryUrgency[] = ["far", "soon", "imminent"];

function dependenciesOf({ last }: Pick<ClusterState, "last">): readonly Dependency[] {
  return last.dependencies?.value.all ?? [];
}

/**
 * One finding for each mount or token whose most urgent expiry of these kinds has this urgency. It describes the
 * earliest such expiry.
 */
export function findExpiring(
  state: ClusterState,
  kinds: readonly Expiry["kind"][],
  urgency: ExpiryUrgency,
): readonly Finding[] {
  const days = thresholdsOf(state).clientExpiryDays;
  const due = dependenciesOf(state).flatMap(({ found }) => {
    if (found?.expiries === undefined) return [];
    // An urgency counts only once a read has confirmed it: the item may have been renewed since an earlier read.
    const rankOf = (each: Expiry): number =>
      Math.min(...[state.at, found.at].map((at) => URGENCIES.indexOf(urgencyOf(each, at, days))));
    const ofKinds = byDate(found.expiries.filter((each) => kinds.includes(each.kind)));
    const worst = Math.max(...ofKinds.map(rankOf));
    return URGENCIES[worst] === urgency ? ofKinds.filter((each) => rankOf(each) === worst).slice(0, 1) : [];
  });
  return byDate(due)
    .slice(0, MAX_FINDINGS)
    .map((each) => ({
      [each.kind === "token" ? "node" : "mount"]: each.subject,
      detail: describeExpiry(each, state.at),
      helps: expiryHelp(each),
    }));
}

/** Why the dates of some PKI mount or token are not known. */
export function explainUnknownDates(state: ClusterState, kinds: readonly Dependency["kind"][]): string | undefined {
  const open = dependenciesOf(state).find(
    ({ kind, found, unread }) => kinds.includes(kind) && (found === undefined || unread !== undefined),
  );
  return open && (open.unread ?? `${open.subject} has not been read yet`);
}

/** The status, at one poll, of the things that clients depend on. */
export type ClientDependencyStatus = {
  /** Every date that was last known, the earliest first. */
  readonly expiries: readonly Expiry[];
  /** Why the list may be incomplete. */
  readonly unread: string | undefined;
  /** Undefined until the mounts could be listed. */
  readonly dependencies: readonly Dependency[] | undefined;
  /** Empty if the canaries could not be tried at this poll. */
  readonly canaries: readonly CanaryResult[];
};

export function buildClientDependencyStatus(state: ClusterState): ClientDependencyStatus {
  const { dependencies, canaries } = state.facts;
  return {
    expiries: listExpiries(state),
    unread:
      "unknown" in dependencies
        ? `cannot list the mounts: ${dependencies.unknown.message}`
        : explainUnknownDates(state, ["pki", "token"]),
    dependencies: state.last.dependencies?.value.all,
    canaries: ("unknown" in canaries ? canaries.first?.value : canaries.value) ?? [],
  };
}

function listExpiries(state: Pick<ClusterState, "nodes" | "last">): readonly Expiry[] {
  const { balancers, license } = state.last;
  const dated = (kind: Expiry["kind"], subject: string, at: number | undefined): Expiry[] =>
    at === undefined ? [] : [{ kind, subject, name: "", at }];
  return byDate([
    ...dependenciesOf(state).flatMap(({ found }) => found?.expiries ?? []),
    ...[...state.nodes, ...(balancers?.value ?? [])].flatMap(({ name, membership, certificate }) =>
      membership === "stranger" ? [] : dated("certificate", name, certificate?.chainNotAfter),
    ),
    ...fromFacts(state.last, (fact, value) => fact.expiries?.(value)),
    ...dated("license", "", license?.value.expiresAt),
  ]);
}

function byDate(expiries: readonly Expiry[]): Expiry[] {
  return expiries.toSorted((left, right) => left.at - right.at);
}
