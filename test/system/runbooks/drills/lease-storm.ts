import { readFile } from "node:fs/promises";
import { Agent, request } from "node:https";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { startRequestLoop, type RunningLoop } from "../../../support/request-loop.ts";

const AT_ONCE = 128;

/** At most 100 leases a second, however fast the machine is. */
const INTERVAL_MS = 10;
const MOST_ROUNDS = 20;

/** `BATCH` is the role whose leases explode. `WEB` is used normally. */
export const BATCH = "ssh/creds/batch";
export const WEB = "ssh/creds/web";

/**
 * Mounts the SSH engine with two roles of one-time passwords: each that is requested is a real lease, in storage and
 * with a timer.
 */
export async function mountLeaseSources(cluster: OpenBaoCluster): Promise<void> {
  const active = await cluster.activeNode();
  const call = async (path: string, body: unknown): Promise<void> => {
    const { statusCode } = await cluster.call(active, "POST", path, body);
    if (statusCode >= 300) throw new Error(`${path} was answered ${statusCode}`);
  };
  await call("sys/mounts/ssh", { type: "ssh", config: { default_lease_ttl: "2h" } });
  for (const role of ["batch", "web"])
    await call(`ssh/roles/${role}`, { key_type: "otp", default_user: "deploy", cidr_list: "127.0.0.0/8" });
}

/** Creates this many leases at a path, concurrently; continues with the next leader when the node loses leadership. */
export async function makeLeasesAt(cluster: OpenBaoCluster, path: string, count: number): Promise<void> {
  const todo = { left: count };
  for (let round = 0; todo.left > 0; round++) {
    if (round === MOST_ROUNDS) throw new Error(`${todo.left} of ${count} leases could not be made at ${path}`);
    await using lender = await openLender(cluster, await cluster.activeNode());
    const requestLeases = async (): Promise<void> => {
      while (todo.left > 0) {
        todo.left--;
        if ((await lender.ask(path).catch(() => 0)) === 200) continue;
        todo.left++;
        return;
      }
    };
    await Promise.all(Array.from({ length: AT_ONCE }, requestLeases));
  }
}

/** Starts a client that requests one lease after the other. */
export async function startNoisyClient(cluster: OpenBaoCluster, path: string): Promise<RunningLoop> {
  const { address } = await cluster.activeNode();
  const { caFile, rootToken: token } = cluster;
  const body = JSON.stringify({ ip: "127.0.0.1" });
  const client = startRequestLoop({
    address,
    caFile,
    token,
    method: "POST",
    path,
    body,
    parallel: 1,
    pauseMs: INTERVAL_MS,
  });
  await waitFor("the first lease", async () => client.statuses().includes(200) || undefined);
  return client;
}

type Lender = AsyncDisposable & { readonly ask: (path: string) => Promise<number> };

async function openLender(cluster: OpenBaoCluster, { address }: OpenBaoNode): Promise<Lender> {
  const agent = new Agent({ keepAlive: true, maxSockets: AT_ONCE, ca: await readFile(cluster.caFile, "utf8") });
  const headers = { "x-vault-token": cluster.rootToken };
  const requestLeases = async (path: string): Promise<number> =>
    await new Promise((resolve, reject) => {
      const outgoing = request(new URL(`/v1/${path}`, address), { agent, method: "POST", headers }, (response) => {
        response.resume();
        response.on("end", () => resolve(response.statusCode ?? 0));
      });
      outgoing.on("error", reject);
      outgoing.end(JSON.stringify({ ip: "127.0.0.1" }));
    });
  return { ask: requestLeases, [Symbol.asyncDispose]: async () => await Promise.resolve(agent.destroy()) };
}
