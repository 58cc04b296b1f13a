import { execFile, spawn } from "node:child_process";
import { appendFile, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import type { OpenBaoNode } from "../../../src/demo/openbao/openbao.ts";

/** Unblocks a waiting node. It returns the pipes' readers, which must run as long as the cluster does. */
type Unblock = () => Promise<Disposable>;

/** Replaces an audit log of each node with a pipe that no process reads. A node hangs when it opens that log. */
export async function blockTakeovers(nodes: readonly OpenBaoNode[]): Promise<Unblock> {
  const logs = nodes.map(({ directory }) => join(directory, "audit-file-a.log"));
  for (const log of logs) await rm(log, { force: true });
  await promisify(execFile)("mkfifo", logs);
  return async () => {
    const readers = new DisposableStack();
    for (const log of logs) {
      // `cat` ends when the node closes the pipe, so the next take-over must find a plain file in its place.
      const pipe = `${log}.pipe`;
      await rename(log, pipe);
      // The node sets the log's mode by its path, and leaves the device out if nothing is there.
      await appendFile(log, "");
      readers.use(spawn("cat", [pipe], { stdio: "ignore" }));
    }
    return readers;
  };
}
