import { readdir, readFile, readlink, stat } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { z } from "zod";
import { hclTokens, unquote } from "../../lib/hcl.ts";
import { sysAudit } from "../../vault/endpoints/audit.ts";
import type { VaultNode } from "../../vault/node.ts";

type Node = { readonly name: string; readonly address: string; readonly raftNodeId?: string };

/** The keys of a node's entry in the configuration. */
export type LogFiles = Partial<Record<"log" | "auditLog", { readonly file: string }>>;

type LocalServer = { readonly setting: (key: string) => string | undefined; readonly files: LogFiles };

const Devices = z.object({
  data: z.record(z.string(), z.object({ type: z.string(), options: z.record(z.string(), z.string()).nullish() })),
});

/** The `file_path` of a device that writes every request as JSON, with hashed secrets. A file is preferred to stdout. */
export async function readAuditPath(entry: Pick<VaultNode, "read">): Promise<string | undefined> {
  const { path: devicesPath, token } = sysAudit;
  const devices = await entry
    .read({ path: devicesPath, token, response: Devices }, { timeoutMs: 5000 })
    .catch(() => undefined);
  const paths = Object.values(devices?.data ?? {})
    .flatMap(({ type, options }) => (type === "file" && options ? [options] : []))
    .filter(
      ({ format, filter, fallback, log_raw }) =>
        format !== "jsonx" && !filter && ![fallback, log_raw].some((flag = "") => /^[1t]/iu.test(flag)),
    )
    .map(({ path = "", file_path = path }) => file_path.replace(/^(?:\/dev\/)?stdout$/iu, "stdout"))
    .filter((path) => !/^(?:discard$|\/dev\/|$)/iu.test(path));
  return paths.find((path) => path !== "stdout") ?? paths[0];
}

/**
 * The log files of the nodes that run on this host, by node. It looks at the processes that this user may inspect, so it
 * finds nothing off Linux.
 */
export async function findLogFiles(
  nodes: readonly Node[],
  auditPath: string | undefined,
  proc = "/proc",
): Promise<ReadonlyMap<string, LogFiles>> {
  const pids = (await readdir(proc).catch(() => [])).filter((name) => /^\d+$/u.test(name));
  const found = new Map<string, LogFiles>();
  for (const pid of pids) {
    const { setting, files } = (await readServer(join(proc, pid), auditPath).catch(() => undefined)) ?? {};
    // A raft id is no proof: another cluster on this host may use the same.
    const node = nodes.find(({ address }) => URL.parse(setting?.("api_addr") ?? "")?.host === new URL(address).host);
    if (node !== undefined && files !== undefined) found.set(node.name, files);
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
  // Only stderr has panics and exit messages.
  const log = await firstFile(folder, [await readlink(join(process, "fd/2")), setting("log_file")]);
  const auditLog =
    auditPath === "stdout"
      ? await firstFile(folder, [await readlink(join(process, "fd/1"))])
      : await auditFile(folder, auditPath);
  return { setting, files: { ...(log && { log }), ...(auditLog && { auditLog }) } };
}

/** A Vault node creates the file only when it first becomes active. */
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
