/** Like `indexOf`, but throws if the item is missing: -1 would pass as "earlier", or leave nothing of a slice to check. */
export function positionOf(within: string | readonly string[], item: string): number {
  const index = within.indexOf(item);
  if (index === -1) throw new Error(`cannot find "${item}" in ${JSON.stringify(within)}`);
  return index;
}
