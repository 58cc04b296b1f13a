import { constants, gunzipSync } from "node:zlib";
import { Archived } from "../cloud/object-failures.ts";
import { isLaterCopy } from "../vocabulary/backups.ts";
import { SMALLEST_BYTES, type BackupObject, type UnverifiedReason, type Findings, type Flaw } from "./listing.ts";
import { isHeader, timeInHeader } from "./snapshot/tar.ts";
import { packingOf } from "./snapshot/unpack.ts";

export type HeadAndTail = { readonly first: Uint8Array; readonly last: Uint8Array };

/** Undefined if reading is not permitted. Throws `Archived`, and on a temporary failure. */
type ReadHeadAndTail = (object: BackupObject) => Promise<HeadAndTail | undefined>;

/** Enough to unpack the name of the first file in a gzipped tar. */
export const FIRST_BYTES = SMALLEST_BYTES;
export const LAST_BYTES = 4;

export type ContentCheck = (objects: readonly BackupObject[], readHeadAndTail: ReadHeadAndTail) => Promise<Findings>;

/** The kind of content, by its first and last bytes. `packed` may hold a snapshot; `other` is encrypted, or in another format. */
type ContentKind = "whole" | "packed" | "cut-off" | "error" | "text" | "other" | "denied" | "archived";

/** `writtenAt` is the time in the snapshot's archive. */
type Content = { readonly kind: ContentKind; readonly writtenAt?: number | undefined };

/** A denied object is tried again in every twelfth listing: the right may come later, but each denial is audited. */
const RETRY_EVERY = 12;

/** Caches what it has read, so that each object is read once. Of opaque backups, only an error page has a flaw. */
export function createContentCheck(suffix: string, isOpaque = false): ContentCheck {
  let known: ReadonlyMap<string, Content | undefined> = new Map();
  let listings = 0;
  return async (objects, readHeadAndTail) => {
    listings += 1;
    const forms = new Map<string, Content | undefined>();
    const takenMs = new Map<string, number>();
    // One at a time, so that a hung disk blocks one of libuv's threads and not all of them.
    for (const object of objects) {
      const key = `${object.name}\n${object.modifiedMs}\n${object.sizeBytes}`;
      const cached = known.get(key);
      const isDue =
        cached === undefined || (["denied", "archived"].includes(cached.kind) && listings % RETRY_EVERY === 0);
      const content = isDue ? await readContent(object, readHeadAndTail) : cached;
      const writtenAt = content?.writtenAt ?? Infinity;
      if (isLaterCopy(object, writtenAt)) takenMs.set(object.name, writtenAt);
      forms.set(key, content);
    }
    known = forms;
    const kinds = [...forms.values()].map((content) => content?.kind);
    const findings = findingsOf(
      objects,
      kinds.map((form) => (isOpaque && (form === "cut-off" || form === "text") ? "other" : form)),
      suffix,
    );
    return { ...findings, ...(takenMs.size > 0 && { takenMs }) };
  };
}

function findingsOf(
  objects: readonly BackupObject[],
  forms: readonly (ContentKind | undefined)[],
  suffix: string,
): Findings {
  const flaws = new Map<string, Flaw>();
  const doubts = new Map<string, UnverifiedReason>();
  for (const [index, { name }] of objects.entries()) {
    const form = forms[index];
    // Without a suffix, only the content distinguishes a log from a backup.
    const flaw = flawOf(form, forms.includes("whole") || (form === "text" && suffix === ""));
    if (flaw !== undefined) flaws.set(name, flaw);
    else if (form === undefined || form === "denied") doubts.set(name, "unreadable");
    else if (form === "archived") doubts.set(name, form);
    else if (form !== "whole") doubts.set(name, "unknown-format");
  }
  const packed = new Set(objects.filter((_, index) => forms[index] === "packed").map(({ name }) => name));
  return { flaws, doubts, ...(packed.size > 0 && { packed }) };
}

/** Undefined after a temporary failure; the next listing retries. */
async function readContent(object: BackupObject, readHeadAndTail: ReadHeadAndTail): Promise<Content | undefined> {
  try {
    const headAndTail = await readHeadAndTail(object);
    return { kind: contentKindOf(headAndTail), writtenAt: headAndTail && writtenAtOf(headAndTail.first) };
  } catch (error) {
    return error instanceof Archived ? { kind: "archived" } : undefined;
  }
}

/** Finds the time of the snapshot's first member, also inside further layers of gzip. */
function writtenAtOf(gzip: Uint8Array, layers = 4): number | undefined {
  try {
    const start = gunzipSync(gzip.subarray(0, FIRST_BYTES), { finishFlush: constants.Z_SYNC_FLUSH });
    if (isHeader(start))
      return start.toString("latin1", 0, 100).includes("meta.json") ? timeInHeader(start) : undefined;
    return layers > 0 ? writtenAtOf(start, layers - 1) : undefined;
  } catch {
    return undefined;
  }
}

/**
 * People may compress or encrypt snapshots again, so an unusual format is only a flaw if plain snapshots exist beside
 * it.
 */
function flawOf(form: ContentKind | undefined, isUsual: boolean): Flaw | undefined {
  if (form === "error") return "no-snapshot";
  if (!isUsual) return undefined;
  if (form === "cut-off") return "cut-off";
  return form === "text" ? "no-snapshot" : undefined;
}

const TAR_BLOCK = 512;

/** A snapshot is a gzipped tar. A gzip ends with the unpacked length, which for a tar is a multiple of 512. */
function contentKindOf(headAndTail: HeadAndTail | undefined): ContentKind {
  if (headAndTail === undefined) return "denied";
  const { first, last } = headAndTail;
  if (packingOf(Buffer.from(first)) !== undefined) return "packed";
  if (first[0] === 0x1f && first[1] === 0x8b) {
    if (holdsOtherFormat(first)) return "other";
    const length = last.reduceRight((sum, byte) => sum * 256 + byte, 0);
    return length % TAR_BLOCK === 0 ? "whole" : "cut-off";
  }
  const text = new TextDecoder("latin1").decode(first.subarray(0, 16));
  // What `curl -o` saves when the server or a proxy refuses the request.
  if (/^\s*(?:\{"errors"|<)/u.test(text) && !isBinary(first)) return "error";
  const isArmored = /^(?:-----BEGIN|age-encryption|Salted__)/u.test(text);
  return !isArmored && /^[\t\n\r\u0020-\u007E]+$/u.test(text) ? "text" : "other";
}

/** Tells encrypted data that begins with `<` from an error page: text has no byte below the tab character. */
function isBinary(bytes: Uint8Array): boolean {
  return bytes.some((byte) => byte < 0x09);
}

/** Such as a database dump, whose length says nothing. False if its beginning cannot be unpacked. */
function holdsOtherFormat(gzip: Uint8Array): boolean {
  try {
    const start = gunzipSync(gzip, { finishFlush: constants.Z_SYNC_FLUSH }).toString("latin1", 0, 100);
    return start.length === 100 && !start.includes("meta.json");
  } catch {
    return false;
  }
}
