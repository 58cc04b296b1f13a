/** The first `most` names and a count of the others: "a, b, c and 4 more". */
export function shortList(names: readonly string[], most = 4): string {
  const more = names.length - most;
  return names.slice(0, most).join(", ") + (more > 0 ? ` and ${more} more` : "");
}
