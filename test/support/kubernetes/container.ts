import { constants } from "node:os";
import { setImmediate as nextTurn, setTimeout as delay } from "node:timers/promises";
import type { V1Container } from "@kubernetes/client-node";
import { z } from "zod";
import type { ApiClient } from "../../../src/demo/openbao/api-client.ts";
import type { OpenBaoNode } from "../../../src/demo/openbao/openbao.ts";
import type { Happening } from "./events.ts";

type ContainerParts = {
  readonly node: OpenBaoNode;
  readonly spec: V1Container;
  /** Undefined if the image cannot be pulled. */
  readonly binary: string | undefined;
  readonly client: ApiClient;
  readonly isHeld: () => boolean;
  readonly report: (happening: Happening) => void;
};

/** One process of a container. Its log is that of the node from `logFrom` to `exit.logTo`. */
export type Attempt = {
  readonly startedAt: Date;
  readonly logFrom: number;
  exit?: { readonly code: number; readonly at: Date; readonly logTo: number };
};

const Health = z.object({ initialized: z.boolean(), sealed: z.boolean(), standby: z.boolean(), version: z.string() });
export type Health = z.infer<typeof Health>;

export type ContainerState = {
  readonly attempts: Attempt[];
  /** Why no process runs. */
  waiting: string;
  isReady: boolean;
  /** What the server said last. */
  health: Health | undefined;
};

export type Container = {
  readonly state: Readonly<ContainerState>;
  /** SIGTERM, and SIGKILL after the grace period. A later call can shorten it. */
  readonly stop: (graceSeconds: number) => void;
  readonly stopped: Promise<void>;
};

type Running = ContainerParts & { readonly state: ContainerState; readonly stopping: AbortSignal };

/* Kubernetes' own times are ten times as long. */
const PROBE_EVERY_MS = 500;
const BACK_OFF_MS = { first: 1000, longest: 4000 };
const FAILURE_THRESHOLD = 2;

/** Runs a node as the container of one pod, and restarts it until it is stopped. A process that runs already is adopted. */
export function startContainer(parts: ContainerParts): Container {
  const state: ContainerState = { attempts: [], waiting: "ContainerCreating", isReady: false, health: undefined };
  const stopping = new AbortController();
  const over = new AbortController();
  const stopped = keepRunning({ ...parts, state, stopping: stopping.signal }).finally(() => over.abort());
  const killAfter = async (seconds: number): Promise<void> => {
    await pause(seconds * 1000, over.signal);
    if (!over.signal.aborted) await parts.node.kill();
  };
  return {
    state,
    stopped,
    stop: (graceSeconds) => {
      if (over.signal.aborted) return;
      if (!stopping.signal.aborted) void parts.node.kill("SIGTERM");
      stopping.abort();
      void killAfter(graceSeconds);
    },
  };
}

async function keepRunning(running: Running): Promise<void> {
  const { state, stopping, spec, report } = running;
  let backOffMs = BACK_OFF_MS.first;
  while (!stopping.aborted) {
    const obstacle = obstacleOf(running);
    if (obstacle === undefined) {
      await runOnce(running);
      if (stopping.aborted) return;
      state.waiting = "CrashLoopBackOff";
      report({ type: "Warning", reason: "BackOff", message: `Back-off restarting failed container ${spec.name}` });
    } else if (state.attempts.length === 0) {
      state.waiting = obstacle.waiting;
      report({ type: "Warning", reason: obstacle.reason, message: obstacle.message });
    }
    if (state.health?.sealed === false) backOffMs = BACK_OFF_MS.first;
    state.health = undefined;
    await pause(backOffMs, stopping);
    if (obstacle === undefined) backOffMs = Math.min(backOffMs * 2, BACK_OFF_MS.longest);
  }
}

function obstacleOf({ binary, spec, isHeld }: Running) {
  if (binary === undefined)
    return {
      waiting: "ImagePullBackOff",
      reason: "Failed",
      message: `Failed to pull image "${spec.image}": not found`,
    };
  const message = 'MountVolume.MountDevice failed for volume "data": input/output error';
  return isHeld() ? { waiting: "ContainerCreating", reason: "FailedMount", message } : undefined;
}

async function runOnce(running: Running): Promise<void> {
  const { node, binary = "", spec, state, stopping, report } = running;
  const written = (await node.log()).length;
  if (stopping.aborted) return;
  const logFrom = node.pid === undefined ? written : (state.attempts.at(-1)?.exit?.logTo ?? 0);
  node.useBinary(binary);
  // It rejects if the process exits early, which is handled below like any exit.
  const started = node.pid === undefined ? node.start().catch(() => undefined) : undefined;
  await nextTurn();
  const attempt: Attempt = { startedAt: new Date(), logFrom };
  state.attempts.push(attempt);
  report({ type: "Normal", reason: "Started", message: `Started container ${spec.name}` });
  const exited = new AbortController();
  const probing = probe(running, attempt, exited.signal);
  const how = await node.exited();
  exited.abort();
  state.isReady = false;
  attempt.exit = { code: exitCodeOf(how), at: new Date(), logTo: (await node.log()).length };
  await Promise.all([started, probing]);
}

async function probe(running: Running, { startedAt }: Attempt, exited: AbortSignal): Promise<void> {
  const { node, spec, state, client, report } = running;
  const fatalFrom = startedAt.getTime() + (spec.livenessProbe?.initialDelaySeconds ?? 0) * 1000;
  for (let failures = 0; !exited.aborted; await pause(PROBE_EVERY_MS, exited)) {
    const health = await readHealth(client, node).catch(() => undefined);
    if (exited.aborted) return;
    state.health = health ?? state.health;
    failures = health?.sealed === false ? 0 : failures + 1;
    if (failures === 0) state.isReady = true;
    if (failures < FAILURE_THRESHOLD) continue;
    state.isReady = false;
    const why = health === undefined ? "no answer" : "the server is sealed";
    if (failures === FAILURE_THRESHOLD)
      report({ type: "Warning", reason: "Unhealthy", message: `Readiness probe failed: ${why}` });
    if (spec.livenessProbe === undefined || Date.now() < fatalFrom) continue;
    report({
      type: "Normal",
      reason: "Killing",
      message: `Container ${spec.name} failed liveness probe, will be restarted`,
    });
    await node.kill(health === undefined ? "SIGKILL" : "SIGTERM");
  }
}

export async function readHealth(client: ApiClient, { address }: OpenBaoNode): Promise<Health> {
  return Health.parse((await client({ address, method: "GET", path: "sys/health", timeoutMs: 3000 })).body);
}

/** As a shell reports it: 137 for SIGKILL. */
function exitCodeOf(how: string): number {
  const signal = new Map<string, number>(Object.entries(constants.signals)).get(how);
  return signal === undefined ? Number(/\d+/u.exec(how)?.[0] ?? 128) : 128 + signal;
}

export async function pause(milliseconds: number, signal: AbortSignal): Promise<void> {
  await delay(milliseconds, undefined, { signal }).catch(() => undefined);
}
