import { writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { waitFor } from "../../src/demo/wait-for.ts";
import type { SingleServer } from "./contracts/single-server.contract.ts";
import { requireBinary } from "./binaries.ts";
import type { Tool } from "./binaries.ts";
import { startLoopbackServer } from "./loopback-server.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

const ROOT_TOKEN = "root-of-a-test";

/**
 * Starts a server that keeps its data in memory (`server -dev`) or in files. The newest OpenBao no longer has file
 * storage.
 */
export async function startSingleServer(tool: Tool, storage: "inmem" | "file"): Promise<SingleServer> {
  const directory = await temporaryDirectory();
  const server = await startLoopbackServer({
    name: storage,
    command: requireBinary(tool),
    args: (port) => (storage === "file" ? inFiles(directory.path, port) : inMemory(port)),
    directory: directory.path,
    readyPath: "/v1/sys/seal-status",
  });
  const stop = async (): Promise<void> => {
    await server.process.kill();
    await directory[Symbol.asyncDispose]();
  };
  const { address } = server;
  const made = storage === "file" ? await initialise(address) : await printed(join(directory.path, `${storage}.log`));
  return { address, storage, ...made, [Symbol.asyncDispose]: stop };
}

function inMemory(port: number): readonly string[] {
  return [
    "server",
    "-dev",
    "-dev-no-store-token",
    `-dev-root-token-id=${ROOT_TOKEN}`,
    `-dev-listen-address=127.0.0.1:${port}`,
  ];
}

function inFiles(directory: string, port: number): readonly string[] {
  const config = {
    storage: { file: { path: join(directory, "data") } },
    listener: { tcp: { address: `127.0.0.1:${port}`, tls_disable: true } },
    api_addr: `http://127.0.0.1:${port}`,
  };
  const file = join(directory, "server.json");
  writeFileSync(file, JSON.stringify(config));
  return ["server", `-config=${file}`];
}

async function call(address: string, path: string, body: object, token = ""): Promise<Record<string, unknown>> {
  const response = await fetch(`${address}/v1/${path}`, {
    method: "PUT",
    headers: { "x-vault-token": token },
    body: JSON.stringify(body),
  });
  return (await response.json()) as Record<string, unknown>;
}

type Made = Pick<SingleServer, "rootToken" | "unsealKey">;

async function initialise(address: string): Promise<Made> {
  const { keys, root_token: rootToken } = await call(address, "sys/init", { secret_shares: 1, secret_threshold: 1 });
  const [unsealKey] = keys as [string];
  await call(address, "sys/unseal", { key: unsealKey });
  return { rootToken: String(rootToken), unsealKey };
}

/** A development server prints its unseal key. */
async function printed(logFile: string): Promise<Made> {
  const unsealKey = await waitFor(
    "the key that it prints",
    async () => /^Unseal Key: (?<key>\S+)$/mu.exec(await readFile(logFile, "utf8"))?.groups?.["key"],
  );
  return { rootToken: ROOT_TOKEN, unsealKey };
}
