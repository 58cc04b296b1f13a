import { expect, it, jest } from "@jest/globals";
import type { OpenBaoCluster } from "../../../src/sandbox/openbao/openbao.ts";
import { waitFor } from "../../../src/sandbox/wait-for.ts";
import { readVersion, requireBinary } from "../../support/binaries.ts";
import { describeWith } from "../../support/real.ts";
import { restart, write } from "../../troubles/operator.ts";
import { answeredBy, carryOut, type Scene } from "./carry-out.ts";
import { startDrill } from "./drill-world.ts";
import { endDrill } from "./record.ts";
import { preparedBy, saidIn, turnOf, unsealed } from "./upgrade-hands.ts";

jest.setTimeout(400_000);

describeWith(["vault", "vault-previous"], "upgrade on HashiCorp Vault", () => {
  it("is refused while an audit file has an executable mode, and carried out when that is corrected", async () => {
    const binary = requireBinary("vault-previous");
    await using world = await startDrill({ nodes: 3, tls: false, binary, extraConfig: "raw_storage_endpoint = true" });
    const { cluster } = world;
    const version = await readVersion("vault");
    const command = `runbook upgrade prod version=${version} snapshot=before.snap stable=2s`;
    await makeExecutable(cluster, "file-b/");

    const refused = await carryOut(world, { command }, {});

    expect(refused.ended.run).toMatchObject({ status: "finished", result: "stopped" });
    expect(await saidIn(world, refused)).toContain("the audit device file-b/ has an execute bit");

    await write(cluster, "sys/audit/file-c", {
      type: "file",
      options: { file_path: "audit-file-c.log", mode: "0600" },
    });
    await cluster.call(await cluster.activeNode(), "DELETE", "sys/audit/file-b");
    const carried = await carryOut(
      world,
      { command },
      {
        ...preparedBy("alice"),
        between: answeredBy("alice", "0"),
        "rolling.swap": swapped,
        "rolling.unseal": unsealed,
        "rolling.stop_leader": async (moment) => await turnOf(moment).kill("SIGTERM"),
        "rolling.swap_leader": swapped,
      },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    for (const node of cluster.nodes)
      expect((await cluster.call(node, "GET", "sys/health")).body).toMatchObject({ version, sealed: false });
    await endDrill(world, carried, {
      name: "upgrade-vault-audit-mode",
      fault: `an upgrade from ${await readVersion("vault-previous")}, refused at first for an audit file of mode 0755`,
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "/vault runbook upgrade",
      verified: `every node's own sys/health says unsealed, and ${version}`,
    });
  });
});

const swapped: Scene = async (moment) => {
  const node = turnOf(moment);
  await node.kill("SIGTERM");
  node.useBinary(requireBinary("vault"));
  await node.start();
};

/** Only versions before 1.20.1 take such a mode by their API, so it is written into the storage, which the next leader reads. */
async function makeExecutable(cluster: OpenBaoCluster, path: string): Promise<void> {
  const leader = await cluster.activeNode();
  const { body } = await cluster.call(leader, "GET", "sys/raw/core/audit");
  const table = JSON.parse((body as { data: { value: string } }).data.value) as {
    entries: { path: string; options: object }[];
  };
  for (const entry of table.entries) if (entry.path === path) entry.options = { ...entry.options, mode: "0755" };
  await write(cluster, "sys/raw/core/audit", { value: JSON.stringify(table) });
  await restart(leader, "SIGTERM");
  await waitFor("the new leader to hear of every node", async () => {
    const state = await cluster.call(await cluster.activeNode(), "GET", "sys/storage/raft/autopilot/state");
    const { servers } = (state.body as { data: { servers: Record<string, { healthy: boolean; last_index: number }> } })
      .data;
    return Object.values(servers).every(({ healthy, last_index }) => healthy && last_index > 0) ? true : undefined;
  });
}
