import { refusal } from "../../lib/failure.ts";
import { compareVersions, parseVersion } from "../../vocabulary/version.ts";
import type { Product, VaultCluster } from "../../vault/cluster.ts";
import type { SnapshotMetadata } from "../../backup/snapshot-metadata.ts";
import { nameOf, PRODUCT_NAMES, type ScratchServer, type ServerBinary } from "./scratch-server.ts";

/** Known facts about the cluster that the snapshot should come from. It may be down: that is when backups matter. */
export type SourceFacts = {
  readonly name: string;
  readonly clusterId: string | undefined;
  readonly product: Product;
  /** The newest that a node runs. */
  readonly version: string | undefined;
};

export async function readSourceFacts(source: VaultCluster, signal: AbortSignal): Promise<SourceFacts> {
  const [identity, product, healths] = await Promise.all([
    source.identity({ signal }).catch(() => source.knownIdentity()),
    source.product({ signal }),
    Promise.allSettled(source.nodes.map(async (node) => await node.health({ signal }))),
  ]);
  const versions = healths.flatMap((health) => (health.status === "fulfilled" ? [health.value.version] : []));
  return { name: source.name, clusterId: identity?.clusterId, product, version: newestOf(versions) };
}

type Server = Pick<ScratchServer, "program" | "names">;

/** Refuses a drill that cannot pass, before any key holder is called. */
export function requireCompatible(server: Server, metadata: SnapshotMetadata | undefined, source: SourceFacts): void {
  const { program, names } = server;
  if (metadata?.clusterId !== undefined) requireOwnCluster(metadata.clusterId, source);
  const product = metadata?.product === "vault" || metadata?.product === "openbao" ? metadata.product : source.product;
  if (product !== "unknown" && product !== program.product)
    throw refusal(
      `the snapshot is ${PRODUCT_NAMES[product]}'s, but the scratch server is ${nameOf(program)}; ` +
        `name ${PRODUCT_NAMES[product]}'s binary in ${names.program}`,
    );
  if (metadata?.version !== undefined) requireNotOlder(server, metadata.version, "wrote the snapshot");
}

export function requireOwnCluster(clusterId: string, source: SourceFacts): void {
  if (source.clusterId === undefined || source.clusterId === clusterId) return;
  throw refusal(
    `the snapshot is of the cluster with id ${clusterId}, but ${source.name} has id ${source.clusterId}; ` +
      "check which cluster writes to this destination",
  );
}

/** Neither product supports data of a newer version, though a server may well start on it. */
export function requireNotOlder({ program, names }: Server, version: string, role: string): void {
  if (!isOlder(program, version)) return;
  throw refusal(
    `the scratch server is ${nameOf(program)}, older than the ${version} that ${role}; ` +
      `name a binary of ${version} or newer in ${names.program}`,
  );
}

export function isOlder(program: ServerBinary, version: string): boolean {
  const [own, other] = [parseVersion(program.version), parseVersion(version)];
  return own !== undefined && other !== undefined && compareVersions(own, other) < 0;
}

export function newestOf(versions: readonly string[]): string | undefined {
  return versions
    .flatMap((text) => {
      const version = parseVersion(text);
      return version === undefined ? [] : [{ text, version }];
    })
    .toSorted((left, right) => compareVersions(right.version, left.version))[0]?.text;
}
