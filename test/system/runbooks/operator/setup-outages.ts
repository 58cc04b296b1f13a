/* Public outages of addresses, locks and configuration files. docs/development/incidents.md has the reports. */
import { once } from "node:events";
import { createServer } from "node:http";
import { findFreePorts } from "../../../../src/demo/openbao/free-ports.ts";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { portsOfWorker } from "../../../support/ports.ts";
import { startPostgresqlStorage } from "../../../support/shared-storage.ts";
import { editConfig, restart } from "../../outages/operator.ts";
import { standbysOf } from "../drills/inspect.ts";
import type { Outage, Repair } from "./outage.ts";

const JOINS = / {2}retry_join \{[^}]*\}\n/gu;

/** Another program listens at this address. Returns what ends it. */
async function occupy(address: string, resources: AsyncDisposableStack): Promise<() => Promise<void>> {
  const server = createServer((_request, response) => response.writeHead(404).end("not here"));
  await once(server.listen(Number(new URL(address).port), "127.0.0.1"), "listening");
  const close = async (): Promise<void> => server.close().closeAllConnections();
  resources.defer(close);
  return close;
}

/** A standby is restarted with a configuration that makes it exit. */
function exitsWith(edit: (text: string) => string, named: RegExp): Outage["prepare"] {
  return () => ({
    inject: async ({ cluster }) => {
      const [node] = await standbysOf(cluster);
      const undo = await editConfig(node, edit);
      await node.kill("SIGTERM");
      await node.start().catch(() => undefined);
      return { named, run: undo };
    },
  });
}

/** Stops every node, and brings it back with a free port in these settings. Returns what puts them back. */
async function moveClusterPorts({ nodes }: OpenBaoCluster, settings: RegExp): Promise<Repair["run"]> {
  const ports = await findFreePorts(nodes.length, portsOfWorker());
  const undos = await Promise.all(
    nodes.map(async (node, at) => await editConfig(node, (text) => text.replaceAll(settings, `$1${ports[at]}`))),
  );
  for (const node of nodes) await node.kill();
  await Promise.all(nodes.map(async (node) => await restart(node)));
  return async () => await Promise.all(undos.map(async (undo) => await undo()));
}

type Storage = Awaited<ReturnType<typeof startPostgresqlStorage>>;

function onPostgresql(inject: (storage: Storage, cluster: OpenBaoCluster) => Promise<Repair>): Outage["prepare"] {
  return async (resources) => {
    const storage = resources.use(await startPostgresqlStorage());
    return {
      options: { storageStanza: storage.stanza },
      inject: async ({ cluster }) => await inject(storage, cluster),
    };
  };
}

async function startEmptyAndAlone(node: OpenBaoNode): Promise<() => Promise<void>> {
  const undo = await editConfig(node, (text) => text.replaceAll(JOINS, ""));
  await node.kill();
  await node.removeData();
  await node.start();
  return undo;
}

