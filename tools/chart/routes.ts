import { ROUTE_GROUPS, ROUTES } from "../../src/web/server/routes.ts";

type PublishedPath = { readonly path: string; readonly isPrefix: boolean };

/** For each value of `publish`, the fewest paths that lead to all its routes. */
export function routesData(): string {
  const groups = ROUTE_GROUPS.map((name) => [
    name,
    publishedPaths(ROUTES.filter(({ group }) => group === name).map(({ path }) => path)),
  ]);
  return `${JSON.stringify(Object.fromEntries(groups), undefined, 2)}\n`;
}

function publishedPaths(paths: readonly string[]): readonly PublishedPath[] {
  return [...Map.groupBy(paths, (path) => `/${path.split("/")[1]}`)].flatMap(([first, same]): PublishedPath[] =>
    same.some((path) => /[:*]/u.test(path))
      ? [{ path: first, isPrefix: true }]
      : same.map((path) => ({ path, isPrefix: false })),
  );
}
