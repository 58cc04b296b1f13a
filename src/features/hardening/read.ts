import type { ClusterConfig } from "../../config/sections/cluster.ts";
import { toFailure } from "../../lib/failure.ts";
import type { Product, VaultCluster } from "../../vault/cluster.ts";
import { aclPolicy, policyNames } from "../../vault/endpoints/policies.ts";
import type { PodNetwork } from "./kubernetes/network-policies.ts";
import { declaredAuditDevices, sysAudit, type AuditDevice } from "../../vault/endpoints/audit.ts";
import { childNamespaces } from "../../vault/endpoints/namespaces.ts";
import { tokenAccessors, tokenByAccessor, type FoundToken } from "../../vault/endpoints/tokens.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { NodeProbe } from "../../diagnosis/observation/probe-nodes.ts";
import { attempt, type ReadResult } from "./attempt.ts";
import { grantsOf, type Grant } from "./policy-grants.ts";
import { readNodes, type NodeReading } from "./read-nodes.ts";
import { readPlacement, type Placement, type PlacementSources } from "./read-placement.ts";
import { walk, type WalkThrottle, type Walk } from "./walk.ts";

export type RootToken = Pick<FoundToken, "path" | "expires"> & { readonly accessorStart: string };

/** `grants` is undefined if the text was not understood. */
export type Policy = {
  readonly name: string;
  readonly grants: readonly Grant[] | undefined;
  readonly hasSettings?: boolean;
};

export type ClusterReading = {
  readonly config: Pick<ClusterConfig, "name" | "namespace" | "nodes" | "discovery" | "restoreDrill">;
  readonly product: Product;
  readonly expectedNodes: number;
  readonly nodes: readonly NodeReading[];
  readonly auditDevices: ReadResult<readonly AuditDevice[]>;
  /** The paths of the audit devices that OpenBao's configuration file is known to declare. */
  readonly declaredDevices: readonly string[];
  readonly placement: ReadResult<Placement>;
  readonly rootTokens: ReadResult<Walk<RootToken>>;
  readonly policies: ReadResult<Walk<Policy>>;
  readonly namespaces: ReadResult<readonly string[]>;
  /** Undefined unless the nodes are discovered in Kubernetes. */
  readonly network: ReadResult<PodNetwork> | undefined;
};

export type ReadOptions = WalkThrottle & {
  readonly config: ClusterReading["config"];
  readonly cluster: VaultCluster;
  /** `probes` and `active` must treat a node of another cluster as unreachable, so that it gets no token. */
  readonly probes: () => Promise<readonly NodeProbe[]>;
  readonly active: () => Promise<VaultNode>;
  readonly network: (() => Promise<PodNetwork>) | undefined;
  readonly pods: PlacementSources["pods"];
  /** Called before a walk, with the number of requests that it will make. */
  readonly onWalk?: (what: "tokens" | "policies", requests: number) => void;
};

const CALL_MS = 5000;

/** The server reads every token to list the accessors. */
const LIST_MS = 60_000;

/** Enough to pick one token from the list, and useless for a lookup or a revocation. */
const ACCESSOR_SHOWN = 8;

/** Changes nothing and never throws. */
export async function readCluster(options: ReadOptions): Promise<ClusterReading> {
  const { config, cluster, signal } = options;
  const call = { signal, timeoutMs: CALL_MS };
  const onActive = async <T>(read: (node: VaultNode) => Promise<T>): Promise<ReadResult<T>> =>
    await attempt(options.active().then(read));
  const [product, nodes, auditDevices, declared, placement, namespaces, network] = await Promise.all([
    cluster.product(call).catch((): Product => "unknown"),
    options.probes().then(async (probes) => await readNodes(probes, call)),
    onActive(async (node) => await node.read(sysAudit, call)),
    onActive(async (node) => await node.read(declaredAuditDevices, call)),
    onActive(async (node) => await readPlacement(node, options, call)),
    onActive(async (node) => await node.read(childNamespaces, call).catch(noneIfNotFound)),
    options.network && attempt(options.network()),
  ]);
  // The walks run one after the other, so that the rate limit applies to both together.
  const policies = await onActive(async (node) => await walkPolicies(node, options));
  const rootTokens = await onActive(async (node) => await walkTokens(node, options));
  const { expectedNodes } = cluster;
  const declaredDevices = "value" in declared ? declared.value : [];
  return {
    config,
    product,
    expectedNodes,
    nodes,
    auditDevices,
    declaredDevices,
    placement,
    rootTokens,
    policies,
    namespaces,
    network,
  };
}

async function walkPolicies(node: VaultNode, options: ReadOptions): Promise<Walk<Policy>> {
  const call = { signal: options.signal, timeoutMs: CALL_MS };
  const names = (await node.read(policyNames, call)).filter((name) => name !== "root");
  options.onWalk?.("policies", Math.min(names.length, options.maxRequests));
  return await walk(
    names,
    async (name) => {
      const { source, hasSettings } = await node.read(aclPolicy(name), call);
      return [{ name, grants: grantsOf(source), hasSettings }];
    },
    options,
  );
}

/** Queries the root namespace, wherever sealwatch's token is from, because the cluster's root tokens live there. */
async function walkTokens(node: VaultNode, options: ReadOptions): Promise<Walk<RootToken>> {
  const { signal } = options;
  const accessors = await node.read({ ...tokenAccessors, namespace: "root" }, { signal, timeoutMs: LIST_MS });
  options.onWalk?.("tokens", Math.min(accessors.length, options.maxRequests));
  const visit = async (accessor: string): Promise<readonly RootToken[]> => {
    const lookup = { ...tokenByAccessor(accessor), namespace: "root" };
    const { policies, path, expires } = await node.read(lookup, { signal, timeoutMs: CALL_MS });
    return policies.includes("root") ? [{ accessorStart: accessor.slice(0, ACCESSOR_SHOWN), path, expires }] : [];
  };
  const walked = await walk(accessors, visit, options);
  // A server's error may quote the accessor from the request.
  const cutShort = walked.cutShort?.replaceAll(/\w{20,}/gu, (word) => `${word.slice(0, ACCESSOR_SHOWN)}…`);
  return cutShort === undefined ? walked : { ...walked, cutShort };
}

function noneIfNotFound(error: unknown): readonly string[] {
  if (toFailure(error).reason === "not-found") return [];
  throw error;
}
