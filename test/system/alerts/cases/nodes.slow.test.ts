import { rm, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { dataDirectory } from "../../../../src/demo/openbao/server-config.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { standbysOf } from "../../runbooks/drills/inspect.ts";
import { describeWith } from "../../../support/real.ts";
import { waitUntilSettled } from "../../../support/settled.ts";
import { startApplication } from "../../outages/application.ts";
import { blockTakeovers } from "../../outages/audit-pipes.ts";
import { leaveStandbysWithoutKey, nodesWithoutKey } from "../../outages/cut-rotation.ts";
import { editConfig, joinAnew, reload, restart, write } from "../../outages/operator.ts";
import { fillAuditLogs } from "../../outages/standby-faults.ts";
import { waitForSeries } from "../../outages/surfaces.ts";
import { runTestCases } from "./run-test-cases.ts";
import type { Heal, AlertTestCase, AlertTestEnvironment } from "./test-case.ts";

async function cutOffStandby({ cluster }: AlertTestEnvironment): Promise<Heal> {
  const [{ link }] = await standbysOf(cluster);
  const application = await startApplication(cluster);
  link?.cut();
  return async () => {
    using _ = application;
    link?.reconnect();
    await waitUntilSettled(cluster);
  };
}

async function removeStandby(cluster: OpenBaoCluster) {
  await waitUntilSettled(cluster);
  const [node] = await standbysOf(cluster);
  await write(cluster, "sys/storage/raft/remove-peer", { server_id: node.name });
  return node;
}

async function waitUntilActive(cluster: OpenBaoCluster, node: OpenBaoNode): Promise<void> {
  await waitFor(`${node.name} active`, async () => {
    if ((await cluster.call(node, "GET", "sys/health")).statusCode === 200) return true;
    throw new Error(`its log ends with ${(await node.log()).slice(-5000)}`);
  });
}

const WITHOUT_KEY: AlertTestCase = {
  alert: "VaultStandbyLacksKey",
  how: "The caller of a key rotation hangs up during it, and then the leader steps down",
  inputs: {},
  provoke: async ({ cluster }) => {
    await leaveStandbysWithoutKey(cluster);
    return async () => {
      for (const node of await nodesWithoutKey(cluster)) await restart(node);
      await waitUntilSettled(cluster);
    };
  },
};

const ON_VAULT: readonly AlertTestCase[] = [
  {
    alert: "VaultAuditDeviceFails",
    how: "One of the leader's two audit logs leads to `/dev/full`",
    provoke: async ({ cluster }) => {
      const leader = await cluster.activeNode();
      const file = join(leader.directory, "audit-file-b.log");
      await rm(file);
      await symlink("/dev/full", file);
      reload(leader);
      return async () => await rm(file).then(() => reload(leader));
    },
  },
  { alert: "VaultStandbyCutOff", how: "Raft's network to one standby is cut", provoke: cutOffStandby },
  WITHOUT_KEY,
  {
    alert: "VaultNodeEmpty",
    how: "A standby starts without its data, and without `retry_join`",
    provoke: async ({ cluster }) => {
      const [node] = await standbysOf(cluster);
      await node.kill();
      await node.removeData();
      const restore = await editConfig(node, (config) => config.replaceAll(/^ {2}retry_join \{[^}]*\}\n/gmu, ""));
      await node.start();
      return async () => {
        await restore();
        await write(cluster, "sys/storage/raft/remove-peer", { server_id: node.name });
        await joinAnew(node);
        await waitUntilSettled(cluster);
      };
    },
  },
  {
    alert: "VaultTakeoverHangs",
    how: "The leader dies, and an audit log of the standbys is a pipe that no process reads",
    provoke: async ({ cluster, hold }) => {
      const leader = await cluster.activeNode();
      const unblock = await blockTakeovers(await standbysOf(cluster));
      await leader.kill();
      return async () => {
        hold(await unblock());
        await restart(leader);
      };
    },
  },
];

const ON_OPENBAO: readonly AlertTestCase[] = [
  WITHOUT_KEY,
  {
    alert: "VaultStandbyFails",
    how: "Both audit logs of a standby lead to `/dev/full`",
    inputs: {},
    patienceMs: 480_000,
    provoke: async ({ cluster }) => await fillAuditLogs((await standbysOf(cluster))[0]),
  },
  {
    alert: "VaultStandbyStalled",
    how: "Raft's network to one standby is cut, while an application writes",
    provoke: cutOffStandby,
  },
  {
    alert: "VaultNodeServesOldSecrets",
    how: "A standby is removed from raft, and left running",
    provoke: async ({ cluster }) => {
      const node = await removeStandby(cluster);
      return async () => await joinAnew(node);
    },
  },
  {
    alert: "VaultTwoLeaders",
    how: "A removed standby is started with a `peers.json` that names it alone",
    provoke: async ({ cluster, prometheus }) => {
      const node = await removeStandby(cluster);
      await node.kill();
      await waitForSeries(prometheus, `sealwatch_problem{problem="non-member",vault_node="${node.name}"}`);
      const peers = [{ id: node.name, address: new URL(node.clusterAddress).host }];
      await writeFile(join(dataDirectory(node.directory), "raft", "peers.json"), JSON.stringify(peers));
      await restart(node);
      await waitUntilActive(cluster, node);
      return async () => await joinAnew(node);
    },
  },
];

const NO_TELEMETRY: AlertTestCase = {
  alert: "VaultTelemetryOff",
  how: "The node is restarted with a `prometheus_retention_time` of zero",
  provoke: async ({ cluster }) => {
    const node = await cluster.activeNode();
    const restore = await editConfig(node, (config) => config.replace('_time = "24h"', '_time = "0s"'));
    await restart(node);
    return async () => await restore().then(async () => await restart(node));
  },
};

describeWith(["vault", "prometheus", "alertmanager"], "alerts of single nodes, on HashiCorp Vault", () => {
  runTestCases("vault", ON_VAULT, { cluster: { links: true }, scrapeMs: 4000 });
  runTestCases("vault", [NO_TELEMETRY], { cluster: { nodes: 1 } });
});

describeWith(["openbao", "prometheus", "alertmanager"], "alerts of single nodes, on OpenBao", () => {
  runTestCases("openbao", ON_OPENBAO, { cluster: { links: true } });
});
