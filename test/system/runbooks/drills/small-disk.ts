import { execFile } from "node:child_process";
import { appendFile, mkdir, rm, statfs, symlink, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { dataDirectory } from "../../../../src/demo/openbao/server-config.ts";
import { waitUntilSettled } from "../../../support/settled.ts";

const run = promisify(execFile);
const MIB = 2 ** 20;

/** The servers report the usage of an ext4 disk, but not of a tmpfs. */
type Type = "ext4" | "tmpfs";

export type SmallDisk = AsyncDisposable & {
  readonly path: string;
  readonly type: Type;
  /** Appends to a file on it until this share of the disk is used; by default, until not one more byte fits. */
  readonly fill: (file: string, share?: number) => Promise<void>;
  /** Makes a tmpfs eight times as large. */
  readonly grow: () => Promise<void>;
};

/** Mounts a file system of its own at `path`, which needs root. Without loop devices it is always a tmpfs. */
export async function mountSmallDisk(path: string, mebibytes: number, wanted: Type = "ext4"): Promise<SmallDisk> {
  await mkdir(path, { recursive: true });
  const type = wanted === "ext4" && (await mountImage(path, mebibytes)) ? "ext4" : "tmpfs";
  if (type === "tmpfs") await run("mount", ["-t", "tmpfs", "-o", `size=${mebibytes}m`, "tmpfs", path]);
  return {
    path,
    type,
    fill: async (file, share) => {
      if (share === undefined) return await fillUp(file);
      const { blocks, bfree, bavail, bsize } = await statfs(path);
      const used = blocks - bfree;
      await appendFile(file, Buffer.alloc(Math.round((used + bavail) * share - used) * bsize, "x"));
    },
    grow: async () => {
      await run("mount", ["-o", `remount,size=${8 * mebibytes}m`, path]);
    },
    [Symbol.asyncDispose]: async () => {
      await run("umount", ["-l", path]);
    },
  };
}

/** Restarts a standby with its data, or `only` one file of it, on a small disk. */
export async function moveDataToSmallDisk(
  cluster: OpenBaoCluster,
  node: OpenBaoNode,
  { mebibytes = 64, only = "", type }: { mebibytes?: number; only?: string; type?: SmallDisk["type"] } = {},
): Promise<SmallDisk> {
  await node.kill("SIGTERM");
  const disk = await mountSmallDisk(join(node.directory, "disk"), mebibytes, type);
  const [from, to] = [join(dataDirectory(node.directory), only), join(disk.path, only)];
  await run("cp", ["-aT", "--sparse=always", from, to]);
  await rm(from, { recursive: true });
  await symlink(to, from);
  await node.start();
  await node.unseal();
  await waitUntilSettled(cluster);
  return disk;
}

async function mountImage(path: string, mebibytes: number): Promise<boolean> {
  const image = `${path}.img`;
  await writeFile(image, "");
  await truncate(image, mebibytes * MIB);
  try {
    await run("mkfs.ext4", ["-q", "-m", "0", image]);
    await run("mount", ["-o", "loop", image, path]);
    return true;
  } catch {
    return false;
  }
}

/** ext4 gives back room that it had reserved for a write once that is synced, so each size is tried after a sync. */
async function fillUp(file: string): Promise<void> {
  for (const size of [MIB, 16_384, 1024, 1]) {
    try {
      for (;;) await appendFile(file, Buffer.alloc(size, "x"));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOSPC") throw error;
    }
    await run("sync", ["--file-system", file]);
  }
}
