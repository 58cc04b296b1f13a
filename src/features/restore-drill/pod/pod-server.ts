import { open, rm, type FileHandle } from "node:fs/promises";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import { errorCode, refusal, toFailure } from "../../../lib/failure.ts";
import type { Logger } from "../../../lib/logger.ts";
import { createStreamDispatcher } from "../../../lib/wire/dispatcher.ts";
import { createVaultTransport } from "../../../vault/transport.ts";
import type { ScratchServer, SettingNames } from "../scratch-server.ts";
import { createServerLog } from "../server-log.ts";
import { SCRATCH_NODE as node, uploadSnapshot } from "../upload.ts";
import { CONTAINER, networkPolicy } from "./manifests.ts";
import { followPodLog } from "./pod-log.ts";
import { removeDrill, removeLeftovers } from "./removal.ts";
import { API_PORT, restart } from "./scripts.ts";
import { awaitIsolatedPod, createPods, readSeal, type StartOptions } from "./start-pod.ts";
import type { DrillSite } from "./preflight.ts";
import { createFailureTracker } from "./failure-tracker.ts";
import { findPodFailure, watchCopy } from "./watch.ts";

type Options = StartOptions & { readonly logger: Logger };

const NAMES: SettingNames = {
  program: "restoreDrill.pod.image",
  seal: "restoreDrill.pod.seal",
  sealInputs: "restoreDrill.allow, and restoreDrill.pod's seal, env, files and allowPods",
  space: "restoreDrill.pod.dataSize",
  plugins: "restoreDrill.pod.pluginDirectory",
  auditDirectories: "restoreDrill.pod.auditDirectories",
};

/** A scratch server in a Pod whose isolation is proven. It is not started yet. If this throws, it has cleaned up. */
export async function createPodServer(site: DrillSite, options: Options): Promise<ScratchServer> {
  const { namespace, blueprint } = site;
  await removeLeftovers(namespace, options, options.signal);
  const snapshot = await openSnapshotFile(site);
  const life = new AbortController();
  const remove = async (): Promise<void> => {
    life.abort();
    await snapshot.close().catch(() => {});
    await removeDrill(namespace, blueprint.name, options);
  };
  try {
    options.progress(`Starting the Pod ${blueprint.name} in namespace ${namespace.name}`);
    return await launch(site, { snapshot, life: life.signal, remove }, options);
  } catch (error) {
    await remove().catch((more: unknown) => {
      throw refusal(`${toFailure(error).message}. Also, ${toFailure(more).message}`);
    });
    throw error;
  }
}

/** `life` aborts when the server is removed. */
type PodResources = { readonly snapshot: FileHandle; readonly life: AbortSignal; readonly remove: () => Promise<void> };

async function launch(site: DrillSite, resources: PodResources, options: Options): Promise<ScratchServer> {
  const { snapshot, life, remove } = resources;
  const { namespace, blueprint, directory } = site;
  const { name, settings } = blueprint;
  const { clock, timers, signal, logger } = options;
  const failures = createFailureTracker(clock);
  const policy = await namespace.createPolicy(networkPolicy(blueprint), { signal });
  await createPods(site, policy, signal);
  watchCopy({ namespace, policy, timers, signal: life }, failures);
  const program = await awaitIsolatedPod(site, options).catch(failures.explain);
  const { sealTypes, secrets } = await readSeal(site, signal).catch(failures.explain);
  const following = { streams: namespace, pod: name, timers, signal: life, onFailure: failures.noteFailure };
  const log = followPodLog(createServerLog(secrets, NAMES, logger), following);
  const connections = new Set<Duplex>();
  const dispatcher = createStreamDispatcher(async () => {
    const connecting = namespace.forward(name, API_PORT);
    connecting.catch(failures.noteFailure);
    const connection = await connecting;
    connections.add(connection);
    return connection.once("close", () => connections.delete(connection));
  });
  const tokenFree = createVaultTransport({ node, tokens: {}, dispatcher });
  const unseal = `${program.product === "vault" ? "vault" : "bao"} operator unseal`;
  return {
    program,
    sealTypes,
    names: NAMES,
    isolation: `in the Pod ${name}, which was seen not to reach what its NetworkPolicy forbids`,
    keep: async (chunk) => await snapshot.appendFile(chunk).catch(cannotStoreSnapshot(directory)),
    start: async (seal) => {
      log.expectStart();
      const command = restart({ program, seal, pluginDirectory: settings.pluginDirectory });
      const { code, err } = await namespace.exec(name, command, signal).catch(failures.explain);
      // The container runtime keeps a connection to the killed server open for a second, and a request on it would fail.
      for (const connection of connections) connection.destroy();
      if (code === 0) return;
      failures.explain(refusal(`the Pod cannot start its server ("${err.trim()}"); check ${NAMES.program}`));
    },
    connect: (tokens, inside) =>
      tokens === undefined ? tokenFree : createVaultTransport({ node, tokens, namespace: inside, dispatcher }),
    restore: async (rootToken, stop) => {
      const failure = await findPodFailure({ namespace, policy, signal: stop });
      if (failure !== undefined) throw refusal(failure.text);
      const upload = { snapshot: snapshot.createReadStream({ start: 0 }), rootToken, signal: stop };
      await uploadSnapshot(dispatcher, upload, NAMES).catch(failures.explain);
    },
    howToUnseal: `with a login to Kubernetes, run: kubectl exec -it -n ${namespace.name} ${name} -c ${CONTAINER} -- ${unseal}`,
    observe: () => {
      const seen = log.observe();
      return { ...seen, error: failures.first()?.text ?? seen.error, refused: [], isDiskFull: false };
    },
    destroy: async () => {
      await dispatcher.destroy();
      await remove();
      const { text, isBreach = false } = failures.first() ?? {};
      if (isBreach) throw refusal(`the copy is removed, but if it was unsealed it may have revoked leases: ${text}`);
    },
  };
}

/** The file is unlinked at once, so it disappears however sealwatch exits. */
async function openSnapshotFile({ directory, blueprint }: DrillSite): Promise<FileHandle> {
  const path = join(directory, `${blueprint.name}.snap`);
  const file = await open(path, "ax+", 0o600).catch(cannotStoreSnapshot(directory));
  await rm(path);
  return file;
}

function cannotStoreSnapshot(directory: string): (error: unknown) => never {
  return (error) => {
    const why = errorCode(error) ?? "no code";
    throw refusal(`cannot keep the snapshot in ${directory} (${why}); make room there, or set restoreDrill.directory`);
  };
}
