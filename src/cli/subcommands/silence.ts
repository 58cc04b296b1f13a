import type { AlertmanagerClient } from "../../alerting/alertmanager.ts";
import { writeTerminalAuthor } from "../../alerting/records/silences.ts";
import type { Matcher, Silence } from "../../alerting/silence.ts";
import { openAlertmanager } from "../../app/open-alertmanager.ts";
import { systemClock } from "../../app/system.ts";
import { formatDuration, parseDuration } from "../../lib/duration.ts";
import { suggestion } from "../../lib/nearest.ts";
import { plain } from "../../lib/plain-text.ts";
import { findSecret } from "../../lib/secret.ts";
import { silenceStart } from "../../lib/silence-start.ts";
import { explainDenial, type Actor, type Role } from "../../people/access/person.ts";
import { allClusterNames, whyNoCluster } from "../choose-cluster.ts";
import { EXIT, table, type Io } from "../io.ts";
import { createIdentify, reportRefusal, type RunTerminal } from "../run/run-terminal.ts";

export type SilenceFlags = {
  readonly node?: string;
  readonly alert?: string;
  readonly for: string;
  readonly reason: string;
  readonly json: boolean;
};

export async function listSilences(terminal: RunTerminal, json: boolean): Promise<number> {
  return await withAlertmanager(terminal, { verb: "see silences", role: "viewer", json }, async (alertmanager) => {
    const silences = await readOurs(terminal, alertmanager);
    const rows = silences.map(({ id, endsAt, createdBy, comment, matchers }) =>
      [id, formatMatchers(matchers), new Date(endsAt).toISOString(), createdBy, comment].map((cell) =>
        plain(cell).replaceAll(/\s+/gu, " "),
      ),
    );
    const lines =
      rows.length === 0
        ? ["no silence names a configured cluster"]
        : table([["SILENCE", "OF", "UNTIL", "BY", "WHY"], ...rows]);
    for (const line of json ? [JSON.stringify(silences, undefined, 2)] : lines) terminal.io.out(line);
    return EXIT.fine;
  });
}

/** The rules of Slack's form: a responder, one cluster, a reason, and at most `maxSilence`. */
export async function addSilence(terminal: RunTerminal, cluster: string, flags: SilenceFlags): Promise<number> {
  const { io } = terminal;
  const { json, node, alert, reason } = flags;
  return await withAlertmanager(
    terminal,
    { verb: "silence alerts", role: "responder", json },
    async (alertmanager, by) => {
      const why = whyNotSilence(terminal, cluster, flags);
      if (why !== undefined) return reportRefusal(io, { why, code: "inputs" }, json);
      const named = Object.entries({ alertname: alert, vault_cluster: cluster, vault_node: node });
      const matchers = named.flatMap(([name, value]): Matcher[] =>
        value === undefined ? [] : [{ name, operator: "=", value }],
      );
      const now = systemClock.now();
      const endsAt = now + (parseDuration(flags.for) ?? 0);
      const created = await alertmanager.create({
        matchers,
        startsAt: silenceStart(now),
        endsAt,
        createdBy: writeTerminalAuthor(by.name),
        comment: reason.trim(),
      });
      if (created.outcome !== "made") {
        const what =
          created.outcome === "unknown"
            ? "it is not known whether the silence was made; `sealwatch silence list` shows it if so"
            : "nothing was silenced";
        io.err(`sealwatch: ${what}: ${created.why}`);
        return EXIT.failed;
      }
      return printResult(
        io,
        json,
        { id: created.id, matchers, endsAt },
        `${created.id}: silenced ${formatMatchers(matchers)} until ${new Date(endsAt).toISOString()}`,
      );
    },
  );
}

function whyNotSilence({ settings }: RunTerminal, name: string, flags: SilenceFlags): string | undefined {
  const { config } = settings;
  const cluster = config.clusters.find((each) => each.name === name);
  if (cluster === undefined) return whyNoCluster(settings, name);
  const nodes = cluster.nodes.map((node) => node.name);
  if (flags.node !== undefined && cluster.discovery === undefined && !nodes.includes(flags.node))
    return `cluster "${name}" has no node "${flags.node}"${suggestion(flags.node, nodes)}`;
  const [milliseconds, most] = [parseDuration(flags.for) ?? 0, config.alertmanager?.api?.maxSilence ?? 0];
  if (milliseconds < 60_000 || milliseconds > most)
    return `--for takes a time from 1m to ${formatDuration(most)} (alertmanager.api.maxSilence)`;
  const secret = findSecret([flags.reason, flags.alert, flags.node].join(" "));
  if (secret !== undefined) return `this looks like a ${secret}: it was not sent; treat it as leaked and rotate it now`;
  return flags.reason.trim() === "" ? "say why the alerts are silenced" : undefined;
}

export async function removeSilence(terminal: RunTerminal, id: string, json: boolean): Promise<number> {
  return await withAlertmanager(
    terminal,
    { verb: "remove a silence", role: "responder", json },
    async (alertmanager) => {
      const silence = (await readOurs(terminal, alertmanager)).find((each) => each.id === id);
      const why = "no silence of a configured cluster has this id; `sealwatch silence list` shows them";
      if (silence === undefined) return reportRefusal(terminal.io, { why, code: "inputs" }, json);
      await alertmanager.expire(id);
      return printResult(terminal.io, json, { id }, `removed the silence of ${formatMatchers(silence.matchers)}`);
    },
  );
}

type Demand = { readonly verb: string; readonly role: Role; readonly json: boolean };

async function withAlertmanager(
  terminal: RunTerminal,
  demand: Demand,
  task: (alertmanager: AlertmanagerClient, by: Actor) => Promise<number>,
): Promise<number> {
  const { io, env, settings } = terminal;
  const api = settings.config.alertmanager?.api;
  if (api === undefined)
    return reportRefusal(
      io,
      { why: "silences need `alertmanager.api` in the configuration", code: "not-now" },
      demand.json,
    );
  const by = await createIdentify(terminal)();
  const why = explainDenial(by, demand);
  if (why !== undefined) return reportRefusal(io, { why, code: "role" }, demand.json);
  const alertmanager = openAlertmanager(api, { env });
  try {
    return await task(alertmanager, by);
  } finally {
    alertmanager.close();
  }
}

/** Other teams share an Alertmanager, and their silences are not ours to show or remove. */
async function readOurs({ settings }: RunTerminal, alertmanager: AlertmanagerClient): Promise<readonly Silence[]> {
  const namesOurs = (matcher: Matcher): boolean =>
    matcher.name === "vault_cluster" &&
    matcher.operator.startsWith("=") &&
    allClusterNames(settings).some((name) => alertmanager.accepts(matcher, name));
  return (await alertmanager.list()).filter(({ state, matchers }) => state !== "expired" && matchers.some(namesOurs));
}

function formatMatchers(matchers: readonly Matcher[]): string {
  return matchers.map(({ name, operator, value }) => `${name}${operator}${JSON.stringify(value)}`).join(" ");
}

function printResult(io: Io, json: boolean, facts: object, line: string): number {
  io.out(json ? JSON.stringify({ ok: true, ...facts }) : line);
  return EXIT.fine;
}
