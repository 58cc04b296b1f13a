import { z } from "zod";
import { parseJson } from "../lib/json.ts";
import type { Damage } from "./listing.ts";

/** A text in the store, which all replicas share. Both methods reject while the store is unavailable. */
export type StoredText = {
  readonly load: () => Promise<string | undefined>;
  readonly save: (text: string) => Promise<void>;
};

/** The files of one destination that were found corrupt, so that none counts as a backup again after a restart. */
export type CorruptMemory = {
  /** Reads nothing. */
  readonly get: (key: string) => Damage | undefined;
  /** `damage` is undefined if the file was found not to be corrupt. */
  readonly set: (key: string, damage: Damage | undefined) => void;
  /** Loads what other processes have found, and stores what `set` has changed. Never rejects. */
  readonly sync: () => Promise<void>;
};

const FINDINGS = ["empty", "truncated", "corrupt", "trailing-data", "endless", "unsealed"] as const;
const Stored = z.object({
  where: z.string(),
  files: z.array(z.tuple([z.string(), z.object({ finding: z.enum(FINDINGS), why: z.string() })])),
});

/** Several times the objects that a listing names. */
const MAX_FILES = 64;

export function createCorruptMemory(where: string, text: StoredText | undefined): CorruptMemory {
  let stored: ReadonlyMap<string, Damage> = new Map();
  /** This process's results, kept because another replica may overwrite the record. Undefined: repaired, until stored. */
  const own = new Map<string, Damage | undefined>();
  const sync = async ({ load, save }: StoredText): Promise<void> => {
    const record = Stored.safeParse(parseJson((await load()) ?? "")).data;
    stored = new Map(record?.where === where ? record.files : []);
    for (const [key, damage] of own) if (damage === undefined && !stored.has(key)) own.delete(key);
    if ([...own].every(([key, damage]) => stored.has(key) === (damage !== undefined))) return;
    const files = [...new Map([...stored, ...own])].filter(([, damage]) => damage !== undefined).slice(-MAX_FILES);
    await save(JSON.stringify({ where, files }));
  };
  const get: CorruptMemory["get"] = (key) => (own.has(key) ? own.get(key) : stored.get(key));
  return {
    get,
    set: (key, damage) => {
      if (damage === undefined && get(key) === undefined) return;
      own.delete(key);
      own.set(key, damage);
      for (const oldest of [...own.keys()].slice(0, -MAX_FILES)) own.delete(oldest);
    },
    sync: async () => await (text && sync(text).catch(() => undefined)),
  };
}
