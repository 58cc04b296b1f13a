import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { requireBinary } from "./binaries.ts";
import { startLoopbackServer } from "./loopback-server.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

export type Balancing = "round-robin" | "active-only";

/** Balances each request among nodes without TLS, and each connection among nodes with it. */
export async function startHaproxy(nodes: readonly { name: string; address: string }[], balancing: Balancing) {
  const directory = await temporaryDirectory();
  const file = join(directory.path, "haproxy.cfg");
  const isTls = nodes.some(({ address }) => address.startsWith("https:"));
  const check = `check inter 300ms fall 1 rise 1 ${isTls ? "check-ssl verify none" : ""}`;
  let edit = (config: string): string => config;
  let server = await startLoopbackServer({
    name: "haproxy",
    command: requireBinary("haproxy"),
    args: (port) => {
      const lines = [
        "global\n maxconn 200\nlisten vault",
        `bind 127.0.0.1:${port}`,
        `mode ${isTls ? "tcp" : "http"}`,
        "balance roundrobin",
        ...["connect", "client", "server", "check"].map((kind) => `timeout ${kind} 60s`),
        `option httpchk GET /v1/sys/health${balancing === "round-robin" ? "?standbyok=true" : ""}`,
        ...nodes.map(({ name, address }) => `server ${name} ${new URL(address).host} ${check}`),
      ];
      writeFileSync(file, edit(`${lines.join("\n ")}\n`));
      return ["-db", "-f", file];
    },
    directory: directory.path,
  });
  return {
    address: isTls ? server.address.replace("http:", "https:") : server.address,
    stop: async () => await server.process.kill(),
    /** Restarts it on the same port, with this change to its first configuration. */
    restart: async (change = (config: string): string => config) => {
      await server.process.kill();
      edit = change;
      server = await server.startAgain();
    },
    /** It then accepts connections, and answers none. */
    freeze: () => server.process.signal("SIGSTOP"),
    [Symbol.asyncDispose]: async () => {
      await server.process.kill();
      await directory[Symbol.asyncDispose]();
    },
  };
}
