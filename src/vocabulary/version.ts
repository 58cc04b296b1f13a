/** A server's version: `1.16.0-rc1+ent` is 1, 16, 0 with the pre-release `rc1`, as an Enterprise build. */
export type Version = {
  readonly numbers: readonly [number, number, number];
  /** Empty for a release. */
  readonly preRelease: string;
  /** Vault Enterprise (`+ent`, `+ent.hsm` …), whatever its variant. */
  readonly enterprise: boolean;
};

const FORM = /^v?(?<numbers>\d{1,6}(?:\.\d{1,6}){0,2})(?:-(?<pre>[0-9A-Za-z.-]+))?(?:\+(?<build>[0-9A-Za-z.-]+))?$/u;

/** Reads a version as Vault and OpenBao write it; undefined for anything else. Missing parts are 0. */
export function parseVersion(text: string): Version | undefined {
  const groups = FORM.exec(text.trim())?.groups;
  if (groups === undefined) return undefined;
  const [major = 0, minor = 0, patch = 0] = (groups["numbers"] ?? "").split(".").map(Number);
  return {
    numbers: [major, minor, patch],
    preRelease: groups["pre"] ?? "",
    enterprise: /^ent(?:\.|$)/u.test(groups["build"] ?? ""),
  };
}

/**
 * Orders as semantic versioning does: negative when `left` is older, 0 when they are equal. A pre-release is older than
 * its release. The part after `+` names the build and is ignored.
 */
export function compareVersions(left: Version, right: Version): number {
  for (const [index, number] of left.numbers.entries()) {
    const difference = number - (right.numbers[index] ?? 0);
    if (difference !== 0) return difference;
  }
  return comparePreReleases(left.preRelease, right.preRelease);
}

/** False unless both texts are versions. */
export function isOlderVersion(left: string | undefined, right: string | undefined): boolean {
  const [one, other] = [parseVersion(left ?? ""), parseVersion(right ?? "")];
  return one !== undefined && other !== undefined && compareVersions(one, other) < 0;
}

function comparePreReleases(left: string, right: string): number {
  if (left === right) return 0;
  if (left === "") return 1;
  if (right === "") return -1;
  const [ones, others] = [identifiers(left), identifiers(right)];
  for (const [index, one] of ones.entries()) {
    const difference = compareIdentifiers(one, others[index]);
    if (difference !== 0) return difference;
  }
  return ones.length - others.length;
}

/** HashiCorp writes `rc2`, not `rc.2`. Letters and digits are split so that `rc10` comes after `rc2`. */
function identifiers(preRelease: string): readonly string[] {
  return preRelease.match(/\d+|[A-Za-z-]+/gu) ?? [];
}

/** Numbers sort before words, and a missing identifier sorts first. */
function compareIdentifiers(left: string, right: string | undefined): number {
  if (right === undefined) return 1;
  const [one, other] = [Number(left), Number(right)];
  if (!Number.isNaN(one) && !Number.isNaN(other)) return one - other;
  if (Number.isNaN(one) !== Number.isNaN(other)) return Number.isNaN(one) ? 1 : -1;
  return left === right ? 0 : left < right ? -1 : 1;
}

/** The tag of a container image; empty if it has none. */
export function tagOf(image: string): string {
  return /^[^@]*:(?<tag>[^:/@]+)(?:@|$)/u.exec(image)?.groups?.["tag"] ?? "";
}

/** A tag cannot hold a `+`, and may end with the name of its base image or of a site's own build. */
export function versionOfTag(tag: string): string {
  const named = /^v?(?<release>\d+\.\d+\.\d+(?:-(?:alpha|beta|rc)\d*)?)(?:-(?<edition>ent[.\w]*))?(?:-|$)/u.exec(tag);
  return [named?.groups?.["release"], named?.groups?.["edition"]].filter(Boolean).join("+");
}
