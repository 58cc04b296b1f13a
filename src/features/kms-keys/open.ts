import type { KmsKeyReader } from "../../actions/services.ts";
import type { Deadline } from "../../diagnosis/observation/call-budget.ts";
import { usedCollectors } from "../../exporter/modules.ts";
import type { KeyReport } from "../../vocabulary/key-report.ts";
import type { FeatureContext, OpenFeature, Poll } from "../feature.ts";
import { createKmsKeyCollector } from "./collector.ts";
import type { createKeyServices, KeyWatches } from "./open-keys.ts";
import type { KeyWatch } from "./watch.ts";

export function open(context: FeatureContext): OpenFeature {
  const { config, isServer } = context;
  const watches = lazyWatches(context);
  const reader = lazyReader(context);
  let stateReader: KmsKeyReader | undefined;
  /** `doctor` also tries the keys, and its poll uses that result. */
  const examined = new Map<string, Promise<readonly KeyReport[]>>();
  // The watches run only if the collector is enabled. A run queries the KMS itself, because a restart may follow.
  const usesWatches = ({ reader: kind }: Poll): boolean =>
    isServer && (kind === "scrape" || (kind === "status" && usedCollectors(config()).has("kms-key")));
  const read = async (poll: Poll, { signal, timeoutMs }: Deadline): Promise<readonly KeyReport[]> => {
    if (usesWatches(poll))
      return (await watches()).filter(({ cluster }) => cluster === poll.cluster).map(({ report }) => report());
    stateReader ??= lazyReader(context, { timeoutMs, isStateOnly: true });
    return await (examined.get(poll.cluster) ?? stateReader.request(poll.cluster, { signal }));
  };
  return {
    sources: (poll) => ({ keys: async (deadline) => await read(poll, deadline) }),
    services: () => ({ keyServices: reader }),
    collectors: () => [createKmsKeyCollector(watches)],
    doctor: {
      rule: "kms-keys",
      prepare: (cluster) => void examined.set(cluster, reader.request(cluster, new AbortController())),
      evaluate: async (exam, { name }) =>
        (await import("./doctor.ts")).evaluateKmsKeys(exam, (await examined.get(name)) ?? []),
    },
  };
}

/** Returns the watches of the keys that are configured now. */
function lazyWatches({ config, env, logger }: FeatureContext): () => Promise<readonly KeyWatch[]> {
  let opened: Promise<KeyWatches> | undefined;
  return async () => {
    if (config().clusters.some(({ kmsKeys }) => kmsKeys !== undefined))
      opened ??= import("./open-keys.ts").then(({ createKeyWatches }) => createKeyWatches([], { env }, logger));
    const watches = await opened;
    watches?.follow(config().clusters);
    return watches?.all ?? [];
  };
}

function lazyReader({ config, env }: FeatureContext, options?: Parameters<typeof createKeyServices>[2]): KmsKeyReader {
  const current = {
    get clusters() {
      return config().clusters;
    },
  };
  let opened: Promise<KmsKeyReader> | undefined;
  return {
    request: async (cluster, call) => {
      if (!current.clusters.some(({ name, kmsKeys }) => name === cluster && kmsKeys !== undefined)) return [];
      opened ??= import("./open-keys.ts").then((keys) => keys.createKeyServices(current, { env }, options));
      return await (await opened).request(cluster, call);
    },
  };
}
