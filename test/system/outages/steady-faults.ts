/* Faults that do not change, and the one answer that each must get at every reading. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import type { OpenBaoCluster, OpenBaoNode } from "../../../src/demo/openbao/openbao.ts";
import { AUDIT_DEVICES } from "../../../src/demo/openbao/server-config.ts";
import type { AuditCollector } from "../../support/audit-collector.ts";
import { recoveryTitle } from "../../support/shipped-wording.ts";
import { slowDownDisk } from "../../support/slow-disk.ts";
import { pattern } from "../../support/text-matchers.ts";

export type SteadyEnvironment = {
  readonly cluster: OpenBaoCluster;
  readonly leader: OpenBaoNode;
  readonly standbys: readonly OpenBaoNode[];
  readonly collector: AuditCollector;
  readonly backend: Backend;
};

export type SteadyFault = {
  readonly title: string;
  /** The problems that are true during this fault. */
  readonly problems: readonly string[];
  /** The title and the advice of the next action. */
  readonly answer: (environment: SteadyEnvironment) => RegExp;
  /**
   * Set if a terminal without the store cannot always recognise the fault, because it lacks the history or its requests
   * time out.
   */
  readonly needsHistory?: true;
  /** Returns the repair. */
  readonly make: (environment: SteadyEnvironment) => Promise<() => Promise<unknown>>;
};

/** The external service that an auth method calls at every login. */
export type Backend = Disposable & { readonly address: string; delayMs: number };

export async function startBackend(): Promise<Backend> {
  const status = { authenticated: true, user: { username: "system:serviceaccount:shop:api", uid: "1" } };
  const server = createServer((request, response) => {
    request.resume();
    setTimeout(() => response.end(JSON.stringify({ status })), backend.delayMs);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const backend = {
    address: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    delayMs: 0,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
  return backend;
}

const SLOW = ["high-latency", "slow-requests", "mount-slow"];
const DOWN = ["quorum-at-risk", "unheard-member"];

function slowDisks(nodes: readonly OpenBaoNode[], milliseconds: number, files: readonly string[] = []) {
  const disks = nodes.map(({ pid }) => slowDownDisk(pid, milliseconds, files));
  return async () => await Promise.all(disks.map(async (disk) => await disk.mend()));
}

async function restart(node: OpenBaoNode): Promise<void> {
  await node.start();
  await node.unseal();
}

export const SLOWDOWNS: readonly SteadyFault[] = [
  {
    title: "a round trip between the nodes takes 400 ms",
    problems: SLOW,
    answer: () => /^Check packet loss and round trips between the nodes/u,
    make: async ({ cluster }) => {
      for (const { link } of cluster.nodes) link.delay(200);
      return async () => cluster.nodes.forEach(({ link }) => link.reconnect());
    },
  },
  {
    title: "the leader's disk takes 300 ms",
    problems: SLOW,
    answer: ({ leader }) => new RegExp(`^Check ${leader.name} for a full disk`, "u"),
    needsHistory: true,
    make: async ({ leader }) => slowDisks([leader], 300),
  },
  {
    title: "the standbys' disks take 200 ms",
    problems: SLOW,
    answer: () => /^Check each standby for a full disk/u,
    make: async ({ standbys }) => slowDisks(standbys, 200),
  },
  {
    title: "a write to an audit file takes 60 ms",
    problems: SLOW,
    answer: () => /^Look for a slow audit device/u,
    needsHistory: true,
    make: async ({ leader }) => slowDisks([leader], 60, [join(leader.directory, AUDIT_DEVICES[0].file)]),
  },
  {
    title: "the backend of an auth method takes 400 ms",
    problems: ["high-latency"],
    answer: () => /^Measure where the time goes/u,
    needsHistory: true,
    make: async ({ backend }) => {
      backend.delayMs = 400;
      return async () => (backend.delayMs = 0);
    },
  },
];

export const FAILURES: readonly SteadyFault[] = [
  {
    title: "a standby is sealed",
    problems: ["sealed-node", ...DOWN],
    answer: ({ standbys: [{ name }] }) => pattern`^${recoveryTitle("unseal", { nodes: [name] })}\.`,
    make: async ({ standbys: [node] }) => await node.seal().then(() => node.unseal),
  },
  {
    title: "a standby is stopped",
    problems: ["stopped-node", ...DOWN],
    answer: ({ standbys: [{ name }] }) => pattern`^${recoveryTitle("start", { nodes: [name] })}\.`,
    make: async ({ standbys: [node] }) => await node.kill().then(() => async () => await restart(node)),
  },
  {
    title: "a standby is cut off from the others",
    problems: ["cut-off-standby", "stalled-standby", "forwarding-fails", ...DOWN],
    answer: ({ standbys: [{ name }] }) => pattern`^${recoveryTitle("fix", { nodes: [name] })}\.`,
    needsHistory: true,
    make: async ({ standbys: [{ link }] }) => {
      link.cut();
      return async () => link.reconnect();
    },
  },
  {
    title: "both standbys are stopped",
    problems: ["majority-lost", "stopped-node"],
    answer: ({ standbys }) => pattern`^${recoveryTitle("start", { nodes: standbys.map(({ name }) => name) })}\.`,
    make: async ({ standbys }) => {
      for (const node of standbys) await node.kill();
      return async () => await Promise.all(standbys.map(restart));
    },
  },
  {
    title: "the reader of an audit socket has stopped",
    problems: ["audit-device-blocks"],
    answer: () => /Unblock the audit device/u,
    make: async ({ collector }) => {
      collector.stall();
      return async () => collector.goOn();
    },
  },
];
