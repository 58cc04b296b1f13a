import { once } from "node:events";
import { rmSync } from "node:fs";
import { lstat, mkdtemp, readdir, rename, rm } from "node:fs/promises";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import process from "node:process";
import type { Clock } from "../../../lib/clock.ts";
import { errorCode } from "../../../lib/failure.ts";

/** Only its owner may enter it. */
export type ScratchDirectory = { readonly path: string; readonly remove: () => Promise<void> };

const PREFIX = "sealwatch-drill-";
const OURS = new RegExp(`^${PREFIX}[A-Za-z0-9]{6}$`, "u");

/** The drill listens on this socket while it lives. Unlike a process id, that holds across containers and reboots. */
const OWNER = "owner.sock";

/** A directory without that socket is being made, or was being removed when its drill was killed. */
const SETTING_UP_MS = 60_000;

const REMOVAL = { recursive: true, force: true, maxRetries: 5 } as const;

/** Also removes what killed drills of this user have left in `parent`. */
export async function createScratchDirectory(parent: string, clock: Clock): Promise<ScratchDirectory> {
  for (const name of await readdir(parent))
    if (OURS.test(name) && (await isAbandoned(join(parent, name), clock))) await rm(join(parent, name), REMOVAL);
  const path = await mkdtemp(join(parent, PREFIX));
  const owner = createServer((socket) => socket.destroy());
  const removeAtExit = (): void => rmSync(path, REMOVAL);
  const remove = async (): Promise<void> => {
    process.off("exit", removeAtExit);
    await rm(path, REMOVAL).finally(() => owner.close());
  };
  process.once("exit", removeAtExit);
  try {
    // Under its final name the socket never refuses a connection, not even between `bind` and `listen`.
    await once(owner.listen(join(path, "new.sock")), "listening");
    await rename(join(path, "new.sock"), join(path, OWNER));
  } catch (error) {
    await remove();
    throw error;
  }
  return { path, remove };
}

async function isAbandoned(path: string, clock: Clock): Promise<boolean> {
  const found = await lstat(path).catch(() => undefined);
  if (found === undefined || !found.isDirectory() || found.uid !== process.getuid?.()) return false;
  const socket = connect(join(path, OWNER));
  const code = await once(socket, "connect").then(() => undefined, errorCode);
  socket.destroy();
  return code === "ECONNREFUSED" || (code === "ENOENT" && clock.now() - found.mtimeMs > SETTING_UP_MS);
}
