import { appendFile } from "node:fs/promises";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { configFile } from "../../../src/demo/openbao/server-node.ts";
import { waitUntilSettled } from "../../support/settled.ts";
import { runLine, type Account } from "./quick-start-shell.ts";

/** Follows the numbered steps of the fragment in what `init` printed. Each node is restarted at most once. */
export async function applyAdditions(printed: string, cluster: OpenBaoCluster, admin: Account): Promise<void> {
  const fragment = /^# What the servers .*?(?=\n\nNext:)/msu.exec(printed)?.[0] ?? "";
  for (const step of fragment.split(/^# \d\. /mu).slice(1)) {
    for (const command of step.match(/(?<=^# {6}).*/gmu) ?? []) await runLine(command, admin);
    if (step.startsWith("Add this"))
      for (const { directory } of cluster.nodes) await appendFile(configFile(directory), `${fragment}\n`);
    if (step.startsWith("Restart")) await restartEach(cluster);
  }
}

async function restartEach(cluster: OpenBaoCluster): Promise<void> {
  const active = await cluster.activeNode();
  for (const node of [...cluster.nodes.filter(({ name }) => name !== active.name), cluster.node(active.name)]) {
    await node.kill("SIGTERM");
    await node.start();
    await node.unseal();
    await waitUntilSettled(cluster);
  }
}
