import { once } from "node:events";
import { readdir, readFile, readlink } from "node:fs/promises";
import { connect, createServer, type Socket } from "node:net";

/** Controls raft's traffic to and from one node. API traffic is not affected. */
export type RaftLink = {
  /** Breaks all of the node's connections to the others, and refuses new ones. */
  readonly cut: () => void;
  /** Like `cut`, but the node's own connections to the others go on. */
  readonly refuseIncoming: () => void;
  /** Undoes `cut`, `refuseIncoming` and `delay`. */
  readonly reconnect: () => void;
  /** Delays traffic to the node, and its responses. To a leader that waits for quorum, this looks like a slow disk. */
  readonly delay: (milliseconds: number) => void;
};

/** The others connect to `port`; the node itself listens on `target`. */
type LinkedNode = {
  readonly name: string;
  readonly port: number;
  readonly target: number;
  readonly pid: () => number | undefined;
};

export type RaftNetwork = {
  readonly links: ReadonlyMap<string, RaftLink>;
  readonly close: () => Promise<void>;
};

type Connection = { readonly from: string | undefined; readonly to: string; readonly sockets: readonly Socket[] };

/** Starts a proxy on 127.0.0.1 in front of every node's cluster port. */
export async function startRaftNetwork(nodes: readonly LinkedNode[]): Promise<RaftNetwork> {
  const cut = new Set<string | undefined>();
  const closed = new Set<string>();
  const delays = new Map<string, number>();
  const open = new Set<Connection>();
  const breakThose = (wanted: (connection: Connection) => boolean): void => {
    for (const { sockets } of [...open].filter(wanted)) for (const socket of sockets) socket.destroy();
  };
  const admit = async (incoming: Socket, { to, target }: { to: string; target: number }): Promise<void> => {
    incoming.on("error", () => incoming.destroy());
    const from = await nameOf(incoming, nodes);
    if (cut.has(from) || cut.has(to) || closed.has(to) || incoming.destroyed) {
      incoming.destroy();
      return;
    }
    const onward = connect(target, "127.0.0.1");
    const connection = { from, to, sockets: [incoming, onward] };
    open.add(connection);
    onward.on("error", () => onward.destroy());
    onward.on("close", () => open.delete(connection));
    forward(incoming, onward, () => delays.get(to) ?? 0);
    forward(onward, incoming, () => delays.get(to) ?? 0);
    incoming.resume();
  };
  const servers = nodes.map(({ name: to, target }) =>
    createServer({ pauseOnConnect: true }, (incoming) => void admit(incoming, { to, target })),
  );
  await Promise.all(
    servers.map(async (server, index) => {
      server.listen(nodes[index]?.port, "127.0.0.1");
      await once(server, "listening");
    }),
  );
  const linkOf = (name: string): RaftLink => ({
    cut: () => {
      cut.add(name);
      breakThose(({ from, to }) => from === name || to === name);
    },
    refuseIncoming: () => {
      closed.add(name);
      breakThose(({ to }) => to === name);
    },
    reconnect: () => {
      closed.delete(name);
      cut.delete(name);
      delays.delete(name);
    },
    delay: (milliseconds) => void delays.set(name, milliseconds),
  });
  return {
    links: new Map(nodes.map(({ name }) => [name, linkOf(name)])),
    close: async () => {
      for (const server of servers) server.close();
      breakThose(() => true);
      await Promise.all(servers.map(async (server) => await once(server, "close")));
    },
  };
}

/** Which node is connecting. All come from 127.0.0.1, so the process is looked up in the kernel. */
async function nameOf({ remotePort = 0 }: Socket, nodes: readonly LinkedNode[]): Promise<string | undefined> {
  const pids = nodes.flatMap(({ pid }) => pid() ?? []);
  const found = await findConnectingProcess(remotePort, pids);
  return found === undefined ? undefined : nodes.find(({ pid }) => pid() === found)?.name;
}

/** Forwards bytes in order, each with the delay that is set when it arrives. Also forwards an end or a break. */
function forward(from: Socket, to: Socket, delayMs: () => number): void {
  from.setNoDelay(true);
  const later = (action: () => void): void => {
    const delay = delayMs();
    if (delay === 0) action();
    else setTimeout(action, delay);
  };
  from.on("data", (bytes) =>
    later(() => {
      if (!to.destroyed) to.write(bytes);
    }),
  );
  from.on("end", () => later(() => to.end()));
  from.on("close", () => later(() => to.destroy()));
}

const ESTABLISHED_OR_BEGUN = /^\s*\d+: 0100007F:(?<port>[0-9A-F]{4}) \S+ (?:01|02|08) (?:\S+\s+){5}(?<inode>\d+) /u;

/** Which of these processes connects from this port of 127.0.0.1. Linux only; undefined if none does. */
async function findConnectingProcess(port: number, pids: readonly number[]): Promise<number | undefined> {
  const table = await readFile("/proc/net/tcp", "utf8").catch(() => "");
  const inodes = table.split("\n").flatMap((line) => {
    const { groups } = ESTABLISHED_OR_BEGUN.exec(line) ?? {};
    return Number.parseInt(groups?.["port"] ?? "", 16) === port ? [groups?.["inode"] ?? ""] : [];
  });
  for (const pid of pids) {
    const open = await openSockets(pid);
    if (inodes.some((inode) => open.has(inode))) return pid;
  }
  return undefined;
}

async function openSockets(pid: number): Promise<ReadonlySet<string>> {
  const folder = `/proc/${pid}/fd`;
  const descriptors = await readdir(folder).catch(() => []);
  const targets = await Promise.all(descriptors.map((name) => readlink(`${folder}/${name}`).catch(() => "")));
  return new Set(targets.map((target) => /^socket:\[(\d+)\]$/u.exec(target)?.[1] ?? ""));
}
