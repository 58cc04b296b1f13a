/*
 * `node test/exporter/watched-hour.ts vault|vault-2|openbao [MINUTES]`: runs `serve` with the printed policy beside a
 * writer, and compares each scrape with what the server says. Exits with 1 when a collector failed, a number differed,
 * or the audit log has a denied request.
 */
import { open, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { OpenBaoCluster } from "../../src/demo/openbao/openbao.ts";
import { startOwnedProcess } from "../../src/demo/openbao/owned-process.ts";
import { packageRoot } from "../../src/lib/package/files.ts";
import { call } from "../cli/captured-io.ts";
import { requireBinary } from "../support/binaries.ts";
import { openBaoForTest } from "../support/openbao.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { startApplication } from "../system/outages/application.ts";
import { write } from "../system/outages/operator.ts";

const SERVERS = ["vault", "vault-2", "openbao"] as const;
const SCRAPE_MS = 15_000;

/**
 * For each of sealwatch's series, the leader's endpoint and field with the same value. A list or a map counts as its
 * size.
 */
const SOURCES: Readonly<Record<string, readonly [path: string, field: string]>> = {
  leases: ["sys/leases/lookup/auth/token/create?list=true", "data.keys"],
  leases_irrevocable: ["sys/leases/count?type=irrevocable", "data.lease_count"],
  raft_voters: ["sys/storage/raft/autopilot/state", "data.voters"],
  raft_failure_tolerance: ["sys/storage/raft/autopilot/state", "data.failure_tolerance"],
  raft_margin: ["sys/storage/raft/autopilot/state", "data.failure_tolerance"],
  raft_term: ["sys/storage/raft/autopilot/state", "data.servers.vault-0.last_term"],
  cluster_unsealed_nodes: ["sys/ha-status", "data.nodes"],
  node_sealed: ["sys/seal-status", "sealed"],
  node_seal_threshold: ["sys/seal-status", "t"],
  node_seal_shares: ["sys/seal-status", "n"],
  audit_devices: ["sys/audit", "data"],
  keyring_term: ["sys/key-status", "data.term"],
  quota_rate_limits: ["sys/quotas/rate-limit?list=true", "data.keys"],
  quota_rate_limit_requests: ["sys/quotas/rate-limit/all", "data.rate"],
};

const print = (line: string): void => void process.stdout.write(`${new Date().toISOString()} ${line}\n`);

async function watch(server: (typeof SERVERS)[number], scrapes: number): Promise<number> {
  const port = 32_000 + 200 * SERVERS.indexOf(server);
  await using home = await temporaryDirectory();
  await using cluster = await openBaoForTest({
    binary: requireBinary(server),
    nodes: 3,
    tls: false,
    ports: { from: port + 1, to: port + 199 },
  });
  using _writer = await startApplication(cluster);
  await using _serve = await serve(cluster, home.path, port);
  let faults = 0;
  for (let turn = 0; turn < scrapes; turn++) {
    await write(cluster, "auth/token/create", { policies: ["default"], ttl: "24h" });
    await write(cluster, "sys/quotas/rate-limit/all", { rate: 10_000 + turn });
    if (turn % 40 === 0) await write(cluster, "sys/rotate");
    await pause(SCRAPE_MS);
    const found = await compare(cluster, await (await fetch(`http://127.0.0.1:${port}/metrics`)).text());
    found.forEach(print);
    faults += found.length;
  }
  const denied = await countDenied(cluster);
  print(`${scrapes} scrapes, ${Object.keys(SOURCES).length} numbers each: ${faults} faults, ${denied} denied requests`);
  return faults + denied;
}

async function serve(cluster: OpenBaoCluster, directory: string, port: number): Promise<AsyncDisposable> {
  const file = join(directory, "sealwatch.yaml");
  const nodes = cluster.nodes.map(({ name, address }) => ({ name, address }));
  const clusters = [{ name: "prod", nodes, token: { env: "VAULT" } }];
  await writeFile(
    file,
    JSON.stringify({
      listen: `127.0.0.1:${port}`,
      store: { path: join(directory, "db") },
      exporter: { readInterval: "0s" },
      clusters,
    }),
  );
  const { out: policy } = await call(["policy", "exporter", "--config", file], {});
  const args = [join(packageRoot, "src", "main.ts"), "serve", "--config", file];
  const env = { VAULT: await cluster.createToken(policy) };
  const program = await startOwnedProcess({
    name: "sealwatch",
    command: process.execPath,
    args,
    env,
    directory,
    logFile: join(directory, "log"),
  });
  return { [Symbol.asyncDispose]: async () => await program.kill("SIGTERM") };
}

async function compare(cluster: OpenBaoCluster, page: string): Promise<readonly string[]> {
  const lines = page.split("\n");
  const faults = lines.filter((line) => line.startsWith("sealwatch_collector_success") && !line.endsWith(" 1"));
  const leader = await cluster.activeNode();
  for (const [name, [path, field]] of Object.entries(SOURCES)) {
    let value = (await cluster.call(leader, "GET", path)).body;
    for (const key of field.split(".")) value = (value as Record<string, unknown>)[key];
    const theirs = value instanceof Object ? Object.keys(value).length : Number(value);
    const ours = Number(
      lines
        .find((line) => line.startsWith(`sealwatch_${name}{`))
        ?.split(" ")
        .at(-1),
    );
    if (ours !== theirs) faults.push(`sealwatch_${name} is ${ours}, and ${path} says ${theirs}`);
  }
  return faults;
}

async function countDenied({ nodes }: OpenBaoCluster): Promise<number> {
  let denied = 0;
  for (const { directory } of nodes) {
    // A HashiCorp Vault standby creates no audit file, so the mode `a+` creates an empty one.
    const log = await open(join(directory, "audit-file-a.log"), "a+");
    for await (const line of log.readLines({ start: 0 })) if (line.includes("permission denied")) denied++;
  }
  return denied;
}

const [named, minutes = "60"] = process.argv.slice(2);
const server = SERVERS.find((each) => each === named);
if (server === undefined) throw new Error(`name the server: ${SERVERS.join(", ")}`);
process.exit((await watch(server, (Number(minutes) * 60_000) / SCRAPE_MS)) > 0 ? 1 : 0);
