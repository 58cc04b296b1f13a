import { exec } from "node:child_process";
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "@jest/globals";
import { nodeCommand, type NodeCommand } from "../../src/vocabulary/node-command.ts";
import { startInitFixture, TWO } from "../cli/init/init-fixture.ts";
import { openBaoForTest } from "../support/openbao.ts";
import { describeOnBoth } from "../support/real.ts";

describeOnBoth(["vault", "openbao"], "the commands for raft's data", (product) => {
  it("recover one survivor, go back to its archive, and empty only a stopped node", async () => {
    await using cluster = await openBaoForTest({ product, nodes: 3 });
    await using fixture = await startInitFixture();
    const node = await cluster.activeNode();
    const raftPath = join(dirname(node.directory), "{node}/data");
    const env = { VAULT_ADDR: node.address, VAULT_TOKEN: cluster.rootToken, VAULT_CACERT: cluster.caFile };
    expect(await fixture.init([...TWO, "--name", "prod"], { env })).toMatchObject({ code: 0 });
    // OpenBao does not report the path.
    expect((await fixture.config()).clusters[0]?.raftPath).toBe(product === "vault" ? raftPath : undefined);
    const run = async (name: NodeCommand, argument = "", stop = "false"): Promise<unknown> => {
      const site = { raftPath, commands: { stop: [stop], start: ["true"] } };
      return await promisify(exec)(nodeCommand(name, [node.name], { product, site }, argument));
    };
    const hasData = (): boolean => existsSync(join(node.directory, "data/vault.db"));

    await expect(run("rejoin")).rejects.toThrow("flock");
    expect(hasData()).toBe(true);

    await Promise.all(cluster.nodes.map(async (each) => await each.kill("SIGKILL")));
    await run("archive");
    await run("rejoin");
    expect(hasData()).toBe(false);
    await run("unarchive");
    await run("peers", JSON.stringify([{ id: node.name, address: node.clusterAddress.replace("https://", "") }]));
    await node.start();
    await node.unseal();
    expect((await cluster.activeNode()).name).toBe(node.name);

    await run("rejoin", "", `kill ${node.pid}`);
    expect(hasData()).toBe(false);
  }, 240_000);
});
