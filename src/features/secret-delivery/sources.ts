import type { Config } from "../../config/schema.ts";
import type { DeliverySource } from "./evaluation/source.ts";
import type { DeliveryReport } from "./kubernetes/report.ts";
import { cacheAge } from "../../lib/clock.ts";
import { finishesInTime } from "../../lib/deadline.ts";
import type { KubernetesLogin } from "../../kubernetes/client.ts";
import { timeoutSignal } from "../../lib/running-time.ts";
import { systemClock } from "../../app/system.ts";

type DeliverySources = {
  readonly sourceOf: (cluster: string) => DeliverySource | undefined;
  /** Resolves when a read that began after this call has ended. */
  readonly refresh: (cluster: string) => Promise<void>;
};

type Reader = { readonly key: string; report?: DeliveryReport; reading?: Promise<void> | undefined };

const TOOLS = ["injector", "externalSecrets", "secretsOperator"] as const;

/** The time between reads, as a multiple of `exporter.readInterval`. By default, that is one minute. */
const READ_INTERVALS = 4;
const MAX_INTERVAL_MS = 120_000;

/**
 * Each poll starts a read if none is running, and does not wait for it. A terminal command has no later poll, so it
 * waits up to `firstWaitMs` for its first read.
 */
export function createDeliverySources(
  config: () => Config,
  env: KubernetesLogin["env"],
  firstWaitMs: number,
): DeliverySources {
  const readers = new Map<string, Reader>();
  const open = (name: string) => {
    const cluster = config().clusters.find((each) => each.name === name);
    if (cluster?.secretDelivery === undefined) return undefined;
    const { secretDelivery: settings } = cluster;
    const key = JSON.stringify(settings);
    const known = readers.get(name);
    const reader: Reader = known?.key === key ? known : { key };
    readers.set(name, reader);
    const readOnce = async (): Promise<void> => {
      const { readDelivery } = await import("./kubernetes/read-delivery.ts");
      reader.report = await readDelivery(settings, { kubeconfigFile: settings.kubeconfigFile, env }, systemClock.now());
    };
    const read = async (): Promise<void> =>
      await (reader.reading ??= readOnce().finally(() => (reader.reading = undefined)));
    return { cluster, settings, reader, read };
  };
  return {
    refresh: async (name) => {
      const opened = open(name);
      await opened?.reader.reading;
      await opened?.read();
    },
    sourceOf: (name) => {
      const opened = open(name);
      if (opened === undefined) return undefined;
      const {
        cluster: { nodes, clients, kubernetes, discovery },
        settings,
        reader,
        read,
      } = opened;
      return {
        tools: TOOLS.filter((tool) => settings[tool] !== undefined),
        addresses: [...settings.addresses, ...[...nodes, clients].flatMap((each) => each?.address ?? [])],
        namespace: kubernetes?.namespace ?? (discovery?.type === "kubernetes" ? discovery.namespace : undefined),
        latest: async () => {
          const { report, reading } = reader;
          const intervalMs = Math.min(READ_INTERVALS * config().exporter.readInterval, MAX_INTERVAL_MS);
          if (reading !== undefined || (report && cacheAge(report.at, systemClock.now()) < intervalMs)) return report;
          const started = Promise.allSettled([read()]);
          if (report === undefined && firstWaitMs > 0)
            await finishesInTime(started, { signal: timeoutSignal(firstWaitMs) });
          return reader.report;
        },
      };
    },
  };
}
