import { z } from "zod";
import { wait, type Clock, type Timers } from "../../lib/clock.ts";
import { formatDuration } from "../../lib/duration.ts";
import { FailureError, refusal } from "../../lib/failure.ts";
import { Secret } from "../../lib/secret.ts";
import { parseResponse } from "../../vault/call.ts";
import type { SysSealStatus } from "../../vault/endpoints/seal.ts";
import { createVaultNode } from "../../vault/node.ts";
import type { VerifiedSnapshot } from "../../backup/read-snapshot.ts";
import type { ScratchServer } from "./scratch-server.ts";

/** The context of each step on the scratch server. */
export type RestoreContext = {
  readonly server: ScratchServer;
  readonly snapshot: Pick<VerifiedSnapshot, "stateBytes">;
  readonly seal: "shamir" | "auto";
  readonly clock: Clock;
  readonly timers: Timers;
  readonly signal: AbortSignal;
};

/** The empty cluster that the snapshot replaces. Its keys exist only here, and open nothing after the restore. */
export type ThrowawayCluster = {
  readonly clusterId: string | undefined;
  readonly rootToken: Secret;
  /** Undefined with auto-unseal. */
  readonly share: Secret | undefined;
};

/** When a server is active, it has this id and has applied raft's log up to this index. */
export type ActiveState = { readonly clusterId: string | undefined; readonly index: number };

const POLL_MS = 200;

/** Limits each wait for the server. The second part allows for a disk that takes a megabyte a second. */
function waitLimitMs({ snapshot }: RestoreContext): number {
  return 180_000 + snapshot.stateBytes / 1000;
}

export async function startServer(context: RestoreContext): Promise<SysSealStatus> {
  await context.server.start(context.seal);
  return await waitUntil(context, "start", async () => await sealStatus(context));
}

const Initialized = z.object({ root_token: z.string(), keys: z.array(z.string()).nullish() });

export async function initialize(context: RestoreContext): Promise<ThrowawayCluster> {
  const { server, seal, signal } = context;
  const transport = server.connect();
  const body =
    seal === "shamir" ? { secret_shares: 1, secret_threshold: 1 } : { recovery_shares: 1, recovery_threshold: 1 };
  const call = { signal, timeoutMs: waitLimitMs(context), token: "none" } as const;
  const response = await transport.request({ ...call, method: "PUT", path: "sys/init", body });
  const { root_token: rootToken, keys } = parseResponse(transport, "sys/init", Initialized, response);
  const share = keys?.[0] === undefined ? undefined : new Secret(keys[0]);
  if (share !== undefined) await submitShare(context, share);
  const { clusterId } = await waitUntilActive(context);
  return { clusterId, rootToken: new Secret(rootToken), share };
}

/**
 * Restores, and starts the server again. Until that restart it keeps the throw-away seal's threshold in memory and
 * refuses the real shares. The restart also shows that the copy can start from its disk.
 */
export async function restore(context: RestoreContext, throwAway: ThrowawayCluster): Promise<void> {
  await context.server.restore(throwAway.rootToken, context.signal);
  await waitUntil(context, "restore the snapshot", async () => {
    const { sealed, clusterId = throwAway.clusterId } = await sealStatus(context);
    return sealed || clusterId !== throwAway.clusterId ? true : undefined;
  });
  const { shares } = await startServer(context);
  // A failed restore seals the server too. Only the throw-away seal and a cluster with one share look alike.
  if (throwAway.share === undefined || shares !== 1) return;
  const isOpened = await submitShare(context, throwAway.share).then(
    () => true,
    () => false,
  );
  if (isOpened) throw notRestored();
}

export function notRestored(): FailureError {
  return refusal("the scratch server accepted the snapshot, but kept its own data; check its disk's free space");
}

/** Waits while people type their shares into the server's own prompt. Returns how many it took. */
export async function awaitShares(
  context: RestoreContext,
  withinMs: number,
  progress: (text: string) => void,
): Promise<number> {
  const { threshold } = await sealStatus(context);
  let entered: number | undefined;
  const check = async (): Promise<number | undefined> => {
    const status = await sealStatus(context);
    if (!status.sealed) return threshold;
    if (status.progress !== entered)
      progress(`${status.progress} of ${threshold} key shares entered. For each share, ${context.server.howToUnseal}`);
    entered = status.progress;
    return undefined;
  };
  const done = await poll(context, "unseal", withinMs, check);
  if (done !== undefined) return done;
  throw refusal(
    `after ${formatDuration(withinMs)} the copy had ${entered ?? 0} of the ${threshold} key shares that it needs; ` +
      "gather the holders of the shares that were valid when the snapshot was taken, or raise restoreDrill.unsealWithin",
  );
}

export async function waitUntilUnsealed(context: RestoreContext): Promise<void> {
  await waitUntil(context, "unseal", async () => ((await sealStatus(context)).sealed ? undefined : true));
}

export async function waitUntilActive(context: RestoreContext): Promise<ActiveState> {
  const { signal } = context;
  return await waitUntil(context, "become active", async () => {
    const node = nodeOf(context);
    const { statusCode, clusterId } = await node.health({ signal });
    if (statusCode !== 200) return undefined;
    const { isSelf, raftAppliedIndex = 0 } = await node.leader({ signal });
    return isSelf ? { clusterId, index: raftAppliedIndex } : undefined;
  });
}

async function submitShare(context: RestoreContext, share: Secret): Promise<void> {
  const call = { signal: context.signal, timeoutMs: waitLimitMs(context), token: "none" } as const;
  await context.server.connect().request({ ...call, method: "PUT", path: "sys/unseal", body: { key: share.reveal() } });
}

async function sealStatus(context: RestoreContext): Promise<SysSealStatus> {
  return await nodeOf(context).sealStatus({ signal: context.signal, timeoutMs: 30_000 });
}

function nodeOf({ server }: RestoreContext) {
  return createVaultNode(server.connect(), "scratch");
}

async function waitUntil<T>(context: RestoreContext, task: string, check: () => Promise<T | undefined>): Promise<T> {
  const withinMs = waitLimitMs(context);
  const seen = await poll(context, task, withinMs, check);
  if (seen !== undefined) return seen;
  throw refusal(`the scratch server did not ${task} within ${formatDuration(withinMs)}; check its machine's load`);
}

/** Undefined when the time is over. A failed check means "not yet": a server that starts or restores does not respond. */
async function poll<T>(
  { server, clock, timers, signal }: RestoreContext,
  task: string,
  withinMs: number,
  check: () => Promise<T | undefined>,
): Promise<T | undefined> {
  const deadline = clock.now() + withinMs;
  do {
    const seen = await check().catch((error: unknown) => {
      if (!(error instanceof FailureError)) throw error;
      return undefined;
    });
    signal.throwIfAborted();
    if (seen !== undefined) return seen;
    const { error: fatalError, hasExited } = server.observe();
    if (fatalError !== undefined) throw refusal(`the scratch server cannot ${task}: ${fatalError}`);
    if (hasExited) throw refusal(`the scratch server exited before it could ${task}; check its free memory`);
    await wait(POLL_MS, timers, signal);
  } while (clock.now() < deadline);
  return undefined;
}
