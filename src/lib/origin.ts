/** The server that an address leads to: the same one may be written with a slash behind, or without its scheme's port. */
export function originOf(address: string): string {
  return URL.parse(address)?.origin ?? address;
}

/** Tells whether two addresses are of one server. */
export function sameOrigin(left: string, right: string): boolean {
  return originOf(left) === originOf(right);
}
