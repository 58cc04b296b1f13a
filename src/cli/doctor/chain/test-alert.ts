import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { AlertmanagerClient } from "../../../alerting/alertmanager.ts";
import { alertId } from "../../../alerting/records/read-alerts.ts";
import { routesOf, type Labels, type Route } from "../../../alerting/routing.ts";
import { openAlertmanager } from "../../../app/open-alertmanager.ts";
import { monotonicClock, systemClock } from "../../../app/system.ts";
import { viewUnopened, type ViewStore } from "../../../app/view-store.ts";
import type { Config } from "../../../config/schema.ts";
import { formatDuration } from "../../../lib/duration.ts";
import { refusal } from "../../../lib/failure.ts";
import { silentLogger } from "../../../lib/logger.ts";
import type { AlertGroup } from "../../../runs/runner/ports.ts";
import { KEYS } from "../../../slack/ids.ts";
import type { Env } from "../../settings.ts";
import { failed, ok, problem, someOf, type Verdict } from "../../verdict.ts";
import { addedLabels, type Target } from "./alertmanager.ts";

const NAME = "SealwatchTestAlert";

const ANNOTATIONS = {
  summary: "This is a test alert, and nothing is wrong.",
  description: "`sealwatch doctor --test-alert` sent it. It resolves by itself.",
};

/** The time that each hop may take beyond Alertmanager's own waits. */
const HOP_MS = 15_000;
/** In a cluster, each member waits this long for every member before it. */
const PEER_MS = 15_000;
const POLL_MS = 250;

type Options = {
  readonly env: Env;
  readonly clusters: readonly string[];
  readonly hasCard: boolean;
  readonly report: (line: string) => void;
  readonly signal: AbortSignal;
};

/** Sends an alert through Alertmanager, and watches the store until it has arrived and resolved. Never throws. */
export async function sendTestAlert(config: Config, target: Target | undefined, options: Options): Promise<Verdict> {
  const { env, clusters } = options;
  const api = config.alertmanager?.api;
  if (api === undefined) return problem("not sent: Alertmanager's address is not known", "set alertmanager.api.urls");
  if (target === undefined || target.ours.length === 0)
    return problem("not sent: it is not known who would be notified", "see the rule `alertmanager`");
  const alertPath = findAlertPath(target, {
    alertname: NAME,
    severity: "info",
    vault_cluster: clusters[0] ?? "",
    test_id: randomUUID().slice(0, 8),
  });
  if ("level" in alertPath) return alertPath;
  try {
    const view = viewUnopened(config.store, { env, logger: silentLogger });
    if ((await view(async ({ alerts }) => await alerts.firing())) === undefined)
      return problem(
        "not sent: the server's store is not here, so its arrival could not be seen",
        "start `sealwatch serve`, and run this on its machine, as its user",
      );
    const client = openAlertmanager({ ...api, urls: [target.url] }, { env });
    return await traceAlert({
      ...options,
      ...alertPath,
      client,
      view,
      hopMs: HOP_MS + PEER_MS * Math.max(0, target.peers - 1),
    });
  } catch (error) {
    return failed(error, "try again");
  }
}

type AlertPath = { readonly labels: Labels; readonly route: Route };

/** Labels with which the alert notifies sealwatch AND NOTHING ELSE: any other receiver may be a pager. */
export function findAlertPath(target: Target, base: Labels): AlertPath | Verdict {
  const { routing, ours } = target;
  const isOurs = ({ receiver }: Route): boolean => ours.some(({ name }) => name === receiver);
  const notifiesOthers = (route: Route): boolean =>
    (routing.receivers.find(({ name }) => name === route.receiver)?.integrations ?? Infinity) > (isOurs(route) ? 1 : 0);
  const ways = addedLabels(target)
    .flatMap((added) => [{}, { runbook: "diagnose" }].map((more): Labels => ({ ...added, ...more, ...base })))
    .flatMap((labels) => {
      const routes = routesOf(routing.root, labels);
      const route = routes.find(isOurs);
      return route === undefined ? [] : [{ labels, route, others: routes.filter(notifiesOthers) }];
    });
  const safe = ways.find(({ others }) => others.length === 0);
  if (safe !== undefined) return { labels: safe.labels, route: safe.route };
  const others = ways[0]?.others ?? [];
  const shared = others.find(isOurs);
  if (shared !== undefined)
    return problem(
      `not sent: the receiver ${shared.receiver} notifies others too`,
      "give sealwatch's webhook a receiver of its own",
    );
  const route = `{ matchers: [alertname="${NAME}"], receiver: ${ours[0]?.name}, group_wait: 1s, group_interval: 1s }`;
  const why =
    ways.length === 0
      ? "no route sends it to sealwatch"
      : `it would also notify ${someOf(others.map(({ receiver }) => receiver))}`;
  return problem(`not sent: ${why}`, `put this first in Alertmanager's routes: ${route}`);
}

