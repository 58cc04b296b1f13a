import { readFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { isMap, isNode, isSeq, parse, parseDocument, type Document, type Node } from "yaml";
import { z } from "zod";
import { diskReaders } from "../../config/readers.ts";
import { refusal, toFailure } from "../../lib/failure.ts";
import { isRecord } from "../../lib/json.ts";
import { packageRoot } from "../../lib/package/files.ts";
import { commentedYaml } from "./commented-yaml.ts";
import { RULES_FILE } from "./file-names.ts";
import type { Plan } from "./plan.ts";
import type { NewFile } from "./write-files.ts";

export const WEBHOOK_TOKEN_FILE = "sealwatch-token";

/** The name of the scrape job and of the receiver. */
const OURS = "sealwatch";

const Intervals = z.object({
  scrape_interval: z.string(),
  scrape_timeout: z.string(),
  evaluation_interval: z.string(),
});
const Receiver = z.looseObject({ name: z.string(), webhook_configs: z.array(z.looseObject({})).optional() });
const AlertmanagerExample = z.object({
  route: z.looseObject({ receiver: z.string(), routes: z.array(z.looseObject({ receiver: z.string() })) }),
  receivers: z.array(Receiver),
  inhibit_rules: z.array(z.unknown()),
});

async function readExample(program: string): Promise<unknown> {
  return parse(await readFile(join(packageRoot, "alerts", `${program}.example.yaml`), "utf8"));
}

/** Returns a new prometheus.yml with sealwatch's scrape job and rules, or a copy of `existing` with both added. */
export async function prometheusText(plan: Plan, existing: string | undefined): Promise<string> {
  const { evaluation_interval, ...scrapeTiming } = z
    .object({ global: Intervals })
    .parse(await readExample("prometheus")).global;
  const job = { job_name: OURS, ...scrapeTiming, static_configs: [{ targets: [plan.target] }] };
  const alertmanagers = plan.alertmanager === undefined ? [] : [alertmanagerAt(new URL(plan.alertmanager))];
  if (existing === undefined)
    return commentedYaml(
      "Written by `sealwatch init`. Prometheus runs with it as it is.\nFor a Prometheus that you have, add the entries of rule_files and scrape_configs to its file.",
      {
        global: { evaluation_interval },
        rule_files: [RULES_FILE],
        scrape_configs: [job],
        ...(alertmanagers.length > 0 && { alerting: { alertmanagers } }),
      },
      { rule_files: "Relative to this file." },
    );
  const document = await readExisting(existing, "--prometheus-config", ["scrape_configs", "job_name"]);
  const rules = resolve(dirname(existing), RULES_FILE);
  const isLoaded = itemsAt(document, ["rule_files"]).some((glob) =>
    matches(resolve(dirname(existing), String(glob)), rules),
  );
  if (!isLoaded) append(document, ["rule_files"], [RULES_FILE]);
  append(document, ["scrape_configs"], [job]);
  if (itemsAt(document, ["alerting", "alertmanagers"]).length === 0)
    append(document, ["alerting", "alertmanagers"], alertmanagers);
  return document.toString({ lineWidth: 0 });
}

function alertmanagerAt({ protocol, host, pathname }: URL): object {
  return {
    ...(protocol === "https:" && { scheme: "https" }),
    ...(pathname !== "/" && { path_prefix: pathname }),
    static_configs: [{ targets: [host] }],
  };
}

function matches(glob: string, path: string): boolean {
  const form = glob.replaceAll(/[^\w*/]/gu, (sign) => `\\u{${sign.codePointAt(0)?.toString(16)}}`);
  return new RegExp(`^${form.replaceAll("*", "[^/]*")}$`, "u").test(path);
}

/** Returns a new alertmanager.yml with sealwatch's routes and receiver, or a copy of `existing` with them added. */
export async function alertmanagerFile(
  plan: Pick<Plan, "target">,
  existing: string | undefined,
): Promise<Pick<NewFile, "text" | "warning">> {
  const example = AlertmanagerExample.parse(await readExample("alertmanager"));
  const webhook = {
    url: `http://${plan.target}/alertmanager`,
    send_resolved: true,
    http_config: { authorization: { credentials_file: WEBHOOK_TOKEN_FILE }, follow_redirects: false },
  };
  const receiver = { name: OURS, webhook_configs: [webhook] };
  if (existing === undefined)
    return {
      text: commentedYaml(
        "Written by `sealwatch init`. Alertmanager runs with it as it is, but PAGES NO ONE until you fill in the receivers.\nFor an Alertmanager that you have, add the receiver sealwatch, its routes, the last route, and inhibit_rules.",
        { ...example, receivers: example.receivers.map(({ name }) => (name === OURS ? receiver : { name })) },
        {
          "route.routes":
            "The routes to sealwatch go before yours. The last route keeps their alerts going to your default receiver.",
        },
      ),
    };
  const document = await readExisting(existing, "--alertmanager-config", ["receivers", "name"]);
  const fallback = document.getIn(["route", "receiver"]);
  if (typeof fallback !== "string")
    throw refusal(`cannot use --alertmanager-config: ${existing} has no route.receiver; name Alertmanager's own file`);
  const continues = itemsAt(document, ["route", "routes"]).some((route) => mayContinue(route));
  // An alert that matches sealwatch's route no longer falls back to the default receiver, so a last route sends it
  // there.
  append(document, ["route", "routes"], [{ ...example.route.routes.at(-1), receiver: fallback }]);
  const routes = document.getIn(["route", "routes"]);
  const ours = example.route.routes.filter((route) => route.receiver === OURS);
  if (isSeq(routes)) routes.items.unshift(...ours.map((route) => nodeOf(document, route)));
  append(document, ["receivers"], [receiver]);
  append(document, ["inhibit_rules"], example.inhibit_rules);
  const warning = `A route in ${existing} has \`continue\`. An alert with the labels vault_cluster and runbook that matches only such routes will also go to your default receiver, ${fallback}. If your routes already cover those alerts, remove the last route of the copy.`;
  return { text: document.toString({ lineWidth: 0 }), ...(continues && { warning }) };
}

/** For the exporter alone, which receives no alerts: the routes by severity and the inhibitions, or a copy of `existing` with the inhibitions. */
export async function exporterAlertmanagerText(existing: string | undefined): Promise<string> {
  const { route, receivers, inhibit_rules } = AlertmanagerExample.parse(await readExample("alertmanager"));
  if (existing !== undefined) {
    const document = await readExisting(existing, "--alertmanager-config", ["receivers", "name"]);
    append(document, ["inhibit_rules"], inhibit_rules);
    return document.toString({ lineWidth: 0 });
  }
  return commentedYaml(
    "Written by `sealwatch init`. Alertmanager runs with it as it is, but PAGES NO ONE until you fill in the receivers.\nFor an Alertmanager that you have, add only inhibit_rules.",
    {
      // The last route only makes up for the route to sealwatch.
      route: { ...route, routes: route.routes.slice(0, -1).filter(({ receiver }) => receiver !== OURS) },
      receivers: receivers.flatMap(({ name }) => (name === OURS ? [] : { name })),
      inhibit_rules,
    },
    { inhibit_rules: "These keep the consequences of an outage from paging you too." },
  );
}

/**
 * Whether a route may have `continue: true`. Alertmanager reads YAML 1.1, in which `yes` and `on` are true too, and
 * `<<` merges in another map.
 */
function mayContinue(route: unknown): boolean {
  if (!isRecord(route)) return false;
  return (
    /^(?:true|yes|y|on)$/iu.test(String(route["continue"])) ||
    [route["<<"]].flat().some((merged) => mayContinue(merged))
  );
}

/**
 * Reads every scalar as a string, so that the copy keeps its spelling. A respelled scalar could mean something else in
 * YAML 1.1.
 */
async function readExisting(file: string, flag: string, [list, key]: readonly [string, string]): Promise<Document> {
  const refuse = (why: string): Error => refusal(`cannot use ${flag}: ${file} ${why}`);
  const text = await diskReaders.readText(file).catch((error: unknown) => {
    throw refuse(`cannot be read (${toFailure(error).message}); correct the path or its permissions`);
  });
  const document = parseDocument(text, { schema: "failsafe", logLevel: "silent" });
  // Do not print the parser's message, because it quotes the file, which may hold secrets.
  const [error] = document.errors;
  if (error !== undefined) throw refuse(`is not valid YAML at line ${error.linePos?.[0].line}; correct that first`);
  if (!isMap(document.contents)) throw refuse("has no sections; name the program's configuration file");
  if (itemsAt(document, [list]).some((item) => (item as Record<string, unknown> | null)?.[key] === OURS))
    throw refuse(`already has ${key} ${OURS}; remove that, or leave the flag out`);
  return document;
}

function itemsAt(document: Document, path: readonly string[]): readonly unknown[] {
  const found = path.reduce<unknown>((held, key) => (held as Record<string, unknown> | null)?.[key], document.toJS());
  return Array.isArray(found) ? found : [];
}

/**
 * Appends to the list at `path`. That list may be missing, may hold only comments, or may be an alias of another list.
 */
function append(document: Document, path: readonly string[], items: readonly unknown[]): void {
  if (items.length === 0) return;
  const parent = path.slice(0, -1);
  if (parent.length > 0 && !isMap(document.getIn(parent))) replace(document, parent, {});
  if (!isSeq(document.getIn(path))) replace(document, path, itemsAt(document, path));
  const list = document.getIn(path);
  if (!isSeq(list)) return;
  list.flow = false;
  list.items.push(...items.map((item) => nodeOf(document, item)));
}

function replace(document: Document, path: readonly string[], value: object): void {
  const old = document.getIn(path, true);
  const node = nodeOf(document, value);
  const comments = isNode(old) ? [old.commentBefore, old.comment].filter(Boolean) : [];
  if (comments.length > 0) node.commentBefore = comments.join("\n");
  document.setIn(path, node);
}

function nodeOf(document: Document, value: unknown): Node {
  const asText = (_key: string, held: unknown): unknown => (typeof held === "boolean" ? String(held) : held);
  return document.createNode(JSON.parse(JSON.stringify(value, asText)) as unknown);
}
