import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ApiClient } from "./api-client.ts";
import type { Certificate, CertificateAuthority } from "./certificates.ts";
import { isFreePort } from "./free-ports.ts";
import type { OpenBaoNode, PodNetwork } from "./openbao.ts";
import { startRaftNetwork, type RaftNetwork } from "./raft-link.ts";
import { dataDirectory, renderServerConfig } from "./server-config.ts";
import type { ServerConfig } from "./server-config.ts";
import { configFile, createServerNode } from "./server-node.ts";
import type { ClusterKeys } from "./server-node.ts";

export type NodesPlan = {
  readonly binary: string;
  readonly directory: string;
  readonly names: readonly string[];
  readonly clusterName: string;
  readonly authority: CertificateAuthority | undefined;
  readonly sealStanza: string;
  readonly storageStanza?: string | undefined;
  /** The permanent non-voters. They always join by themselves, whatever `retryJoin` says. */
  readonly nonVoters?: readonly string[];
  readonly product: ServerConfig["product"];
  readonly audit: ServerConfig["audit"];
  readonly api: ApiClient;
  readonly keys: ClusterKeys;
  /** Whether the nodes join each other by themselves from the start. */
  readonly retryJoin: boolean;
  readonly links: boolean;
  readonly openMetrics: boolean;
  readonly bare?: boolean | undefined;
  readonly multiplier?: number | undefined;
  /** The first node's multiplier, if it differs. */
  readonly firstMultiplier?: number | undefined;
  readonly usageGaugePeriod?: string | undefined;
  readonly extraConfig: string;
  readonly podNetwork?: PodNetwork | undefined;
  readonly findPorts: (count: number) => Promise<readonly number[]>;
};

export type StartedNodes = {
  readonly nodes: readonly OpenBaoNode[];
  readonly closeLinks: () => Promise<void>;
  /** Rewrites every configuration file. A node reads its file when it is next started. */
  readonly reconfigure: (changes: Partial<Pick<NodesPlan, "retryJoin" | "firstMultiplier">>) => Promise<void>;
};

type NodeLayout = {
  readonly name: string;
  readonly directory: string;
  readonly port: number;
  readonly clusterPort: number;
  readonly reachedAt: number;
  readonly address: string;
  readonly clusterAddress: string;
  readonly pod: ServerConfig["pod"];
  readonly certificate: Certificate | undefined;
};

const ATTEMPTS = 3;

/**
 * Writes every node's configuration and starts them all. Retries with other ports if another process took one first.
 */
export async function startNodes(plan: NodesPlan): Promise<StartedNodes> {
  const { binary, api, keys } = plan;
  for (let attempt = 1; ; attempt++) {
    const layouts = await chooseLayouts(plan);
    await writeConfigs(plan, layouts);
    const running = new Map<string, OpenBaoNode>();
    const network = plan.links ? await openNetwork(layouts, running) : undefined;
    const closeLinks = async (): Promise<void> => await network?.close();
    const nodes = layouts.map((layout) =>
      createServerNode({ ...layout, binary, api, keys, link: network?.links.get(layout.name) }),
    );
    for (const node of nodes) running.set(node.name, node);
    const starts = await Promise.allSettled(nodes.map((node) => node.start()));
    const failed = starts.find((start) => start.status === "rejected");
    if (failed === undefined)
      return { nodes, closeLinks, reconfigure: (changes) => writeConfigs({ ...plan, ...changes }, layouts) };
    await Promise.all(nodes.map((node) => node.kill()));
    await closeLinks();
    if (attempt === ATTEMPTS || !(await someAreTaken(layouts))) throw failed.reason;
  }
}

async function openNetwork(
  layouts: readonly NodeLayout[],
  running: ReadonlyMap<string, OpenBaoNode>,
): Promise<RaftNetwork> {
  return await startRaftNetwork(
    layouts.map(({ name, reachedAt, clusterPort }) => {
      return { name, port: reachedAt, target: clusterPort, pid: () => running.get(name)?.pid };
    }),
  );
}

async function chooseLayouts(plan: NodesPlan): Promise<readonly NodeLayout[]> {
  const { names, directory, authority, findPorts, links, podNetwork } = plan;
  const perNode = links ? 3 : 2;
  const ports = await findPorts(names.length * perNode);
  const scheme = authority === undefined ? "http" : "https";
  return Promise.all(
    names.map(async (name, index) => {
      const [port = 0, clusterPort = 0, linkPort = 0] = ports.slice(index * perNode);
      const reachedAt = links ? linkPort : clusterPort;
      return {
        name,
        directory: join(directory, name),
        port,
        clusterPort,
        reachedAt,
        address: `${scheme}://127.0.0.1:${port}`,
        clusterAddress: `https://127.0.0.1:${reachedAt}`,
        pod: podNetwork && { ip: podNetwork.ips[index] ?? "", port: podNetwork.port },
        certificate: await authority?.issue(name, podNetwork?.dnsNames),
      };
    }),
  );
}

async function writeConfigs(plan: NodesPlan, layouts: readonly NodeLayout[]): Promise<void> {
  const { clusterName, sealStanza, product, audit, authority, openMetrics, extraConfig } = plan;
  for (const layout of layouts) {
    const { name, directory, port, clusterPort, reachedAt, certificate } = layout;
    await mkdir(dataDirectory(directory), { recursive: true });
    const tls =
      authority === undefined || certificate === undefined ? undefined : { caFile: authority.caFile, ...certificate };
    const isNonVoter = plan.nonVoters?.includes(name) === true;
    const peers =
      plan.retryJoin || isNonVoter ? layouts.filter((other) => other !== layout).map((other) => other.address) : [];
    const multiplier = (layout === layouts[0] ? plan.firstMultiplier : undefined) ?? plan.multiplier;
    const shared = { clusterName, sealStanza, product, audit, openMetrics, multiplier, extraConfig };
    const config = {
      ...shared,
      storageStanza: plan.storageStanza,
      bare: plan.bare,
      usageGaugePeriod: plan.usageGaugePeriod,
      name,
      directory,
      port,
      clusterPort,
      reachedAt,
      pod: layout.pod,
      tls,
      peers,
      isNonVoter,
    };
    // The file may hold the token of a transit seal.
    await writeFile(configFile(directory), renderServerConfig(config), { mode: 0o600 });
  }
}

async function someAreTaken(layouts: readonly NodeLayout[]): Promise<boolean> {
  const ours = new Set(layouts.flatMap(({ port, clusterPort, reachedAt }) => [port, clusterPort, reachedAt]));
  const free = await Promise.all([...ours].map(isFreePort));
  return free.includes(false);
}
