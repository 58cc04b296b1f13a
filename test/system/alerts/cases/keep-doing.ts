import type { AlertTestEnvironment, Heal } from "./test-case.ts";

/** Repeats the action until the incident is fixed, or the test environment is disposed of. */
export function keepDoing(hold: AlertTestEnvironment["hold"], action: () => Promise<void>): Heal {
  const ending = hold(new DisposableStack());
  const doing = (async () => {
    while (!ending.disposed) await action();
  })();
  // Avoids an unhandled rejection. If the test case fails first, its own error is more useful.
  doing.catch(() => undefined);
  return async () => {
    ending.dispose();
    await doing;
  };
}
