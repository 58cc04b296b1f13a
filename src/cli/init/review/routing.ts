import { parse } from "yaml";
import { z } from "zod";
import { parseRouting, type Routing } from "../../../alerting/routing.ts";

const Texts = z.record(z.string(), z.coerce.string()).nullish();

const WrittenRoute = z.object({
  receiver: z.coerce.string().optional(),
  match: Texts,
  match_re: Texts,
  matchers: z.array(z.string()).nullish(),
  continue: z.boolean().optional(),
  routes: z.array(z.unknown()).nullish(),
});

/** Parses a hand-written alertmanager.yml, after normalising it to the form that Alertmanager's API returns. */
export function parseWrittenRouting(text: string): Routing | undefined {
  try {
    const { route, receivers } = z
      .object({ route: z.unknown(), receivers: z.unknown() })
      .parse(parse(text, { version: "1.1", logLevel: "silent" }));
    return parseRouting(
      JSON.stringify({ route: normalized(route), receivers }, (_key, held: unknown) => held ?? undefined),
    );
  } catch {
    return undefined;
  }
}

function normalized(value: unknown): object {
  const { matchers, routes, ...rest } = WrittenRoute.parse(value);
  return { ...rest, matchers: matchers?.flatMap(splitMatchers), routes: routes?.map(normalized) };
}

const MATCHER = /([^\s,=!~]+)\s*(=~|!~|!=|=)\s*("(?:[^"\\]|\\.)*"|[^,]*)/gu;

/** One entry may hold several matchers, in braces, and a value needs no quotes. */
function splitMatchers(entry: string): readonly string[] {
  return [...entry.replace(/^\s*\{(.*)\}\s*$/su, "$1").matchAll(MATCHER)].map(
    ([, name, operator, value = ""]) =>
      `${name}${operator}${value.startsWith('"') ? value : JSON.stringify(value.trim())}`,
  );
}
