import { mkdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { packageRoot } from "../../../../src/lib/package/files.ts";
import { runLine, type Account } from "../../acceptance/quick-start-shell.ts";
import { call } from "../../../cli/captured-io.ts";
import { requireBinary } from "../../../support/binaries.ts";
import { waitUntilSettled } from "../../../support/settled.ts";
import type { DrillFixture } from "./drill-fixture.ts";

const SCRIPTS = {
  sealwatch: `exec "${process.execPath}" "${join(packageRoot, "src/main.ts")}" "$@"`,
  sudo: 'exec "$@"',
  // The servers are not systemd services, so this only prints its arguments, and the drill performs the action.
  systemctl: 'echo "$@"',
};

/** A new home directory, whose PATH has `sealwatch` and these programs under their names. */
export async function createAccount(home: string, programs: Readonly<Record<string, string>> = {}): Promise<Account> {
  await mkdir(home);
  for (const [name, path] of Object.entries(programs)) await symlink(path, join(home, name));
  for (const [name, line] of Object.entries(SCRIPTS))
    await writeFile(join(home, name), `#!/bin/sh\n${line}\n`, { mode: 0o700 });
  return { cwd: home, env: { PATH: `${home}:/usr/sbin:/usr/bin:/bin`, HOME: home } };
}

/**
 * Restarts the drill's sealwatch with the configuration and logins from `init`, but the drill's Slack and people.
 * Returns an administrator's shell, which is logged in and has no `VAULT_ADDR`.
 */
export async function reconfigureFromInit(
  { cluster, directory, configFile, env, stopApp }: DrillFixture,
  adjust = (config: { readonly clusters: readonly object[] }): object => config,
): Promise<Account> {
  const home = join(directory, "admin");
  const admin = await createAccount(home, {
    [cluster.product === "vault" ? "vault" : "bao"]: requireBinary(cluster.product),
  });
  await writeFile(join(home, ".vault-token"), cluster.rootToken, { mode: 0o600 });
  const shell = { ...env, ...admin.env, VAULT_CACERT: cluster.caFile };
  const startAgain = await stopApp();
  const { listen, slack, access, runbooks } = parse(await readFile(configFile, "utf8"));
  await rm(configFile);
  const connected = { ...shell, VAULT_ADDR: (await cluster.activeNode()).address };
  // Drills also act in a child namespace, and `init` covers namespaces only if it finds one.
  if (cluster.product === "openbao") await cluster.call(await cluster.activeNode(), "POST", "sys/namespaces/first", {});
  const options = ["--name", "prod", "--approver", "bob", "--approver", "carol", "--out", directory];
  const { code, err } = await call(["init", ...options], connected);
  if (code !== 0) throw new Error(err);
  // `init` may hold up the raft links of this process, and so cause an election.
  if (cluster.nodes.some(({ link }) => link !== undefined)) await waitUntilSettled(cluster);
  await runLine("sh vault-setup.sh", { cwd: directory, env: connected });
  await writeFile(
    configFile,
    stringify(
      adjust({ ...parse(await readFile(configFile, "utf8")), listen, slack, access, runbooks, signIn: undefined }),
    ),
  );
  await startAgain();
  return { cwd: directory, env: shell };
}
