import { expect } from "@jest/globals";
import type { ActionServices, RevocationList } from "../../src/actions/services.ts";
import { createPollCluster } from "../../src/app/diagnose.ts";
import { createDiagnosis } from "../../src/diagnosis/diagnosis.ts";
import type { Options, Workload } from "../../src/kubernetes/workload.ts";
import { FailureError } from "../../src/lib/failure.ts";
import type { FakeCall } from "./fake-cluster.ts";
import { createFakeKubernetes } from "./fake-kubernetes.ts";

/** The services that every check and action meets in its contract: they respond at once, or hang until the signal aborts. */
export function createFakeServices(calls: FakeCall[], hanging: boolean): ActionServices {
  const respond = async <T>(signal: AbortSignal, value: T): Promise<T> => {
    calls.push({ node: "", method: "service", signal, timeoutMs: undefined });
    if (signal.aborted) throw aborted();
    if (!hanging) return await Promise.resolve(value);
    return await new Promise((_, reject) => {
      signal.addEventListener("abort", () => reject(aborted()), { once: true });
    });
  };
  const labels = { node: "vault-2" };
  const poll = createPollCluster(createDiagnosis(), { now: () => 0 });
  return {
    prometheus: {
      query: async (_, { signal }) => await respond(signal, [{ labels, points: [[0, 1] as const] }]),
      queryRange: async (_, { from, to, signal }) =>
        await respond(signal, [{ labels, points: [[from, 1] as const, [to, 2] as const] }]),
    },
    findLastGood: async (_, { signal }) => await respond(signal, { found: undefined, passedOver: [], unread: [] }),
    httpProbes: {
      names: ["website"],
      probe: async (_, { signal }) =>
        await respond(signal, { reached: true, status: 200, milliseconds: 12, failure: "" }),
    },
    diagnose: async (cluster, { signal }) => {
      await respond(signal, undefined);
      return await poll(cluster, { signal });
    },
    exec: {
      names: () => ["restart-vault"],
      find: (_, name) => (name === "restart-vault" ? RESTART : undefined),
      isExecutable: async (_, { signal }) => await respond(signal, true),
      run: async (_, __, { signal }) => await respond(signal, { ...WELL, output: "restarted" }),
      verify: async (_, __, { signal }) => await respond(signal, WELL),
    },
    investigations: { find: async (cluster, name, { signal }) => await respond(signal, fakeList(cluster, name)) },
    readAccess: async (_, { signal = new AbortController().signal }) =>
      await respond(signal, {
        origin: { kind: "none", file: "", variable: "", mount: "", role: "" },
        finding: { is: "unconfigured" },
      } as const),
    workload: () => passing(createFakeKubernetes().workload, respond),
    keyServices: { request: async (_, { signal }) => await respond(signal, []) },
    snapshots: {
      describe: () => "the directory /backups",
      check: async (_, { signal }) => await respond(signal, undefined),
      save: async (_, name, content, { signal }) => {
        for await (const piece of content) expect(piece.length).toBeGreaterThan(0);
        return await respond(signal, { name, bytes: 10, sha256: "a1", index: 7 });
      },
      find: async (_, __, { signal }) => await respond(signal, undefined),
    },
    connectPort: async (_, { signal }) => await respond(signal, { reached: true, milliseconds: 1, failure: "" }),
    pause: async (_, { signal }) => {
      await respond(signal, undefined);
    },
    backups: {
      newest: async (_, { signal }) =>
        await respond(signal, { found: { destination: "nightly", at: -60_000 }, leftOut: [] }),
    },
    restoreDrills: {
      locationOf: () => "on the machine of sealwatch",
      lacks: async (_, __, { signal }) => await respond(signal, []),
      last: async (_, __, { signal }) => await respond(signal, undefined),
      run: async (_, __, { signal }) => await respond(signal, { passed: true, stages: [], comparisons: [] }),
    },
    openRuns: async (_, { signal }) => await respond(signal, []),
    runs: {
      of: async function* (_, { signal }) {
        yield await respond(signal, {
          id: "run-1",
          startedBy: "bob",
          startedAt: -120_000,
          endedAt: -60_000,
          outcome: "resolved",
          drill: false,
          calls: [{ action: "vault.seal-cluster", at: -90_000 }],
        });
      },
    },
  };
}

/** Every request of the workload is recorded, and hangs when the other services do. */
function passing(workload: Workload, respond: (signal: AbortSignal, value: undefined) => Promise<undefined>): Workload {
  const { settings, ...requests } = workload;
  const passed = Object.entries(requests).map(([name, request]) => [
    name,
    async (...given: readonly unknown[]) => {
      await respond((given.at(-1) as Options).signal, undefined);
      return await (request as (...all: readonly unknown[]) => Promise<unknown>)(...given);
    },
  ]);
  return { settings, ...Object.fromEntries(passed) } as Workload;
}

const WELL = { exitCode: 0, endedBy: "", timedOut: false, output: "", cut: false };
const RESTART = {
  name: "restart-vault",
  description: "Restarts a node",
  argv: ["/usr/bin/restart", "{node}"],
  clusters: undefined,
  directory: "/",
  timeoutMs: 1000,
  verify: { argv: ["/usr/bin/is-up", "{address}"], notDone: [3], timeoutMs: 1000 },
};

/** A list of one live token: a fake node's change of one token is seen by all lookups. */
function fakeList(cluster: string, name: string): RevocationList | undefined {
  if (name !== "leaked-ci") return undefined;
  const items = [{ id: 1, accessor: "kq7uJ2mB", displayName: "token-ci", requests: 12 }];
  return { cluster, digest: `sha256:${"ab".repeat(32)}`, madeAt: -90_000, items, unresolved: 2 };
}

function aborted(): FailureError {
  return new FailureError({ reason: "aborted", retryable: true, message: "cannot ask: aborted; this is a fake" });
}
