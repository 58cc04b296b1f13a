import { rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it, jest } from "@jest/globals";
import { main } from "../../src/cli/main.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { call, captureIo } from "./captured-io.ts";
import { startClusterFiles, type ClusterFiles } from "./cluster-files.ts";

jest.setTimeout(60_000);

const envOf = ({ cluster, directory }: ClusterFiles, node = 1) => ({
  HOME: directory,
  VAULT_ADDR: cluster.nodes[node]?.address ?? "",
});

const changesOf = ({ cluster }: ClusterFiles) =>
  cluster.calls.filter(({ method, path }) => method !== "GET" && !path.includes("capabilities"));

async function nodesSeen(env: Record<string, string>, ...args: readonly string[]): Promise<number> {
  const [report] = JSON.parse((await call(["status", "--json", ...args], env)).out) as [{ nodes: unknown[] }];
  return report.nodes.length;
}

describe("without a configuration", () => {
  it("shows the whole cluster from a standby, with the token that `vault login` saved", async () => {
    await using files = await startClusterFiles();
    expect(await nodesSeen(envOf(files))).toBe(1);

    await writeFile(join(files.directory, ".vault-token"), `${files.cluster.rootToken}\n`);

    expect(await nodesSeen(envOf(files))).toBe(3);
  });

  it("calls the cluster by its own name for people, and `default` for scripts", async () => {
    await using files = await startClusterFiles();
    await using unnamed = await startClusterFiles({}, { clusterName: "vault-cluster-0a1b2c3d" });
    const env = { ...envOf(files), VAULT_TOKEN: files.cluster.rootToken };
    const status = async (...args: readonly string[]) => (await call(["status", ...args], env)).out;

    expect(await status()).toMatch(/^prod: /u);
    expect(await status("prod")).toMatch(/^prod: /u);
    expect(await status("default")).toMatch(/^default: /u);
    expect(JSON.parse(await status("--json"))).toMatchObject([{ cluster: "default" }]);
    expect((await call(["status"], envOf(unnamed))).out).toMatch(/^default: /u);
  });

  it("remembers under the cluster's own name what a run saw, and prints a command that starts", async () => {
    await using files = await startClusterFiles();
    const env = { ...envOf(files), VAULT_TOKEN: files.cluster.rootToken };
    await call(["run", "first-look"], env);
    await files.cluster.stop("vault-2");

    const [own, stored] = [await call(["status"], env), await call(["status", "default"], env)];
    const nodesOf = ({ out }: typeof own) => out.match(/^ +vault-\d +\S+/gmu);
    const printed = /sealwatch (run .*)/u.exec(own.out)?.[1]?.split(" ") ?? [];

    expect([own.code, nodesOf(own)]).toEqual([1, nodesOf(stored)]);
    expect(own.out).not.toContain("default");
    expect((await call([...printed, "--dry-run"], env)).out).toMatch(/^run-\w+: /u);
  });

  it("knows the node at the address by its raft id too", async () => {
    await using files = await startClusterFiles();
    const env = { ...envOf(files, 0), VAULT_TOKEN: files.cluster.rootToken };

    expect((await call(["status"], env)).out).toMatch(/^ +vault-0 .*active/mu);
    for (const node of ["vault-0", "127.0.0.1"])
      expect((await call(["run", "move-leader", `node=${node}`, "--dry-run"], env)).out).toContain("sys/step-down");
  });

  it("names an unknown node, and does not ask for the only cluster", async () => {
    await using files = await startClusterFiles();

    const { err } = await call(["run", "lost-peer", "node=other"], {
      ...envOf(files),
      VAULT_TOKEN: files.cluster.rootToken,
    });

    expect(err).toContain('has no node "other"');
    expect(err).not.toContain("missing");
  });

  it("suggests no healthy node for a member that was never seen", async () => {
    await using files = await startClusterFiles();
    await files.cluster.stop("vault-2");

    const { err } = await call(["run", "lost-peer", "node=vault-2"], {
      ...envOf(files),
      VAULT_TOKEN: files.cluster.rootToken,
    });

    expect(err).toContain("lost-member");
    expect(err).not.toContain("did you mean");
  });

  it("waits for the other nodes behind a slow link", async () => {
    await using files = await startClusterFiles();
    files.cluster.setLatency(550);

    expect(await nodesSeen({ ...envOf(files), VAULT_TOKEN: files.cluster.rootToken })).toBe(3);
  });

  it("prefers the variable to the saved token, and follows BAO_TOKEN_PATH", async () => {
    await using files = await startClusterFiles();
    await writeFile(join(files.directory, ".vault-token"), "expired");
    await writeFile(join(files.directory, "bao-token"), files.cluster.rootToken);

    expect(await nodesSeen({ ...envOf(files), VAULT_TOKEN: files.cluster.rootToken })).toBe(3);
    expect(await nodesSeen({ ...envOf(files), BAO_TOKEN_PATH: join(files.directory, "bao-token") })).toBe(3);
  });

  it("does not call a cluster down because the saved token has expired", async () => {
    await using files = await startClusterFiles();
    await writeFile(join(files.directory, ".vault-token"), "expired");

    expect(await call(["status"], envOf(files, 0))).toMatchObject({ code: 0 });
  });

  it("never lends the saved token to a configuration file", async () => {
    await using files = await startClusterFiles();
    await writeFile(join(files.directory, ".vault-token"), files.cluster.rootToken);

    const { out } = await call(["status", "--config", files.config], envOf(files));

    expect(out).toContain("no token is configured");
  });

  it("runs what only reads, plans the rest, and starts nothing that could change the cluster", async () => {
    await using files = await startClusterFiles();
    const env = { ...envOf(files), VAULT_TOKEN: files.cluster.rootToken };

    expect(await call(["run", "first-look"], env)).toMatchObject({ code: 0 });
    expect((await call(["run", "move-leader", "node=vault-0", "--dry-run"], env)).out).toContain("PLAN: 1 call");
    for (const args of [["move-leader", "node=vault-0"], ["lease-explosion"], ["rotate-keyring", "--drill"]])
      expect(await call(["run", ...args], env)).toMatchObject({
        code: 2,
        err: expect.stringContaining("sealwatch init"),
      });
    expect(changesOf(files)).toEqual([]);
  });

  it("cannot steer a run of a configured sealwatch whose store it finds", async () => {
    await using files = await startClusterFiles();
    const env = { ...envOf(files), VAULT_TOKEN: files.cluster.rootToken };
    const stop = new AbortController();
    const { io, out } = captureIo();
    const args = ["run", "move-leader", "node=vault-0", "--config", files.config];
    const running = main(args, { io, env, signal: stop.signal });
    const runId = await waitFor("a gate", async () => /(?<=sealwatch approve )run-\w+/u.exec(out.join("\n"))?.[0]);
    const before = process.cwd();
    await rename(files.config, `${files.config}.away`);
    process.chdir(files.directory);

    const result = await call(["abort", runId, "--reason", "none"], env).finally(() => process.chdir(before));
    stop.abort();
    await running;

    expect(result).toMatchObject({ code: 2, err: expect.stringContaining("needs a configuration") });
  });
});
