import { constants } from "node:fs";
import { access, stat } from "node:fs/promises";
import { delimiter, isAbsolute, join, resolve } from "node:path";
import type { RestoreDrill } from "../config.ts";
import { refusal, toFailure } from "../../../lib/failure.ts";
import type { Product } from "../../../vault/cluster.ts";
import { parseVersionOutput, type ServerBinary } from "../scratch-server.ts";
import { readSealFile, type SealFile } from "../seal-file.ts";
import { startSandbox } from "./sandbox.ts";

type Env = Readonly<Record<string, string | undefined>>;

/** All that a scratch server needs of this machine. */
export type Machine = {
  readonly bwrap: string;
  readonly program: ServerBinary & { readonly path: string };
  readonly sealFile: SealFile | undefined;
  /** The parent of the drill's own directory. */
  readonly directory: string;
  readonly settings: RestoreDrill;
  readonly env: Env;
};

/** Each entry of `lacks` says what is missing and how to get it. */
export type MachinePreflight = { readonly machine: Machine } | { readonly lacks: readonly string[] };

/** A Unix socket's path has at most 107 bytes, and the drill adds 40 to the directory's. */
const MAX_DIRECTORY_BYTES = 67;

const VERSION_MS = 30_000;

/** Changes nothing. It runs the binary's `version` in the sandbox, which shows that both work. */
export async function checkMachine(settings: RestoreDrill, product: Product, env: Env): Promise<MachinePreflight> {
  const lacks: string[] = [];
  const need = async <T>(task: Promise<T>): Promise<T | undefined> =>
    await task.catch((error: unknown) => void lacks.push(toFailure(error).message));
  const directory = resolve(settings.directory ?? (env["TMPDIR"] || "/tmp"));
  const bwrap = await need(findBubblewrap(env));
  const path = await need(findServer(settings.program, product, env));
  const program = bwrap === undefined || path === undefined ? undefined : await need(readVersion(bwrap, path));
  const sealFile = settings.sealFile === undefined ? undefined : await need(readSealFile(settings.sealFile));
  await need(requireScratchSpace(directory));
  lacks.push(...(await findMissingInputs(settings, env)));
  if (bwrap === undefined || program === undefined || lacks.length > 0) return { lacks };
  return { machine: { bwrap, program, sealFile, directory, settings, env } };
}

async function findMissingInputs({ files, pluginDirectory: plugins, env: names }: RestoreDrill, env: Env) {
  const lacks: string[] = [];
  for (const file of files)
    if (!(await isUsable(file, "file", constants.R_OK)))
      lacks.push(`${file} is not a file that this user may read; correct restoreDrill.files`);
  if (plugins !== undefined && !(await isUsable(plugins, "directory", constants.X_OK)))
    lacks.push(`${plugins} is not a directory that this user may read; correct restoreDrill.pluginDirectory`);
  for (const name of names)
    if (env[name] === undefined) lacks.push(`the variable ${name} is not set; set it, or correct restoreDrill.env`);
  return lacks;
}

async function findBubblewrap(env: Env): Promise<string> {
  const path = await findBinary("bwrap", env);
  if (path !== undefined) return path;
  throw refusal(
    "bwrap is not on PATH, and without its isolation the copy would revoke leases in real databases; " +
      "install the package bubblewrap (Linux only)",
  );
}

const BINARIES = { vault: ["vault"], openbao: ["bao"], unknown: ["vault", "bao"] } as const;

async function findServer(configured: string | undefined, product: Product, env: Env): Promise<string> {
  const names = configured === undefined ? BINARIES[product] : [configured];
  for (const name of names) {
    const path = await findBinary(name, env);
    if (path !== undefined) return path;
  }
  const why = configured?.includes("/") === true ? "is not a binary that this user may run" : "is not on PATH";
  throw refusal(`${names.join(" or ")} ${why}; install the cluster's version, or name it in restoreDrill.program`);
}

async function findBinary(name: string, env: Env): Promise<string | undefined> {
  const directories = (env["PATH"] ?? "").split(delimiter).filter((directory) => isAbsolute(directory));
  for (const path of name.includes("/") ? [resolve(name)] : directories.map((directory) => join(directory, name)))
    if (await isUsable(path, "file", constants.X_OK)) return path;
  return undefined;
}

async function readVersion(bwrap: string, path: string): Promise<Machine["program"]> {
  const lines: string[] = [];
  const onLine = (line: string): void => void lines.push(line);
  const sandboxed = startSandbox({ bwrap, program: path, args: ["version"], onLine });
  const timer = setTimeout(() => void sandboxed.kill(), VERSION_MS);
  await sandboxed.exited;
  clearTimeout(timer);
  const said = lines.join("\n");
  const program = parseVersionOutput(said);
  if (program !== undefined) return { path, ...program };
  const complaint = /^bwrap: .*/mu.exec(said)?.[0];
  if (complaint !== undefined)
    throw refusal(
      `bwrap cannot isolate a server here ("${complaint}"); allow this user to create user namespaces: ` +
        "a container's or a systemd unit's restrictions, AppArmor or the sysctl user.max_user_namespaces may forbid them",
    );
  throw refusal(
    `${path} does not answer as Vault or OpenBao in the sandbox; ` +
      "name the binary itself in restoreDrill.program, not a script or a snap that starts it",
  );
}

async function requireScratchSpace(directory: string): Promise<void> {
  if (!(await isUsable(directory, "directory", constants.R_OK | constants.W_OK | constants.X_OK)))
    throw refusal(`${directory} is not a directory that this user may write; set restoreDrill.directory`);
  if (Buffer.byteLength(directory) > MAX_DIRECTORY_BYTES)
    throw refusal(
      `${directory} is too long for the server's socket; set restoreDrill.directory to a path of at most ${MAX_DIRECTORY_BYTES} bytes`,
    );
}

/** A socket is neither: even read-only, it would be a way out of the sandbox. */
async function isUsable(path: string, kind: "file" | "directory", mode: number): Promise<boolean> {
  return await Promise.all([stat(path), access(path, mode)]).then(
    ([found]) => (kind === "file" ? found.isFile() : found.isDirectory()),
    () => false,
  );
}
