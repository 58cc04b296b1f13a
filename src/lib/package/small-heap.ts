import { setFlagsFromString } from "node:v8";

/**
 * Keeps the heap near what is in use. On a large machine V8 lets young objects take 130 MB, and old ones four times
 * what is alive. It reads these two flags at each garbage collection, but its size limits only at the start.
 * Does nothing if the options that Node was started with size the young generation.
 */
export function keepHeapSmall(nodeOptions: string): void {
  if (/semi[-_]space/u.test(nodeOptions)) return;
  setFlagsFromString("--semi-space-growth-factor=1");
  setFlagsFromString("--optimize-for-size");
}
