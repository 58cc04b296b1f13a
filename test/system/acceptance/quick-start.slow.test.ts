import { chown, copyFile, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import { findFreePorts } from "../../../src/demo/openbao/free-ports.ts";
import { AUDIT_DEVICES } from "../../../src/demo/openbao/server-config.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { shellLines } from "../repository/markdown-commands.ts";
import { QUICK_START } from "../repository/who-runs.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { portsOfWorker } from "../../support/ports.ts";
import { describeOnBoth } from "../../support/real.ts";
import { applyAdditions } from "./apply-additions.ts";
import { BOB, installed, openShells, publicDirectory } from "./installed-shells.ts";
import { runLine, startLine } from "./quick-start-shell.ts";

/*
 * Types the lines of the quick start, in their order. It puts in only what a reader would (the active node, the run's
 * id) and free ports. As root, Bob is another user of the operating system.
 */
jest.setTimeout(900_000);

const [, ...LINES] = shellLines.filter(({ file }) => file === QUICK_START).map(({ line }) => line);
const SLOWLY = { timeoutMs: 180_000, everyMs: 500 };

async function textsIn(directory: string): Promise<Readonly<Record<string, string>>> {
  const entries = (await readdir(directory, { recursive: true, withFileTypes: true })).filter((entry) =>
    entry.isFile(),
  );
  const paths = entries.map(({ parentPath, name }) => join(parentPath, name));
  return Object.fromEntries(await Promise.all(paths.map(async (path) => [path, await readFile(path, "latin1")])));
}

const textAt = async (url: string, headers = {}): Promise<string> => await (await fetch(url, { headers })).text();

describeOnBoth(["vault", "openbao", "openssl", "prometheus", "alertmanager"], "the quick start", (product) => {
  it("leads to a scrape, a delivered alert, connected logs, and a step-down that a second person approves", async () => {
    const prefix = await installed();
    await using stack = new AsyncDisposableStack();
    // Vault is tested with an audit device, and OpenBao without, to cover both cases.
    const audit = product === "vault" ? AUDIT_DEVICES.slice(0, 1) : [];
    const cluster = stack.use(await openBaoForTest({ nodes: 3, product, bare: true, audit }));
    const { you, bob } = await openShells(await publicDirectory(stack), cluster, prefix);
    const vault = async (path: string) => (await cluster.call(await cluster.activeNode(), "GET", path)).body;
    const listed = async (path: string) =>
      ((await vault(`${path}?list=true`)) as { data: { keys: string[] } }).data.keys;
    const [own, prometheus, alertmanager] = (await findFreePorts(3, portsOfWorker())).map(
      (port) => `127.0.0.1:${port}`,
    );
    const lines = LINES.map((line) =>
      line
        .replaceAll("127.0.0.1:9410", `${own}`)
        .replaceAll("127.0.0.1:9090", `${prometheus}`)
        .replaceAll("127.0.0.1:9093", `${alertmanager}`),
    );
    const next = (start: string): string => {
      expect(lines[0]?.slice(0, start.length)).toBe(start);
      return lines.shift() ?? "";
    };
    const startServer = async (start: string, address = "") => {
      const server = stack.use(startLine(next(start).replace(/ &$/u, ""), you));
      await waitFor(
        `${start} ready`,
        async () => (await fetch(`http://${address}/-/ready`)).ok || undefined,
        SLOWLY,
      ).catch((error) => Promise.reject(new Error(`${error}: ${server.said()}`)));
      return server;
    };

    const status = await runLine(next("sealwatch status"), you);
    expect(status.match(/^ {2}\S+ +(?:active|standby) /gmu)).toHaveLength(3);

    const changing = `sealwatch run move-leader node=${(await cluster.activeNode()).name}`;
    await expect(runLine(changing, you)).rejects.toThrow("needs a configuration");
    expect(await runLine("sealwatch doctor", you)).toContain("no runbook can change anything");

    const before = [await listed("sys/policies/acl"), await listed("auth/token/accessors")];
    const result = await runLine(next("sealwatch init"), you);
    expect(result).toContain("telemetry {");
    expect(result.includes("sealwatch-audit.log")).toBe(audit.length === 0);
    expect([await listed("sys/policies/acl"), await listed("auth/token/accessors")]).toEqual(before);

    const setup = next("sh vault-setup.sh");
    const printed = await runLine(setup, you);
    const files = await textsIn(you.cwd);
    await runLine(setup, you);
    expect(await textsIn(you.cwd)).toEqual(files);
    expect(await listed("auth/sealwatch/role/sealwatch/secret-id")).toHaveLength(1);
    await writeFile(join(you.cwd, "secrets/sealwatch-operator.secret-id"), "no longer valid");
    await runLine(setup, you);
    expect(await listed("auth/sealwatch/role/sealwatch-operator/secret-id")).toHaveLength(2);
    expect(await vault("sys/auth/sealwatch/tune")).toMatchObject({ data: { user_lockout_disable: true } });
    for (const [path, text] of Object.entries(files)) {
      expect(text).not.toContain(cluster.rootToken);
      if (!path.includes("/secrets/")) continue;
      expect([path, (await stat(path)).mode & 0o777]).toEqual([path, 0o600]);
      expect(result + printed).not.toContain(text.trim());
    }

    await applyAdditions(result, cluster, you);
    const active = await cluster.activeNode();

    await startServer("sealwatch serve", own);
    await startServer("prometheus", prometheus);
    await startServer("alertmanager", alertmanager);
    const query = async (promql: string) =>
      JSON.parse(await textAt(`http://${prometheus}/api/v1/query?query=${encodeURIComponent(promql)}`)).data.result;
    await waitFor(
      "a scrape",
      async () => (await query("sealwatch_node_sealed == 0")).length === 3 || undefined,
      SLOWLY,
    );
    expect(await query('sealwatch_raft_margin{vault_cluster="prod"} == 1')).toHaveLength(1);
    const doctor = await runLine(next("sealwatch doctor"), you);
    expect(doctor).toContain("a token was minted and revoked for each");
    expect(doctor).toContain("it went through Alertmanager to sealwatch, and resolved");
    expect(doctor).toContain("read from its file");
    expect(doctor).toContain("the last record from its file");
    expect(doctor).not.toMatch(/WARNING +(?:telemetry|logs|audit-log)\b/u);

    const run = stack.use(startLine(next("sealwatch run move-leader").replace("vault-0", active.name), you));
    const runId = await waitFor(
      "the gate",
      async () => /(?<=sealwatch approve )run-\w+/u.exec(run.said())?.[0],
      SLOWLY,
    );
    await expect(runLine(`sealwatch approve ${runId}`, you)).rejects.toThrow("another person must approve");
    await copyFile(join(you.cwd, "secrets/bob.token"), join(bob.cwd, "bob.token"));
    if (BOB !== undefined) {
      await chown(join(bob.cwd, "bob.token"), BOB, BOB);
      const reach = `for file in sealwatch.db secrets; do test -r '${you.cwd}'/$file -o -w '${you.cwd}'/$file && echo $file; done; true`;
      expect(await runLine(reach, bob)).toBe("");
    }
    expect((await cluster.activeNode()).name).toBe(active.name);
    await runLine(next("sealwatch approve").replace("RUN", runId), bob);
    const code = await run.ended;
    expect([code, run.said()]).toEqual([0, expect.stringContaining("RESOLVED")]);
    expect((await cluster.activeNode()).name).not.toBe(active.name);
    const record = await runLine(`sealwatch run export ${runId}`, you);
    expect(record).toContain("approved by bob");
    expect(record).toContain("the token of this call was revoked");
    expect(lines).toEqual([]);

    const native = 'vault_runtime_num_goroutines{vault_cluster="prod"}';
    await waitFor("Vault's own metrics", async () => (await query(native)).length > 0 || undefined, SLOWLY);
    const tokens = await listed("auth/token/accessors");
    const last = await runLine("sealwatch status --login", you);
    expect(last).not.toContain("does not log in");
    expect(await listed("auth/token/accessors")).toHaveLength(tokens.length);

    // With no further setup, a node's own error is quoted.
    const broken = cluster.node(active.name);
    await broken.kill("SIGTERM");
    await rm(join(broken.directory, "..", "tls", `${broken.name}.key`));
    await expect(broken.start()).rejects.toThrow("cannot start");
    expect(await runLine("sealwatch status || true", you)).toContain("error loading TLS cert");
  });
});
