import type { SessionStore } from "../../../src/people/identity/session-records.ts";

export function createMemory(): { readonly memory: SessionStore; readonly texts: Map<string, string> } {
  const [texts, used] = [new Map<string, string>(), new Set<string>()];
  const memory: SessionStore = {
    get: async (key) => texts.get(key),
    put: async (key, text) => void texts.set(key, text),
    list: async (prefix) => new Map([...texts].filter(([key]) => key.startsWith(prefix))),
    remove: async (key) => void texts.delete(key),
    first: async (key) => !used.has(key) && Boolean(used.add(key)),
  };
  return { memory, texts };
}
