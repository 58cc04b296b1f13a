import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { createPollCluster, diagnosisServices } from "../../src/app/diagnose.ts";
import { systemTimers } from "../../src/app/system.ts";
import type { Clients } from "../../src/config/sections/clients.ts";
import { DEFAULT_COLLECTORS } from "../../src/config/sections/exporter.ts";
import type { OpenBaoNode } from "../../src/demo/openbao/openbao.ts";
import { createDiagnosis } from "../../src/diagnosis/diagnosis.ts";
import { createCollectors } from "../../src/exporter/registry.ts";
import type { ClusterIdentity } from "../../src/vault/cluster.ts";
import { createVaultCluster } from "../../src/vault/create-cluster.ts";
import { serve, type ServeOptions } from "./serve.ts";

export const INTERVAL_MS = 15_000;

export const UNAUDITED = ["sys/health", "sys/seal-status", "sys/leader", "sys/rekey/init"];

type Watched = {
  readonly nodes: readonly { readonly name: string; readonly address: string }[];
  readonly rootToken: string;
  readonly caFile?: string;
};

type Options = Pick<ServeOptions, "passthrough"> & { readonly intervalMs?: number; readonly clients?: Clients };

/** The exporter with its default collectors, a page and a gate, on a clock that moves only by `pass`. */
export async function startCachedWatch({ nodes, rootToken, caFile }: Watched, options: Options = {}) {
  const { intervalMs = INTERVAL_MS, passthrough, clients } = options;
  let now = Date.now();
  let identity: ClusterIdentity | undefined;
  const clock = { now: () => now };
  const cluster = createVaultCluster(
    {
      name: "prod",
      product: "auto",
      nodes: nodes.map(({ name, address }) => ({ name, address })),
      tls: caFile === undefined ? {} : { caFile },
      token: { env: "TOKEN" },
      clients,
    },
    {
      env: { TOKEN: rootToken },
      identityMemory: { load: () => identity, save: (_name, seen) => (identity = seen) },
      time: { clock, timers: systemTimers },
      readIntervalMs: () => intervalMs,
    },
  );
  const diagnosis = createDiagnosis();
  const collectors = createCollectors({ backups: [], diagnosis, enabled: DEFAULT_COLLECTORS });
  const served = await serve({ clusters: [cluster], collectors, clock, passthrough });
  const pass = (milliseconds: number): void => void (now += milliseconds);
  return {
    cluster,
    pass,
    scrape: async (afterMs = INTERVAL_MS): Promise<string> => {
      pass(afterMs);
      return await (await fetch(`${served.url}/metrics`)).text();
    },
    view: async () => await createPollCluster(diagnosis, clock, 9000)(cluster, new AbortController()),
    gate: async () => await diagnosisServices(diagnosis, clock).diagnose(cluster, new AbortController()),
    [Symbol.asyncDispose]: async () => {
      await served[Symbol.asyncDispose]();
      await cluster.close();
    },
  };
}

/** The values of the series of `sealwatch_NAME`. */
export function valuesOf(page: string, name: string): readonly number[] {
  const lines = page.split("\n").filter((line) => line.startsWith(`sealwatch_${name}{`));
  return lines.map((line) => Number(line.split(" ").at(-1)));
}

/** What one audit device of a node writes during some work. */
export async function audited({ directory }: OpenBaoNode, work: () => Promise<unknown>) {
  const file = join(directory, "audit-file-a.log");
  const { size: start } = await stat(file);
  await work();
  const written = await text(createReadStream(file, { start }));
  const entries = written
    .split("\n")
    .slice(0, -1)
    .map((line) => JSON.parse(line) as { type: string; request: { path: string } });
  const paths = entries.filter(({ type }) => type === "request").map(({ request }) => request.path);
  return { bytes: Buffer.byteLength(written), paths };
}
