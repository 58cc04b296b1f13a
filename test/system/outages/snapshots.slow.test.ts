import { readdir, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { systemClock } from "../../../src/app/system.ts";
import { runTestCases } from "../alerts/cases/run-test-cases.ts";
import type { AlertTestCase } from "../alerts/cases/test-case.ts";
import { standbysOf } from "../runbooks/drills/inspect.ts";
import { describeWith } from "../../support/real.ts";
import { restartWith, restoreAndSeal, restoreForeign } from "./foreign-snapshot.ts";
import { saveSnapshot } from "./operator.ts";
import { waitForSeries } from "./surfaces.ts";
import { runIncidents } from "./run-incidents.ts";
import type { ActiveIncident, IncidentEnvironment, Incident } from "./incident.ts";
import { FIRST_BACKUP } from "./incident-fixture.ts";

/**
 * Saves whatever is served, as `curl -o` does. The file is backdated, because a file counts as possibly unfinished for
 * ten minutes.
 */
async function saveResponse(
  { cluster, backups }: IncidentEnvironment,
  address: string,
  token: string,
): Promise<ActiveIncident> {
  const headers = { "x-vault-token": token };
  const response = await fetch(`${address}/v1/sys/storage/raft/snapshot`, { headers, redirect: "manual" });
  await writeFile(join(backups, "nightly.snap"), Buffer.from(await response.arrayBuffer()));
  for (const name of await readdir(backups)) {
    const seconds = systemClock.now() / 1000 - (name === "nightly.snap" ? 10 : 24 * 60) * 60;
    await utimes(join(backups, name), seconds, seconds);
  }
  return { heal: async () => await saveSnapshot(cluster, join(backups, "by-hand.snap")) };
}

const INCIDENTS: readonly Incident[] = [
  {
    report: "V9",
    title: "The nightly job asked a standby for the snapshot ten minutes ago",
    // A standby of OpenBao 2.7 sends a whole snapshot.
    only: "vault",
    problem: "broken-backup",
    leavesNoTrace: true,
    make: async (environment) => {
      await environment.watch();
      const [standby] = await standbysOf(environment.cluster);
      return await saveResponse(environment, standby.address, environment.cluster.rootToken);
    },
  },
  {
    report: "V9",
    title: "The nightly job was refused ten minutes ago, and saved the error as a snapshot",
    problem: "broken-backup",
    leavesNoTrace: true,
    make: async (environment) => {
      await environment.watch();
      return await saveResponse(environment, (await environment.cluster.activeNode()).address, "expired");
    },
  },
  {
    report: "V2",
    title: "Another cluster's snapshot is restored by force, and no key share opens a node",
    problem: "rejected-shares",
    beside: ["sealed-node", "majority-sealed", "unlike-shares"],
    advice: "which is sealed anyway, and use the key shares of the cluster that the snapshot is from.",
    make: async ({ cluster, watch }) => {
      const prometheus = await watch();
      const { shares } = await restoreForeign(cluster);
      const node = cluster.node("vault-0");
      // An OpenBao node sometimes asks for as many key shares as the other cluster needed.
      const { t: needed } = (await cluster.call(node, "GET", "sys/seal-status")).body as { t: number };
      for (const [given, key] of cluster.unsealKeys.slice(0, needed).entries()) {
        await waitForSeries(prometheus, `sealwatch_node_seal_progress{vault_node="${node.name}"} == ${given}`);
        await cluster.call(node, "PUT", "sys/unseal", { key });
      }
      return { node: node.name, heal: async () => await restartWith(cluster, shares) };
    },
  },
  {
    report: "V2",
    title: "Another cluster's snapshot is restored and unsealed: every application is refused",
    problem: "changed-cluster",
    make: async ({ cluster, watch, backups }) => {
      await watch();
      const { shares, rootToken } = await restoreForeign(cluster);
      await restartWith(cluster, shares);
      const heal = async (): Promise<void> => {
        await restoreAndSeal(cluster, rootToken, join(backups, FIRST_BACKUP));
        await restartWith(cluster, cluster.unsealKeys.slice(0, 2));
      };
      return { heal };
    },
  },
];

const UNLIKE_SHARES: AlertTestCase = {
  alert: "VaultKeySharesDiffer",
  how: "The snapshot of a cluster with more key shares is restored by force, and one node is restarted",
  provoke: async ({ cluster }) => {
    const { shares } = await restoreForeign(cluster);
    const node = cluster.node("vault-0");
    await node.kill();
    await node.start();
    return async () => await restartWith(cluster, shares);
  },
};

describeWith(["vault", "prometheus", "alertmanager"], "incidents with snapshots, on HashiCorp Vault", () => {
  runIncidents("vault", INCIDENTS);
  runTestCases("vault", [UNLIKE_SHARES]);
});

describeWith(["openbao", "prometheus", "alertmanager"], "incidents with snapshots, on OpenBao", () => {
  runIncidents("openbao", INCIDENTS);
});
