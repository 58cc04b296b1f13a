import type { DiagnosisStore } from "../../diagnosis/stored-memory.ts";
import { refusal, type FailureError } from "../../lib/failure.ts";
import type { TimedLock } from "../../lib/timed-lock.ts";
import type { ClusterIdentity, IdentityMemory } from "../../vault/cluster.ts";
import type {
  AlertStore,
  ClusterLocks,
  InstanceRegistry,
  Inbox,
  MessageStore,
  Outbox,
  RecordStore,
  RunStore,
} from "../runner/ports.ts";
import type { Pruning } from "./pruning.ts";

/** Everything that outlives the process. */
export type Store = {
  readonly runs: RunStore;
  readonly locks: ClusterLocks;
  readonly alerts: AlertStore;
  readonly messages: MessageStore;
  readonly records: RecordStore;
  readonly pruning: Pruning;
  readonly outbox: Outbox;
  readonly inbox: Inbox;
  readonly holders: InstanceRegistry;
  readonly identities: IdentityMemory;
  readonly diagnoses: DiagnosisStore;
  readonly timedLock: TimedLock;
  /**
   * Rewrites the database file, whose free pages still hold deleted text. It blocks the process. Only SQLite has it.
   */
  readonly eraseDeleted?: () => void;
  /** The store must not be used afterwards. */
  readonly close: () => Promise<void> | void;
};

/** The record that marks a restored store whose approvals and sessions have not been voided yet. */
export const RESTORED = { key: "restore:state", value: "pending" } as const;

/** What the store knows about clusters, for commands that only read. */
export type StoredClusters = {
  readonly identities: ReadonlyMap<string, ClusterIdentity | undefined>;
  readonly memories: Awaited<ReturnType<DiagnosisStore["list"]>>;
};

/** A store that closes synchronously. */
export type LocalStore = Omit<Store, "close"> & { readonly close: () => void };

/** Notifies this process's listeners that the outbox has changed. */
export type Notifier = {
  readonly notify: () => void;
  readonly watch: (listener: () => void) => () => void;
};

export function createNotifier(): Notifier {
  const listeners = new Set<() => void>();
  return {
    notify: () => {
      for (const listener of listeners) listener();
    },
    watch: (listener) => {
      // Wrapped, so that a listener that subscribes twice can unsubscribe each separately.
      const own = (): void => listener();
      listeners.add(own);
      return () => void listeners.delete(own);
    },
  };
}

/** A finished run must not take a lock, because nothing would ever release it. */
export function finishedRunLockError(cluster: string, runId: string): FailureError {
  return refusal(`cannot take the lock of cluster ${cluster} for run ${runId}: the run has ended; start another run`);
}

export function cannotOpen(where: string, why: string, advice: string): FailureError {
  return refusal(`cannot open the store in ${where}: ${why}; ${advice}`);
}

/** The part of the store that a diagnosis reads besides its memory. */
export type StoreView = {
  readonly runs: Pick<RunStore, "list" | "read">;
  readonly alerts: Pick<AlertStore, "firing">;
  readonly records: Pick<RecordStore, "get">;
  readonly messages: Pick<MessageStore, "get">;
};
