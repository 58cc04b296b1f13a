import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { requireBinary } from "../../../support/binaries.ts";
import { runAs } from "../../outages/operator.ts";
import type { DrillFixture } from "./drill-fixture.ts";
import { commandsOf } from "./operator-shell.ts";
import type { StepContext } from "./run-drill.ts";

/** The snapshot from before the upgrade. */
export const NAME = "before.snap";

/** Waits until the node has joined by itself through `retry_join`. It is then sealed, but initialised. */
export async function joined(cluster: OpenBaoCluster, node: OpenBaoNode): Promise<void> {
  await waitFor(`${node.name} join`, async () => {
    const { body } = await cluster.call(node, "GET", "sys/seal-status", undefined, "");
    return (body as { readonly initialized: boolean }).initialized ? true : undefined;
  });
}

export async function led(cluster: OpenBaoCluster, node: OpenBaoNode): Promise<void> {
  await waitFor(`${node.name} lead`, async () =>
    (await cluster.call(node, "GET", "sys/health", undefined, "")).statusCode === 200 ? true : undefined,
  );
}

export function backup({ directory }: DrillFixture): string {
  return join(directory, "backups", NAME);
}

export async function saveSnapshot(fixture: DrillFixture): Promise<void> {
  const active = await fixture.cluster.activeNode();
  await bao(fixture, active, ["operator", "raft", "snapshot", "save", backup(fixture)], fixture.cluster.rootToken);
}

export async function bao(
  fixture: DrillFixture,
  node: OpenBaoNode,
  args: readonly string[],
  token: string,
): Promise<void> {
  const env = {
    VAULT_ADDR: node.address,
    VAULT_CACERT: fixture.cluster.caFile,
    VAULT_TOKEN: token,
    HOME: fixture.directory,
  };
  await promisify(execFile)(requireBinary(`${fixture.cluster.product}-previous`), args, { env });
}

/** Runs the step's command that raises the raft index. There is no kubelet, so a pod's command runs here. */
export async function raiseIndex(moment: StepContext, node: OpenBaoNode, token: string): Promise<void> {
  const line = commandsOf(moment).find((command) => command.includes("raise-index")) ?? "false";
  await runAs(
    moment.fixture.cluster,
    token,
    line.replace(/^kubectl exec \S+ -n \S+ --/u, `VAULT_ADDR=${node.address}`),
  );
}

/** The lowest raft index that a node has applied. */
export async function lowestIndex(cluster: OpenBaoCluster): Promise<number> {
  const responses = await Promise.all(cluster.nodes.map(async (node) => await cluster.call(node, "GET", "sys/leader")));
  return Math.min(...responses.map(({ body }) => (body as { raft_applied_index: number }).raft_applied_index));
}

export async function write(cluster: OpenBaoCluster, name: string, value: number): Promise<void> {
  await waitFor(`${name} written`, async () => {
    const active = await cluster.activeNode();
    const { statusCode } = await cluster.call(active, "POST", `kept/${name}`, { value });
    return statusCode === 204 ? true : undefined;
  });
}

export async function read(cluster: OpenBaoCluster, node: OpenBaoNode, name: string): Promise<number | undefined> {
  const { body } = await cluster.call(node, "GET", `kept/${name}`);
  return (body as { readonly data?: { readonly value?: number } }).data?.value;
}

export async function identityOf(node: OpenBaoNode, cluster: OpenBaoCluster): Promise<string> {
  const { body } = await cluster.call(node, "GET", "sys/health", undefined, "");
  return (body as { readonly cluster_id: string }).cluster_id;
}

export async function versionsOf(cluster: OpenBaoCluster): Promise<string[]> {
  const responses = await Promise.all(
    cluster.nodes.map(async (node) => await cluster.call(node, "GET", "sys/health", undefined, "")),
  );
  return responses.map(({ body }) => (body as { readonly version: string }).version);
}
