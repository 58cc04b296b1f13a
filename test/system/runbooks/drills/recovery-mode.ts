import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { startOwnedProcess } from "../../../../src/demo/openbao/owned-process.ts";
import { configFile } from "../../../../src/demo/openbao/server-node.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { requireBinary } from "../../../support/binaries.ts";

const GENERATE = ["operator", "generate-root", "-recovery-token"];

/** Corrects the audit devices in the storage of a stopped node, by the commands that the runbook `upgrade` prints. */
export async function repairAuditTable(
  cluster: OpenBaoCluster,
  node: OpenBaoNode,
  repair: (table: string) => string,
): Promise<void> {
  const { name, directory, address } = node;
  const command = requireBinary(cluster.product);
  const vault = async (args: readonly string[], { token = "", input = "" } = {}): Promise<string> => {
    const env = { HOME: directory, VAULT_ADDR: address, VAULT_TOKEN: token };
    const running = promisify(execFile)(command, args, { env, cwd: directory });
    if (input !== "") running.child.stdin?.end(input);
    return (await running).stdout.trim();
  };
  const generate = async (args: readonly string[], input = ""): Promise<Record<string, string>> =>
    JSON.parse(await vault([...GENERATE, "-format=json", ...args], { input })) as Record<string, string>;
  const args = ["server", "-recovery", `-config=${configFile(directory)}`];
  const server = await startOwnedProcess({ name, command, args, directory, logFile: join(directory, "recovery.log") });
  try {
    const { nonce, otp } = await waitFor("the recovery mode", async () => await generate(["-init"]), { everyMs: 500 });
    await generate([`-nonce=${nonce}`, "-"], cluster.unsealKeys[0]);
    const { encoded_token: encoded = "" } = await generate([`-nonce=${nonce}`, "-"], cluster.unsealKeys[1]);
    const token = await vault([...GENERATE, "-decode=-", `-otp=${otp}`], { input: encoded });
    await writeFile(
      join(directory, "audit.json"),
      repair(await vault(["read", "-field=value", "sys/raw/core/audit"], { token })),
    );
    await waitFor("a write", async () => await vault(["write", "sys/raw/core/audit", "value=@audit.json"], { token }), {
      everyMs: 500,
    });
  } finally {
    await server.kill("SIGTERM");
  }
}
