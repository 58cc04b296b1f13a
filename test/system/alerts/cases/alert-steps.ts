/* What every test of an alert on the real stack asserts, from the quiet before it to its end. */
import { expect } from "@jest/globals";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import type { PrometheusAlert } from "../../../support/prometheus.ts";
import { holds } from "../../../support/slack-actions.ts";
import type { IncidentFixture } from "../../outages/incident-fixture.ts";
import { openAndRead, waitForSeries, type Opened } from "../../outages/surfaces.ts";

export const PATIENCE_MS = 300_000;

/** An alert, and how long each of its changes may take. */
export type WatchedAlert = { readonly alert: string; readonly patienceMs?: number };

/** Waits until the receiver that got the alert has also got its resolution. */
export type SeeEnd = () => Promise<unknown>;

/**
 * Waits for three scrapes in a row without the alert, so that the rule has seen the healthy cluster, and its rates have
 * their samples. Scrapes during an earlier test count, unless the rules have changed since.
 */
export async function seeQuiet(
  fixture: IncidentFixture,
  { alert, patienceMs = PATIENCE_MS }: WatchedAlert,
): Promise<void> {
  const { prometheus } = fixture;
  await fixture.beginScrapes();
  await waitForSeries(prometheus, "sealwatch_cluster_active_nodes == 1");
  const lastRaised = `max(max_over_time(timestamp(ALERTS{alertname="${alert}"})[1m:1s]))`;
  const isQuiet = async (): Promise<true | undefined> => {
    const [raised] = await prometheus.query(lastRaised);
    const [now] = await prometheus.query("time()");
    const since = Math.max(raised?.value ?? 0, fixture.rulesLoadedAt() / 1000);
    const quietMs = Math.max(1, Math.floor(((now?.value ?? 0) - since) * 1000));
    const scrapes = await prometheus.query(`count_over_time(sealwatch_cluster_active_nodes[${quietMs}ms]) >= 3`);
    const isRaised = (await prometheus.alerts()).some(({ labels }) => labels["alertname"] === alert);
    return scrapes.length > 0 && !isRaised ? true : undefined;
  };
  await waitFor(`${alert} quiet on the healthy cluster`, isQuiet, { timeoutMs: patienceMs, everyMs: 500 });
}

/** Waits until Prometheus fires the alert, with this summary if one is given. */
export async function seeFiring(
  { prometheus }: IncidentFixture,
  { alert, patienceMs = PATIENCE_MS }: WatchedAlert,
  summary?: string,
): Promise<PrometheusAlert> {
  const find = async (): Promise<PrometheusAlert> => {
    const alerts = await prometheus.alerts();
    const firing = alerts.filter(({ labels, state }) => labels["alertname"] === alert && state === "firing");
    const found = firing.find(({ annotations }) => summary === undefined || annotations["summary"] === summary);
    if (found !== undefined) return found;
    const all = alerts.map(
      ({ labels, state, annotations }) => `${labels["alertname"]} ${state}: ${annotations["summary"]}`,
    );
    throw new Error(`Prometheus has [${all.join("; ")}]`);
  };
  const what = summary === undefined ? `${alert} firing` : `${alert} firing with "${summary}"`;
  return await waitFor(what, find, { timeoutMs: patienceMs, everyMs: 500 });
}

/** Waits for the alert's card that holds these texts, and opens its runbook there. */
export async function seeCard(
  fixture: IncidentFixture,
  { labels }: PrometheusAlert,
  {
    texts = [],
    inputs,
  }: { readonly texts?: readonly string[]; readonly inputs?: Readonly<Record<string, string>> | undefined },
): Promise<{ readonly opened: Opened; readonly seeEnd: SeeEnd }> {
  const { alertname: alert = "", vault_node: node } = labels;
  const title = `"text":"${alert}"`;
  const firing = [title, "*Firing*", ...texts];
  const card = await arrival(fixture, alert, `the card with ${firing.join(", ")}`, () =>
    fixture.slack.messages().findLast((message) => holds(message, ...firing)),
  );
  const opened = await openAndRead(fixture, firing, inputs ?? (node === undefined ? {} : { node }));
  // While nodes are down, the card offers the recovery in place of a runbook that does not bring them back.
  expect([labels["runbook"], "recover-cluster"]).toContain(opened.runbook);
  const seeEnd: SeeEnd = async () =>
    await arrival(fixture, alert, `the card "Resolved: ${alert}"`, () =>
      fixture.slack.messages().find((message) => message.ts === card.ts && holds(message, title, "*Resolved*")),
    );
  return { opened, seeEnd };
}

/** Waits for the alert at the pager, among what arrived there from this index on. */
export async function seePaged(fixture: IncidentFixture, alert: string, from: number): Promise<SeeEnd> {
  const lastThat = async (wanted: string) =>
    await arrival(fixture, alert, `${alert} ${wanted} at a receiver`, () => {
      const last = fixture.alertmanager
        .paged()
        .slice(from)
        .findLast(({ labels }) => labels["alertname"] === alert);
      return last?.status === wanted ? last : undefined;
    });
  await lastThat("firing");
  return async () => await lastThat("resolved");
}

/** Waits until the alert has ended in Prometheus and at its receiver, and follows its link. */
export async function seeResolved(
  { prometheus }: IncidentFixture,
  { alert, patienceMs = PATIENCE_MS }: WatchedAlert,
  { fired, seeEnd }: { readonly fired: PrometheusAlert; readonly seeEnd: SeeEnd },
): Promise<void> {
  await prometheus.waitForAlert(alert, "inactive", patienceMs);
  await seeEnd();
  // The link is checked only now, because sealwatch itself may have been down during the incident.
  const response = await fetch(fired.annotations["runbook_url"] ?? "the alert has no runbook_url");
  await response.body?.cancel();
  expect(response.status).toBe(200);
}

/** Waits for what Alertmanager sends. The error lists its alerts, because the usual cause is an inhibition. */
async function arrival<T>(
  fixture: IncidentFixture,
  alert: string,
  what: string,
  find: () => T | undefined,
): Promise<T> {
  try {
    return await waitFor(what, async () => find(), { timeoutMs: 90_000, everyMs: 200 });
  } catch (error) {
    const held = (await fixture.alertmanager.alerts()).map(
      ({ labels, status }) => `${labels["alertname"]} ${status.state}`,
    );
    throw new Error(`cannot see ${what}; is ${alert} inhibited? Alertmanager has [${held.join()}]`, { cause: error });
  }
}
