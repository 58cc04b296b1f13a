/*
 * The ways of monitoring a cluster that cost.ts and light.ts compare. All but the bare server reach the nodes through
 * relays that count their connections.
 */
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Agent, fetch } from "undici";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { startNode } from "../../support/program/child.ts";
import { serveProcess } from "../../support/program/serve-process.ts";
import { call } from "../../cli/captured-io.ts";
import { startRelay } from "../../support/relay.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { buildSide } from "./built.ts";
import { readPage } from "./processes.ts";
import { metricsAddressOf } from "./sized-cluster.ts";

export type Side = AsyncDisposable & {
  readonly pid: number | undefined;
  readonly scrape: () => Promise<void>;
  readonly connections: () => number;
};

/** Scrapes the active node as Prometheus does: with a token and gzip, on one keep-alive connection. */
export async function startDirect(cluster: OpenBaoCluster): Promise<Side> {
  const headers = { "x-vault-token": await cluster.createToken('path "sys/metrics" { capabilities = ["read"] }') };
  const dispatcher = new Agent({
    allowH2: false,
    keepAliveTimeout: 300_000,
    connect: { ca: await readFile(cluster.caFile) },
  });
  const relay = await startRelay((await cluster.activeNode()).address);
  return {
    pid: undefined,
    connections: relay.connections,
    scrape: async () => {
      const response = await fetch(`${relay.address}/v1/sys/metrics?format=prometheus`, { dispatcher, headers });
      await response.text();
      if (!response.ok) throw new Error(`cannot scrape Vault: it answered ${response.status}`);
    },
    [Symbol.asyncDispose]: async () => await dispatcher.destroy().finally(relay[Symbol.dispose]),
  };
}

/** The bare server of light-floor.ts, built like the program. */
export async function startBareServer({ nodes, caFile }: OpenBaoCluster): Promise<Side> {
  const args = [await buildSide("light-floor.ts"), ...nodes.map(({ address }) => address)];
  await using stack = new AsyncDisposableStack();
  const { pid, output } = stack.use(startNode(args, { NODE_EXTRA_CA_CERTS: caFile }));
  const port = await waitFor("the bare server", async () => /^(\d+)\n/mu.exec(output())?.[1]);
  const owned = stack.move();
  return {
    pid,
    connections: () => 0,
    scrape: async () => await readPage(`http://127.0.0.1:${port}/metrics`, /^vault_sealed\{/mu),
    [Symbol.asyncDispose]: async () => await owned.disposeAsync(),
  };
}

/** A built `sealwatch serve` with its defaults, the policy that it prints, and no special environment. */
export async function startExporter(
  cluster: OpenBaoCluster,
  program: string,
  { hasListener = false, hasStore = true } = {},
): Promise<Side> {
  await using stack = new AsyncDisposableStack();
  const { path } = stack.use(await temporaryDirectory());
  const relays = await Promise.all(cluster.nodes.map(async ({ address }) => stack.use(await startRelay(address))));
  const nodes = cluster.nodes.map(({ name, address }, index) => ({
    name,
    address: relays[index]?.address,
    ...(hasListener && { metricsAddress: metricsAddressOf(address) }),
  }));
  const clusters = [{ name: "prod", nodes, tls: { caFile: cluster.caFile }, token: { env: "TOKEN" } }];
  const store = hasStore ? { store: { path: join(path, "db") } } : {};
  const file = join(path, "sealwatch.json");
  await writeFile(file, JSON.stringify({ listen: "127.0.0.1:0", ...store, clusters }));
  const { out: policy } = await call(["policy", "exporter", "--config", file], {});
  const { address, pid } = stack.use(
    await serveProcess(file, { TOKEN: await cluster.createToken(policy), STATE_DIRECTORY: path }, { program }),
  );
  const owned = stack.move();
  return {
    pid,
    scrape: async () => await readPage(`${address}/metrics`, /^sealwatch_leases\{/mu),
    connections: () => relays.reduce((sum, relay) => sum + relay.connections(), 0),
    [Symbol.asyncDispose]: async () => await owned.disposeAsync(),
  };
}
