import { isRecord } from "../lib/json.ts";

export const USERINFO_IGNORED = "has a user or password, which sealwatch does not send; remove them";

export function hasUserinfo(address: string): boolean {
  const { username = "", password = "" } = URL.parse(address) ?? {};
  return username !== "" || password !== "";
}

export function withoutUserinfo(address: string): string {
  if (!hasUserinfo(address)) return address;
  const { origin, pathname, search, hash } = new URL(address);
  return origin + pathname.replace(/^\/$/u, "") + search + hash;
}

type Path = readonly (string | number)[];

/** Where the schema has dropped a user or password from what was written. */
export function findDroppedUserinfo(written: unknown, parsed: unknown, path: Path = []): readonly Path[] {
  if (typeof written === "string") return hasUserinfo(written) && parsed === withoutUserinfo(written) ? [path] : [];
  if (Array.isArray(written) && Array.isArray(parsed))
    return written.flatMap((item, at) => findDroppedUserinfo(item, parsed[at], [...path, at]));
  if (!isRecord(written) || !isRecord(parsed)) return [];
  return Object.entries(written).flatMap(([key, held]) => findDroppedUserinfo(held, parsed[key], [...path, key]));
}
