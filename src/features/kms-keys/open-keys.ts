import type { KmsKeyReader } from "../../actions/services.ts";
import type { ClusterConfig } from "../../config/sections/cluster.ts";
import type { KmsKey } from "./config.ts";
import type { SecretSource } from "../../config/sections/values.ts";
import { createAwsKey } from "./providers/aws.ts";
import { createAzureKey } from "./providers/azure.ts";
import { createGcpKey } from "./providers/gcp.ts";
import type { Key } from "./key.ts";
import { createPkcs11Key } from "./providers/pkcs11.ts";
import { readKey } from "./read.ts";
import { reportOn } from "./report.ts";
import { createTransitKey } from "./providers/transit.ts";
import { createKeyWatch, type KeyWatch } from "./watch.ts";
import { FailureError, toFailure } from "../../lib/failure.ts";
import { readJsonSecret, readSecret, readToken, type SecretEnvironment } from "../../lib/files/read-secret.ts";
import { createLiveList } from "../../lib/live-list.ts";
import type { Logger } from "../../lib/logger.ts";
import { credentialsOf } from "../../app/aws-credentials.ts";
import { systemClock, systemTimers } from "../../app/system.ts";

type WithKeys = Pick<ClusterConfig, "name" | "kmsKeys">;

/** One watch for each configured KMS key. The collector `kms-key` starts them. */
export type KeyWatches = {
  /** Always the same array; `follow` updates it in place. */
  readonly all: readonly KeyWatch[];
  /** Applies a changed configuration and stops the watches of removed keys. */
  readonly follow: (clusters: readonly WithKeys[]) => void;
};

export function createKeyWatches(
  clusters: readonly WithKeys[],
  environment: SecretEnvironment,
  logger: Logger,
): KeyWatches {
  const watches = createLiveList(({ cluster, key }: { readonly cluster: string; readonly key: KmsKey }) =>
    createKeyWatch({ cluster, key: openKey(key, environment), refreshMs: key.refresh, timers: systemTimers, logger }),
  );
  const follow = (entries: readonly WithKeys[]): void => {
    const keys = entries.flatMap(({ name: cluster, kmsKeys = [] }) => kmsKeys.map((key) => ({ cluster, key })));
    for (const watch of watches.follow(keys).went) watch.stop();
  };
  follow(clusters);
  return { all: watches.items, follow };
}

/** Applies to describing the key, and again to the round trip. A person waits for the result, and `doctor` exits within 30 s. */
export const KMS_TIMEOUT_MS = 12_000;

/** `config.clusters` is read for each request, because a reload may change the keys. */
export function createKeyServices(
  config: { readonly clusters: readonly WithKeys[] },
  environment: SecretEnvironment,
  {
    timeoutMs = KMS_TIMEOUT_MS,
    isStateOnly = false,
  }: { readonly timeoutMs?: number; readonly isStateOnly?: boolean } = {},
): KmsKeyReader {
  // An opened key keeps its login, so a step that watches does not log in at every poll.
  const opened = new WeakMap<KmsKey, Key>();
  const open = (settings: KmsKey): Key => {
    const key =
      opened.get(settings) ?? openKey(isStateOnly ? { ...settings, roundTrip: false } : settings, environment);
    opened.set(settings, key);
    return key;
  };
  return {
    request: async (cluster, { signal }) => {
      const { kmsKeys = [] } = config.clusters.find(({ name }) => name === cluster) ?? {};
      const reading = { timers: systemTimers, signal, timeoutMs };
      const reports = await Promise.all(
        kmsKeys.map(open).map(async (key) => reportOn(key, await readKey(key, reading))),
      );
      if (!signal.aborted) return reports;
      const message = `cannot ask the KMS of ${cluster}: the request was cancelled; try again`;
      throw new FailureError({ reason: "aborted", retryable: true, message });
    },
  };
}

/** Opens no connection, and loads no SDK. */
export function openKey(settings: KmsKey, environment: SecretEnvironment): Key {
  const key = openAtProvider(settings, environment);
  return settings.roundTrip === true ? key : { ...key, roundTrip: undefined };
}

function openAtProvider({ name, aws, gcp, azure, transit, pkcs11 }: KmsKey, environment: SecretEnvironment): Key {
  const shared = { name, proxies: environment.env };
  const reader = (read: typeof readSecret, source: SecretSource) =>
    asLogin(async () => await read(source, environment));
  if (aws !== undefined) {
    const readKeys = credentialsOf(aws, environment);
    return createAwsKey({ ...aws, ...shared, readCredentials: readKeys && asLogin(readKeys) });
  }
  if (gcp !== undefined) {
    const { credentialsFile: file, accessToken } = gcp;
    return createGcpKey({
      ...gcp,
      ...shared,
      readCredentials: file === undefined ? undefined : reader(readJsonSecret, { file }),
      readAccessToken: accessToken && reader(readToken, accessToken),
    });
  }
  if (azure !== undefined) {
    const readClientSecret = azure.clientSecret && reader(readSecret, azure.clientSecret);
    return createAzureKey({ ...azure, ...shared, readClientSecret, clock: systemClock });
  }
  if (transit !== undefined) return createTransitKey({ ...transit, name, readToken: reader(readToken, transit.token) });
  if (pkcs11 !== undefined) return createPkcs11Key({ ...pkcs11, name });
  throw new Error(`the key ${name} has no provider, which checkKmsKeys refuses`);
}

/** A secret that cannot be read fails as `denied`. As `not-found` it would mean that the key is gone, and page. */
function asLogin<T>(read: () => Promise<T>): () => Promise<T> {
  return async () => {
    try {
      return await read();
    } catch (error) {
      throw new FailureError({ ...toFailure(error), reason: "denied" });
    }
  };
}
