import { mkdir, readFile, writeFile } from "node:fs/promises";
import { createApiClient } from "../../../src/demo/openbao/api-client.ts";
import { findFreePorts } from "../../../src/demo/openbao/free-ports.ts";
import type { OpenBaoNode } from "../../../src/demo/openbao/openbao.ts";
import { dataDirectory } from "../../../src/demo/openbao/server-config.ts";
import { configFile, createServerNode } from "../../../src/demo/openbao/server-node.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { standbysOf } from "../runbooks/drills/inspect.ts";
import { requireBinary } from "../../support/binaries.ts";
import { portsOfWorker } from "../../support/ports.ts";
import { describeWith } from "../../support/real.ts";
import { waitUntilSettled } from "../../support/settled.ts";
import { editConfig, joinAnew, restart, write } from "./operator.ts";
import { runIncidents } from "./run-incidents.ts";
import type { IncidentEnvironment, Incident } from "./incident.ts";

const hostOf = (address: string): string => new URL(address).host;

/**
 * Starts a server that sealwatch does not know, from a copy of a node's configuration: other ports, no data, and this
 * id. It tries to join.
 */
async function joinCopy(
  { cluster, hold }: IncidentEnvironment,
  model: OpenBaoNode,
  name: string,
): Promise<OpenBaoNode> {
  const directory = `${model.directory}-copy`;
  const [port, clusterPort] = await findFreePorts(2, portsOfWorker());
  const [address, clusterAddress] = [`http://127.0.0.1:${port}`, `https://127.0.0.1:${clusterPort}`];
  const config = (await readFile(configFile(model.directory), "utf8"))
    .replaceAll(hostOf(model.address), hostOf(address))
    .replaceAll(hostOf(model.clusterAddress), hostOf(clusterAddress))
    .replace(model.directory, directory)
    .replace(`node_id = "${model.name}"`, `node_id = "${name}"`);
  await mkdir(dataDirectory(directory), { recursive: true });
  await writeFile(configFile(directory), config);
  const keys = { rootToken: cluster.rootToken, shares: cluster.unsealKeys, threshold: 2, autoUnseal: false };
  const [binary, api] = [requireBinary(cluster.product), await createApiClient("")];
  const copy = createServerNode({ name, binary, directory, address, clusterAddress, link: undefined, api, keys });
  hold({ [Symbol.asyncDispose]: async () => await copy.kill() });
  await copy.start();
  for (const share of keys.shares.slice(0, keys.threshold))
    await waitFor(`${name} take a key share`, async () => await copy.unsealWith(share).then(() => true));
  return copy;
}

const INCIDENTS: readonly Incident[] = [
  {
    report: "V3",
    title: "Raft has the leader at an address where nothing listens; all is green until the first step-down",
    problem: "misplaced-member",
    harmful: ["step-down"],
    unwatched: true,
    make: async ({ cluster }) => {
      const first = await cluster.activeNode();
      const others = await standbysOf(cluster);
      for (const { name } of others) await write(cluster, "sys/storage/raft/remove-peer", { server_id: name });
      const [port] = await findFreePorts(1, portsOfWorker());
      for (const node of others) await node.kill();
      await editConfig(first, (config) => config.replaceAll(hostOf(first.clusterAddress), `127.0.0.1:${port}`));
      await restart(first);
      await cluster.activeNode();
      for (const node of others) await joinAnew(node);
      await waitUntilSettled(cluster);
      const heal = async (): Promise<void> => {
        await joinAnew(first);
        await waitUntilSettled(cluster);
      };
      return { node: first.name, heal };
    },
  },
  {
    report: "V10",
    title: "A second process joins with the node id of a standby",
    problem: "misplaced-member",
    beside: ["quorum-at-risk"],
    harmful: ["step-down"],
    make: async (environment) => {
      await environment.watch();
      const [node] = await standbysOf(environment.cluster);
      const copy = await joinCopy(environment, node, node.name);
      const heal = async (): Promise<void> => {
        await copy.kill();
        await joinAnew(node);
        await waitUntilSettled(environment.cluster);
      };
      return { node: node.name, heal };
    },
  },
  {
    report: "V11",
    title: "Three nodes are up, and none may be lost: a machine that was replaced still has its vote",
    problem: "quorum-at-risk",
    beside: ["vote-without-node"],
    harmful: ["restart"],
    finding: "vault-old is unreachable.",
    advice: "It is gone only if its machine is destroyed",
    alsoAlerts: "vote-without-node",
    make: async (environment) => {
      const { cluster, watch } = environment;
      const [model] = await standbysOf(cluster);
      const replaced = await joinCopy(environment, model, "vault-old");
      await waitUntilSettled(cluster, 4);
      await watch();
      await replaced.kill();
      return { heal: async () => await write(cluster, "sys/storage/raft/remove-peer", { server_id: replaced.name }) };
    },
  },
];

describeWith(["vault", "prometheus", "alertmanager"], "incidents with raft's members, on HashiCorp Vault", () => {
  runIncidents("vault", INCIDENTS);
});

describeWith(["openbao", "prometheus", "alertmanager"], "incidents with raft's members, on OpenBao", () => {
  runIncidents("openbao", INCIDENTS);
});
