import type { VaultNode } from "../vault/cluster.ts";
import type { Endpoint } from "../vault/endpoint.ts";

/** Gives the node with reads that are made once, however many collectors want them; the first one's time limit holds for all. */
export function shareReads(node: VaultNode): VaultNode {
  const reads = new Map<string, Map<unknown, Promise<unknown>>>();
  const once = async <T>(key: string, form: unknown, read: () => Promise<T>): Promise<T> => {
    const answers = reads.get(key) ?? new Map<unknown, Promise<unknown>>();
    reads.set(key, answers);
    const answer = answers.get(form) ?? read();
    answers.set(form, answer);
    return (await answer) as T;
  };
  return {
    ...node,
    // Two that read one path may want different things of the answer.
    read: async <T>(endpoint: Endpoint<T>, options?: Parameters<VaultNode["read"]>[1]) => {
      const { answer, ...request } = endpoint;
      return await once(JSON.stringify(request), answer, async () => await node.read(endpoint, options));
    },
    raftConfiguration: async (options) =>
      await once("raft configuration", undefined, async () => await node.raftConfiguration(options)),
    autopilotState: async (options) =>
      await once("autopilot state", undefined, async () => await node.autopilotState(options)),
  };
}
