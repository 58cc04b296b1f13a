/* A reader of a KV secret gets 200 even if the key that it needs is gone. Only the names of the keys show that. */
import { z } from "zod";
import type { Timestamp } from "../../lib/clock.ts";
import { isRecord } from "../../lib/json.ts";
import { toName } from "./names.ts";

/** `version` is missing in version 1 of the engine. */
export type SecretShape = { readonly keys: readonly string[]; readonly version: number | undefined };
export type SecretRead = SecretShape & { readonly path: string; readonly at: Timestamp };

/** The keys that a secret has lost between two reads by one caller. Only these names are ever stored. */
export const KeyLoss = z.object({
  path: z.string(),
  /** The times of the last read that had the keys, and of the first read that did not. */
  goodAt: z.number(),
  at: z.number(),
  lost: z.array(z.string()).readonly(),
  /** The keys that the secret has gained in the same change. */
  gained: z.array(z.string()).readonly(),
  goodVersion: z.number().optional(),
  /** Since when the caller gets all the lost keys again. */
  restoredAt: z.number().optional(),
});
export type KeyLoss = z.infer<typeof KeyLoss>;

/** A secret with more keys is not compared. */
const MAX_KEYS = 100;

const SAME_MISTAKE_MS = 3_600_000;

/** Takes the `data` of a response. The `data` of a very long response is empty, and gives no shape. */
export function secretShapeOf(data: unknown): SecretShape | undefined {
  if (!isRecord(data)) return undefined;
  const version = versionOf(data["metadata"]);
  const content = version === undefined ? data : data["data"];
  const keys = isRecord(content) ? Object.keys(content) : [];
  const isKnown = (keys.length > 0 || version !== undefined) && keys.length <= MAX_KEYS;
  return isKnown ? { keys: keys.map(toName), version } : undefined;
}

export function versionOf(metadata: unknown): number | undefined {
  const version = isRecord(metadata) ? metadata["version"] : undefined;
  return typeof version === "number" && Number.isSafeInteger(version) && version > 0 ? version : undefined;
}

export function updateLoss(
  known: KeyLoss | undefined,
  before: SecretRead | undefined,
  read: SecretRead,
): KeyLoss | undefined {
  // A standby may still serve the previous version.
  if (before?.path !== read.path || (read.version ?? 0) < (before.version ?? 0)) return known;
  const current = known && withRestoration(known, read);
  const lost = before.keys.filter((key, index) => key !== read.keys[index] && !read.keys.includes(key));
  if (lost.length === 0 || (current !== undefined && isPartOf(current, read))) return current;
  const gained = read.keys.filter((key) => !before.keys.includes(key));
  return { path: read.path, goodAt: before.at, at: read.at, lost, gained, goodVersion: before.version };
}

/** A process that has not seen the loss can still see that the keys are back. */
export function mergeLosses(
  own: KeyLoss | undefined,
  stored: KeyLoss | undefined,
  lastRead: SecretRead | undefined,
): KeyLoss | undefined {
  if (stored === undefined) return own;
  const current = lastRead === undefined ? stored : withRestoration(stored, lastRead);
  if (own?.at === stored.at && own.restoredAt !== undefined) return own;
  return own === undefined || own.at <= stored.at || isPartOf(current, own) ? current : own;
}

/**
 * Whether a later loss belongs to the same incident. A repair removes the wrong keys again, and a second mistake must
 * not hide the last good version.
 */
function isPartOf({ path, at, restoredAt }: KeyLoss, later: Pick<KeyLoss, "path" | "at">): boolean {
  return path === later.path && (restoredAt === undefined ? later.at - at < SAME_MISTAKE_MS : later.at <= restoredAt);
}

function withRestoration(loss: KeyLoss, { path, at, keys }: SecretRead): KeyLoss {
  const isBack = path === loss.path && at > loss.at && loss.lost.every((key) => keys.includes(key));
  return isBack && loss.restoredAt === undefined ? { ...loss, restoredAt: at } : loss;
}
