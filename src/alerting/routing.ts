import { parse } from "yaml";
import { z } from "zod";
import { createMatcherPredicate, type Matcher } from "./silence.ts";

export type Labels = Readonly<Record<string, string>>;

/** A route of Alertmanager, with the settings that it inherits. */
export type Route = {
  readonly receiver: string;
  readonly matchers: readonly Matcher[];
  readonly continues: boolean;
  readonly groupWaitMs: number;
  readonly groupIntervalMs: number;
  readonly routes: readonly Route[];
};

const Webhook = z.object({
  /** Alertmanager 0.26 and later show `<secret>`. */
  url: z.string().nullish(),
  send_resolved: z.boolean().default(true),
  http_config: z.record(z.string(), z.unknown()).nullish(),
});
export type Webhook = z.infer<typeof Webhook>;

/** `integrations` counts every way in which it notifies, webhooks included. */
export type Receiver = { readonly name: string; readonly webhooks: readonly Webhook[]; readonly integrations: number };

export type Routing = { readonly root: Route; readonly receivers: readonly Receiver[] };

const UNIT_MS = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000, w: 604_800_000, y: 31_536_000_000 };

const Duration = z
  .string()
  .transform((text) =>
    [...text.matchAll(/(?<!\d)(\d+)(ms|[smhdwy])/gu)].reduce(
      (sum, [, count, unit]) => sum + Number(count) * UNIT_MS[unit as keyof typeof UNIT_MS],
      0,
    ),
  );

const MATCHER = /^(?<name>"(?:[^"\\]|\\.)*"|[^\s=!~"]+)\s*(?<operator>=~|!~|!=|=)\s*(?<value>"(?:[^"\\]|\\.)*")$/u;

function unquote(text: string): string {
  if (!text.startsWith('"')) return text;
  return text.slice(1, -1).replaceAll(/\\(.)/gu, (_escape, sign: string) => (sign === "n" ? "\n" : sign));
}

const RawMatcher = z
  .string()
  .regex(MATCHER)
  .transform((text): Matcher => {
    const { name = "", operator, value = "" } = MATCHER.exec(text)?.groups ?? {};
    return { name: unquote(name), operator: operator as Matcher["operator"], value: unquote(value) };
  });

const RawRoute = z.object({
  receiver: z.string().optional(),
  match: z.record(z.string(), z.string()).default({}),
  match_re: z.record(z.string(), z.string()).default({}),
  matchers: z.array(RawMatcher).default([]),
  continue: z.boolean().default(false),
  group_wait: Duration.optional(),
  group_interval: Duration.optional(),
  routes: z.array(z.unknown()).default([]),
});

const RawConfig = z.object({
  route: z.unknown(),
  receivers: z.array(z.looseObject({ name: z.string(), webhook_configs: z.array(Webhook).default([]) })),
});

/** Reads the configuration as Alertmanager's API shows it. Undefined if any route is not understood. */
export function parseRouting(yaml: string): Routing | undefined {
  try {
    const { route, receivers } = RawConfig.parse(parse(yaml, { logLevel: "error" }));
    return {
      root: toRoute(route, { receiver: "", groupWaitMs: 30_000, groupIntervalMs: 300_000 }),
      receivers: receivers.map((receiver) => ({
        name: receiver.name,
        webhooks: receiver.webhook_configs,
        integrations: Object.entries(receiver).flatMap(([key, list]) => (key.endsWith("_configs") ? list : [])).length,
      })),
    };
  } catch {
    return undefined;
  }
}

function toRoute(value: unknown, parent: Pick<Route, "receiver" | "groupWaitMs" | "groupIntervalMs">): Route {
  const written = RawRoute.parse(value);
  const older = (operator: Matcher["operator"], values: Labels): Matcher[] =>
    Object.entries(values).map(([name, each]) => ({ name, operator, value: each }));
  const settings = {
    receiver: written.receiver ?? parent.receiver,
    groupWaitMs: written.group_wait ?? parent.groupWaitMs,
    groupIntervalMs: written.group_interval ?? parent.groupIntervalMs,
  };
  return {
    ...settings,
    matchers: [...older("=", written.match), ...older("=~", written.match_re), ...written.matchers],
    continues: written.continue,
    routes: written.routes.map((each) => toRoute(each, settings)),
  };
}

/** The routes that notify of an alert, found as Alertmanager finds them. */
export function routesOf(route: Route, labels: Labels, accepts = createMatcherPredicate()): readonly Route[] {
  const valueOf = (name: string): string => (Object.hasOwn(labels, name) ? (labels[name] ?? "") : "");
  if (!route.matchers.every((matcher) => accepts(matcher, valueOf(matcher.name)))) return [];
  const found: Route[] = [];
  for (const child of route.routes) {
    const below = routesOf(child, labels, accepts);
    found.push(...below);
    if (below.length > 0 && !child.continues) break;
  }
  return found.length > 0 ? found : [route];
}

/** For each route to one of these receivers, the labels that its `=` matchers and those of its parents demand. */
export function labelsLeadingTo(route: Route, receivers: readonly string[], above: Labels = {}): readonly Labels[] {
  const demanded = route.matchers.filter(({ operator, value }) => operator === "=" && value !== "");
  const labels = { ...above, ...Object.fromEntries(demanded.map(({ name, value }) => [name, value])) };
  const below = route.routes.flatMap((child) => labelsLeadingTo(child, receivers, labels));
  return receivers.includes(route.receiver) ? [labels, ...below] : below;
}
