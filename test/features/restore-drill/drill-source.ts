import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { runRestoreDrill } from "../../../src/features/restore-drill/open-drill.ts";
import type { RestoreDrillRequest } from "../../../src/features/restore-drill/restore-drill.ts";
import type { DrillResult } from "../../../src/features/restore-drill/result.ts";
import { Cluster } from "../../../src/config/sections/cluster.ts";
import type { OpenBaoCluster, ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { renderPolicy } from "../../../src/vocabulary/vault-policy.ts";
import type { VaultCluster } from "../../../src/vault/cluster.ts";
import { createVaultCluster } from "../../../src/vault/create-cluster.ts";
import { restoreDrillPolicy } from "../../../src/features/restore-drill/endpoints.ts";
import { requireBinary } from "../../support/binaries.ts";
import { openBaoForTest, type TestClusterOptions } from "../../support/openbao.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";

export const CANARY = { mount: "secret", path: "drill/canary" };

/** The canary's value, and the name of a secret that is a storage key in the snapshot. Neither may be in any output. */
export const CONFIDENTIAL = { value: "canary-value-of-the-drill", key: "canary-storage-key" };

/** `clusters[].restoreDrill` as it is written in YAML. */
type DrillSettings = Readonly<Record<string, unknown>>;

/** What a drill needs, as `prepareRestoreDrill` has set it up in a cluster and in a directory. */
export type PreparedDrill = {
  /** Has the rules of `sealwatch policy drill` and no others. */
  readonly token: string;
  readonly tokenFile: string;
  /** The destination; `takeSnapshot` writes there. */
  readonly backups: string;
  /** `restoreDrill.directory`, which is empty between drills. */
  readonly scratch: string;
  readonly restoreDrill: DrillSettings;
  /** Returns the file's path. */
  readonly takeSnapshot: (name: string) => Promise<string>;
  /** Calls the active node as root, and throws unless it succeeds. Returns the response body. */
  readonly write: (path: string, body: unknown, method?: string) => Promise<unknown>;
};

/** Gives a running cluster a canary, an entity and the drill's token. `kms` is the cluster behind its transit seal. */
export async function prepareRestoreDrill(
  cluster: OpenBaoCluster,
  directory: string,
  kms?: OpenBaoCluster,
): Promise<PreparedDrill> {
  const write: PreparedDrill["write"] = async (path, body, method = "POST") => {
    const response = await cluster.call(await cluster.activeNode(), method, path, body);
    if (response.statusCode >= 300)
      throw new Error(`${path} answered ${response.statusCode}: ${JSON.stringify(response.body)}`);
    return response.body;
  };
  await write(`sys/mounts/${CANARY.mount}`, { type: "kv", options: { version: "2" } });
  // A new mount refuses writes while it upgrades itself.
  const data = { data: { value: CONFIDENTIAL.value } };
  await waitFor("the canary", async () => await write(`${CANARY.mount}/data/${CANARY.path}`, data));
  await write("sys/mounts/plain", { type: "kv" });
  await write(`plain/${CONFIDENTIAL.key}`, data.data);
  await write("identity/entity", { name: "alice" });
  const token = await cluster.createToken(renderPolicy(restoreDrillPolicy([CANARY])));
  const [tokenFile, backups, scratch] = [
    join(directory, "drill-token"),
    join(directory, "backups"),
    join(directory, "s"),
  ];
  await writeFile(tokenFile, token);
  await mkdir(backups, { recursive: true });
  await mkdir(scratch, { recursive: true });
  const restoreDrill = {
    program: requireBinary(cluster.product),
    canary: CANARY,
    token: { file: tokenFile },
    directory: scratch,
    ...(kms !== undefined && (await transitSettings(cluster, kms, directory))),
  };
  const takeSnapshot = async (name: string): Promise<string> => {
    await writeFile(join(backups, name), await download(cluster));
    return join(backups, name);
  };
  return { token, tokenFile, backups, scratch, restoreDrill, takeSnapshot, write };
}

async function transitSettings(
  cluster: OpenBaoCluster,
  kms: OpenBaoCluster,
  directory: string,
): Promise<DrillSettings> {
  const { directory: ofNode } = await cluster.activeNode();
  const sealFile = join(directory, "seal.hcl");
  const [stanza = ""] = /^seal "transit" \{[^}]*\}/mu.exec(await readFile(join(ofNode, "server.hcl"), "utf8")) ?? [];
  await writeFile(sealFile, stanza);
  const files = kms.caFile === "" ? [] : [kms.caFile];
  return { sealFile, files, allow: [new URL((await kms.activeNode()).address).host] };
}

async function download(cluster: OpenBaoCluster): Promise<Buffer> {
  const client = clientOf(cluster, { token: { env: "ROOT" } }, { ROOT: cluster.rootToken });
  try {
    return await buffer((await (await client.activeNode()).streamRaftSnapshot()).body);
  } finally {
    await client.close();
  }
}

