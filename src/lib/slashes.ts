/** The lookbehind makes a long run of slashes in the middle of a text cost linear time. */
export function trimTrailingSlashes(text: string): string {
  return text.replace(/(?<!\/)\/+$/u, "");
}

/** Removes the slashes at both ends. */
export function trimSlashes(text: string): string {
  return trimTrailingSlashes(text).replace(/^\/+/u, "");
}
