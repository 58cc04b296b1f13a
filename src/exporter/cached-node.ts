import type { CallOptions, VaultStream } from "../vault/call.ts";
import type { InvalidationKey, Endpoint, StreamedEndpoint } from "../vault/endpoint.ts";
import { irrevocableLeases } from "../vault/endpoints/leases.ts";
import { autopilotState, raftConfiguration } from "../vault/endpoints/raft.ts";
import type { CachedResponse, CacheRequester, ResponseCache } from "../vault/response-cache.ts";
import type { VaultNode } from "../vault/node.ts";

export type CacheContext = {
  /** Without a cache, reads are shared only within the poll. */
  readonly cache: ResponseCache | undefined;
  readonly requester: CacheRequester;
  readonly readInvalidationKey: (invalidationKey: InvalidationKey) => Promise<string | undefined>;
  /** False until the nodes have named their storage. */
  readonly hasOtherStorage: () => boolean;
  /** Filled with the shared responses that this poll got, by `readName`. */
  readonly got: Map<string, CachedResponse<unknown>>;
};

export function readName(node: string, { path }: Pick<StreamedEndpoint, "path">): string {
  return `${path} on ${node}`;
}

/**
 * A node for one poll. Each read is made once, however many collectors want it, within the first one's time limit. A
 * read that declares a read interval may get the response of an earlier poll.
 */
export function createCachedNode(
  node: VaultNode,
  { cache, requester, readInvalidationKey, hasOtherStorage, got }: CacheContext,
): VaultNode {
  const reads = new Map<string, Map<unknown, Promise<unknown>>>();
  const readCached = async <T>(
    { interval, ...request }: StreamedEndpoint,
    read: () => Promise<T>,
    call: CallOptions = {},
  ) => {
    if (cache === undefined || interval === undefined) return await read();
    const [key, what] = [JSON.stringify([node.name, request]), readName(node.name, request)];
    const invalidationKey = interval.invalidationKey && readInvalidationKey(interval.invalidationKey);
    // A first read does not wait for it.
    invalidationKey?.catch(() => undefined);
    const lifetime = {
      intervals: interval.intervals,
      intervalsIfAbsent: hasOtherStorage() ? interval.intervalsWithoutRaft : undefined,
    };
    const response = await cache.get(
      { ...lifetime, key, path: request.path, what, invalidationKey, call, read },
      requester,
    );
    got.set(what, response);
    return response.value;
  };
  const once = async <T>({ response: schema, ...request }: Endpoint<T>, read: () => Promise<T>, call?: CallOptions) => {
    // Two endpoints may have the same path and parse the response differently.
    const key = JSON.stringify(request);
    const responses = reads.getOrInsert(key, new Map());
    return (await responses.getOrInsertComputed(schema, () => readCached(request, read, call))) as T;
  };
  return {
    ...node,
    read: async (endpoint, call) => await once(endpoint, () => node.read(endpoint, call), call),
    raftConfiguration: async (call) => await once(raftConfiguration, () => node.raftConfiguration(call), call),
    irrevocableLeases: async (call) => await once(irrevocableLeases, () => node.irrevocableLeases(call), call),
    autopilotState: async (call) => await once(autopilotState, () => node.autopilotState(call), call),
    stream: async (endpoint, call) => {
      if (cache === undefined || endpoint.interval === undefined) return await node.stream(endpoint, call);
      let own: VaultStream | undefined;
      const read = async (): Promise<Page | undefined> => {
        const page = await readAhead(await node.stream(endpoint, call));
        own = replay(page);
        return page.rest === undefined ? page : undefined;
      };
      const page = await readCached(endpoint, read, call);
      if (page !== undefined) return replay(page);
      got.delete(readName(node.name, endpoint));
      return own ?? (await node.stream(endpoint, call));
    },
  };
}

/** Limits the memory for one node's metrics, which have 0.5 MB with 300 mounts. Each reader streams a longer page. */
const MAX_CACHED_BYTES = 4 * 1024 * 1024;

type Page = Pick<VaultStream, "headers"> & {
  readonly chunks: readonly Uint8Array[];
  readonly rest?: AsyncIterator<Uint8Array>;
};

async function readAhead({ headers, body }: VaultStream): Promise<Page> {
  const rest = body[Symbol.asyncIterator]();
  const chunks: Uint8Array[] = [];
  for (let bytes = 0; bytes <= MAX_CACHED_BYTES;) {
    const next = await rest.next();
    if (next.done === true) return { headers, chunks };
    chunks.push(next.value);
    bytes += next.value.length;
  }
  return { headers, chunks, rest };
}

function replay({ headers, chunks, rest }: Page): VaultStream {
  async function* body(): AsyncGenerator<Uint8Array> {
    try {
      yield* chunks;
      if (rest !== undefined) yield* { [Symbol.asyncIterator]: () => rest };
    } finally {
      await rest?.return?.();
    }
  }
  return { headers, body: body() };
}
