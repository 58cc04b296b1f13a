import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";

export const PAUSE_MS = 3000;

/**
 * A proxy between a process and the nodes. It pauses the process while data is passing, so every pause interrupts a
 * call.
 */
export type Pauser = Disposable & {
  readonly nodes: readonly { readonly name: string; readonly address: string }[];
  /**
   * Lets `pieces` connections and data chunks pass. It then stops the process before forwarding the next one, and
   * continues it three seconds later. Returns false if `until` settled before the process was stopped.
   */
  readonly pauseAfter: (pieces: number, pid: number, until: Promise<unknown>) => Promise<boolean>;
};

export async function startPauser(cluster: OpenBaoCluster): Promise<Pauser> {
  let onPiece = (): void => {};
  const sockets = new Set<Socket>();
  const relay = (from: Socket, to: Socket): void => {
    sockets.add(from);
    from.setNoDelay();
    from.on("data", () => onPiece()).on("error", () => to.destroy());
    from.on("close", () => sockets.delete(from)).pipe(to);
  };
  const servers = await Promise.all(
    cluster.nodes.map(async ({ name, address }) => {
      const { protocol, hostname, port } = new URL(address);
      const server = createServer((client) => {
        onPiece();
        const node = connect(Number(port), hostname);
        relay(client, node);
        relay(node, client);
      });
      await once(server.listen(0, hostname), "listening");
      return { server, name, address: `${protocol}//${hostname}:${(server.address() as AddressInfo).port}` };
    }),
  );
  return {
    nodes: servers.map(({ name, address }) => ({ name, address })),
    pauseAfter: async (pieces, pid, until) => {
      const stopped = Promise.withResolvers<boolean>();
      let left = pieces;
      onPiece = () => {
        if (left-- === 0) stopped.resolve(signal(pid, "SIGSTOP"));
      };
      const isStopped = await Promise.race([stopped.promise, until.then(() => false)]);
      onPiece = () => {};
      if (!isStopped) return false;
      await sleep(PAUSE_MS);
      return signal(pid, "SIGCONT");
    },
    [Symbol.dispose]: () => {
      for (const { server } of servers) server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

/** False if the process has ended. */
function signal(pid: number, name: NodeJS.Signals): boolean {
  try {
    return process.kill(pid, name);
  } catch {
    return false;
  }
}
