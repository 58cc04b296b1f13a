/* The releases in which Vault and OpenBao changed how they apply a policy. */
import { compareVersions, parseVersion, type Version } from "../../vocabulary/version.ts";
import type { Product } from "../../vault/cluster.ts";

export type Server = { readonly product: Product; readonly version: string | undefined };

export type Release = { readonly product: "vault" | "openbao"; readonly version: Version };

type ByProduct = Partial<Record<Release["product"], readonly string[]>>;

/** The first release with each change, followed by its backports. */
const CHANGES = {
  listWithoutSlash: { vault: ["1.15.2", "1.14.6", "1.13.10"], openbao: ["2.0.0"] },
  listWithSlashFirst: { openbao: ["2.6.0"] },
  listByMostSpecific: { vault: ["2.0.3", "1.21.8", "1.20.13", "1.19.19"] },
  lowerCaseNames: { vault: ["2.1.2", "1.21.12", "1.20.17", "1.19.23"], openbao: ["2.7.0", "2.6.3"] },
  looseSpelling: { vault: ["2.2.2", "1.19.25"] },
  noFinalSlash: { openbao: ["2.7.4"] },
  sudoForVault: { vault: ["1.0.0"] },
  sudoForActivityExport: { vault: ["1.18.0"] },
  sudoForEntityMerge: { vault: ["2.0.3", "1.21.6", "1.20.11", "1.19.17"] },
  sudoForAuthTuneAndKeyExport: { vault: ["2.2.0"] },
} as const satisfies Record<string, ByProduct>;

export type AclChange = keyof typeof CHANGES;

/** The newest releases whose source or changelog was read. A later patch of an older line may have any backport. */
const LAST_READ = {
  vault: ["2.2.3", "2.1.2", "2.0.4", "1.21.13", "1.20.17", "1.19.26"],
  openbao: ["2.7.4", "2.6.6"],
} as const satisfies ByProduct;

const OLDEST = { vault: "1.12.0", openbao: "2.0.0" } as const;

export function hasChange({ product, version }: Release, change: AclChange): boolean {
  return versionsOf((CHANGES[change] as ByProduct)[product] ?? []).some(
    (since, index) => (index === 0 || isSameLine(version, since)) && compareVersions(version, since) >= 0,
  );
}

/** One release for each way in which the server may apply a policy, with the most likely first. */
export function possibleReleases({ product, version: reported }: Server): readonly Release[] {
  if (product === "unknown")
    return (["vault", "openbao"] as const).flatMap((each) => possibleReleases({ product: each, version: reported }));
  const known = parseVersion(reported ?? "");
  const firsts = Object.values<ByProduct>(CHANGES).flatMap((each) => each[product]?.[0] ?? []);
  const all = versionsOf([...firsts, OLDEST[product]]).toSorted((left, right) => compareVersions(right, left));
  if (known === undefined) return all.map((version) => ({ product, version }));
  const isUnread = versionsOf(LAST_READ[product]).some(
    (last) => isSameLine(known, last) && compareVersions(known, last) > 0,
  );
  const later = isUnread ? all.filter((each) => compareVersions(each, known) > 0) : [];
  return [known, ...later].map((version) => ({ product, version }));
}

function versionsOf(texts: readonly string[]): readonly Version[] {
  return texts.flatMap((text) => parseVersion(text) ?? []);
}

function isSameLine({ numbers: left }: Version, { numbers: right }: Version): boolean {
  return left[0] === right[0] && left[1] === right[1];
}
