import { chmod, mkdir, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { packageRoot } from "../../../src/lib/package/files.ts";
import { requireBinary } from "../../support/binaries.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import type { Account } from "./quick-start-shell.ts";

/** An administrator's shell in an empty directory, logged in at a standby if there is one. */
export async function openShell(stack: AsyncDisposableStack, cluster: OpenBaoCluster): Promise<Account> {
  const { path: home } = stack.use(await temporaryDirectory());
  await chmod(home, 0o755);
  await mkdir(join(home, "empty"));
  await symlink(requireBinary(cluster.product), join(home, cluster.product === "vault" ? "vault" : "bao"));
  for (const tool of ["prometheus", "alertmanager"] as const) await symlink(requireBinary(tool), join(home, tool));
  const program = `#!/bin/sh\nexec "${process.execPath}" "${join(packageRoot, "src/main.ts")}" "$@"\n`;
  await writeFile(join(home, "sealwatch"), program, { mode: 0o700 });
  await writeFile(join(home, ".vault-token"), cluster.rootToken, { mode: 0o600 });
  const active = await cluster.activeNode();
  const { address } = cluster.nodes.find(({ name }) => name !== active.name) ?? active;
  const env = { PATH: `${home}:/usr/bin:/bin`, HOME: home, VAULT_ADDR: address, VAULT_CACERT: cluster.caFile };
  return { cwd: join(home, "empty"), env };
}
