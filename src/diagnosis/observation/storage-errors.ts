import { sinceMeasuredFast } from "../latency/slowdown.ts";
import { SLOW_WRITE_MS } from "../evaluation/limits.ts";
import type { NodeView } from "./observation.ts";
import type { ClusterState } from "../evaluation/problem.ts";
import { topologyOf } from "./topology.ts";

type StorageErrors = {
  readonly failing: readonly { readonly node: string; readonly error: string }[];
  /** Some node fails on the storage, and no node is seen to use it successfully. */
  readonly isOutage: boolean;
  /** No node has reported a storage error, so any failures are timeouts. */
  readonly onlyTimeouts?: boolean;
};

/** Distinguishes storage errors from others while the storage type is unknown. */
const STORAGE_ERROR =
  /failed to (?:check|fetch)[\w ]* seal configuration|failed to connect to `|SQLSTATE|\/v1\/kv\/|Unexpected response code/u;

/** These errors mean that the storage responded, but the node cannot use the data that it got. */
const KEY_ERROR = /decrypt|seal type/u;

const TIMES_OUT = "it runs, and its calls that read the storage time out";

/**
 * Finds storage errors without a token. An unsealed node reads its storage for `sys/leader` and `sys/seal-status`, and
 * returns the storage's error in those responses.
 */
export function findStorageErrors(state: ClusterState): StorageErrors {
  const { storage } = topologyOf(state);
  const candidates = state.nodes.filter(usesStorage);
  if (storage === "raft" || candidates.some((node) => "followsRaft" in node)) return { failing: [], isOutage: false };
  // Timeouts on a single node do not prove that the storage hangs, because that node may be taking over.
  const { nodes: waiting = [], isOnlySlow = false } = state.last.storageWaits?.value ?? {};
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
export function waitingForSlowStorage({ last: { storageWaits } }: ClusterState): readonly string[] {
  return storageWaits?.value.isOnlySlow === true ? storageWaits.value.nodes : [];
}

/** The recent duration of a read or write on storage other than raft; undefined unless that duration is slow. */
export function slowStorageMs(state: ClusterState, wait: "write" | "read"): number | undefined {
  const { latency } = state.facts;
  const fastAt = state.last.operations?.value.measuredFastAt;
  const ms = "value" in latency ? (sinceMeasuredFast(latency.value.waits[wait], fastAt).recent?.ms ?? 0) : 0;
  return ms >= SLOW_WRITE_MS.withoutRaft && (topologyOf(state).storage ?? "raft") !== "raft" ? ms : undefined;
}

/**
 * Whether storage reads are slow. Every request with a token reads the storage, so requests are then slow regardless of
 * the audit devices.
 */
export function hasSlowReads(state: ClusterState): boolean {
  const { isOnlySlow = false, isLockSlow = false } = state.last.storageWaits?.value ?? {};
  return slowStorageMs(state, "read") !== undefined || isOnlySlow || isLockSlow;
}

/** The nodes whose failures the storage does not explain. */
export function withWorkingStorage(state: ClusterState): readonly NodeView[] {
  const { failing } = findStorageErrors(state);
  return state.nodes.filter(
    ({ name }) => failing.every(({ node }) => node !== name) && !waitingForSlowStorage(state).includes(name),
  );
}

function usesStorage({ membership, contact, status }: NodeView): boolean {
  return membership !== "stranger" && contact !== "closed" && contact !== "unreached" && status?.state !== "sealed";
}

function waits({ refusals }: NodeView): boolean {
  return refusals.some(({ reason }) => reason === "timeout");
}

/** The node's shortest storage error, because long messages are truncated before they name the cause. */
function errorOf({ refusals }: NodeView, isStorageKnown: boolean): string | undefined {
  const [error] = refusals
    .flatMap(({ internalError }) => internalError ?? [])
    .filter((text) => !KEY_ERROR.test(text) && (isStorageKnown || STORAGE_ERROR.test(text)))
    .toSorted((left, right) => left.length - right.length);
  return error;
}
