/** The pause before the next attempt: `firstMs`, doubled for each earlier failure in a row, up to `longestMs`. */
export function backoffMs(earlierFailures: number, firstMs: number, longestMs = Infinity): number {
  return Math.min(longestMs, firstMs * 2 ** earlierFailures);
}
