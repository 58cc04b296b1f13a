import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { describeOnBoth, describeWith } from "../../support/real.ts";
import { openShell } from "../../system/acceptance/admin-shell.ts";
import { runLine, startLine, type Account } from "../../system/acceptance/quick-start-shell.ts";

jest.setTimeout(300_000);

const CANARY = "canary-password";
const INIT = 'sealwatch init --name prod --approver "$(whoami)",bob && sh vault-setup.sh';

/** Settings and secrets that hold a password, at paths that the policy's rules may match. */
const WITH_PASSWORDS = {
  "database/config/orders": {
    plugin_name: "postgresql-database-plugin",
    connection_url: `host=127.0.0.1 user=vault password=${CANARY}`,
    verify_connection: false,
  },
  "auth/ldap/config": { url: "ldap://127.0.0.1", binddn: "cn=vault", bindpass: CANARY },
  "auth/radius/config": { host: "127.0.0.1", secret: CANARY },
  "auth/kubernetes/config": {
    kubernetes_host: "https://127.0.0.1",
    token_reviewer_jwt: `e30.e30.${CANARY}`,
    disable_local_ca_jwt: true,
  },
  "kv/sys/mounts": { password: CANARY },
  "kv/team/sys/auth": { password: CANARY },
  "kv/sys/policies/acl/app": { password: CANARY },
};

async function send(cluster: OpenBaoCluster, method: string, path: string, body?: object, token?: string) {
  return await cluster.call(await cluster.activeNode(), method, path, body, token);
}

async function logIn(cluster: OpenBaoCluster, { cwd }: Account): Promise<string> {
  const login = { role_id: "sealwatch", secret_id: await readFile(join(cwd, "secrets/sealwatch.secret-id"), "utf8") };
  return (await send(cluster, "POST", "auth/sealwatch/login", login)).body.auth.client_token;
}

async function addToCluster(you: Account, line: string): Promise<void> {
  const file = join(you.cwd, "sealwatch.yaml");
  await writeFile(file, (await readFile(file, "utf8")).replace(/^( +)- name: prod\n/mu, `$&$1  ${line}\n`));
  await runLine("sealwatch policy approle-auth > again.sh && sh again.sh", you);
}

describeOnBoth(["vault", "openbao", "openssl"], "the policies that init writes", (product) => {
  it("read no password, and a connection's URL only when the configuration asks for it", async () => {
    await using stack = new AsyncDisposableStack();
    const cluster = stack.use(await openBaoForTest({ nodes: 1, product }));
    const you = await openShell(stack, cluster);
    for (const type of ["database", "kv"]) await send(cluster, "POST", `sys/mounts/${type}`, { type });
    for (const type of ["ldap", "radius", "kubernetes"]) await send(cluster, "POST", `sys/auth/${type}`, { type });
    const caFile = { kubernetes_ca_cert: await readFile(cluster.caFile, "utf8") };
    const written: string[] = [];
    for (const [path, body] of Object.entries(WITH_PASSWORDS))
      if ((await send(cluster, "POST", path, { ...body, ...(path.includes("kubernetes") && caFile) })).statusCode < 300)
        written.push(path);
    // OpenBao has moved LDAP and RADIUS into external plugins.
    expect(Object.keys(WITH_PASSWORDS).filter((path) => !written.includes(path) && !/ldap|radius/u.test(path))).toEqual(
      [],
    );
    const leaks = async (): Promise<readonly string[]> => {
      const token = await logIn(cluster, you);
      const bodies = await Promise.all(written.map(async (path) => await send(cluster, "GET", path, undefined, token)));
      return written.filter((_, index) => JSON.stringify(bodies[index]).includes(CANARY));
    };

    await runLine(INIT, you);

    expect(await leaks()).toEqual([]);
    expect(await readFile(join(you.cwd, "vault-setup.sh"), "utf8")).not.toContain('"+/');
    const run = stack.use(startLine("sealwatch run rotate-database-root connection=orders", you));
    const namesKey = async () => expect(run.said()).toContain("readDatabaseConnections") ?? true;
    await waitFor("the key to set", namesKey, { timeoutMs: 60_000 });
    await addToCluster(you, "readDatabaseConnections: true");
    expect(await leaks()).toEqual(["database/config/orders"]);
  });
});

describeWith(["openbao", "openssl"], "the policies on a server with namespaces", () => {
  it("cover the namespaces that init finds, and doctor reports those that come later", async () => {
    await using stack = new AsyncDisposableStack();
    const cluster = stack.use(await openBaoForTest({ nodes: 1, product: "openbao" }));
    const you = await openShell(stack, cluster);
    const readInTeam = async () =>
      (await send(cluster, "GET", "team/sys/mounts", undefined, await logIn(cluster, you))).statusCode;
    const doctor = async () => await runLine("sealwatch doctor || true", you);
    await runLine(INIT, you);

    await send(cluster, "POST", "sys/namespaces/team", {});

    expect([await readInTeam(), await doctor()]).toEqual([403, expect.stringContaining("childNamespaces: true")]);
    await addToCluster(you, "childNamespaces: true");
    expect([await readInTeam(), await doctor()]).toEqual([200, expect.not.stringContaining("childNamespaces")]);
    await runLine("sealwatch init --name prod --approver alice,bob --out later", you);
    expect(await readFile(join(you.cwd, "later/vault-setup.sh"), "utf8")).toContain('"+/sys/mounts"');
  });
});
