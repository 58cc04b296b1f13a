import { wait, type Clock, type Timers } from "../lib/clock.ts";
import { DEVICE_MS } from "./facts/audit.ts";
import type { Evaluation } from "./evaluation/evaluation.ts";
import { auditDeviceBlocks } from "./problems/audit-device-blocks.ts";
import { hangingLeader } from "./problems/hanging-leader.ts";
import { nodeWithoutStorage } from "./problems/node-without-storage.ts";
import { storageDown } from "./problems/storage-down.ts";

export const SECOND_POLL_AFTER_MS = 2000;

type WaitOptions = { readonly clock: Clock; readonly timers: Timers; readonly signal: AbortSignal };

/**
 * For a command that prints one result and exits, where no later scrape can correct a mistake. Polls at most three
 * times.
 */
export async function pollUntilDecided(
  poll: () => Promise<Evaluation>,
  { clock, timers, signal }: WaitOptions,
): Promise<Evaluation> {
  let evaluation = await poll();
  if (needsSecondPoll(evaluation) && !mayBeOnlySlow(evaluation)) {
    await wait(SECOND_POLL_AFTER_MS, timers, signal);
    evaluation = await poll();
  }
  if (!mayBeOnlySlow(evaluation)) return evaluation;
  await wait(Math.max(0, evaluation.at + DEVICE_MS - clock.now()), timers, signal);
  return await poll();
}

/**
 * An election briefly looks like an outage, so a sudden critical problem is checked again. That is skipped if a node is
 * unresponsive, because the second poll would wait for that node as long as the first did.
 */
function needsSecondPoll({ problems, unknown, nodes }: Evaluation): boolean {
  const isQuick = nodes.every(({ contact }) => contact !== "silent" && contact !== "unreached");
  const isSudden = problems.some(({ severity, isSettled }) => severity === "critical" && !isSettled);
  return unknown.some(({ reason }) => reason === "needs-second-poll") || (isQuick && isSudden);
}

/**
 * True while the read that distinguishes a slow node from a blocked one is still running. Only a blocked node justifies
 * SIGKILL.
 */
function mayBeOnlySlow({ problems, auditing, nodes }: Evaluation): boolean {
  const isWaiting = auditing !== undefined && "value" in auditing && auditing.value.answer === "waits";
  const hasTimeouts = nodes.some(({ refusals }) => refusals.some(({ reason }) => reason === "timeout"));
  return problems.some(
    ({ name, isSettled }) =>
      (isWaiting && [auditDeviceBlocks.name, hangingLeader.name].includes(name)) ||
      (hasTimeouts && !isSettled && [storageDown.name, nodeWithoutStorage.name].includes(name)),
  );
}
