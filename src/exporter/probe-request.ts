import { balancersOf } from "../diagnosis/observation/probe-nodes.ts";
import { FailureError, type Failure } from "../lib/failure.ts";
import { suggestion } from "../lib/nearest.ts";
import { redact } from "../lib/secret.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import { DEFAULT_MODULE, type ExporterSetup, type ScrapeModule } from "./modules.ts";

/** With `debug` the response lists every call, for people instead of Prometheus. */
export type ProbeRequest = {
  readonly target: ProbeTarget;
  readonly moduleName: string;
  readonly module: ScrapeModule;
  readonly debug: boolean;
};

type ProbeReading =
  { readonly ok: true; readonly request: ProbeRequest } | { readonly ok: false; readonly error: string };

const PARAMETERS = ["target", "module", "debug"];

/** Reads the query of `/probe`. Anything that is not configured is refused here, before any node is called. */
export function readProbeRequest(query: Readonly<Record<string, unknown>>, setup: ExporterSetup): ProbeReading {
  const { target: targetName, module: moduleName = DEFAULT_MODULE, debug = "false" } = query;
  const unknown = Object.keys(query).find((name) => !PARAMETERS.includes(name));
  if (unknown !== undefined)
    return refuse(`there is no parameter "${sanitize(unknown)}"${suggestion(sanitize(unknown), PARAMETERS)}`);
  if (typeof targetName !== "string" || targetName === "")
    return refuse("the query needs one target, the name of a cluster or of a node: /probe?target=NAME");
  if (typeof moduleName !== "string") return refuse("the query has several modules; name one");
  if (debug !== "true" && debug !== "false") return refuse("debug must be true or false");
  return findRequest({ targetName, moduleName, debug: debug === "true" }, setup);
}

type ProbeQuery = { readonly targetName: string; readonly moduleName: string; readonly debug: boolean };

function findRequest(
  { targetName, moduleName, debug }: ProbeQuery,
  { clusters, modules }: ExporterSetup,
): ProbeReading {
  const found = findTarget(clusters, targetName);
  if (!found.ok) return refuse(`"${sanitize(targetName)}": ${found.why}`);
  const module = modules.get(moduleName);
  if (module === undefined)
    return refuse(
      `no module is called "${sanitize(moduleName)}"${suggestion(sanitize(moduleName), [...modules.keys()])}`,
    );
  const fitting = restrictToTarget(module, found.target);
  if (fitting.collectors.length === 0 && (fitting.passthrough?.mode ?? "off") === "off")
    return refuse(`module ${moduleName} has no collector for a single node; probe the cluster, or name another module`);
  return { ok: true, request: { target: found.target, moduleName, module: fitting, debug } };
}

/** For a single node, only collectors with `perNode` run; they need no token. */
function restrictToTarget(module: ScrapeModule, { node }: ProbeTarget): ScrapeModule {
  if (node === undefined) return module;
  return { ...module, collectors: module.collectors.filter(({ perNode = [] }) => perNode.length > 0) };
}

function refuse(why: string): ProbeReading {
  return { ok: false, error: `cannot probe ${why}` };
}

/** The target of one probe: whole clusters, or a single node. */
type ProbeTarget = {
  /** `prod`, `prod/vault-0`, or `all`. */
  readonly name: string;
  readonly clusters: readonly VaultCluster[];
  /** Set if only this node of the one cluster is probed. */
  readonly node?: string;
};

type TargetFinding = { readonly ok: true; readonly target: ProbeTarget } | { readonly ok: false; readonly why: string };

/**
 * Finds a target ONLY by its configured name, because an address taken from the query would receive our token. A
 * cluster's name is tried first, then `cluster/node`, and then a node's name alone, which must be unique.
 */
function findTarget(clusters: readonly VaultCluster[], targetName: string): TargetFinding {
  const named = clusters.find(({ name }) => name === targetName);
  if (named !== undefined) return { ok: true, target: { name: targetName, clusters: [named] } };
  const nodes = clusters.flatMap((cluster) =>
    [...cluster.nodes, ...balancersOf(cluster)].map(({ name }) => nodeTarget(cluster, name)),
  );
  const found = nodes.filter(({ name, node }) => name === targetName || node === targetName);
  const [target] = found.filter(({ name }) => name === targetName).concat(found);
  if (target === undefined) {
    const known = [...clusters.map(({ name }) => name), ...nodes.map(({ name }) => name)];
    return { ok: false, why: `no cluster or node has this name${suggestion(sanitize(targetName), known)}` };
  }
  if (target.name === targetName || found.length === 1) return { ok: true, target };
  return { ok: false, why: `several nodes have this name; write one of ${found.map(({ name }) => name).join(", ")}` };
}

/** Shortens and redacts text from a query, because the response quotes it. */
function sanitize(text: string): string {
  const safe = redact(text);
  return safe.length > 60 ? `${safe.slice(0, 60)}…` : safe;
}

/** A cluster of this one node, through which no other node can be called. */
function nodeTarget(cluster: VaultCluster, node: string): ProbeTarget & { readonly node: string } {
  const alone: VaultCluster = {
    ...cluster,
    nodes: [...cluster.nodes, ...balancersOf(cluster)].filter(({ name }) => name === node),
    oneAddress: undefined,
    clients: undefined,
    activeNode: async () => await Promise.reject(new FailureError(oneNodeOnly(cluster.name, node))),
  };
  return { name: `${cluster.name}/${node}`, clusters: [alone], node };
}

function oneNodeOnly(cluster: string, node: string): Failure {
  const message = `cannot ask the active node of ${cluster}: only ${node} is probed; probe the cluster`;
  return { reason: "refused", retryable: false, message };
}
