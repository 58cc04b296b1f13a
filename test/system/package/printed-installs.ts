/* Runs the manual's `npm install` lines as they are printed, with a folder of the test in place of the machine's. */
import { execFile } from "node:child_process";
import { cp, mkdtemp, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { packageRoot, packageVersion } from "../../../src/lib/package/files.ts";
import { allFiles } from "../repository/files.ts";

const run = promisify(execFile);
const TARBALL = `sealwatch-${packageVersion()}.tgz`;

const pages = (await allFiles()).filter((path) => path.endsWith(".md"));
const texts = await Promise.all(pages.map(async (path) => await readFile(join(packageRoot, path), "utf8")));
const lines = texts.flatMap((text) => [...text.matchAll(/^ *npm install [^#\n]*/gmu)].map(([line]) => line.trim()));

/** Each such line of any page, once. */
export const PRINTED = [...new Set(lines)];

export const LOCAL_TARBALL = `npm install ./${TARBALL}`;
export const MOST_MEGABYTES = 120;

/** Builds `dist` and packs it, with as few open files as `podman build` allows. Returns the paths in the tarball. */
export async function pack(work: string, checkout = packageRoot): Promise<readonly string[]> {
  const command = 'ulimit -n 1024 && npm pack --silent --json --pack-destination "$0"';
  const { stdout } = await run("sh", ["-c", command, work], { cwd: checkout });
  const [{ files }] = JSON.parse(stdout) as [{ files: readonly { path: string }[] }];
  return files.map(({ path }) => path);
}

/** A tarball must be in `work`. `GIT_URL` is the checkout's last commit. */
export async function install(line: string, work: string) {
  const folder = await mkdtemp(join(work, "install-"));
  const prefix = join(folder, "prefix");
  if (line.includes(".tgz")) await cp(join(work, TARBALL), join(folder, TARBALL));
  await writeFile(join(folder, "package.json"), JSON.stringify({ private: true }));
  const git = ["rev-parse", "--path-format=absolute", "--git-common-dir", "HEAD"];
  const [repository, commit] = (await run("git", git, { cwd: packageRoot })).stdout.trim().split("\n");
  const command = line.replace("GIT_URL", `'git+file://${repository}#${commit}'`).replace("/opt/sealwatch", prefix);
  const env = { ...process.env, npm_config_prefix: prefix, npm_config_audit: "false", npm_config_fund: "false" };
  await run("sh", ["-c", command], { cwd: folder, env, maxBuffer: 1e8 });
  const isGlobal = line.includes(" -g ");
  const modules = isGlobal ? join(prefix, "lib", "node_modules") : join(folder, "node_modules");
  const program = isGlobal ? join(prefix, "bin", "sealwatch") : join(modules, ".bin", "sealwatch");
  return { folder, modules, program };
}

/** Runs the command, loads every part of the program, and returns the version and the megabytes on the disk. */
export async function examine({ modules, program }: Awaited<ReturnType<typeof install>>) {
  const megabytes = Number.parseInt((await run("du", ["-s", "--block-size=1MB", modules])).stdout, 10);
  const version = (await run(program, ["--version"])).stdout.trim();
  const loading = run(process.execPath, ["--input-type=module-typescript"], { cwd: join(modules, "sealwatch") });
  loading.child.stdin?.end(await readFile(join(import.meta.dirname, "load-parts.ts")));
  await loading;
  return { version, megabytes };
}
