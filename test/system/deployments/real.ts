import { readFile, writeFile } from "node:fs/promises";
import { parseDocument } from "yaml";
import type { OpenBaoCluster, ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import type { DrillFixture } from "../runbooks/drills/drill-fixture.ts";
import { startHaproxy } from "../../support/haproxy.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { SHARED_STORAGES } from "../../support/shared-storage.ts";
import type { Deployment, Shape } from "./deployment.ts";

export async function realDeployment(product: ServerProduct, shape: Shape, binary?: string): Promise<Deployment> {
  await using stack = new AsyncDisposableStack();
  const { nodes, nonVoters = 0, storage, tls = false } = shape;
  const shared = storage === undefined || storage === "file" ? undefined : stack.use(await SHARED_STORAGES[storage]());
  const stanza = storage && { storageStanza: shared?.stanza ?? 'storage "file" { path = "data" }' };
  const cluster = stack.use(
    await openBaoForTest({ product, nodes, nonVoters, tls, ...stanza, ...(binary && { binary }) }),
  );
  let writer: Disposable | undefined;
  const held = stack.move();
  return {
    nodes: cluster.nodes,
    ...(tls && { caFile: cluster.caFile }),
    tokenFor: cluster.createToken,
    seal: async (name) => await cluster.node(name).seal(),
    unseal: async (name) => await cluster.node(name).unseal(),
    stop: async (name) => await cluster.node(name).kill("SIGTERM"),
    setStorage: async (state) => {
      writer?.[Symbol.dispose]();
      if (state === "up") return await shared?.start();
      await shared?.delayWrites(state === "slow" ? 500 : 0);
      if (state === "down") return await shared?.stop();
      writer = held.use(keepWriting(cluster));
    },
    balance: async (balancing) => await startHaproxy(cluster.nodes, balancing),
    [Symbol.asyncDispose]: async () => await held.disposeAsync(),
  };
}

export function keepWriting(cluster: OpenBaoCluster): Disposable {
  const write = () => void cluster.call(cluster.node("vault-0"), "PUT", "cubbyhole/load", { a: 1 }).catch(() => {});
  return setInterval(write, 700);
}

/** Restarts sealwatch with other keys in the cluster's entry. */
export async function reconfigure(fixture: DrillFixture, entry: object): Promise<void> {
  const startAgain = await fixture.stopApp();
  const config = parseDocument(await readFile(fixture.configFile, "utf8"));
  for (const [key, value] of Object.entries(entry)) config.setIn(["clusters", 0, key], value);
  await writeFile(fixture.configFile, String(config));
  await startAgain();
}
