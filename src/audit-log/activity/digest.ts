import { hash, randomBytes } from "node:crypto";
import { isRecord } from "../../lib/json.ts";
import { HASH_PREFIX } from "../audit-entry.ts";
import { toName } from "./names.ts";

/** Stands for a value, to compare it with others. Empty if there is no value. */
export type Digest = string;

/** By field name. */
export type FieldDigests = ReadonlyMap<string, Digest>;

/** V8 copies a slice this short. A longer one would keep the whole text alive. */
const LENGTH = 12;
const MAX_FIELDS = 40;
export const NO_FIELDS: FieldDigests = new Map();

const LOCAL = "~";
const SALT = randomBytes(16).toString("hex");

/** A value in clear text is hashed with a salt of this process, so that nobody can guess a password from its digest. */
export function digestOf(value: unknown): Digest {
  if (value === undefined) return "";
  if (isHashed(value)) return value.slice(-LENGTH);
  return LOCAL + hash("sha256", SALT + toText(value)).slice(1 - LENGTH);
}

function toText(value: unknown): string {
  try {
    return JSON.stringify(value);
  } catch {
    // Any client can send data that is nested too deeply.
    return "";
  }
}

export function isHashed(value: unknown): value is `${typeof HASH_PREFIX}${string}` {
  return typeof value === "string" && value.length === HASH_PREFIX.length + 64 && value.startsWith(HASH_PREFIX);
}

/** Only the device's own hashes mean something to another process. */
export function isPortable(digest: Digest): boolean {
  return !digest.startsWith(LOCAL);
}

export function digestFields(data: unknown): FieldDigests {
  if (!isRecord(data)) return NO_FIELDS;
  const fields = new Map<string, Digest>();
  for (const key of Object.keys(data)) if (fields.size < MAX_FIELDS) fields.set(toName(key), digestOf(data[key]));
  return fields;
}

/** Separates a field's name from the name of a field inside it. No name contains this character. */
export const NESTED = "\n";

/** The fields of the objects in `data`, such as those of `bound_claims`. */
export function digestNestedFields(data: unknown): FieldDigests {
  if (!isRecord(data)) return NO_FIELDS;
  let fields: Map<string, Digest> | undefined;
  for (const key of Object.keys(data))
    for (const [name, digest] of digestFields(data[key]))
      if ((fields ??= new Map()).size < MAX_FIELDS) fields.set(toName(key) + NESTED + name, digest);
  return fields ?? NO_FIELDS;
}

/** The fields that only one side has, or whose values differ. */
export function differingFields(left: FieldDigests, right: FieldDigests): readonly string[] {
  const names: string[] = [];
  for (const [name, digest] of left) if (right.get(name) !== digest) names.push(name);
  for (const name of right.keys()) if (!left.has(name)) names.push(name);
  return names;
}
