import { Clients } from "../../../src/config/sections/clients.ts";
import type { Dated, FactReads } from "../../../src/diagnosis/facts/fact.ts";
import { secretAges } from "../../../src/features/secret-rotation/fact.ts";
import type { Records } from "../../../src/diagnosis/observation/reads.ts";
import type { PrefixSummary } from "../../../src/features/secret-rotation/summary.ts";
import type { Endpoint } from "../../../src/vault/endpoint.ts";
import { createRequestBudget } from "../../../src/vault/request-budget.ts";
import { DAY, failure } from "../../diagnosis/clients/fake-vault.ts";
import { evaluateSketch, NOW } from "../../diagnosis/cluster-state.ts";

export function parsePrefixes(...entries: readonly object[]): Clients {
  return Clients.parse({ secrets: entries.map((entry) => ({ maxAge: "90d", ...entry })) });
}

/** The mount kv/ with secrets of these ages in days, and a clock that each poll advances. */
export function watchKv(ages: Readonly<Record<string, number>>, prefixes = parsePrefixes({ prefix: "kv" })) {
  const written = new Map(Object.entries(ages).map(([path, days]) => [path, NOW - days * DAY]));
  const kv = { written, at: NOW, requests: 0, fail: (_path: string): Error | undefined => undefined };
  const respond = ({ path, query }: Endpoint<unknown>): object | undefined => {
    if (path === "sys/mounts") return { "kv/": { type: "kv", options: { version: "2" } } };
    const name = decodeURIComponent(path.slice("kv/metadata/".length));
    if (query !== undefined) {
      const below = [...written.keys()].filter((each) => each.startsWith(name));
      const keys = [...new Set(below.map((each) => each.slice(name.length).replace(/\/.*/u, "/")))];
      return keys.length === 0 ? undefined : { keys };
    }
    const at = written.get(name);
    if (at === undefined) return undefined;
    const version = { created_time: new Date(at).toISOString(), deletion_time: "", destroyed: false };
    return { current_version: 1, versions: { 1: version } };
  };
  const request = (path: string): void => {
    kv.requests += 1;
    cluster.requestBudget?.observe({ nodeName: "vault-0", method: "GET", path, hasToken: true });
  };
  const read = async (endpoint: Endpoint<unknown>) => {
    request(endpoint.path);
    const data = kv.fail(endpoint.path) ?? respond(endpoint) ?? failure("not-found");
    if (data instanceof Error) throw data;
    return await Promise.resolve(endpoint.response.parse({ data }));
  };
  const cluster = {
    name: "prod",
    id: "id-1",
    clients: { settings: prefixes },
    requestBudget: undefined as ReturnType<typeof createRequestBudget> | undefined,
    knownIdentity: () => ({ clusterId: cluster.id }),
    activeNode: async () => await Promise.resolve({ read }),
  };
  const stored = new Map<string, string>();
  let server: { readonly records: Records; readonly otherRequests: number } | undefined;
  const { signal } = new AbortController();
  let last: Dated<readonly PrefixSummary[]> | undefined;
  const poll = async (afterMs = 15_000): Promise<PrefixSummary | undefined> => {
    const at = (kv.at += afterMs);
    const reads = {
      cluster,
      signal,
      clock: { now: () => at },
      timeoutMs: 9000,
      observation: { at },
      records: server?.records,
    };
    last = { at, value: await secretAges.read({ ...reads, active: cluster.activeNode } as unknown as FactReads, last) };
    for (let made = 0; made < (server?.otherRequests ?? 0); made++) request("sys/metrics");
    return last.value[0];
  };
  return Object.assign(kv, {
    cluster,
    poll,
    /** Returns the summary of the first prefix. */
    after: async (minutes: number, everyMs = 15_000) => {
      for (let passed = 0; passed < minutes * 60_000; passed += everyMs) await poll(everyMs);
      return last?.value[0];
    },
    stored,
    /**
     * Switches to server mode, which has a store and a request budget. Each poll spends `otherRequests` of it on other
     * reads.
     */
    serve: (otherRequests = 4) => {
      const put = async (key: string, text: string) => await Promise.resolve(void stored.set(key, text));
      server = { records: { get: async (key) => await Promise.resolve(stored.get(key)), put }, otherRequests };
      cluster.requestBudget = createRequestBudget({ now: () => kv.at });
    },
    restart: (settings = prefixes) => void (cluster.clients = { settings }),
    /** Drops the last summary, as an upgrade or a long stop would. */
    forgetSummary: () => void (last = undefined),
    evaluation: () => evaluateSketch({ at: kv.at, facts: { secretAges: last?.value ?? [] } }),
  });
}
