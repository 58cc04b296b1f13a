import { lstatSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";

const PREFIX = "sealwatch-demo-";

/** Says whose a directory is; a process id means something on its own machine only. */
const OWNER = "owner.json";

/** Servers that were just killed may still write for a moment. */
const REMOVAL = { recursive: true, force: true, maxRetries: 10, retryDelay: 50 } as const;

/**
 * Creates the directory of a demo, which is removed at the end of the program, however that ends. Only SIGKILL leaves it behind: the next demo
 * removes those of demos that are surely dead.
 */
export function createDemoDirectory(): { readonly path: string; readonly remove: () => void } {
  removeLeftOvers();
  const path = mkdtempSync(join(tmpdir(), PREFIX));
  const remove = (): void => {
    process.off("exit", remove);
    rmSync(path, REMOVAL);
  };
  process.on("exit", remove);
  writeFileSync(join(path, OWNER), JSON.stringify({ host: hostname(), pid: process.pid }));
  return { path, remove };
}

function removeLeftOvers(): void {
  for (const name of readdirSync(tmpdir()))
    if (name.startsWith(PREFIX)) {
      const path = join(tmpdir(), name);
      if (isLeftOver(path)) rmSync(path, REMOVAL);
    }
}

/** In doubt it is not: another user's, another machine's on a shared disk, or one that is just being made. */
function isLeftOver(path: string): boolean {
  try {
    const stats = lstatSync(path);
    if (!stats.isDirectory() || stats.uid !== process.getuid?.()) return false;
    const { host, pid } = JSON.parse(readFileSync(join(path, OWNER), "utf8")) as { host?: unknown; pid?: unknown };
    return host === hostname() && typeof pid === "number" && !isAlive(pid);
  } catch {
    return false;
  }
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== "ESRCH";
  }
}
