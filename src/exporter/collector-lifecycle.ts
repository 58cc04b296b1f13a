import type { Logger } from "../lib/logger.ts";
import type { Collector } from "./collector.ts";

/** Starts and stops the collectors' background work. */
type CollectorLifecycle = {
  /** Starts the named collectors, also on newly added clusters, and stops all others. */
  readonly use: (names: ReadonlySet<string>) => void;
  readonly stop: () => Promise<void>;
};

/** A stopped collector is not restarted in this process, because its data would have an invisible gap. */
export function createCollectorLifecycle(collectors: readonly Collector[], logger: Logger): CollectorLifecycle {
  const working = new Map<string, () => Promise<void>>();
  const stopped = new Map<string, Promise<void>>();

  const begin = ({ name, background }: Collector): void => {
    if (background === undefined) return;
    if (stopped.has(name)) {
      logger.warn("a collector that was switched off needs a restart to work again", { collector: name });
      return;
    }
    background.start();
    working.set(name, background.stop);
  };
  const end = (name: string): void => {
    const stop = working.get(name);
    if (stop === undefined) return;
    working.delete(name);
    stopped.set(name, stop());
  };

  return {
    use: (names) => {
      for (const collector of collectors)
        if (names.has(collector.name)) begin(collector);
        else end(collector.name);
    },
    stop: async () => {
      for (const name of working.keys()) end(name);
      await Promise.all(stopped.values());
    },
  };
}
