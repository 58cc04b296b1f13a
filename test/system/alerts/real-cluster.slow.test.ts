import { rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { rulesOf, shippedRuleFiles } from "../../../src/alerting/rule-files.ts";
import { createBackupWatches } from "../../../src/app/backups.ts";
import type { OpenBaoCluster, OpenBaoNode } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { createCollectors } from "../../../src/exporter/registry.ts";
import { wholeSnapshot } from "../../backup/make-snapshot.ts";
import { withFailingAudit } from "../acceptance/failing-audit.ts";
import { exporterView } from "../../exporter/exporter-view.ts";
import { serve } from "../../exporter/serve.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { startPrometheus, type RunningPrometheus } from "../../support/prometheus.ts";
import { describeWith } from "../../support/real.ts";
import { writeRules } from "../../support/rules.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";

/** The alerts that this file sees on a real cluster; `cases/` has them all. */
const PLAYED = new Set([
  "SealwatchCollectorFailing",
  "VaultAuditBlocked",
  "VaultBackupStale",
  "VaultNoActiveNode",
  "VaultNodeSealed",
  "VaultNodeUnreachable",
  "VaultQuorumAtRisk",
]);
const rules = (await shippedRuleFiles()).flatMap(rulesOf);
const alerts = Object.fromEntries(rules.map(({ alert }) => [alert, { enabled: PLAYED.has(alert), for: "2s" }]));

describeWith(["openbao", "openssl", "prometheus"], "the alerts on a real cluster of three", () => {
  const resources = new AsyncDisposableStack();
  let bao: OpenBaoCluster;
  let prometheus: RunningPrometheus;
  let backup: string;

  beforeAll(async () => {
    const directory = resources.use(await temporaryDirectory()).path;
    const backups = resources.use(await temporaryDirectory()).path;
    backup = path.join(backups, "vault.snap");
    await writeFile(backup, wholeSnapshot());
    bao = resources.use(await openBaoForTest({ nodes: 3 }));
    const disk = { name: "disk", directory: backups, suffix: ".snap", interval: 3_600_000, refresh: 200 };
    const collectors = createCollectors({
      backups: createBackupWatches([{ name: "prod", backups: [disk] }], { env: {} }).all,
    });
    for (const { background } of collectors) {
      background?.start();
      resources.defer(async () => await background?.stop());
    }
    const vault = await exporterView(bao, collectors);
    resources.defer(() => vault.close());
    const clock = { now: () => Date.now() };
    const { url } = resources.use(await serve({ clusters: [vault], collectors, clock }));
    prometheus = resources.use(
      await startPrometheus({
        directory,
        scrape: [{ job: "sealwatch", targets: [new URL(url).host], intervalMs: 3000 }],
        rules: await writeRules(directory, { alerts }),
      }),
    );
  });

  afterAll(() => resources.disposeAsync());

  const untilMargin = async (margin: number): Promise<void> => {
    await waitFor(`a margin of ${margin}`, async () =>
      (await prometheus.query("sealwatch_raft_margin"))[0]?.value === margin ? true : undefined,
    );
  };

  const standby = async (): Promise<OpenBaoNode> => {
    const active = await bao.activeNode();
    const found = bao.nodes.find(({ name, pid }) => name !== active.name && pid !== undefined);
    if (found === undefined) throw new Error("no standby runs");
    return found;
  };

  it("are all quiet while all is well", async () => {
    await untilMargin(1);

    // On a busy machine, a scrape may be cut short and raise an alert, which the next scrape ends.
    for (const { alert, expr } of rules.filter((rule) => PLAYED.has(rule.alert)))
      await waitFor(`no cause for ${alert}`, async () => {
        expect(await prometheus.query(expr)).toEqual([]);
        return true;
      });
  });

  it("VaultBackupStale fires when the only backup is gone, and resolves when there is one", async () => {
    await rm(backup);
    const [alert] = await prometheus.waitForAlert("VaultBackupStale", "firing");
    await writeFile(backup, wholeSnapshot());

    expect(alert?.labels).toMatchObject({ vault_cluster: "prod", destination: "disk", runbook: "stale-backup" });
    await prometheus.waitForAlert("VaultBackupStale", "inactive");
  });

  it("VaultAuditBlocked fires while no audit device of the active node can write, and resolves when one can", async () => {
    await withFailingAudit(await bao.activeNode(), async () => {
      const [alert] = await prometheus.waitForAlert("VaultAuditBlocked", "firing", 60_000);
      expect(alert?.labels).toMatchObject({ vault_cluster: "prod", runbook: "audit-device-failure" });
    });

    await prometheus.waitForAlert("VaultAuditBlocked", "inactive", 60_000);
  });

  it("VaultNodeSealed and VaultQuorumAtRisk name the sealed node, and end when it is unsealed", async () => {
    const node = await standby();
    await node.seal();

    const [sealed] = await prometheus.waitForAlert("VaultNodeSealed", "firing");
    const [atRisk] = await prometheus.waitForAlert("VaultQuorumAtRisk", "firing", 60_000);
    await node.unseal();

    expect(sealed?.labels).toMatchObject({ vault_cluster: "prod", vault_node: node.name, runbook: "sealed-node" });
    expect(atRisk?.labels).toMatchObject({ vault_cluster: "prod", vault_node: node.name, runbook: "lost-peer" });
    await prometheus.waitForAlert("VaultNodeSealed", "inactive");
    await prometheus.waitForAlert("VaultQuorumAtRisk", "inactive", 60_000);
  });

  it("VaultNodeUnreachable and VaultQuorumAtRisk name a dead voter, which is not called sealed", async () => {
    await untilMargin(1);
    const node = await standby();
    await node.kill();

    const [unreachable] = await prometheus.waitForAlert("VaultNodeUnreachable", "firing");
    const [atRisk] = await prometheus.waitForAlert("VaultQuorumAtRisk", "firing", 60_000);

    const named = { vault_cluster: "prod", vault_node: node.name, runbook: "lost-peer" };
    expect(unreachable?.labels).toMatchObject({ ...named, severity: "warning" });
    expect(atRisk?.labels).toMatchObject(named);
    // On a busy machine, a collector may time out and raise an alert, which the next scrape ends.
    await waitFor("these two alerts alone", async () => {
      const names = (await prometheus.alerts()).map(({ labels }) => labels["alertname"] ?? "");
      expect(names.toSorted()).toEqual(["VaultNodeUnreachable", "VaultQuorumAtRisk"]);
      return true;
    });
  });

  it("VaultNoActiveNode fires when the next voter dies, with what cannot be read then, and all end when both are back", async () => {
    await (await standby()).kill();

    const [alert] = await prometheus.waitForAlert("VaultNoActiveNode", "firing", 60_000);
    const failing = await prometheus.waitForAlert("SealwatchCollectorFailing", "firing");
    for (const node of bao.nodes.filter(({ pid }) => pid === undefined)) {
      await node.start();
      await node.unseal();
    }

    expect(alert?.labels).toMatchObject({ vault_cluster: "prod", runbook: "no-leader" });
    expect(failing[0]?.labels).toMatchObject({
      vault_cluster: "prod",
    });
    for (const name of ["VaultNoActiveNode", "SealwatchCollectorFailing", "VaultNodeUnreachable"])
      await prometheus.waitForAlert(name, "inactive", 60_000);
  });
});
