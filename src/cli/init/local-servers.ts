import { constants, readdir, readFile, readlink, stat } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { hclTokens, unquote } from "../../lib/hcl.ts";

type Node = { readonly name: string; readonly address: string; readonly raftNodeId?: string };

/** The keys of a node's entry in the configuration. */
export type LogFiles = Partial<Record<"log" | "auditLog", { readonly file: string }>>;

/** A node that runs on this host. */
export type LocalServer = {
  /** The server process's working directory. */
  readonly folder: string;
  readonly uid: number;
  readonly files: LogFiles;
  /** True if the server's log file is not world-readable. */
  readonly isLogPrivate: boolean;
  /** Returns the first value of a key in the server's HCL configuration. */
  readonly setting: (key: string) => string | undefined;
  readonly mentions: (word: string) => boolean;
};

/**
 * Finds the Vault servers that run on this host, keyed by node name. It reads /proc, so it works only on Linux, and
 * only for processes that this user may inspect.
 */
export async function findLocalServers(
  nodes: readonly Node[],
  auditPath: string | undefined,
  proc = "/proc",
): Promise<ReadonlyMap<string, LocalServer>> {
  const pids = (await readdir(proc).catch(() => [])).filter((name) => /^\d+$/u.test(name));
  const found = new Map<string, LocalServer>();
  for (const pid of pids) {
    const server = await readServer(join(proc, pid), auditPath).catch(() => undefined);
    if (server === undefined) continue;
    // Match by `api_addr` and not by raft id, because another cluster on this host may use the same raft ids.
    const node = nodes.find(
      ({ address }) => URL.parse(server.setting("api_addr") ?? "")?.host === new URL(address).host,
    );
    if (node !== undefined) found.set(node.name, server);
  }
  return found;
}

async function readServer(process: string, auditPath: string | undefined): Promise<LocalServer | undefined> {
  const [program = "", command, ...flags] = (await readFile(join(process, "cmdline"), "utf8")).split("\0");
  if (!["vault", "bao", "openbao"].includes(basename(program)) || command !== "server") return undefined;
  const folder = await readlink(join(process, "cwd"));
  const paths = flags.flatMap(
    (flag, at) => /^--?config=(.+)/u.exec(flag)?.[1] ?? (/^--?config$/u.test(flags[at - 1] ?? "") ? flag : []),
  );
  const texts = await Promise.all(paths.map(async (path) => await readConfig(resolve(folder, path))));
  const tokens = hclTokens(texts.join("\n")).map((token) => unquote(token));
  const setting = (key: string): string | undefined =>
    tokens.find((_token, at) => tokens[at - 2] === key && tokens[at - 1] === "=");
  // Prefer stderr to `log_file`, because only stderr has panics and exit messages.
  const log = await firstFile(folder, [await readlink(join(process, "fd/2")), setting("log_file")]);
  const auditLog =
    auditPath === "stdout"
      ? await firstFile(folder, [await readlink(join(process, "fd/1"))])
      : await auditFile(folder, auditPath);
  return {
    folder,
    uid: (await stat(process)).uid,
    files: { ...(log && { log }), ...(auditLog && { auditLog }) },
    isLogPrivate: log !== undefined && ((await stat(log.file)).mode & constants.S_IROTH) === 0,
    setting,
    mentions: (word) => tokens.includes(word),
  };
}

/**
 * Accepts a missing file if its directory exists, because a Vault node creates the file when it first becomes active.
 */
async function auditFile(folder: string, path: string | undefined): Promise<LogFiles["auditLog"]> {
  if (path === undefined) return undefined;
  const file = resolve(folder, path);
  const [own, parent] = await Promise.all([file, dirname(file)].map((each) => stat(each).catch(() => undefined)));
  return (own?.isFile() ?? parent?.isDirectory()) === true ? { file } : undefined;
}

async function firstFile(folder: string, paths: readonly (string | undefined)[]): Promise<LogFiles["log"]> {
  for (const file of paths.flatMap((path) => (path === undefined ? [] : resolve(folder, path))))
    if ((await stat(file).catch(() => undefined))?.isFile() === true) return { file };
  return undefined;
}

async function readConfig(path: string): Promise<string> {
  const names = await readdir(path).catch(() => undefined);
  const files = names?.filter((name) => name.endsWith(".hcl")).map((name) => join(path, name)) ?? [path];
  return (await Promise.all(files.map(async (file) => await readFile(file, "utf8")))).join("\n");
}
