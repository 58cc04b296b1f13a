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
export async function occupy(address: string, resources: AsyncDisposableStack): Promise<() => Promise<void>> {
  const server = createServer((_request, response) => response.writeHead(404).end("not here"));
  await once(server.listen(Number(new URL(address).port), "127.0.0.1"), "listening");
  const close = async (): Promise<void> => server.close().closeAllConnections();
  resources.defer(close);
  return close;
}

/** A standby is restarted with a configuration that makes it exit. */
export function exitsWith(edit: (text: string) => string, named: RegExp): Outage["prepare"] {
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

/** Stops every node, and brings it back on another cluster port. Returns what puts them back. */
export async function moveClusterPorts({ nodes }: OpenBaoCluster): Promise<Repair["run"]> {
  const settings = /(cluster_addr(?:ess)? = ".*:)\d+/gu;
  const ports = await findFreePorts(nodes.length, portsOfWorker());
  const undos = await Promise.all(
    nodes.map(async (node, at) => await editConfig(node, (text) => text.replaceAll(settings, `$1${ports[at]}`))),
  );
  for (const node of nodes) await node.kill();
  await Promise.all(nodes.map(async (node) => await restart(node)));
  return async () => await Promise.all(undos.map(async (undo) => await undo()));
}

type Storage = Awaited<ReturnType<typeof startPostgresqlStorage>>;

export function onPostgresql(
  inject: (storage: Storage, cluster: OpenBaoCluster) => Promise<Repair | undefined>,
): Outage["prepare"] {
  return async (resources) => {
    const storage = resources.use(await startPostgresqlStorage());
    return {
      options: { storageStanza: storage.stanza },
      inject: async ({ cluster }) => await inject(storage, cluster),
    };
  };
}

export async function startEmptyAndAlone(node: OpenBaoNode, joins = ""): Promise<() => Promise<void>> {
  const undo = await editConfig(node, (text) => text.replaceAll(JOINS, joins));
  await node.kill();
  await node.removeData();
  await node.start();
  return undo;
}
