/* Incidents with the leader that look like others, whose fixes would do harm. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { readdir, readFile } from "node:fs/promises";
import { connect, type TLSSocket } from "node:tls";
import { promisify } from "node:util";
import { expect } from "@jest/globals";
import type { OpenBaoNode } from "../../../src/demo/openbao/openbao.ts";
import { runTestCases } from "../alerts/cases/run-test-cases.ts";
import type { AlertTestCase, AlertTestEnvironment } from "../alerts/cases/test-case.ts";
import { describeOnBoth } from "../../support/real.ts";
import { waitUntilSettled } from "../../support/settled.ts";
import { startApplication } from "./application.ts";
import { fastForward } from "./fast-forward.ts";
import { repeat, restart } from "./operator.ts";
import { waitForSeries } from "./surfaces.ts";
import { expectReported } from "./expect-reported.ts";

const SCRAPE_MS = 5000;
const LIMIT = 512;

async function limitFiles({ pid }: OpenBaoNode, limit: number): Promise<void> {
  await promisify(execFile)("prlimit", ["--pid", String(pid), `--nofile=${limit}:`]);
}

/**
 * Simulates a client that sends one request on each of its connections and leaves them open, until the leader has
 * `wanted` files open. Hundreds of handshakes at once would be an overload instead. Returns the fix.
 */
async function leakConnections({ cluster, hold }: AlertTestEnvironment, leader: OpenBaoNode, wanted: number) {
  const ca = await readFile(cluster.caFile);
  const sockets: TLSSocket[] = [];
  const open = (): TLSSocket => {
    const socket = connect({ host: "127.0.0.1", port: Number(new URL(leader.address).port), ca });
    socket.on("error", () => undefined).write("GET /v1/sys/health HTTP/1.1\r\nHost: vault\r\n\r\n");
    sockets.push(socket);
    return socket.resume();
  };
  hold({ [Symbol.dispose]: () => sockets.forEach((socket) => socket.destroy()) });
  const missing = wanted - (await readdir(`/proc/${leader.pid}/fd`)).length;
  await repeat(missing, async () => await once(open(), "data"));
  await limitFiles(leader, LIMIT);
  // These extra connections queue up, and take each file descriptor that becomes free.
  if (wanted >= LIMIT) Array.from({ length: 50 }, open);
  return async () => {
    await limitFiles(leader, 8 * LIMIT);
    for (const socket of sockets) socket.destroy();
  };
}

const TEST_CASES: readonly AlertTestCase[] = [
  {
    alert: "VaultDescriptorsLow",
    how: "A client leaves connections open until the leader has few file descriptors left",
    provoke: async (environment) => {
      environment.hold(await startApplication(environment.cluster));
      const leader = await environment.cluster.activeNode();
      const heal = await leakConnections(environment, leader, LIMIT * 0.875);
      await expectReported(environment, [`descriptors-low ${leader.name}`]);
      return heal;
    },
  },
  {
    alert: "VaultLeaderUnreachable",
    how: "A client leaves connections open until the leader has no file descriptor left",
    provoke: async (environment) => {
      const leader = await environment.cluster.activeNode();
      const heal = await leakConnections(environment, leader, LIMIT);
      const [reported] = await expectReported(environment, [`unreachable-leader ${leader.name}`]);
      expect(reported.helps).not.toContain("SIGKILL");
      return heal;
    },
  },
  {
    alert: "VaultForwardingFails",
    how: "A firewall refuses connections to the leader's cluster port",
    provoke: async (environment) => {
      const leader = await environment.cluster.activeNode();
      leader.link?.refuseIncoming();
      const [reported] = await expectReported(environment, ["forwarding-fails"]);
      expect(reported.detail).toContain(`${leader.name} is active`);
      return () => leader.link?.reconnect();
    },
  },
];

const RESTARTS: AlertTestCase = {
  alert: "VaultLeaderRestarts",
  how: "Each active node is killed, as at a memory limit, and started again",
  provoke: async (environment) => {
    const { cluster, prometheus } = environment;
    for (let kills = 0; ; kills++) {
      const leader = await cluster.activeNode();
      const isSeen = `sealwatch_server_start_timestamp_seconds{vault_node="${leader.name}"}`;
      await waitForSeries(prometheus, `${isSeen} and timestamp(${isSeen}) > ${Date.now() / 1000 + 2}`);
      if ((await prometheus.query('sealwatch_problem{problem="leader-restarts"}')).length > 0) break;
      // Each of the three nodes may lead once before sealwatch sees the first restart.
      expect(kills).toBeLessThan(6);
      await restart(leader);
      await waitUntilSettled(cluster);
    }
    const [reported] = await expectReported(environment, ["leader-restarts"]);
    expect(reported.detail).toMatch(/^3 restarts of vault-.*; last seen with \d+, \d+, \d+ MB$/u);
    // The problem lasts for ten minutes after the last restart.
    return async () => await fastForward(environment, 10);
  },
};

describeOnBoth(
  ["vault", "openbao", "openssl", "prometheus", "alertmanager"],
  "incidents with the leader:",
  (product) => {
    const scraping = { scrapeMs: SCRAPE_MS, readInterval: `${SCRAPE_MS}ms` };
    runTestCases(product, [...TEST_CASES, RESTARTS], {
      ...scraping,
      cluster: { tls: true, links: true },
    });
  },
);
