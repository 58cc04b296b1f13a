import type { Clock, Timestamp } from "../clock.ts";
import type { Finding } from "../finding.ts";

export type ReloadResult<T> =
  | { readonly ok: true; readonly value: T }
  /** `usable` replaces the current value despite the findings. */
  | { readonly ok: false; readonly findings: readonly Finding[]; readonly usable?: T };

/** How the last reload went, for metrics and for people. */
type ReloadStatus = {
  readonly successful: boolean;
  readonly attemptedAt: Timestamp;
  readonly succeededAt: Timestamp;
  /** The findings of the last attempt; empty when it succeeded. */
  readonly findings: readonly Finding[];
};

/** A value that a reload replaces only when the new one is valid. */
export type LastGood<T> = {
  readonly current: () => T;
  readonly status: () => ReloadStatus;
  /** Reloads run one at a time. A failed reload changes only the status, unless it has a usable value. */
  readonly reload: () => Promise<ReloadResult<T>>;
};

/**
 * If `load` throws, the status records the failure and the error is passed on. `begun` overrides the initial status,
 * for a first load that had findings.
 */
export function keepLastGood<T>(options: {
  readonly first: T;
  readonly load: () => Promise<ReloadResult<T>>;
  readonly clock: Clock;
  readonly begun?: Partial<ReloadStatus>;
}): LastGood<T> {
  const { load, clock, begun } = options;
  const start = clock.now();
  let current = options.first;
  let status: ReloadStatus = { successful: true, attemptedAt: start, succeededAt: start, findings: [], ...begun };
  let queue: Promise<unknown> = Promise.resolve();

  const attempt = async (): Promise<ReloadResult<T>> => {
    const attemptedAt = clock.now();
    try {
      const loading = await load();
      current = loading.ok ? loading.value : (loading.usable ?? current);
      status = loading.ok
        ? { successful: true, attemptedAt, succeededAt: clock.now(), findings: [] }
        : { ...status, successful: false, attemptedAt, findings: loading.findings };
      return loading;
    } catch (error) {
      status = { ...status, successful: false, attemptedAt, findings: [] };
      throw error;
    }
  };

  return {
    current: () => current,
    status: () => status,
    reload() {
      const pending = queue.then(attempt);
      queue = pending.catch(() => undefined);
      return pending;
    },
  };
}
