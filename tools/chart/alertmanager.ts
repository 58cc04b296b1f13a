import { parse } from "yaml";
import { z } from "zod";

const Matchers = z.array(z.string()).transform((texts) => texts.map(toMatcher));

const Route = z.strictObject({
  receiver: z.string(),
  matchers: Matchers,
  group_by: z.array(z.string()),
  group_wait: z.string(),
  group_interval: z.string(),
  repeat_interval: z.string(),
  continue: z.boolean(),
  routes: z.array(z.strictObject({ matchers: Matchers, group_wait: z.string() })),
});

const Example = z.object({
  route: z.object({ routes: z.tuple([Route], z.unknown()) }),
  inhibit_rules: z.array(
    z.strictObject({ source_matchers: Matchers, target_matchers: Matchers, equal: z.array(z.string()) }),
  ),
});

/** sealwatch's route and the inhibitions of alertmanager.example.yaml, as an AlertmanagerConfig spells them. */
export function alertmanagerData(exampleYaml: string): string {
  const example = Example.parse(parse(exampleYaml));
  const [route] = example.route.routes;
  const data = {
    route: {
      receiver: route.receiver,
      matchers: route.matchers,
      groupBy: route.group_by,
      groupWait: route.group_wait,
      groupInterval: route.group_interval,
      repeatInterval: route.repeat_interval,
      continue: route.continue,
      routes: route.routes.map(({ matchers, group_wait: groupWait }) => ({
        receiver: route.receiver,
        matchers,
        groupWait,
      })),
    },
    inhibitRules: example.inhibit_rules.map((rule) => ({
      sourceMatch: rule.source_matchers,
      targetMatch: rule.target_matchers,
      equal: rule.equal,
    })),
  };
  return `${JSON.stringify(data, undefined, 2)}\n`;
}

function toMatcher(text: string): Readonly<Record<string, string>> {
  const parts = /^(?<name>\w+) (?<matchType>=|!=|=~|!~) "(?<value>[^"\\]*)"$/u.exec(text)?.groups;
  if (parts === undefined) throw new Error(`cannot read the matcher ${text}: write it as name = "value"`);
  return { ...parts };
}
