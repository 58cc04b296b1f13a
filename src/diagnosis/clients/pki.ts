import pMap from "p-map";
import { DAY_MS } from "../../vocabulary/alert-thresholds.ts";
import { readCrlDates } from "../../lib/crl-dates.ts";
import { formatDuration } from "../../lib/duration.ts";
import { toFailure, type FailureReason } from "../../lib/failure.ts";
import { formatMinute } from "../../lib/iso-time.ts";
import { plain } from "../../lib/plain-text.ts";
import type { CallOptions } from "../../vault/call.ts";
import {
  mountTtls,
  pkiCrl,
  pkiCrlSettings,
  pkiIssuer,
  pkiIssuers,
  pkiPublishesCrl,
  pkiRole,
  pkiRoles,
  type Issuer,
  type ListedIssuer,
  type MountTtls,
} from "../../vault/endpoints/pki.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { Expiry } from "./expiry.ts";

export type PkiMount = {
  readonly expiries: readonly Expiry[];
  /** `denied`: the token may not read the roles and settings. `too-many`: some issuers or roles were left out. */
  readonly gap?: "denied" | "too-many" | undefined;
};

type PkiReadContext = {
  readonly node: Pick<VaultNode, "read" | "stream">;
  readonly mount: string;
  readonly call: CallOptions;
};
type RoleTtl = { readonly name: string; readonly issuer: string; readonly ttlMs: number };
/** `rebuildsBeforeMs` is set if Vault rebuilds the CRL by itself. */
type CrlUse = { readonly isPublished: boolean; readonly rebuildsBeforeMs: number | undefined };

/** Limits the requests and series of one mount. */
const LIMITS = { issuers: 10, roles: 200, ttlsOfIssuer: 5 };
const CONCURRENCY = 8;

/** Vault's own default, for a mount whose settings cannot be read. */
const DEFAULT_TTLS: MountTtls = { ttlMs: 32 * DAY_MS, maxTtlMs: Infinity };

/** When the issuers and CRLs of a PKI mount expire, and when its roles stop issuing. */
export async function readPkiMount(context: PkiReadContext): Promise<PkiMount> {
  const { node, mount, call } = context;
  const listed = (await ignoreFailures(["not-found"], node.read(pkiIssuers(mount), call))) ?? [];
  const signers = listed.filter(({ hasKey }) => hasKey);
  if (signers.length === 0) return { expiries: [] };
  const names = await ignoreFailures(
    ["denied"],
    ignoreFailures(["not-found"], node.read(pkiRoles(mount), call)).then((found) => found ?? []),
  );
  const [roles, crl] =
    names === undefined ? [[], undefined] : await Promise.all([readRoles(context, names), readCrlUse(context)]);
  const rolesOf = ({ id, name, isDefault }: ListedIssuer): RoleTtl[] =>
    roles.filter(({ issuer }) => issuer === id || issuer === name || (issuer === "default" && isDefault));
  const isUsed = (each: ListedIssuer): boolean => each.isDefault || rolesOf(each).length > 0;
  const chosen = signers
    .toSorted((left, right) => Number(isUsed(right)) - Number(isUsed(left)))
    .slice(0, LIMITS.issuers);
  const expiries = await Promise.all(
    chosen.map(async (each) => {
      const issuer = await readIssuer(context, each.id, names !== undefined);
      const name = nameOf(each, issuer, signers.length);
      const ofIssuer = issuerExpiries({ subject: mount, name }, issuer, isUsed(each) ? rolesOf(each) : undefined);
      return [...ofIssuer, ...(await readCrl(context, { ...each, name, issuer, isUsed: isUsed(each) }, crl))];
    }),
  );
  const isCut = signers.length > LIMITS.issuers || (names?.length ?? 0) > LIMITS.roles;
  return { expiries: expiries.flat(), gap: names === undefined ? "denied" : isCut ? "too-many" : undefined };
}

async function ignoreFailures<T>(reasons: readonly FailureReason[], reading: Promise<T>): Promise<T | undefined> {
  try {
    return await reading;
  } catch (error) {
    if (reasons.includes(toFailure(error).reason)) return undefined;
    throw error;
  }
}

async function readIssuer({ node, mount, call }: PkiReadContext, id: string, hasRights: boolean): Promise<Issuer> {
  const whole = hasRights
    ? await ignoreFailures(["denied"], node.read(pkiIssuer(mount, id, "whole"), call))
    : undefined;
  return whole ?? (await node.read(pkiIssuer(mount, id, "public"), call));
}

