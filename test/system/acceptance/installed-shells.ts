/* What the tests share that follow a page of the manual from the tarball. */
import { chmod, copyFile, mkdir, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll } from "@jest/globals";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { cacheFirstSuccess } from "../../../src/lib/cache.ts";
import { requireBinary } from "../../support/binaries.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { shellLines } from "../repository/markdown-commands.ts";
import { QUICK_START } from "../repository/who-runs.ts";
import { runLine, type Account } from "./quick-start-shell.ts";
import { copyCheckout } from "./reader-shell.ts";

export const INSTALL = shellLines.find(({ file }) => file === QUICK_START)?.line ?? "";
export const BOB = process.getuid?.() === 0 ? 65_534 : undefined;

const shared = new AsyncDisposableStack();
afterAll(async () => await shared.disposeAsync());

/** A directory that Bob can enter too. */
export async function publicDirectory(stack: AsyncDisposableStack): Promise<string> {
  const { path } = stack.use(await temporaryDirectory());
  await chmod(path, 0o755);
  return path;
}

/** The prefix below which the packed tarball is installed. */
export const installed = cacheFirstSuccess(async () => {
  const given = process.env["SEALWATCH_INSTALLED"];
  if (given !== undefined) return given;
  const prefix = await publicDirectory(shared);
  const cwd = await copyCheckout(prefix);
  await runLine("npm pack", { cwd, env: process.env });
  await runLine(INSTALL, { cwd, env: { ...process.env, npm_config_prefix: prefix } });
  return prefix;
});

/** A shell that is logged in at a standby, as `vault login` leaves it, and has only its own product's program. */
export async function openShells(
  root: string,
  cluster: OpenBaoCluster,
  prefix: string,
): Promise<Record<"you" | "bob", Account>> {
  const [program, variables] = cluster.product === "vault" ? ["vault", "VAULT"] : ["bao", "BAO"];
  for (const folder of ["bin", "you/empty", "bob"]) await mkdir(join(root, folder), { recursive: true });
  // Node is copied, because it may be installed where Bob cannot read it.
  await copyFile(process.execPath, join(root, "bin/node"));
  await symlink(requireBinary(cluster.product), join(root, "bin", program));
  for (const tool of ["prometheus", "alertmanager", "amtool"] as const)
    await symlink(requireBinary(tool), join(root, "bin", tool));
  await writeFile(join(root, "you/.vault-token"), cluster.rootToken, { mode: 0o600 });
  const active = await cluster.activeNode();
  const PATH = [join(prefix, "bin"), join(root, "bin"), "/usr/bin", "/bin"].join(":");
  const env = {
    PATH,
    HOME: join(root, "you"),
    [`${variables}_ADDR`]: cluster.nodes.find(({ name }) => name !== active.name)?.address,
    [`${variables}_CACERT`]: cluster.caFile,
  };
  const home = join(root, "bob");
  return { you: { cwd: join(root, "you/empty"), env }, bob: { cwd: home, env: { PATH, HOME: home }, uid: BOB } };
}