function addressesOf({ nodes, caFile }: OpenBaoCluster) {
  return {
    name: "prod",
    nodes: nodes.map(({ name, address }) => ({ name, address })),
    tls: caFile === "" ? {} : { caFile },
  };
}

function clientOf(cluster: OpenBaoCluster, settings: object, env: Readonly<Record<string, string>> = {}): VaultCluster {
  const identityMemory = { load: () => undefined, save: () => {} };
  return createVaultCluster(Cluster.parse({ ...addressesOf(cluster), ...settings }), { env, identityMemory });
}

/** The command for the key holders in a text of progress; undefined if it has none. */
export function unsealCommandIn(text: string): string | undefined {
  return /run: (\w+_ADDR=\S+ \S+ operator unseal)/u.exec(text)?.[1];
}

/** Runs that command in a terminal, and types a share at the program's own prompt. */
export async function typeShare(command: string, share: string): Promise<void> {
  const terminal = spawn("script", ["--quiet", "--command", command, "/dev/null"], {
    env: { PATH: process.env["PATH"] },
  });
  let shown = "";
  terminal.stdout.on("data", (piece: Buffer) => {
    const wasPrompted = shown.includes("will be hidden");
    shown += piece.toString();
    if (!wasPrompted && shown.includes("will be hidden")) terminal.stdin.write(`${share}\n`);
  });
  await once(terminal, "close");
}

/** A listener for progress that plays the key holders: at each call for a share, the next of them types one. */
export function keyHolders(shares: readonly string[]): (text: string) => void {
  const left = [...shares];
  return (text) => {
    const command = unsealCommandIn(text);
    const share = command === undefined ? undefined : left.shift();
    if (command !== undefined && share !== undefined) void typeShare(command, share);
  };
}

export type DrillOptions = Partial<Pick<RestoreDrillRequest, "snapshot" | "records" | "logger">> & {
  /** Replace those of `restoreDrill`, and of the cluster. */
  readonly settings?: DrillSettings;
  readonly cluster?: DrillSettings;
  readonly env?: Readonly<Record<string, string>>;
  /** Default: the cluster's. */
  readonly shares?: readonly string[];
  readonly signal?: AbortSignal;
  readonly progress?: (text: string) => void;
  /** The comparison with the source waits for it, and the copy lives that long. */
  readonly beforeComparing?: () => Promise<unknown>;
};

export type DrillSource = AsyncDisposable &
  PreparedDrill & {
    readonly cluster: OpenBaoCluster;
    readonly directory: string;
    /** An entry of `clusters`, named prod, with the destination `nightly`. */
    readonly settings: Readonly<Record<string, unknown>>;
    readonly drill: (options?: DrillOptions) => Promise<DrillResult>;
  };

/** Starts a prepared cluster of one node, sealed with Shamir (2 of 3) or by `kms`. */
export async function startDrillSource(
  product: ServerProduct,
  { kms, ...options }: Partial<TestClusterOptions> & { readonly kms?: OpenBaoCluster } = {},
): Promise<DrillSource> {
  const stack = new AsyncDisposableStack();
  try {
    const directory = stack.use(await temporaryDirectory()).path;
    const seal = kms === undefined ? {} : { seal: { type: "transit", from: kms } as const };
    const cluster = stack.use(await openBaoForTest({ product, nodes: 1, ...seal, ...options }));
    const prepared = await prepareRestoreDrill(cluster, directory, kms);
    const { tokenFile, backups, restoreDrill } = prepared;
    const settings = {
      ...addressesOf(cluster),
      token: { file: tokenFile },
      backups: [{ name: "nightly", directory: backups }],
      restoreDrill,
    };
    const drill = async (drillOptions: DrillOptions = {}): Promise<DrillResult> => {
      const { snapshot, records, logger = silentLogger, signal = new AbortController().signal } = drillOptions;
      const written = {
        ...settings,
        ...drillOptions.cluster,
        restoreDrill: { ...restoreDrill, ...drillOptions.settings },
      };
      const client = clientOf(cluster, written);
      const activeNode: VaultCluster["activeNode"] = async (call) => {
        await drillOptions.beforeComparing?.();
        return await client.activeNode(call);
      };
      const holders = keyHolders(drillOptions.shares ?? cluster.unsealKeys);
      const progress = (text: string): void => {
        drillOptions.progress?.(text);
        holders(text);
      };
      const environment = { env: { PATH: process.env["PATH"], ...drillOptions.env } };
      const request = { config: Cluster.parse(written), source: { ...client, activeNode }, destination: "nightly" };
      try {
        return await runRestoreDrill({ ...request, environment, snapshot, records, logger }, { signal, progress });
      } finally {
        await client.close();
      }
    };
    return {
      ...prepared,
      cluster,
      directory,
      settings,
      drill,
      [Symbol.asyncDispose]: async () => await stack.disposeAsync(),
    };
  } catch (error) {
    await stack.disposeAsync();
    throw error;
  }
}
