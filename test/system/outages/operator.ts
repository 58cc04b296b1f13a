/* What people do to their cluster by hand, correctly or by mistake. */
import { execFile } from "node:child_process";
import { mkdtemp, readFile, symlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import type { OpenBaoCluster, OpenBaoNode } from "../../../src/demo/openbao/openbao.ts";
import { configFile } from "../../../src/demo/openbao/server-node.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { standbysOf } from "../runbooks/drills/inspect.ts";
import { requireBinary } from "../../support/binaries.ts";
import { waitUntilSettled } from "../../support/settled.ts";

/** Edits a node's configuration file, with effect from its next start. Returns a function that restores the file. */
export async function editConfig(
  { directory }: OpenBaoNode,
  edit: (text: string) => string,
): Promise<() => Promise<void>> {
  const file = configFile(directory);
  const before = await readFile(file, "utf8");
  const after = edit(before);
  if (after === before) throw new Error(`nothing is to be changed in ${file}`);
  await writeFile(file, after);
  return async () => await writeFile(file, before);
}

/** Writes to the leader with the root token, until one takes it; gives the response's body. */
export async function write(cluster: OpenBaoCluster, path: string, body: object = {}): Promise<unknown> {
  const response = await waitFor(`a leader that takes ${path}`, async () => {
    const result = await cluster.call(await cluster.activeNode(), "POST", path, body);
    if (result.statusCode >= 300) throw new Error(`${result.statusCode} ${JSON.stringify(result.body)}`);
    return result;
  });
  return response.body;
}

/** Does something so many times, eight at a time. */
export async function repeat(times: number, action: (iteration: number) => Promise<unknown>): Promise<void> {
  let iteration = 0;
  const work = async (): Promise<void> => {
    while (iteration < times) await action(iteration++);
  };
  await Promise.all(Array.from({ length: 8 }, work));
}

/** Stops a node, starts it with its data and unseals it. */
export async function restart(node: OpenBaoNode, signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
  await node.kill(signal);
  await node.start();
  await node.unseal();
}

/** Lets a node read its certificate and open its audit logs again. */
export function reload({ name, pid }: OpenBaoNode): void {
  if (pid === undefined) throw new Error(`${name} does not run`);
  process.kill(pid, "SIGHUP");
}

/** Runs `openssl` in the folder of the cluster's CA. */
export async function openssl({ caFile }: OpenBaoCluster, args: readonly string[]): Promise<void> {
  await promisify(execFile)(requireBinary("openssl"), args, { cwd: dirname(caFile) });
}

/** Changes and restarts one node after the other, the leader last. */
export async function rollOut(cluster: OpenBaoCluster, change: (node: OpenBaoNode) => unknown): Promise<void> {
  for (const node of [...(await standbysOf(cluster)), await cluster.activeNode()]) {
    await change(node);
    await restart(node, "SIGTERM");
    await waitUntilSettled(cluster);
  }
}

export async function removePeer(cluster: OpenBaoCluster, name: string): Promise<void> {
  await write(cluster, "sys/storage/raft/remove-peer", { server_id: name });
}

/** Lets a node join as a new one. */
export async function joinAnew(node: OpenBaoNode): Promise<void> {
  await node.kill();
  await node.removeData();
  await restart(node);
}

/** `operator raft snapshot save`. */
export async function saveSnapshot(cluster: OpenBaoCluster, file: string): Promise<void> {
  await waitFor("a snapshot", async () => await snapshot(cluster, cluster.rootToken, ["save", file]));
}

/** `operator raft snapshot restore -force`. */
export async function forceRestore(cluster: OpenBaoCluster, token: string, file: string): Promise<void> {
  await snapshot(cluster, token, ["restore", "-force", file]);
}

async function snapshot(cluster: OpenBaoCluster, token: string, args: readonly string[]): Promise<object> {
  const { address, directory } = await cluster.activeNode();
  const env = { HOME: directory, VAULT_ADDR: address, VAULT_CACERT: cluster.caFile, VAULT_TOKEN: token };
  return await promisify(execFile)(requireBinary(cluster.product), ["operator", "raft", "snapshot", ...args], { env });
}

/** Gives a line to a shell that has the cluster's program and this token. */
export async function runAs(cluster: OpenBaoCluster, token: string, line: string): Promise<void> {
  const { directory } = await cluster.activeNode();
  const bin = await mkdtemp(join(directory, "bin-"));
  await symlink(requireBinary(cluster.product), join(bin, cluster.product === "vault" ? "vault" : "bao"));
  const env = {
    PATH: `${bin}:/usr/bin:/bin`,
    HOME: bin,
    TMPDIR: bin,
    VAULT_CACERT: cluster.caFile,
    VAULT_TOKEN: token,
  };
  await promisify(execFile)("sh", ["-c", line], { env });
}
