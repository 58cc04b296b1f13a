import { AsyncLocalStorage, createHook } from "node:async_hooks";
import { loadNodeVault } from "../../src/vault/node-vault.ts";

/** Async resource types that are allowed. They take no real time, except for zlib, which a runbook test waits for. */
const EXPECTED = new Set(["PROMISE", "Immediate", "TickObject", "Microtask", "STREAM_END_OF_STREAM", "ZLIB"]);

/** Names the real timers, files, sockets and jobs that the work starts. Each lets the machine's speed into a test. */
export async function watchRealWork<T>(work: () => Promise<T>): Promise<{ result: T; realWork: readonly string[] }> {
  // Loads node-vault first, as a runbook test does before its clock starts.
  await loadNodeVault();
  const watched = new AsyncLocalStorage<true>();
  const found = new Set<string>();
  const started = new Map<number, string>();
  const before = (id: number): void => {
    if (started.has(id)) found.add(started.get(id) ?? "");
  };
  const init = (id: number, type: string): void => {
    if (watched.getStore() !== true || EXPECTED.has(type)) return;
    started.set(id, new Error(type).stack ?? type);
    // Other jobs count only if they call back, because otherwise they were synchronous. A timer always counts, because
    // it might fire on a slower machine.
    if (type === "Timeout") before(id);
  };
  const options = { init, before, trackPromises: false };
  const hook = createHook(options).enable();
  try {
    return { result: await watched.run(true, work), realWork: [...found] };
  } finally {
    hook.disable();
  }
}
