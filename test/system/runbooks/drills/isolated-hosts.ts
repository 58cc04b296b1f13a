import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { runLine, startLine, type Account, type RunningCommand } from "../../acceptance/quick-start-shell.ts";

export type Shell = (line: string) => Promise<string>;
export type Hosts = AsyncDisposable &
  Readonly<Record<"node" | "admin" | "client", Shell>> & {
    /** Starts a line on `node` without waiting for its end. */
    readonly startOnNode: (line: string) => RunningCommand;
  };

/** Where `client` reaches `node`. */
export const NODE_ADDRESS = "192.0.2.9";

export const ADMIN_ADDRESSES = "192.0.2.6 2001:db8:1::2";

/** Keeps its namespaces alive, and hands each connection to the test. */
const LISTENER = `
  for (const port of process.argv.slice(1).map(Number))
    net.createServer({ pauseOnConnect: true }, (socket) => process.send(port, socket)).listen(port);
  process.on("disconnect", () => process.exit()).send(0);`;

/**
 * Three network namespaces, each with its own `/run`. `node` relays these ports to the test's servers. The others have
 * no loopback and route 127.0.0.1 to `node`, so that the servers' own addresses lead through its firewall.
 */
export async function startIsolatedHosts(ports: readonly string[], account: Account): Promise<Hosts> {
  await using stack = new AsyncDisposableStack();
  const start = async (listening: readonly string[]): Promise<ChildProcess> => {
    const child = spawn("unshare", ["--net", "--mount", process.execPath, "-e", LISTENER, ...listening], {
      stdio: ["ignore", "ignore", "inherit", "ipc"],
    });
    stack.defer(() => void child.kill());
    await once(child, "message", { signal: AbortSignal.timeout(60_000) });
    await shellOf(
      child,
      account,
    )("mount -n -t tmpfs tmpfs /run && echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet");
    return child.on("message", relay);
  };
  const [server, admin, client] = [await start(ports), await start([]), await start([])];
  const node = shellOf(server, account);
  for (const [link, peer] of [
    [1, admin],
    [2, client],
  ] as const) {
    const configure = (end: number): string =>
      `ip address add 192.0.2.${4 * link + end}/30 dev eth${link} && ip address add 2001:db8:${link}::${end}/64 dev eth${link} nodad && ip link set eth${link} up`;
    await node(
      `ip link set lo up && ip link add eth${link} type veth peer name eth${link} netns ${peer.pid} && ${configure(1)}`,
    );
    await shellOf(peer, account)(`${configure(2)} && ip route add 127.0.0.1 via 192.0.2.${4 * link + 1}`);
  }
  const held = stack.move();
  return {
    node,
    startOnNode: (line) => startLine(...inside(server, line, account)),
    admin: shellOf(admin, account),
    client: shellOf(client, account),
    [Symbol.asyncDispose]: async () => await held.disposeAsync(),
  };
}

function shellOf(host: ChildProcess, account: Account): Shell {
  return async (line) => await runLine(...inside(host, line, account));
}

function inside({ pid }: ChildProcess, line: string, account: Account): [string, Account] {
  return [`nsenter --target ${pid} --net --mount bash -c "$LINE"`, { ...account, env: { ...account.env, LINE: line } }];
}

function relay(port: number, socket: Socket): void {
  const server = connect(port, "127.0.0.1").on("error", () => socket.destroy());
  socket
    .on("error", () => server.destroy())
    .pipe(server)
    .pipe(socket);
}
