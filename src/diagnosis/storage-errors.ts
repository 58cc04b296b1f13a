import { SLOW_WRITE_MS } from "./limits.ts";
import type { NodeView } from "./observation.ts";
import type { Seen } from "./problem.ts";
import { topologyOf } from "./topology.ts";

type StorageErrors = {
  readonly failing: readonly { readonly node: string; readonly error: string }[];
  /** No node is seen to use the storage. */
  readonly isOutage: boolean;
  /** No node has reported an error. */
  readonly onlyTimeouts?: boolean;
};

/** Distinguishes storage errors from others while the storage type is unknown. */
const OF_STORAGE =
  /failed to (?:check|fetch)[\w ]* seal configuration|failed to connect to `|SQLSTATE|\/v1\/kv\/|Unexpected response code/u;

/** The storage has responded, and the node cannot use what it got. */
const OF_KEYS = /decrypt|seal type/u;

const TIMES_OUT = "it runs, and its calls that read the storage time out";

/** An unsealed node reads its storage for `sys/leader` and `sys/seal-status`, and passes the error on without a token. */
export function findStorageErrors(seen: Seen): StorageErrors {
  const { storage } = topologyOf(seen);
  const candidates = seen.nodes.filter(usesStorage);
  if (storage === "raft" || candidates.some((node) => "followsRaft" in node)) return { failing: [], isOutage: false };
  // One node that waits may be taking over.
  const { nodes: waiting = [], isOnlySlow = false } = seen.last.storageWaits?.value ?? {};
  const hangs = waiting.length > 1 && !isOnlySlow;
  const failing = candidates.flatMap((node) => {
    const error =
      errorOf(node, storage !== undefined) ?? (hangs && waiting.includes(node.name) ? TIMES_OUT : undefined);
    return error === undefined ? [] : [{ node: node.name, error }];
  });
  // While its storage hangs, a leader keeps its lock and responds from its cache.
  const works = (node: NodeView): boolean =>
    (isOnlySlow || !waits(node)) &&
    failing.every((each) => each.node !== node.name) &&
    !(hangs && node.status?.state === "active");
  const onlyTimeouts = candidates.every((node) => errorOf(node, storage !== undefined) === undefined);
  return { failing, isOutage: failing.length > 0 && !candidates.some(works), onlyTimeouts };
}

/** The nodes that time out only because their storage is slow. */
export function waitingForSlowStorage({ last: { storageWaits } }: Seen): readonly string[] {
  return storageWaits?.value.isOnlySlow === true ? storageWaits.value.nodes : [];
}

/** Every request with a token reads the storage, so it is then slow whatever the audit devices do. */
export function hasSlowReads(seen: Seen): boolean {
  const { storageSpeed } = seen.facts;
  const readMs = "value" in storageSpeed ? (storageSpeed.value?.read.recent?.ms ?? 0) : 0;
  const { isOnlySlow = false, isLockSlow = false } = seen.last.storageWaits?.value ?? {};
  return readMs >= SLOW_WRITE_MS.withoutRaft || isOnlySlow || isLockSlow;
}

/** The nodes whose failures the storage does not explain. */
export function withWorkingStorage(seen: Seen): readonly NodeView[] {
  const { failing } = findStorageErrors(seen);
  return seen.nodes.filter(
    ({ name }) => failing.every(({ node }) => node !== name) && !waitingForSlowStorage(seen).includes(name),
  );
}

function usesStorage({ membership, contact, status }: NodeView): boolean {
  return membership !== "stranger" && contact !== "closed" && contact !== "unreached" && status?.state !== "sealed";
}

function waits({ refusals }: NodeView): boolean {
  return refusals.some(({ reason }) => reason === "timeout");
}

/** The shortest one, because long messages are cut off before the cause. */
function errorOf({ refusals }: NodeView, isStorageKnown: boolean): string | undefined {
  const [error] = refusals
    .flatMap(({ internalError }) => internalError ?? [])
    .filter((text) => !OF_KEYS.test(text) && (isStorageKnown || OF_STORAGE.test(text)))
    .toSorted((left, right) => left.length - right.length);
  return error;
}
