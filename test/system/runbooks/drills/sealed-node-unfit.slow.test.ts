import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "@jest/globals";
import type { OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { abortedBy, answeredBy, fixedBy, runDrill } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { endDrill } from "./record.ts";
import { standbysOf, allTextOf } from "./inspect.ts";

const SHAMIR = { nodes: 3, seal: { type: "shamir", shares: 3, threshold: 2 } } as const;
const CLUSTER = "3 nodes, Shamir 2 of 3";

/**
 * Removes `retry_join`, so that an empty node stays uninitialised. Otherwise it would find its peers and become a
 * sealed member.
 */
async function forgetPeers({ directory }: OpenBaoNode): Promise<void> {
  const file = join(directory, "server.hcl");
  const text = await readFile(file, "utf8");
  await writeFile(file, text.replaceAll(/ {2}retry_join \{[^}]*\}\n/gu, ""));
}

describeOnBoth(["vault", "openbao", "openssl"], "sealed-node on a real node that must not be unsealed", (product) => {
  it("without its data: it says that the volume is wrong, and initialises nothing", async () => {
    await using fixture = await startDrill({ product, ...SHAMIR });
    const { cluster } = fixture;
    const [node] = await standbysOf(cluster);
    await node.kill();
    await node.removeData();
    await forgetPeers(node);
    await node.start();

    const carried = await runDrill(
      fixture,
      { command: `runbook sealed-node prod ${node.name}` },
      { join_empty: abortedBy("alice", "the wrong volume is mounted") },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "aborted" });
    expect(allTextOf(carried.ended)).toContain("Do not initialize");
    expect(await cluster.call(node, "GET", "sys/health", undefined, "")).toMatchObject({
      statusCode: 501,
      body: { initialized: false },
    });
    await endDrill(fixture, carried, {
      name: "sealed-node-uninitialised",
      fault: "a node started with an empty data directory and found none of its peers",
      cluster: CLUSTER,
      begun: "command",
      verified: "the node's own sys/health still says 501, not initialised",
    });
  }, 120_000);

  it("removed from raft and started again: OpenBao calls it sealed, raft does not list it, and nobody is asked for a share", async () => {
    await using fixture = await startDrill({ product, ...SHAMIR });
    const { cluster } = fixture;
    const [node] = await standbysOf(cluster);
    const leader = await cluster.activeNode();
    await cluster.call(leader, "POST", "sys/storage/raft/remove-peer", { server_id: node.name });
    await node.kill();
    await node.start();

    const carried = await runDrill(
      fixture,
      { alert: "VaultNodeSealed", labels: { vault_node: node.name } },
      { replace: answeredBy("alice", "finish") },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "stopped" });
    expect(allTextOf(carried.ended)).toContain(`Do not start or unseal ${node.name}`);
    const { body } = await cluster.call(node, "GET", "sys/seal-status", undefined, "");
    expect(body).toMatchObject({ sealed: true, progress: 0, initialized: true });
    const raft = await cluster.call(leader, "GET", "sys/storage/raft/configuration");
    expect(JSON.stringify(raft.body)).not.toContain(`"${node.name}"`);
    await endDrill(fixture, carried, {
      name: "sealed-node-removed",
      fault: "a standby was removed from raft and its process started again with its old data",
      cluster: CLUSTER,
      begun: "alert VaultNodeSealed",
      verified: "the node is sealed without a share entered, and raft's configuration does not list it",
    });
  }, 120_000);

  // Vault seals a node that was removed.
  if (product === "openbao") {
    it("removed from raft and still unsealed: the run has it stopped", async () => {
      await using fixture = await startDrill({ product, ...SHAMIR });
      const { cluster } = fixture;
      const [node] = await standbysOf(cluster);
      await cluster.call(await cluster.activeNode(), "POST", "sys/storage/raft/remove-peer", { server_id: node.name });

      const carried = await runDrill(
        fixture,
        { command: `runbook sealed-node prod ${node.name}` },
        { stop_old: fixedBy(async () => await node.kill()), replace: answeredBy("alice", "finish") },
      );

      expect(carried.ended.run).toMatchObject({ status: "finished", result: "stopped" });
      expect(node.pid).toBeUndefined();
      await endDrill(fixture, carried, {
        name: "sealed-node-removed-unsealed",
        fault: "a standby was removed from raft while it ran",
        cluster: CLUSTER,
        begun: "command",
        verified: "no process of the node runs",
      });
    }, 120_000);
  }

  it("that hangs or does not run: it is checked or started, and nobody calls it lost", async () => {
    await using fixture = await startDrill({ product, ...SHAMIR });
    const { cluster } = fixture;
    const [hanging, killed] = await standbysOf(cluster);
    hanging.suspend();
    const first = await runDrill(
      fixture,
      { command: `runbook sealed-node prod ${hanging.name}` },
      { cause: fixedBy(async () => hanging.resume()) },
    );
    await killed.kill();
    const second = await runDrill(
      fixture,
      { command: `runbook sealed-node prod ${killed.name}` },
      {
        start_node: fixedBy(async () => await killed.start()),
        "each.key_shares": fixedBy(async () => await killed.unseal()),
      },
    );

    for (const { ended } of [first, second])
      expect(ended.run).toMatchObject({ status: "finished", result: "resolved" });
    expect((await cluster.call(killed, "GET", "sys/seal-status")).body).toMatchObject({ sealed: false });
    await waitFor("the node that hung, unsealed as it was", async () =>
      (await cluster.call(hanging, "GET", "sys/health", undefined, "")).statusCode === 429 ? true : undefined,
    );
    await endDrill(fixture, first, {
      name: "sealed-node-hangs",
      fault: "a standby hangs (SIGSTOP)",
      cluster: CLUSTER,
      begun: "command",
      verified: "sys/health of the node says unsealed, 429, as soon as it goes on",
    });
    await endDrill(fixture, second, {
      name: "sealed-node-killed",
      fault: "a standby's process is killed",
      cluster: CLUSTER,
      begun: "command",
      verified: "the node's own sys/seal-status says unsealed",
    });
  }, 120_000);
});
