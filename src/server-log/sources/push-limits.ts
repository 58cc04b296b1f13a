import type { Clock } from "../../lib/clock.ts";

export const WINDOW_MS = 10_000;

/** How much each node may send in a window. `charge` always counts, so the last body may exceed the limit. */
export type Quotas = {
  readonly isUsedUp: (node: object) => boolean;
  readonly charge: (node: object, bytes: number) => void;
};

export function createQuotas(clock: Clock, maxBytes: number): Quotas {
  const windows = new WeakMap<object, { readonly from: number; bytes: number }>();
  const windowOf = (node: object): { bytes: number } => {
    const [now, known] = [clock.now(), windows.get(node)];
    const window = known !== undefined && Math.abs(now - known.from) < WINDOW_MS ? known : { from: now, bytes: 0 };
    windows.set(node, window);
    return window;
  };
  return {
    isUsedUp: (node) => windowOf(node).bytes >= maxBytes,
    charge: (node, bytes) => void (windowOf(node).bytes += bytes),
  };
}

/** One request's part of the memory for bodies. `growTo` returns false, and takes nothing, if there is no room. */
export type Reservation = { readonly growTo: (bytes: number) => boolean; readonly release: () => void };

/** Bounds the bytes in flight. A node gets at most half, so that its backlog leaves room for the others. */
export function createMemoryBudget(maxBytes: number): (node: object) => Reservation {
  const byNode = new WeakMap<object, number>();
  let total = 0;
  return (node) => {
    let held = 0;
    const add = (bytes: number): void => {
      [held, total] = [held + bytes, total + bytes];
      byNode.set(node, (byNode.get(node) ?? 0) + bytes);
    };
    return {
      growTo: (bytes) => {
        const more = Math.max(0, bytes - held);
        const hasRoom = total + more <= maxBytes && (byNode.get(node) ?? 0) + more <= maxBytes / 2;
        if (hasRoom) add(more);
        return hasRoom;
      },
      release: () => add(-held),
    };
  };
}
