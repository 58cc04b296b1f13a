import { spawn } from "node:child_process";
import { randomBytes, randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdir, writeFile } from "node:fs/promises";
import { request as forward, type IncomingMessage, type ServerResponse } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect } from "@jest/globals";
import { openDestinationClient } from "../../../../src/app/backups.ts";
import type { BackupStorage } from "../../../../src/backup/destination-client.ts";
import { readSnapshot } from "../../../../src/backup/read-snapshot.ts";
import { readMetadata } from "../../../../src/backup/snapshot-metadata.ts";
import { Backup } from "../../../../src/config/sections/backup/backup.ts";
import type { OpenBaoCluster } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { packageRoot } from "../../../../src/lib/package/files.ts";
import { renderPolicy } from "../../../../src/vocabulary/vault-policy.ts";
import { SNAPSHOT_POLICY } from "../../../../src/vault/endpoints/raft.ts";
import { serveHttp, type FaultServer } from "../../../backup/fault-server.ts";
import { AZURITE_KEY } from "../../../support/azurite.ts";
import { MOTO_KEYS } from "../../../support/moto.ts";
import { openBaoForTest, type TestClusterOptions } from "../../../support/openbao.ts";
import { ROLE } from "../../../support/postgresql.ts";
import { temporaryDirectory } from "../../../support/temporary-directory.ts";
import { serveProcess, type ServedProcess } from "../../../support/program/serve-process.ts";

/** An interval so long that it never ends during a test. */
export const ONCE = "36500d";

const { signal } = new AbortController();

/** An entry of `backups` as people write it. */
export type DestinationConfig = Readonly<Record<string, unknown>> & { readonly name: string };

export type SnapshotFixture = Awaited<ReturnType<typeof startFixture>>;

/** A real cluster called `prod`, each node behind a gate, and a token with exactly the policy for snapshots. */
export async function startFixture(options: TestClusterOptions) {
  await using stack = new AsyncDisposableStack();
  const { path } = stack.use(await temporaryDirectory());
  const cluster = stack.use(await openBaoForTest({ tls: false, ...options }));
  const gate: Gate = { asked: [], open: 0, mostOpen: 0 };
  const nodes: { name: string; address: string }[] = [];
  for (const { name, address } of cluster.nodes)
    nodes.push({ name, address: stack.use(await serveGate(name, address, gate)).endpoint });
  const env = {
    TAKE_TOKEN: await cluster.createToken(renderPolicy(SNAPSHOT_POLICY)),
    KEY_ID: MOTO_KEYS.accessKeyId,
    SECRET_KEY: MOTO_KEYS.secretAccessKey,
    AZURE_KEY: AZURITE_KEY,
    GCS_TOKEN: "canary-access-token",
    PG_PASSWORD: ROLE.password,
  };
  const configure = async (
    backups: readonly DestinationConfig[],
    more: object = {},
    file = join(path, `${randomUUID()}.yaml`),
  ) => {
    const own = { listen: "127.0.0.1:0", store: { path: `${file}.db` }, clusters: [{ name: "prod", nodes, backups }] };
    await writeFile(file, JSON.stringify({ ...own, ...more }));
    return file;
  };
  const held = stack.move();
  return {
    path,
    cluster,
    gate,
    env,
    configure,
    /**
     * Starts sealwatch with a new store each time, so that nothing is remembered and no killed process holds the lock.
     */
    serve: async (backups: readonly DestinationConfig[], more?: object) =>
      await serveProcess(await configure(backups, more), env, { whole: false }),
    directory: async (name = "disk"): Promise<DestinationConfig & { readonly directory: string }> => {
      const directory = join(path, randomUUID());
      await mkdir(directory);
      return { name, directory };
    },
    storageOf: (destination: DestinationConfig): BackupStorage => {
      const { storage } = openDestinationClient(Backup.parse(destination), { env });
      if (storage === undefined) throw new Error(`${destination.name} has no storage`);
      return storage;
    },
    expectNoSecretIn: (output: string) =>
      expect(Object.values(env).filter((each) => output.includes(each))).toEqual([]),
    [Symbol.asyncDispose]: async () => await held.disposeAsync(),
  };
}

export function taking(destination: DestinationConfig, every: string, more: object = {}): DestinationConfig {
  return { ...destination, take: { every, token: { env: "TAKE_TOKEN" }, ...more } };
}

export function bucketAt(endpoint: string, bucket: string): DestinationConfig {
  const keys = { accessKeyId: { env: "KEY_ID" }, secretAccessKey: { env: "SECRET_KEY" } };
  return { name: "bucket", s3: { bucket, prefix: "vault/", endpoint, forcePathStyle: true, ...keys } };
}

/** Makes a snapshot about this large. */
export async function fill(cluster: OpenBaoCluster, mebibytes: number): Promise<void> {
  const active = await cluster.activeNode();
  await cluster.call(active, "POST", "sys/mounts/filler", { type: "kv" });
  for (let index = 0; index < mebibytes * 2; index++) {
    const value = randomBytes(384 * 1024).toString("base64");
    expect((await cluster.call(active, "POST", `filler/${index}`, { value })).statusCode).toBe(204);
  }
}

