import { FailureError } from "../../lib/failure.ts";
import type { ClusterIdentity, IdentityMemory } from "../../vault/cluster.ts";
import type { AlertStore } from "../runner/ports.ts";
import type { Store } from "./store.ts";

/** A store that can be handed out before the store is open. */
export type DeferredStore = {
  /** Until the store is open, every call fails and says why. Only `identities` works before that. */
  readonly store: Omit<Store, "close">;
  readonly use: (opened: Store) => void;
  readonly opened: Promise<unknown>;
  /** Stores the identities that could not be stored earlier. */
  readonly keepIdentities: () => void;
};

/** The parts of a store that a server without one still reads or writes. */
export type StandIn = Pick<Store, "alerts" | "locks" | "messages" | "records" | "diagnoses" | "timedLock"> & {
  readonly runs: Omit<Store["runs"], "watch">;
};

/**
 * `why` explains why the store is not open, as a clause for error messages. `standIn` takes the calls for as long as it
 * returns a value and the store is not open.
 */
export function createDeferredStore(why: () => string, standIn: () => StandIn | undefined): DeferredStore {
  const { promise: opening, resolve } = Promise.withResolvers<Store>();
  let opened: Store | undefined;
  const now = (): Store => {
    if (opened !== undefined) return opened;
    const message = `cannot read or write runs and alerts: ${why()}; sealwatch tries again by itself`;
    throw new FailureError({ reason: "unreachable", retryable: true, message });
  };
  const current = (): StandIn => opened ?? standIn() ?? now();
  const { identities, keep } = createDeferredIdentities(() => opened?.identities);
  return {
    store: {
      runs: {
        append: async (...given) => await current().runs.append(...given),
        read: async (...given) => await current().runs.read(...given),
        list: async (...given) => await current().runs.list(...given),
        verify: async (...given) => await current().runs.verify(...given),
        watch: watchDeferred(opening, ({ runs }) => runs.watch),
      },
      locks: {
        acquire: async (...given) => await current().locks.acquire(...given),
        release: async (...given) => await current().locks.release(...given),
        list: async () => await current().locks.list(),
      },
      alerts: deferredAlerts(current),
      ...deferredTables(now, current),
      outbox: {
        note: async (...given) => await now().outbox.note(...given),
        due: async (...given) => await now().outbox.due(...given),
        nextDueAt: async (...given) => await now().outbox.nextDueAt(...given),
        settle: async (...given) => await now().outbox.settle(...given),
        backlog: async (...given) => await now().outbox.backlog(...given),
        watch: watchDeferred(opening, ({ outbox }) => outbox.watch),
      },
      inbox: { first: async (...given) => await now().inbox.first(...given) },
      holders: {
        beat: async (...given) => await now().holders.beat(...given),
        isAlive: async (...given) => await now().holders.isAlive(...given),
        leave: async (...given) => await now().holders.leave(...given),
      },
      identities,
      diagnoses: deferredDiagnoses(current),
      timedLock: {
        acquire: async (...given) => await current().timedLock.acquire(...given),
        renew: async (...given) => await current().timedLock.renew(...given),
        release: async (...given) => await current().timedLock.release(...given),
      },
    },
    use: (store) => {
      opened = store;
      keep();
      resolve(store);
    },
    opened: opening,
    keepIdentities: keep,
  };
}

function deferredAlerts(current: () => StandIn): AlertStore {
  return {
    put: async (...given) => await current().alerts.put(...given),
    get: async (...given) => await current().alerts.get(...given),
    find: async (...given) => await current().alerts.find(...given),
    list: async () => await current().alerts.list(),
    firing: async () => await current().alerts.firing(),
  };
}

function deferredTables(now: () => Store, current: () => StandIn): Pick<Store, "messages" | "records" | "pruning"> {
  return {
    messages: {
      get: async (...given) => await current().messages.get(...given),
      put: async (...given) => await current().messages.put(...given),
      list: async (...given) => await current().messages.list(...given),
    },
    records: {
      get: async (...given) => await current().records.get(...given),
      put: async (...given) => await current().records.put(...given),
      list: async (...given) => await current().records.list(...given),
    },
    pruning: {
      due: async (...given) => await now().pruning.due(...given),
      remove: async (...given) => await now().pruning.remove(...given),
      removeRecord: async (...given) => await now().pruning.removeRecord(...given),
    },
  };
}

function deferredDiagnoses(current: () => StandIn): Store["diagnoses"] {
  return {
    list: async () => await current().diagnoses.list(),
    save: async (...given) => await current().diagnoses.save(...given),
  };
}

type Watch<T extends readonly unknown[]> = (listener: (...args: T) => void) => () => void;

/** Subscribes once the store is open. */
function watchDeferred<T extends readonly unknown[]>(
  opening: Promise<Store>,
  of: (store: Store) => Watch<T>,
): Watch<T> {
  return (listener) => {
    let end: (() => void) | undefined;
    let isWanted = true;
    const begin = async (): Promise<void> => {
      const store = await opening;
      if (isWanted) end = of(store)(listener);
    };
    void begin();
    return () => {
      isWanted = false;
      end?.();
    };
  };
}

/**
 * The exporter reads cluster identities at every scrape and must work without the store, so they are kept in memory
 * until they can be stored. An identity that the store already has wins.
 */
function createDeferredIdentities(stored: () => IdentityMemory | undefined): {
  readonly identities: IdentityMemory;
  readonly keep: () => void;
} {
  const unstored = new Map<string, ClusterIdentity>();
  const keep = (): void => {
    const memory = stored();
    if (memory === undefined) return;
    for (const [cluster, identity] of unstored) {
      if (memory.load(cluster) === undefined) memory.save(cluster, identity);
      unstored.delete(cluster);
    }
  };
  return {
    identities: {
      load: (cluster) => unstored.get(cluster) ?? ignoreErrors(() => stored()?.load(cluster)),
      save: (cluster, identity) => {
        const isStored = ignoreErrors(() => {
          stored()?.save(cluster, identity);
          return stored() !== undefined;
        });
        if (isStored !== true) unstored.set(cluster, identity);
      },
    },
    keep,
  };
}

/** Ignores errors: the store subsystem reports them. */
function ignoreErrors<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
