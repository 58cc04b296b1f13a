/*
 * Process 1 of a scratch Pod's sandbox, in place of the container runtime. It runs the container's command, and serves
 * `exec` and `portforward` as WebSockets. The sandbox has no way out but the kubelet's socket.
 */
import { spawn } from "node:child_process";
import { createServer as createHttpServer } from "node:http";
import { connect, createServer } from "node:net";
import { pipeline } from "node:stream";
import { WebSocketServer, type WebSocket } from "ws";
import { shellWord } from "../../../src/lib/shell-word.ts";

const { command, env } = JSON.parse(process.env["CONTAINER"] ?? "") as {
  readonly command: readonly [string, ...string[]];
  readonly env: Record<string, string>;
};

const send = (socket: WebSocket, channel: number, data: Uint8Array | string): void =>
  socket.send(Buffer.concat([Buffer.of(channel), Buffer.from(data)]));

function exec(socket: WebSocket, query: URLSearchParams): void {
  const argv = query.getAll("command");
  const inTerminal = [
    "/usr/bin/script",
    "--quiet",
    "--return",
    "--command",
    argv.map(shellWord).join(" "),
    "/dev/null",
  ];
  const [program = "", ...args] = query.has("tty") ? inTerminal : argv;
  const child = spawn(program, args, { env });
  socket.on("message", (message: Buffer) => message[0] === 0 && child.stdin.write(message.subarray(1)));
  child.stdout.on("data", (data: Buffer) => send(socket, 1, data));
  child.stderr.on("data", (data: Buffer) => send(socket, 2, data));
  child.on("error", () => {});
  child.on("close", (code) => {
    const details = { causes: [{ reason: "ExitCode", message: String(code ?? 137) }] };
    const failure = { status: "Failure", reason: "NonZeroExitCode", message: "command terminated", details };
    send(socket, 3, JSON.stringify(code === 0 ? { status: "Success" } : failure));
    socket.close();
  });
}

/** containerd reports a closed connection a second late, or at the next write. This is longer, for slow machines. */
const LINGER_MS = 5000;

function forward(socket: WebSocket, query: URLSearchParams): void {
  const port = Number(query.get("port"));
  for (const channel of [0, 1]) send(socket, channel, Buffer.of(port % 256, Math.floor(port / 256)));
  const inner = connect(port, "127.0.0.1");
  socket.on("message", (message: Buffer) => inner.write(message.subarray(1))).on("close", () => inner.destroy());
  inner.on("data", (data: Buffer) => send(socket, 0, data));
  inner.on("error", (error) => send(socket, 1, `error forwarding port ${port}: ${error.message}`));
  inner.on("close", (hadError) => {
    setTimeout(() => socket.close(), hadError ? 0 : LINGER_MS);
    socket.on("message", () => socket.close());
  });
}

/** Makes an address of the network exist in here. The kubelet learns it from the first line, and decides. */
function route(ip: string, port: number): void {
  const server = createServer((near) => {
    const far = connect("/run/pod/out.sock");
    far.write(`${ip} ${port}\n`);
    far.once("data", () => pipeline(near, far, near, () => {}));
    far.on("error", () => {}).on("close", () => near.end());
    near.on("error", () => far.destroy());
  });
  server.on("error", () => {}).listen(port, ip);
}

const sockets = new WebSocketServer({ noServer: true });

createHttpServer((request, response) => {
  const [, ip = "", port] = (request.url ?? "").split("/");
  route(ip, Number(port));
  response.end();
})
  .on("connect", (request, near) => {
    const { hostname, port } = new URL(`http://${request.url}`);
    pipeline(near, connect(Number(port), hostname), near, () => {});
    near.write("\n");
  })
  .on("upgrade", (request, stream, head) => {
    const { pathname, searchParams } = new URL(request.url ?? "", "http://runtime");
    const serve = pathname.startsWith("/exec/") ? exec : forward;
    sockets.handleUpgrade(request, stream, head, (socket) =>
      serve(
        socket.on("error", () => {}),
        searchParams,
      ),
    );
  })
  .listen("/run/pod/runtime.sock", () => {
    const [program, ...args] = command;
    spawn(program, args, { env, stdio: ["ignore", 1, 2] }).on("exit", (code) => process.exit(code ?? 137));
  });

process.stdin.on("close", () => process.exit(137)).resume();
