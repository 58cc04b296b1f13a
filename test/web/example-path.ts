/** A path that a route matches, with this value for each parameter. */
export function examplePath(route: string, value = "example"): string {
  return route.replaceAll(/[:*]\w+/gu, () => value);
}
