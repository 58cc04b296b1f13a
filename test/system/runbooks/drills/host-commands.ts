import { mkdir, rm, symlink } from "node:fs/promises";
import { join } from "node:path";
import type { OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { runLine, type Account } from "../../acceptance/quick-start-shell.ts";
import type { DrillFixture } from "./drill-fixture.ts";

/**
 * The nodes are not systemd services and share one host. So these stubs only print their action, and the drill performs
 * it.
 */
const HOST = `systemctl() { echo "did $1"; }; flock() { echo "did move"; }; setcap() { :; }
install() { test -x "$3" && echo "did install"; }`;

type Paste = { readonly fixture: DrillFixture; readonly account: Account; readonly commands: readonly string[] };

/** Pastes the commands into a shell whose directory has this binary, or none. */
export async function effectsOf(
  { fixture, account, commands }: Paste,
  binary: string | undefined,
): Promise<readonly string[]> {
  const cwd = join(fixture.directory, "host");
  await rm(cwd, { recursive: true, force: true });
  await mkdir(join(cwd, "RAFT_PATH"), { recursive: true });
  if (binary !== undefined) await symlink(binary, join(cwd, fixture.cluster.product === "vault" ? "vault" : "bao"));
  const printed = await runLine(["set +e", HOST, ...commands, "true"].join("\n"), { ...account, cwd });
  return printed.match(/(?<=^did )\w+/gmu) ?? [];
}

/** Does to the node what the commands would do on its host. */
export async function pasteOn(node: OpenBaoNode, paste: Paste, binary: string): Promise<void> {
  for (const effect of await effectsOf(paste, binary)) {
    if (effect === "stop" || effect === "restart") await node.kill("SIGTERM");
    if (effect === "move") await node.removeData();
    if (effect === "install") node.useBinary(binary);
    if (effect === "start" || effect === "restart") await node.start();
  }
}
