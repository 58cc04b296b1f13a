import { refusal } from "../lib/failure.ts";
import type { StandIn } from "../runs/store/deferred-store.ts";

/**
 * Stands in for the store of a server that uses none. It has no runs and no alerts, and keeps records, such as the
 * clusters' history, until the process ends. No other replica shares it, so every lock is free.
 */
export function createStandInStore(): StandIn {
  const records = new Map<string, string>();
  const none = async (): Promise<never[]> => [];
  const nothing = async (): Promise<undefined> => undefined;
  const refuse = async (): Promise<never> => {
    throw refusal("cannot store runs or alerts: this sealwatch is only an exporter; add people to `access`");
  };
  return {
    runs: { list: none, read: none, verify: nothing, append: refuse },
    alerts: { list: none, firing: none, get: nothing, find: nothing, put: refuse },
    locks: { list: none, acquire: refuse, release: refuse },
    messages: { list: none, get: nothing, put: refuse },
    diagnoses: { list: none, save: nothing },
    records: {
      get: async (key) => records.get(key),
      put: async (key, value) => void records.set(key, value),
      list: async (prefix) => new Map(records.entries().filter(([key]) => key.startsWith(prefix))),
    },
    timedLock: { acquire: async (name) => ({ name, epoch: 0 }), renew: async () => true, release: nothing },
  };
}
