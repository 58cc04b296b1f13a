import { createHash, randomUUID } from "node:crypto";
import { link, mkdir, open, readFile, rm, stat } from "node:fs/promises";
import path from "node:path";
import { decodeText, EncodingError } from "../lib/decode-text.ts";
import { FailureError, fileErrorCode, type FailureReason } from "../lib/failure.ts";
import { parseJson } from "../lib/json.ts";
import { parseUntrusted } from "../lib/parse-untrusted.ts";
import { REVOCATION_LIST_NAME } from "../vocabulary/revocation-list.ts";
import { RevocationList } from "./revocation-list.ts";

/** `digest` is the hash of the list's file. */
type StoredList = RevocationList & { readonly digest: string };

/** A stored list is never changed. */
type RevocationLists = {
  /** Stores a list atomically. Throws `refused` if the name is taken. */
  readonly save: (list: RevocationList) => Promise<{ readonly file: string; readonly digest: string }>;
  /** Undefined if there is no list of this name. Throws `invalid-answer` if the file is not a list. */
  readonly find: (
    cluster: string,
    name: string,
    options: { readonly signal: AbortSignal },
  ) => Promise<StoredList | undefined>;
};

const REASONS: Readonly<Record<string, FailureReason>> = {
  EACCES: "denied",
  EPERM: "denied",
  EROFS: "denied",
  ENOSPC: "refused",
  EDQUOT: "refused",
  ABORT_ERR: "aborted",
};

/** Only sealwatch may read the lists, because an accessor is enough to revoke its token. */
const FILE_MODE = 0o600;
const DIRECTORY_MODE = 0o700;

/** Our lists take a few kilobytes per entry, so a larger file is something else. */
const MAX_BYTES = 8 * 1024 * 1024;

/** Keeps lists as `<directory>/<cluster>/<name>.json`. */
export function createDirectoryLists(directory: string): RevocationLists {
  return {
    save: async (list) => {
      const location = locateList(directory, list.cluster, list.name);
      try {
        return await save(location, `${JSON.stringify(RevocationList.parse(list), undefined, 2)}\n`);
      } catch (error) {
        throw failureOf("save", location, error);
      }
    },
    find: async (cluster, name, { signal }) => {
      const location = locateList(directory, cluster, name);
      try {
        const bytes = await readBounded(location, signal);
        return bytes === undefined ? undefined : { ...parseList(location, bytes), digest: digestOf(bytes) };
      } catch (error) {
        throw failureOf("read", location, error);
      }
    },
  };
}

type ListLocation = {
  readonly cluster: string;
  readonly name: string;
  readonly directory: string;
  readonly file: string;
};

function locateList(root: string, cluster: string, name: string): ListLocation {
  // Neither the cluster's name (from the configuration) nor the list's (from a user) may lead out of the directory.
  const plain = REVOCATION_LIST_NAME.test(name) && /^[a-z0-9][a-z0-9._-]*$/u.test(cluster);
  if (!plain) throw failure("refused", `cannot use "${name}" as the name of a list: it is not a plain lower-case name`);
  const directory = path.join(root, cluster);
  return { cluster, name, directory, file: path.join(directory, `${name}.json`) };
}

/** Writes and syncs a temporary file, then links it. Unlike a rename, a link fails if the name exists. */
async function save({ directory, file }: ListLocation, text: string): Promise<{ file: string; digest: string }> {
  await mkdir(directory, { recursive: true, mode: DIRECTORY_MODE });
  const temporary = `${file}.${randomUUID()}.tmp`;
  const handle = await open(temporary, "wx", FILE_MODE);
  try {
    await handle.writeFile(text);
    await handle.sync();
    await link(temporary, file);
  } finally {
    await handle.close();
    await rm(temporary, { force: true });
  }
  await flush(directory);
  return { file, digest: digestOf(Buffer.from(text)) };
}

/** The new name is durable only once its directory is synced. */
async function flush(directory: string): Promise<void> {
  const handle = await open(directory, "r");
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

async function readBounded({ file }: ListLocation, signal: AbortSignal): Promise<Buffer | undefined> {
  try {
    const { size } = await stat(file);
    if (size > MAX_BYTES) throw new NoList(`it has ${size} bytes, and a list has at most ${MAX_BYTES}`);
    return await readFile(file, { signal });
  } catch (error) {
    if (fileErrorCode(error) === "ENOENT" || fileErrorCode(error) === "ENOTDIR") return undefined;
    throw error;
  }
}

class NoList extends Error {}

function parseList({ cluster, name }: ListLocation, bytes: Buffer): RevocationList {
  const parsed = parseUntrusted(RevocationList, jsonOf(bytes));
  if (!parsed.success) throw new NoList(describeIssue(parsed.error.issues[0]));
  if (parsed.data.cluster !== cluster) throw new NoList(`it belongs to the cluster ${parsed.data.cluster}`);
  if (parsed.data.name !== name) throw new NoList(`it was made as ${parsed.data.name}`);
  return parsed.data;
}

function jsonOf(bytes: Buffer): unknown {
  try {
    const json = parseJson(decodeText(bytes));
    if (json === undefined) throw new NoList("it is not JSON");
    return json;
  } catch (error) {
    throw error instanceof EncodingError ? new NoList(`it ${error.message}`) : error;
  }
}

/** Safe to show: zod's messages say what was expected and never quote the value. */
function describeIssue(issue: { readonly path: readonly PropertyKey[]; readonly message: string } | undefined): string {
  if (issue === undefined) return "it has a different format";
  return issue.path.length === 0 ? issue.message : `"${issue.path.join(".")}": ${issue.message}`;
}

function digestOf(bytes: Buffer): string {
  return `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
}

function failureOf(verb: "save" | "read", { cluster, name, file, directory }: ListLocation, error: unknown): Error {
  if (error instanceof FailureError) return error;
  const what = `cannot ${verb} the list ${name} of ${cluster}`;
  if (error instanceof NoList)
    return failure("invalid-answer", `${what}: ${file} is not a list, ${error.message}; create it again`);
  const code = fileErrorCode(error);
  if (code === "EEXIST")
    return failure("refused", `${what}: a list of this name exists, and lists are never replaced; choose another name`);
  const advice = `check that ${directory} is there and that sealwatch may ${verb === "save" ? "write" : "read"} it`;
  return failure(REASONS[code] ?? "unreachable", `${what}: ${code}; ${advice}`, error);
}

function failure(reason: FailureReason, message: string, cause?: unknown): FailureError {
  return new FailureError({ reason, retryable: reason === "unreachable", message }, { cause });
}
