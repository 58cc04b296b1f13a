import { spawn } from "node:child_process";
import { once } from "node:events";
import { symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import { requireBinary } from "../../support/binaries.ts";

const MAIN = fileURLToPath(new URL("../../../src/main.ts", import.meta.url));

/** A shell with the product's binary, kubectl and sealwatch. A command throws unless it exits with 0. */
export async function openShell(product: ServerProduct, home: string, env: Readonly<Record<string, string>>) {
  await symlink(requireBinary(product), join(home, product === "vault" ? "vault" : "bao"));
  await symlink(requireBinary("kubectl"), join(home, "kubectl"));
  await writeFile(join(home, "sealwatch"), `#!/bin/sh\nexec "${process.execPath}" "${MAIN}" "$@"\n`, { mode: 0o700 });
  return async (command: string): Promise<void> => {
    const child = spawn("sh", ["-c", command], {
      cwd: home,
      env: { ...env, HOME: home, PATH: `${home}:/usr/bin:/bin` },
    });
    let printed = "";
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (piece) => (printed += String(piece)));
    const [code] = await once(child, "close");
    if (code !== 0) throw new Error(`${command} ended with ${code}: ${printed}`);
  };
}
