import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { pipeline } from "node:stream";
import type { ServerProduct } from "../../../../src/demo/openbao/openbao.ts";
import { keepWriting, reconfigure } from "../../deployments/real.ts";
import { standbysOf } from "../../runbooks/drills/inspect.ts";
import { startHaproxy } from "../../../support/haproxy.ts";
import { describeWith } from "../../../support/real.ts";
import { SHARED_STORAGES, type SharedStorage } from "../../../support/shared-storage.ts";
import { editConfig, restart } from "../../outages/operator.ts";
import { waitForSeries } from "../../outages/surfaces.ts";
import { runTestCases } from "./run-test-cases.ts";
import type { AlertTestCase } from "./test-case.ts";

let storage: SharedStorage;

const ON_POSTGRESQL: readonly AlertTestCase[] = [
  {
    alert: "VaultStorageSlow",
    how: "PostgreSQL takes half a second for each write",
    provoke: async ({ cluster, hold }) => {
      hold(keepWriting(cluster));
      await storage.delayWrites(500);
      return async () => await storage.delayWrites(0);
    },
  },
  {
    alert: "VaultNodeWithoutStorage",
    how: "One standby loses its route to PostgreSQL",
    provoke: async ({ cluster, hold }) => {
      const [node] = await standbysOf(cluster);
      const port = Number(/:(\d+)\//u.exec(storage.stanza)?.[1]);
      const route = hold(await startRoute(port));
      await editConfig(node, (text) => text.replace(`:${port}/`, `:${route.port}/`));
      await restart(node);
      route.cut();
      return route.open;
    },
  },
  {
    alert: "VaultNoStandby",
    how: "Both standbys of a cluster on PostgreSQL are stopped",
    provoke: async ({ cluster }) => {
      const standbys = await standbysOf(cluster);
      for (const node of standbys) await node.kill();
      return async () => await Promise.all(standbys.map(async (node) => await restart(node)));
    },
  },
  {
    alert: "VaultStorageDown",
    how: "PostgreSQL is stopped",
    provoke: async () => {
      await storage.stop();
      return storage.start;
    },
  },
];

const THROUGH_HAPROXY: readonly AlertTestCase[] = [
  {
    alert: "VaultMemberUnheard",
    how: "A standby is sealed, and sealwatch may ask only haproxy",
    watchesItself: true,
    provoke: async (environment) => {
      const { address } = environment.hold(await startHaproxy(environment.cluster.nodes, "active-only"));
      await reconfigure(environment, { nodes: [{ name: "lb", address }], expectedNodes: 1 });
      await environment.watch();
      const [node] = await standbysOf(environment.cluster);
      await node.seal();
      return async () => await node.unseal();
    },
  },
  {
    alert: "VaultBalancerDown",
    how: "The port of the load balancer, the only configured address, is closed",
    watchesItself: true,
    provoke: async (environment) => {
      const { address } = environment.hold(await startHaproxy(environment.cluster.nodes, "active-only"));
      const route = environment.hold(await startRoute(Number(new URL(address).port)));
      await reconfigure(environment, {
        nodes: [{ name: "lb", address: `http://127.0.0.1:${route.port}` }],
        expectedNodes: 3,
      });
      await waitForSeries(await environment.watch(), "sealwatch_cluster_reachable_nodes == 3");
      route.cut();
      return route.open;
    },
  },
];

async function startRoute(target: number) {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    pipeline(socket, connect(target, "127.0.0.1"), socket, () => sockets.delete(socket));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  const cut = () => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  return {
    port,
    cut,
    open: async () => await once(server.listen(port, "127.0.0.1"), "listening"),
    [Symbol.dispose]: cut,
  };
}

function playAll(product: ServerProduct): void {
  runTestCases(product, ON_POSTGRESQL, async (hold) => {
    storage = hold(await SHARED_STORAGES.postgresql());
    return { cluster: { storageStanza: storage.stanza } };
  });
  runTestCases(product, THROUGH_HAPROXY);
}

const NEEDS = ["postgresql", "haproxy", "prometheus", "alertmanager"] as const;

describeWith(["vault", ...NEEDS], "alerts of other deployments, on HashiCorp Vault", () => {
  playAll("vault");
});

describeWith(["openbao", ...NEEDS], "alerts of other deployments, on OpenBao", () => {
  playAll("openbao");
});
