import { expect, it, jest } from "@jest/globals";
import type { OpenBaoCluster } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { readVersion, requireBinary } from "../../../support/binaries.ts";
import { describeWith } from "../../../support/real.ts";
import { waitUntilSettled } from "../../../support/settled.ts";
import { joinAnew, restart, write } from "../../outages/operator.ts";
import { abortedBy, answeredBy, runDrill, skippedBy, type StepHandler, type Script } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { endDrill } from "./record.ts";
import { repairAuditTable } from "./recovery-mode.ts";
import { standbysOf } from "./inspect.ts";
import { OFFERED, onRecoveredNodes, preparedBy, saidIn, currentNode, unsealed } from "./upgrade-steps.ts";

jest.setTimeout(400_000);

describeWith(["vault", "vault-previous"], "upgrade on HashiCorp Vault", () => {
  it("is refused while an audit file has an executable mode, and begins when that is corrected", async () => {
    const binary = requireBinary("vault-previous");
    await using fixture = await startDrill(
      {
        nodes: 3,
        tls: false,
        binary,
        extraConfig: "raw_storage_endpoint = true",
      },
      OFFERED,
    );
    const { cluster } = fixture;
    const version = await readVersion("vault");
    const command = `runbook upgrade prod version=${version} snapshot=before.snap stable=2s`;
    await makeExecutable(cluster, "file-b/");

    const refused = await runDrill(fixture, { command }, {});

    expect(refused.ended.run).toMatchObject({ status: "finished", result: "stopped" });
    expect(await saidIn(fixture, refused)).toContain("the audit device file-b/ has an execute bit");

    await write(cluster, "sys/audit/file-c", {
      type: "file",
      options: { file_path: "audit-file-c.log", mode: "0600" },
    });
    await cluster.call(await cluster.activeNode(), "DELETE", "sys/audit/file-b");
    const carried = await runDrill(
      fixture,
      { command },
      { ...preparedBy("alice"), "rolling.swap": abortedBy("alice", "the checks have passed") },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "aborted" });
    await endDrill(fixture, carried, {
      name: "upgrade-audit-mode",
      fault: `an upgrade from ${await readVersion("vault-previous")}, refused at first for an audit file of mode 0755`,
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "/vault runbook upgrade",
      verified: "with another audit device, the run asks for the first node",
    });
  });

  it("shows the rollback when no new node can lead, and the recovery mode brings the data back", async () => {
    const binary = requireBinary("vault-previous");
    await using fixture = await startDrill(
      {
        nodes: 3,
        tls: false,
        binary,
        extraConfig: "raw_storage_endpoint = true",
      },
      OFFERED,
    );
    const { cluster } = fixture;
    const [survivor] = await standbysOf(cluster);
    await write(cluster, "cubbyhole/kept", { word: "still here" });
    await storeExecutable(cluster, ["file-a/", "file-b/"]);

    const carried = await runDrill(
      fixture,
      { command: `runbook upgrade prod version=${await readVersion("vault")} snapshot=before.snap stable=2s` },
      {
        ...rollingUpgrade(),
        "rolling.rescue": skippedBy("alice", "no node can be repaired"),
        "rolling.in_storage": answeredBy("alice", "yes"),
        "rolling.halt_all": async () => {
          for (const node of cluster.nodes) await node.kill();
        },
        "rolling.copy_data": answeredBy("alice", "yes"),
        "rolling.recover": async () => {
          await repairAuditTable(cluster, survivor, (table) => table.replaceAll('"0755"', '"0600"'));
          await restart(survivor);
        },
        "rolling.recovery.replace": answeredBy("alice", "replace"),
        "rolling.recovery.joined": onRecoveredNodes(async (node) => {
          node.useBinary(requireBinary("vault"));
          await joinAnew(node);
        }),
        "rolling.recovery.joined withdrawn": async () => {},
      },
    );

    expect(carried.ended.run).toMatchObject({ result: "resolved" });
    await waitUntilSettled(cluster);
    expect((await cluster.call(survivor, "GET", "cubbyhole/kept")).body).toMatchObject({
      data: { word: "still here" },
    });
    await endDrill(fixture, carried, {
      name: "upgrade-recovery-mode",
      fault: "the new version can open no audit device, which nothing showed before the old leader was stopped",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "/vault runbook upgrade",
      verified: "a secret of before is read, and two empty nodes joined to three healthy voters",
    });
  });
});

function rollingUpgrade(): Script {
  const swapped: StepHandler = async (moment) => {
    const node = currentNode(moment);
    await node.kill("SIGTERM");
    node.useBinary(requireBinary("vault"));
    await node.start();
  };
  return {
    ...preparedBy("alice"),
    "rolling.swap": swapped,
    "rolling.unseal": unsealed,
    "rolling.stop_leader": async (moment) => await currentNode(moment).kill("SIGTERM"),
    "rolling.swap_leader": swapped,
  };
}

/**
 * Writes an executable file mode directly into the audit table, which the next leader reads. Only versions before
 * 1.20.1 accept such a mode through their API.
 */
async function storeExecutable(cluster: OpenBaoCluster, paths: readonly string[]): Promise<void> {
  const { body } = await cluster.call(await cluster.activeNode(), "GET", "sys/raw/core/audit");
  const table = JSON.parse((body as { data: { value: string } }).data.value) as {
    entries: { path: string; options: object }[];
  };
  for (const entry of table.entries) if (paths.includes(entry.path)) entry.options = { ...entry.options, mode: "0755" };
  await write(cluster, "sys/raw/core/audit", { value: JSON.stringify(table) });
}

async function makeExecutable(cluster: OpenBaoCluster, path: string): Promise<void> {
  const leader = await cluster.activeNode();
  await storeExecutable(cluster, [path]);
  await restart(leader, "SIGTERM");
  await waitFor("the new leader to hear of every node", async () => {
    const state = await cluster.call(await cluster.activeNode(), "GET", "sys/storage/raft/autopilot/state");
    const { servers } = (state.body as { data: { servers: Record<string, { healthy: boolean; last_index: number }> } })
      .data;
    return Object.values(servers).every(({ healthy, last_index }) => healthy && last_index > 0) ? true : undefined;
  });
}
