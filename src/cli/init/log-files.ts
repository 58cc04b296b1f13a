import { readdir, readFile, readlink, stat } from "node:fs/promises";
import { basename, join, resolve } from "node:path";
import { hclTokens, unquote } from "../../lib/hcl.ts";

type Node = { readonly name: string; readonly address: string; readonly raftNodeId?: string };

type LocalServer = { readonly setting: (key: string) => string | undefined; readonly file: string | undefined };

/**
 * The log files of the nodes that run on this host, by node. It looks at the processes that this user may inspect, so it
 * finds nothing off Linux.
 */
export async function findLogFiles(nodes: readonly Node[], proc = "/proc"): Promise<ReadonlyMap<string, string>> {
  const pids = (await readdir(proc).catch(() => [])).filter((name) => /^\d+$/u.test(name));
  const found = new Map<string, string>();
  for (const pid of pids) {
    const { setting, file } = (await readServer(join(proc, pid)).catch(() => undefined)) ?? {};
    // A raft id is no proof: another cluster on this host may use the same.
    const node = nodes.find(({ address }) => URL.parse(setting?.("api_addr") ?? "")?.host === new URL(address).host);
    if (node !== undefined && file !== undefined) found.set(node.name, file);
  }
  return found;
}

async function readServer(process: string): Promise<LocalServer | undefined> {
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
  const logFile = setting("log_file");
  // Only stderr has panics and exit messages.
  const files = [await readlink(join(process, "fd/2")), ...(logFile === undefined ? [] : [resolve(folder, logFile)])];
  const areRegular = await Promise.all(files.map(async (file) => (await stat(file).catch(() => undefined))?.isFile()));
  return { setting, file: files.find((_file, index) => areRegular[index] === true) };
}

async function readConfig(path: string): Promise<string> {
  const names = await readdir(path).catch(() => undefined);
  const files = names?.filter((name) => name.endsWith(".hcl")).map((name) => join(path, name)) ?? [path];
  return (await Promise.all(files.map(async (file) => await readFile(file, "utf8")))).join("\n");
}
