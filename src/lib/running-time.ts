/*
 * Running time is the time in which this process could react. It stands still while the process is stopped, throttled
 * or busy, so a limit or a duration in running time does not blame a server for a stall of sealwatch.
 */

/** While a limit is pending, a heartbeat reads the time, at first this often. */
const TICK_MS = 20;

/**
 * A signal's limit stays pending after its work has ended. To let an idle process rest, the heartbeat slows down: its
 * interval is this fraction of the time since the last new limit or stall. A stall adds at most that interval to a
 * wait.
 */
const BACKOFF = 0.1;

/**
 * A heartbeat that is late by more than this means a stall. The stall counts as one heartbeat interval, so that limits
 * also expire under constant throttling.
 */
const LATE_MS = 30;

/** Node fires a longer timer (over 24.8 days) at once. */
export const MAX_DELAY_MS = 2 ** 31 - 1;

let running = 0;
let readAt = performance.now();
let pendingLimits = 0;
let heartbeat: NodeJS.Timeout | undefined;
let beatMs = TICK_MS;
let quietSince = 0;

/** In milliseconds, for differences only. A stall is noticed only while a limit is pending, as it is during any call. */
export function runningTime(): number {
  const now = performance.now();
  const gap = Math.max(0, now - readAt);
  readAt = now;
  const isStall = pendingLimits > 0 && gap > beatMs + LATE_MS;
  running += isStall ? beatMs : gap;
  if (isStall) [quietSince, beatMs] = [running, TICK_MS];
  return running;
}

function tick(): void {
  beatMs = Math.max(TICK_MS, Math.floor((runningTime() - quietSince) * BACKOFF));
  clearTimeout(heartbeat);
  heartbeat = pendingLimits > 0 ? setTimeout(tick, beatMs).unref() : undefined;
}

let isExempt = (): boolean => false;

/** A limit that is set while the condition holds never expires. */
export function exemptFromLimits(condition: () => boolean): void {
  isExempt = condition;
}

/** Calls back after this much running time, and returns the function that cancels it. */
export function setLimit(milliseconds: number, callback: () => void, { keepsAlive = true } = {}): () => void {
  if (isExempt()) return () => {};
  quietSince = runningTime();
  const dueAt = quietSince + milliseconds;
  let timer: NodeJS.Timeout;
  let isPending = true;
  const cancel = (): void => {
    if (!isPending) return;
    isPending = false;
    clearTimeout(timer);
    runningTime();
    pendingLimits--;
  };
  const expire = (): void => {
    if (!isPending) return;
    cancel();
    callback();
  };
  const sleep = (left: number): void => {
    timer = setTimeout(wake, Math.min(Math.ceil(left), MAX_DELAY_MS));
    if (!keepsAlive) timer.unref();
  };
  const wake = (): void => {
    const left = dueAt - runningTime();
    if (left > 0) sleep(left);
    // Node runs timers before it reads its sockets, and an answer that has arrived must win.
    else setImmediate(expire);
  };
  pendingLimits++;
  tick();
  sleep(milliseconds);
  return cancel;
}

/**
 * `AbortSignal.timeout` in running time. Like that, it does not keep the process alive. Once `ended` aborts, the
 * signal never does, and its limit no longer keeps the heartbeat going.
 */
export function timeoutSignal(milliseconds: number, ended?: AbortSignal): AbortSignal {
  const controller = new AbortController();
  const abort = (): void =>
    controller.abort(new DOMException("The operation was aborted due to timeout", "TimeoutError"));
  const cancel = setLimit(milliseconds, abort, { keepsAlive: false });
  ended?.addEventListener("abort", cancel, { once: true });
  return controller.signal;
}