export const SETUP_OUTAGES = {
  "cluster-port-taken": {
    title: "another program has a standby's cluster port",
    product: "vault",
    advice: /address already in use[^]*Fix the error that/u,
    prepare: () => ({
      inject: async ({ cluster, resources }) => {
        const [node] = await standbysOf(cluster);
        await node.kill("SIGTERM");
        const run = await occupy(node.clusterAddress, resources);
        await node.start();
        await node.unseal().catch(() => undefined);
        return { named: /address already in use/u, needsRestart: true, run };
      },
    }),
  },
  "api-port-taken": {
    title: "another program has a standby's API port",
    product: "openbao",
    advice: /address already in use[^]*Fix (?:why|the error)/u,
    prepare: () => ({
      inject: async ({ cluster, resources }) => {
        const [node] = await standbysOf(cluster);
        await node.kill("SIGTERM");
        const run = await occupy(node.address, resources);
        await node.start().catch(() => undefined);
        return { named: /address already in use/u, run };
      },
    }),
  },
  "listener-address": {
    title: "the listener names an address that the host no longer has",
    product: "openbao",
    advice: /cannot assign requested address[^]*Fix why/u,
    prepare: exitsWith((text) => text.replace(' address = "127.0.0.1', ' address = "192.0.2.1'), /cannot assign/u),
  },
  "mlock-setting": {
    title: "a new version insists on disable_mlock",
    product: "vault",
    advice: /disable_mlock must be configured[^]*Fix why/u,
    prepare: exitsWith((text) => text.replace("disable_mlock = true", ""), /disable_mlock/u),
  },
  "seal-stanza-removed": {
    title: "a standby has lost its seal stanza",
    product: "openbao",
    seal: "transit",
    advice: /cannot seal migrate[^]*Fix why/u,
    prepare: exitsWith((text) => text.replace(/seal "transit" \{[^}]*\}/u, ""), /cannot seal migrate/u),
  },
  "database-down": {
    title: "PostgreSQL does not come back from a reboot",
    product: "openbao",
    needs: ["postgresql"],
    advice: /storage[^]*connection refused/u,
    prepare: onPostgresql(async ({ stop, start }) => {
      await stop();
      return { named: /connection refused/u, run: start };
    }),
  },
  "lock-table": {
    title: "the table for the lock is missing",
    product: "vault",
    needs: ["postgresql"],
    advice: /relation "locks" does not exist[^]*Fix the/u,
    prepare: onPostgresql(async ({ execute }) => {
      await execute("ALTER TABLE locks RENAME TO other");
      return { named: /does not exist/u, run: async () => await execute("ALTER TABLE other RENAME TO locks") };
    }),
  },
  "stale-lock": {
    title: "a node that is gone still holds the lock",
    product: "vault",
    needs: ["postgresql"],
    advice: /\block\b/u,
    prepare: onPostgresql(async ({ execute }) => {
      await execute("UPDATE locks SET ha_identity = 'gone', ha_value = 'gone', valid_until = now() + interval '1 day'");
      return { named: /\block\b/u, run: async () => await execute("DELETE FROM locks") };
    }),
  },
  "advertised-port": {
    title: "cluster_addr names a port on which nothing listens",
    product: "vault",
    needs: ["postgresql"],
    advice: /cluster_addr\b/u,
    prepare: onPostgresql(async (_storage, cluster) => ({
      named: /cluster_addr\b/u,
      needsRestart: true,
      run: await moveClusterPorts(cluster, /(cluster_addr = ".*:)\d+/gu),
    })),
  },
  "new-addresses": {
    title: "every node comes back with another cluster address",
    product: "vault",
    advice: /cluster_addr\b/u,
    prepare: () => ({
      inject: async ({ cluster }) => ({
        named: /cluster_addr\b/u,
        needsRestart: true,
        run: await moveClusterPorts(cluster, /(cluster_addr(?:ess)? = ".*:)\d+/gu),
      }),
    }),
  },
  "never-joined": {
    title: "an empty node with auto-unseal has nothing to join",
    product: "vault",
    seal: "transit",
    advice: /\bjoin/u,
    prepare: () => ({
      inject: async ({ cluster }) => {
        const [node] = await standbysOf(cluster);
        return { named: /\bjoin/u, needsRestart: true, run: await startEmptyAndAlone(node) };
      },
    }),
  },
  "other-keys": {
    title: "a standby was initialized by itself, and rejects the key shares",
    product: "vault",
    advice: /(?:another cluster|other key shares|rejected)[^]*empty/u,
    prepare: () => ({
      inject: async ({ cluster }) => {
        const [node] = await standbysOf(cluster);
        const undo = await startEmptyAndAlone(node);
        await cluster.call(node, "PUT", "sys/init", { secret_shares: 3, secret_threshold: 2 }, "");
        await undo();
        await node.kill();
        await node.start();
        for (const share of cluster.unsealKeys.slice(0, 2)) await node.unsealWith(share).catch(() => undefined);
        return undefined;
      },
    }),
  },
} satisfies Readonly<Record<string, Outage>>;
