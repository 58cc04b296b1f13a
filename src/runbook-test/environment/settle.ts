import type { Instance } from "./instance.ts";
import type { TestEnvironment } from "./test-environment.ts";

/** Resolves when nothing more can happen until virtual time moves on. Real work takes no virtual time. */
export async function settle(environment: TestEnvironment, instance: Instance): Promise<void> {
  for (let quiet = 0; quiet < 2;) {
    const before = environment.activity();
    await new Promise((resolve) => void setImmediate(resolve));
    quiet = environment.activity() === before && !instance.isWorking() ? quiet + 1 : 0;
  }
}

/** Awaits work that may wait for a node that hangs, such as a request that ends a run. Time moves only if it must. */
export async function whileTimePasses<T>(
  work: Promise<T>,
  environment: TestEnvironment,
  instance: Instance,
): Promise<T> {
  const ended = Promise.allSettled([work]).then(() => true);
  for (;;) {
    const hasEnded = await Promise.race([ended, settle(environment, instance).then(() => false)]);
    if (hasEnded || !environment.time.jump()) return await work;
  }
}
