/*
 * V8's optimizing compilers take about 20 MB once they have run. An exporter that works for a fraction of a second at
 * each scrape gains little from them, so the server starts without them, and turns them on when it has heavy work.
 */
import { setFlagsFromString } from "node:v8";

/** The flags of the two compilers for JavaScript, and of the one for WebAssembly, in which undici parses HTTP. */
const COMPILERS = ["maglev", "turbofan", "wasm-dynamic-tiering", "wasm-tier-up"];

const CHECK_EVERY_MS = 10_000;

/** A process is busy if it uses this much CPU time between two checks: a fifth of a core. */
const BUSY_MS = 2000;

/** Defined while the compilers are off. */
let watch: NodeJS.Timeout | undefined;

/** Turns the optimizing compilers off until the process is busy, or until `startOptimizing` is called. */
export function deferOptimizing(): void {
  for (const compiler of COMPILERS) setFlagsFromString(`--no-${compiler}`);
  // Undefined until the first check, because the start is always busy.
  let before: number | undefined;
  watch = setInterval(() => {
    const { user, system } = process.cpuUsage();
    const usedMs = (user + system) / 1000;
    if (usedMs - (before ?? usedMs) >= BUSY_MS) startOptimizing();
    before = usedMs;
  }, CHECK_EVERY_MS).unref();
}

/** Ends the wait of `deferOptimizing`, for all threads and for good. */
export function startOptimizing(): void {
  if (watch === undefined) return;
  clearInterval(watch);
  watch = undefined;
  for (const compiler of COMPILERS) setFlagsFromString(`--${compiler}`);
}
