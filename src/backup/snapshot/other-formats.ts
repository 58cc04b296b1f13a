import { InvalidSnapshotError } from "./invalid-snapshot.ts";

/** Enough for the line feeds that reveal a transfer in text mode: one of 256 packed bytes is one. */
export const START_BYTES = 16 * 1024;

const AS_BINARY = "it cannot be repaired: save and copy snapshots as binary files, without PowerShell's > or text mode";
const UNPACK = "unpack it first";
const REPACKED = "use the file as the server sent it";
const DECRYPT = "decrypt it first";
const SEE_ERROR = "read the file for the error, and make the job fail on one, as curl --fail does";

/** Formats that people find instead of a snapshot: how each starts (as Latin-1), what it is, and what to do. */
/* oxlint-disable no-control-regex -- magic numbers */
const FORMATS: readonly (readonly [start: RegExp, what: string, advice: string])[] = [
  [/^\x1F\x8B/u, "another gzip", "unpack it once"],
  [/^meta\.json\0[^]{247}ustar/u, "a snapshot without its gzip", "pack it with gzip again, which a server requires"],
  [/^(?:\.\/\0|(?:\.\/)?(?:SHA256SUMS|state\.bin|meta\.json))[^]+ustar/u, "a tar that no server packed", REPACKED],
  [
    /^[^]{257}ustar/u,
    "a tar archive of other files",
    "check what the job saves; a snapshot in it needs a name that ends in .snap",
  ],
  [/^PK\x03\x04/u, "a zip archive", UNPACK],
  [/^\x28\xB5\x2F\xFD/u, "packed with zstd", UNPACK],
  [/^\xFD7zXZ\0/u, "packed with xz", UNPACK],
  [/^BZh\d/u, "packed with bzip2", UNPACK],
  [/^H4sI/u, "encoded as base64", "decode it first, with base64 -d"],
  [/^(?:age-encryption\.org|-----BEGIN AGE)/u, "encrypted with age", DECRYPT],
  [/^(?:\x8C[^]\x04|\x84[^]\x03|\x85[^]{2}\x03|-----BEGIN PGP)/u, "encrypted with OpenPGP", DECRYPT],
  [/^(?:Salted__|U2FsdGVkX1)/u, "encrypted with OpenSSL", DECRYPT],
  [/^[^]{16}\xED\xDA\x0C\xED/u, "a node's database, such as vault.db", "take a snapshot through the API instead"],
  [/^HTTP\/\d/u, "an answer with its HTTP headers", "save it without curl's -i"],
  [/^\s*\{\s*"errors"/u, "a server's error message", SEE_ERROR],
  [/^(?:\xEF\xBB\xBF)?\s*<[!?a-z][ -~]{4}/iu, "an HTML or XML page", SEE_ERROR],
  [/^[\t\n\r -~]+$/u, "text", "check what the job saves under this name"],
];

/** A gzip after a program read it as text: as UTF-16, or with a replacement or UTF-8 for its second byte. */
const RECODED = /^(?:(?:\xFF\xFE)?\x1F\0[^]{2}\x08\0|(?:\xEF\xBB\xBF)?\x1F(?:\?|[\xC2-\xEF][\x80-\xBF]{1,2})\x08)/u;
/* oxlint-enable no-control-regex */

/** Both products write these ten bytes first. */
export const GZIP_HEADER = Buffer.from("1f8b08000000000000ff", "hex");

/** Throws `InvalidSnapshotError`, naming what the file is instead, unless it starts like a gzip that was left as it was. */
export function requireGzip(start: Buffer): void {
  const text = start.toString("latin1");
  if (start.length === 0) throw new InvalidSnapshotError("empty", "it is empty");
  if (RECODED.test(text))
    throw new InvalidSnapshotError("corrupt", "it was saved as text, in UTF-16 or UTF-8", AS_BINARY);
  if (start.subarray(0, 2).every((byte, at) => byte === GZIP_HEADER[at])) {
    const isConverted = text.split("\r\n").length > 16 && !/(?<!\r)\n/u.test(text);
    if (isConverted) throw new InvalidSnapshotError("corrupt", "its line feeds were turned into CRLF", AS_BINARY);
    return;
  }
  if (start.every((byte) => byte === 0)) throw new InvalidSnapshotError("corrupt", "it starts with nothing but zeros");
  if (GZIP_HEADER.filter((byte, at) => byte !== start[at]).length === 1)
    throw new InvalidSnapshotError("corrupt", "the header of its gzip is broken");
  throw otherFormat("it is", start);
}

/** Says what these first bytes are, in a sentence that begins with `subject`. */
export function otherFormat(subject: string, start: Buffer): InvalidSnapshotError {
  const text = start.toString("latin1");
  const [, what = "not a snapshot, nor in any format that sealwatch knows", advice] =
    FORMATS.find(([form]) => form.test(text)) ?? [];
  return new InvalidSnapshotError("foreign", `${subject} ${what}`, advice);
}
