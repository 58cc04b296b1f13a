/*
 * npm runs this after it has installed a checkout's packages, and before it packs one: also the clone that it makes of
 * a git URL. With `npm install -g`, npm passes `-g` on to its installation in that clone, which therefore gets no packages.
 */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";

const root = join(import.meta.dirname, "..");
const { env } = process;
const isGlobal = env.npm_config_global === "true" || env.npm_config_location === "global";

if (isGlobal && !existsSync(join(root, "node_modules", "rolldown"))) {
  const isClone = env["_PACOTE_NO_PREPARE_"] !== undefined;
  if (isClone && env.npm_config_install_links !== "true") {
    process.stderr.write(
      "cannot install sealwatch from a git URL: npm would leave a link to a clone that it deletes; add --install-links to the command\n",
    );
    process.exit(1);
  }
  const here = ["--global=false", "--location=project", `--prefix=${root}`];
  execFileSync(process.execPath, [env.npm_execpath, "ci", ...here, "--include=dev", "--ignore-scripts"], {
    stdio: ["ignore", process.stderr, process.stderr],
  });
}

await import("./build.js");