/** Watches the snapshots on their way from the nodes, and lets a test act in the middle of one. */
type Gate = {
  /** The node of each request for a snapshot. */
  readonly asked: string[];
  open: number;
  mostOpen: number;
  /** Awaited before the node gets the request. */
  beforeRequest?: (() => Promise<void>) | undefined;
  /** Awaited before each piece, with the bytes that have passed. */
  beforePiece?: ((passed: number) => Promise<void> | void) | undefined;
};

async function serveGate(node: string, address: string, gate: Gate): Promise<FaultServer> {
  return await serveHttp((response, request) => {
    if (request.url?.endsWith("/raft/snapshot") !== true) return relay(address, request, response);
    gate.asked.push(node);
    gate.mostOpen = Math.max(gate.mostOpen, ++gate.open);
    response.on("close", () => {
      gate.open--;
    });
    void Promise.resolve(gate.beforeRequest?.()).then(() =>
      relay(address, request, response, async (passed) => await gate.beforePiece?.(passed)),
    );
  });
}

/** Forwards a request, and truncates the response where the server does. */
export function relay(
  address: string,
  request: IncomingMessage,
  response: ServerResponse,
  beforePiece?: (passed: number) => Promise<void>,
): void {
  const relayResponse = async (upstream: IncomingMessage): Promise<void> => {
    response.writeHead(upstream.statusCode ?? 502, upstream.headers).flushHeaders();
    let passed = 0;
    for await (const piece of upstream as AsyncIterable<Buffer>) {
      await beforePiece?.(passed);
      passed += piece.length;
      await new Promise((resolve) => void response.write(piece, resolve));
    }
    response.end();
  };
  const { method, headers, url } = request;
  const sent = forward(`${address}${url}`, { method, headers, agent: false }, (upstream) => {
    relayResponse(upstream).catch(() => response.destroy());
  });
  sent.on("error", () => response.destroy());
  response.on("close", () => sent.destroy());
  request.pipe(sent);
}

/** Pauses the next snapshot downloads after `bytes`. Once one is paused, it resolves to a function that releases it. */
export async function holdAfter({ gate }: SnapshotFixture, bytes: number): Promise<() => void> {
  const [reached, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  gate.beforePiece = async (passed) => {
    if (passed < bytes) return;
    reached.resolve();
    await released.promise;
  };
  await reached.promise;
  return () => {
    gate.beforePiece = undefined;
    released.resolve();
  };
}

export async function keysIn(storage: BackupStorage): Promise<readonly string[]> {
  return (await Array.fromAsync(storage.pages({ signal })))
    .flat()
    .map(({ name }) => name)
    .toSorted();
}

/** Reads every object that a listing counts as a backup, oldest first. Throws if one is not intact. */
export async function intactSnapshotsIn(storage: BackupStorage) {
  const keys = (await keysIn(storage)).filter((key) => key.endsWith(".snap") && !key.endsWith("-latest.snap"));
  const read = async (key: string) => ({
    key,
    ...(await readSnapshot(storage.read(key, { signal }), { signal })),
    metadata: await readMetadata(storage, key, { signal }),
  });
  return await Promise.all(keys.map(read));
}

export async function pointedChecksum(storage: BackupStorage): Promise<string> {
  return (await readSnapshot(storage.read(storage.keyOf("prod-latest.snap"), { signal }), { signal })).sha256;
}

/** Sums the samples of a metric that have these labels. Returns undefined if there is no such sample. */
export async function metric({ address }: ServedProcess, name: string, ...labels: readonly string[]) {
  const lines = (await (await fetch(`${address}/metrics`)).text()).split("\n");
  const found = lines.filter((line) => line.startsWith(`${name}{`) && labels.every((label) => line.includes(label)));
  return found.length === 0 ? undefined : found.reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
}

export async function untilAttempt(served: ServedProcess, success: 0 | 1, destination: string): Promise<void> {
  const read = async () => await metric(served, "sealwatch_snapshot_last_attempt_success", `"${destination}"`);
  await waitFor(
    `an attempt at ${destination} with success ${success}`,
    async () => (await read()) === success || undefined,
    {
      everyMs: 250,
      timeoutMs: 100_000,
    },
  );
}

/** Starts a subcommand as a process of its own. */
export function startCommand(fixture: SnapshotFixture, args: readonly string[]) {
  const child = spawn(process.execPath, [join(packageRoot, "src", "main.ts"), ...args], {
    cwd: fixture.path,
    env: { PATH: process.env["PATH"], ...fixture.env },
    stdio: ["ignore", "pipe", "pipe"],
  });
  const end = async () => {
    const [out, err] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "exit")]);
    return { code: child.exitCode, out, err };
  };
  return { interrupt: () => void child.kill("SIGINT"), ended: end() };
}