type TestAlertContext = Options &
  AlertPath & { readonly client: AlertmanagerClient; readonly view: ViewStore; readonly hopMs: number };

async function traceAlert(context: TestAlertContext): Promise<Verdict> {
  const { client, labels, route, hasCard, hopMs, report } = context;
  const [arrivalMs, endMs] = [route.groupWaitMs + route.groupIntervalMs + hopMs, route.groupIntervalMs + hopMs];
  const sentAt = systemClock.now();
  // Alertmanager does not hold back an alert that is older than group_wait.
  const alert = { labels, annotations: ANNOTATIONS, startsAt: sentAt - route.groupWaitMs - 1000 };
  // With `endsAt`, it resolves even if doctor is killed.
  await client.post({ ...alert, endsAt: sentAt + arrivalMs + 2 * HOP_MS });
  report(`sent the test alert; waiting up to ${formatDuration(arrivalMs)} for it to arrive`);
  const group = await awaitFiring(context, arrivalMs).catch((error: unknown) => failed(error, "try again"));
  await client.post({ ...alert, endsAt: systemClock.now() });
  if ("level" in group) return group;
  report(`it arrived; waiting up to ${formatDuration(endMs)} for it to resolve`);
  if (
    (await poll(context, endMs, async () => ((await findGroup(context)) === undefined ? true : undefined))) ===
    undefined
  )
    return problem(
      `it arrived, but did not resolve within ${formatDuration(endMs)}`,
      "read Alertmanager's log, and compare the clocks",
    );
  if (!hasCard) return ok("it went through Alertmanager to sealwatch, and resolved");
  // Another alert of its group may keep the card firing.
  const isAlone = group.alerts.filter(({ status }) => status === "firing").length === 1;
  if (isAlone && (await poll(context, HOP_MS, async () => await findCard(context, group, "resolved"))) === undefined)
    return problem("it resolved, but its card in Slack was not updated", "read sealwatch's log");
  return ok("it went through Alertmanager to its card in Slack, and resolved");
}

async function awaitFiring(context: TestAlertContext, arrivalMs: number): Promise<AlertGroup | Verdict> {
  const { client, labels, hasCard } = context;
  const [held] = await client.alerts(`test_id="${labels["test_id"]}"`);
  if (held?.status?.state === "suppressed")
    return problem(
      "Alertmanager has silenced, inhibited or muted it",
      `remove what matches ${NAME}; it may hide real alerts too`,
    );
  const group = await poll(context, arrivalMs, async () => await findGroup(context));
  if (group === undefined)
    return problem(
      `Alertmanager took it, but it did not reach sealwatch's store within ${formatDuration(arrivalMs)}`,
      "read Alertmanager's log: 401 means that the receiver's secret is wrong, a failed connection that its url is or that `sealwatch serve` does not run",
    );
  if (hasCard && (await poll(context, HOP_MS, async () => await findCard(context, group, "live"))) === undefined)
    return problem("it reached sealwatch, but no card was posted in Slack", "read sealwatch's log");
  return group;
}

async function findGroup({ view, labels }: TestAlertContext): Promise<AlertGroup | undefined> {
  const groups = await view(async ({ alerts }) => await alerts.firing());
  return groups?.find(({ alerts }) =>
    alerts.some((each) => each.status === "firing" && each.labels["test_id"] === labels["test_id"]),
  );
}

/** A card's record has its `ts` once Slack has taken it, and its digest begins with the state that it shows. */
async function findCard(
  { view }: TestAlertContext,
  group: AlertGroup,
  state: "live" | "resolved",
): Promise<true | undefined> {
  const key = KEYS.alertCard(await alertId(group.key), group.incidentAt);
  const card = await view(async ({ messages }) => await messages.get(key));
  return card?.ts !== undefined && card.digest.startsWith(state) ? true : undefined;
}

async function poll<T>(
  { signal }: TestAlertContext,
  limitMs: number,
  check: () => Promise<T | undefined>,
): Promise<T | undefined> {
  const until = monotonicClock.now() + limitMs;
  for (;;) {
    if (signal.aborted) throw refusal("the test was interrupted; run it again");
    const found = await check();
    if (found !== undefined || monotonicClock.now() >= until) return found;
    await sleep(POLL_MS);
  }
}