/** Several unnamed issuers often share a common name. */
function nameOf({ id, name }: ListedIssuer, { commonName }: Issuer, issuers: number): string {
  if (name !== "") return name;
  const common = plain(commonName).slice(0, 64);
  return issuers === 1 && common !== "" ? common : `${common} ${id.slice(0, 8)}`.trim();
}

/** The TTL of a certificate whose request names none. */
async function readRoles({ node, mount, call }: PkiReadContext, names: readonly string[]): Promise<readonly RoleTtl[]> {
  if (names.length === 0) return [];
  const ofMount = (await ignoreFailures(["denied"], node.read(mountTtls(mount), call))) ?? DEFAULT_TTLS;
  const readRole = async (name: string): Promise<readonly RoleTtl[]> => {
    const role = await ignoreFailures(["not-found", "denied"], node.read(pkiRole(mount, name), call));
    if (role === undefined) return [];
    const ttlMs = Math.min(role.ttlMs || ofMount.ttlMs, role.maxTtlMs || ofMount.maxTtlMs);
    return [{ name, issuer: role.issuer, ttlMs: role.hasFixedEnd ? 0 : ttlMs }];
  };
  const roles = (await pMap(names.slice(0, LIMITS.roles), readRole, { concurrency: CONCURRENCY })).flat();
  return roles.toSorted((left, right) => right.ttlMs - left.ttlMs || (left.name < right.name ? -1 : 1));
}

/** `roles` is undefined for an issuer that was rotated out: it is listed, and left to expire. */
function issuerExpiries(
  { subject, name }: Pick<Expiry, "subject" | "name">,
  { notBefore, notAfter, chainNotAfter, refusesLonger }: Issuer,
  roles: readonly RoleTtl[] | undefined,
): readonly Expiry[] {
  const own = { kind: "issuer", subject, name, at: chainNotAfter } as const;
  if (roles === undefined) return [{ ...own, note: "not in use" }];
  // Short-lived issuers are rotated close to their expiry.
  const noticeMs = (notAfter - notBefore) / 3;
  const limited = refusesLonger ? roles.filter(({ ttlMs }) => ttlMs > 0) : [];
  const byTtl = [...Map.groupBy(limited, ({ ttlMs }) => ttlMs)].slice(0, LIMITS.ttlsOfIssuer);
  return [
    { ...own, noticeMs, note: chainNotAfter < notAfter ? "a parent CA expires first" : undefined },
    ...byTtl.map(([ttlMs, [first, ...others]]): Expiry => {
      const at = Math.max(notBefore, notAfter - ttlMs);
      const alike = others.length === 0 ? "" : ` (as for ${others.length} more)`;
      const note = `its TTL of ${formatDuration(ttlMs)}${alike} reaches past the issuer's expiry on ${formatMinute(notAfter)} UTC`;
      return { kind: "role", subject, name: first?.name ?? "", at, noticeMs: Math.max(1, (at - notBefore) / 3), note };
    }),
  ];
}

async function readCrlUse({ node, mount, call }: PkiReadContext): Promise<CrlUse | undefined> {
  const [isPublished = false, settings] = await Promise.all([
    ignoreFailures(["denied", "not-found"], node.read(pkiPublishesCrl(mount), call)),
    ignoreFailures(["denied", "not-found"], node.read(pkiCrlSettings(mount), call)),
  ]);
  return settings && { isPublished, ...settings };
}

type CrlOwner = { readonly id: string; readonly name: string; readonly issuer: Issuer; readonly isUsed: boolean };

/** By default Vault lets a CRL expire after three days, which harms only if certificates point to it. */
async function readCrl(
  { node, mount, call }: PkiReadContext,
  { id, name, issuer, isUsed }: CrlOwner,
  use: CrlUse | undefined,
): Promise<readonly Expiry[]> {
  // An issuer that may not sign CRLs has none.
  const stream = await ignoreFailures(["not-found", "refused", "server-error"], node.stream(pkiCrl(mount, id), call));
  const dates = stream && (await readCrlDates(stream.body));
  if (dates === undefined) return [];
  const crl = { kind: "crl", subject: mount, name, at: dates.nextUpdate } as const;
  if (use === undefined || !isUsed) return [crl];
  if (!use.isPublished && !issuer.publishesCrl) return [{ ...crl, note: "no distribution point is set" }];
  const lifeMs = dates.nextUpdate - dates.thisUpdate;
  return [{ ...crl, noticeMs: Math.min(lifeMs / 4, (use.rebuildsBeforeMs ?? Infinity) / 2) }];
}
