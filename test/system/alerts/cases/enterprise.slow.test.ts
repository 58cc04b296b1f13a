/*
 * Vault Enterprise cannot be had for tests. A proxy before a real community server calls it Enterprise, and responds
 * for its licence and replication as HashiCorp documents them. So these test cases show the way from such a response to
 * the card, and not that Vault gives that response.
 */
import { once } from "node:events";
import { createServer, request, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { systemClock } from "../../../../src/app/system.ts";
import { describeWith } from "../../../support/real.ts";
import { runTestCases } from "./run-test-cases.ts";
import type { MakeSetup, AlertTestCase } from "./test-case.ts";

const HEALTHY = { expiresInDays: 200, terminatesInDays: 260, state: "stream-wals", connection: "ready" };

let reported = HEALTHY;

function ownResponse(path = ""): object | undefined {
  const inDays = (days: number): string => new Date(systemClock.now() + days * 86_400_000).toISOString();
  if (path.startsWith("/v1/sys/license/status"))
    return {
      autoloaded: {
        expiration_time: inDays(reported.expiresInDays),
        termination_time: inDays(reported.terminatesInDays),
      },
    };
  if (!path.startsWith("/v1/sys/replication/status")) return undefined;
  return {
    dr: { mode: "disabled" },
    performance: {
      mode: "secondary",
      state: reported.state,
      connection_state: reported.connection,
      last_remote_wal: 5,
    },
  };
}

function handleAsEnterprise(vault: string, incoming: IncomingMessage, response: ServerResponse): void {
  const { url = "", method, headers } = incoming;
  const send = (status: number, body: object): void =>
    void response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  const data = ownResponse(url);
  if (data !== undefined) return send(200, { data });
  const passed = request(vault, { path: url, method, headers }, (upstream) => {
    const { statusCode = 502 } = upstream;
    const asEnterprise = (health: unknown): void => send(statusCode, { ...(health as object), enterprise: true });
    if (url.startsWith("/v1/sys/health")) json(upstream).then(asEnterprise, () => response.destroy());
    else upstream.pipe(response.writeHead(statusCode, upstream.headers));
  });
  incoming.pipe(passed.on("error", () => response.destroy()));
}

const behindProxy: MakeSetup = async (hold) => {
  let vault = "";
  const proxy = hold(createServer((incoming, response) => handleAsEnterprise(vault, incoming, response)));
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  return {
    cluster: { nodes: 1 },
    addresses: (cluster) => {
      vault = cluster.node("vault-0").address;
      return { "vault-0": `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` };
    },
  };
};

function testCase(alert: string, says: string, change: Partial<typeof HEALTHY>): AlertTestCase {
  return {
    alert,
    how: `Needs Vault Enterprise, so a proxy before a community server says that ${says}`,
    provoke: async () => {
      reported = { ...HEALTHY, ...change };
      return () => (reported = HEALTHY);
    },
  };
}

const TEST_CASES: readonly AlertTestCase[] = [
  { ...testCase("VaultLicenseEndsSoon", "the licence expires in 20 days", { expiresInDays: 20 }), for: "5m" },
  testCase("VaultLicenseTerminates", "the licence terminates in two days", { expiresInDays: -58, terminatesInDays: 2 }),
  testCase("VaultReplicationBroken", "a secondary has no connection", { connection: "transient_failure" }),
  testCase("VaultReplicationLagging", "a secondary stays in merkle-sync", { state: "merkle-sync" }),
];

describeWith(
  ["vault", "prometheus", "alertmanager"],
  "alerts of Vault Enterprise, with its documented responses",
  () => {
    runTestCases("vault", TEST_CASES, behindProxy);
  },
);
