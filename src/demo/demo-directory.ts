import { lstatSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";

const PREFIX = "sealwatch-demo-";

/** Names the host and process that own a directory; a process id alone is ambiguous on a shared disk. */
const OWNER = "owner.json";

/** Servers that were just killed may still write for a moment. */
const REMOVAL = { recursive: true, force: true, maxRetries: 10, retryDelay: 50 } as const;

/**
 * Creates a temporary directory that is removed when the process exits. Only SIGKILL leaves it behind, and then the
 * next demo removes it.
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

/** False when in doubt: the directory may belong to another user or host, or may just be being created. */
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
