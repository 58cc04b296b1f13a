import { readFile, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { expect, it } from "@jest/globals";
import { findFreePorts } from "../../../src/demo/openbao/free-ports.ts";
import type { OpenBaoNode } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { exporterView } from "../../exporter/exporter-view.ts";
import { readPage } from "../../exporter/native/read-page.ts";
import { createLeasesCollector } from "../../../src/exporter/collectors/leases.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { portsOfWorker } from "../../support/ports.ts";
import { describeOnBoth } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { MANUAL, startSideBySide } from "./side-by-side.ts";

/** Restarts the node with the manual's listener, and gives its address. */
async function addListener(node: OpenBaoNode): Promise<string> {
  const [port, clusterPort] = await findFreePorts(2, portsOfWorker());
  const file = join(node.directory, (await readdir(node.directory)).find((name) => name.endsWith(".hcl")) ?? "");
  const config = await readFile(file, "utf8");
  const files = /tls_cert_file.*\n.*tls_key_file.*/u;
  const stanza = (/```hcl\n([^`]*)/u.exec(MANUAL)?.[1] ?? "")
    .replace(/"10[^"]*"/u, `"127.0.0.1:${port}"\n  cluster_address = "127.0.0.1:${clusterPort}"`)
    .replace(files, files.exec(config)?.[0] ?? "");
  await writeFile(file, config + stanza);
  await node.kill();
  await node.start();
  return `https://127.0.0.1:${port}`;
}

describeOnBoth(["openbao", "vault", "openssl", "prometheus"], "sealwatch in place of the direct scrape", (product) => {
  it("gives the same results for a sealed, an active and a stopped node", async () => {
    await using directory = await temporaryDirectory();
    await using cluster = await openBaoForTest({ product, nodes: 1 });
    const withToken = await exporterView(cluster, [createLeasesCollector()]);
    const node = cluster.node("vault-0");
    const listeners = [await addListener(node)];
    await using both = await startSideBySide(cluster, { directory: directory.path, listeners });
    const see = async (query: string, value: number) =>
      await waitFor(
        `${query} = ${value} on both`,
        async () => isDeepStrictEqual(await both.ask(query), [[value], [value]]) || undefined,
        { timeoutMs: 60_000, everyMs: 500 },
      );

    await see('vault_core_unsealed{job="vault"}', 0);
    expect((await readPage([withToken])).native).toMatch(/^vault_core_unsealed\{.*\} 0$/mu);
    await withToken.close();

    await node.unseal();
    await see('vault_core_active{job="vault"}', 1);
    await see('up{job="vault"}', 1);
    const [direct, through] = await both.ask('process_start_time_seconds{job="vault"}');
    expect([direct.length, through]).toEqual([1, direct]);

    await node.kill();
    await see('up{job="vault"}', 0);
    expect(await both.ask("vault_core_unsealed")).toEqual([[], []]);
  });
});
