import { afterAll, describe, expect, it } from "@jest/globals";
import type { ServerProduct } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import type { PrometheusAlert } from "../../../support/prometheus.ts";
import { PRODUCTS } from "../../../support/real.ts";
import { holds } from "../../../support/slack-actions.ts";
import { openAndRead, waitForSeries } from "../../outages/surfaces.ts";
import { TEST_CASE_SPEED } from "../../../support/rules.ts";
import { startIncidentFixture, type IncidentFixture } from "../../outages/incident-fixture.ts";
import type { MakeSetup, AlertTestCase, Setup } from "./test-case.ts";

const PATIENCE_MS = 300_000;
/** For all of a test case but firing and resolving, on a busy machine. */
const REST_MS = 900_000;

/** Runs the test cases one after the other on one cluster. After a failure the next test case gets a new cluster. */
export function runTestCases(
  product: ServerProduct,
  testCases: readonly AlertTestCase[],
  setup: Setup | MakeSetup = {},
): void {
  describe(`the real stack with ${PRODUCTS[product]} sees`, () => {
    let fixture: IncidentFixture | undefined;
    const end = async (): Promise<void> => {
      const ending = fixture;
      fixture = undefined;
      await ending?.[Symbol.asyncDispose]();
    };
    afterAll(end);

    it.each(testCases.map((testCase) => [testCase.alert, testCase.how, testCase] as const))(
      "%s fire and resolve: %s",
      async (_alert, _how, testCase) => {
        try {
          await play((fixture ??= await startFixture(product, setup)), testCase);
        } catch (error) {
          await end();
          throw error;
        }
      },
      REST_MS + 2 * Math.max(PATIENCE_MS, ...testCases.map(({ patienceMs = 0 }) => patienceMs)),
    );
  });
}

async function startFixture(product: ServerProduct, setup: Setup | MakeSetup): Promise<IncidentFixture> {
  await using resources = new AsyncDisposableStack();
  const { cluster, ...options } = typeof setup === "function" ? await setup((held) => resources.use(held)) : setup;
  const fixture = resources.use(
    await startIncidentFixture({ product, nodes: 3, tls: false, ...cluster }, { speed: TEST_CASE_SPEED }, options),
  );
  const held = resources.move();
  return { ...fixture, [Symbol.asyncDispose]: async () => await held.disposeAsync() };
}

async function play(fixture: IncidentFixture, testCase: AlertTestCase): Promise<void> {
  const { alert, thresholds = {}, for: wait } = testCase;
  await fixture.tune({
    speed: TEST_CASE_SPEED,
    thresholds,
    alerts: wait === undefined ? {} : { [alert]: { for: wait } },
  });
  const watch = async (): Promise<IncidentFixture["prometheus"]> => {
    await seeQuiet(fixture, testCase);
    return fixture.prometheus;
  };
  if (testCase.watchesItself !== true) await watch();

  const pagedBefore = fixture.alertmanager.paged().length;
  const heal = await testCase.provoke({ ...fixture, watch });
  await fixture.beginScrapes();
  const fired = await seeFiring(fixture, testCase);
  const seeEnd =
    "runbook" in fired.labels
      ? await seeCard(fixture, testCase, fired)
      : await seePaged(fixture, testCase, pagedBefore);

  await heal();
  await fixture.prometheus.waitForAlert(alert, "inactive", testCase.patienceMs ?? PATIENCE_MS);
  await seeEnd();
  // Only now, because the incident may have been that sealwatch was down.
  expect(await statusOf(fired.annotations["runbook_url"])).toBe(200);
}

/** Three scrapes in a row, so that the rule has seen the healthy cluster, and its rates have their samples. */
async function seeQuiet(fixture: IncidentFixture, { alert, patienceMs = PATIENCE_MS }: AlertTestCase): Promise<void> {
  const { prometheus } = fixture;
  await fixture.beginScrapes();
  await waitForSeries(prometheus, "sealwatch_cluster_active_nodes == 1");
  const scrapes = new Set<number>();
  const isQuiet = async (): Promise<true | undefined> => {
    if ((await prometheus.alerts()).some(({ labels }) => labels["alertname"] === alert)) scrapes.clear();
    for (const { value } of await prometheus.query("max(timestamp(sealwatch_cluster_active_nodes))"))
      scrapes.add(value);
    return scrapes.size >= 3 ? true : undefined;
  };
  await waitFor(`${alert} quiet before it is provoked`, isQuiet, { timeoutMs: patienceMs, everyMs: 500 });
}

async function seeFiring({ prometheus }: IncidentFixture, testCase: AlertTestCase): Promise<PrometheusAlert> {
  const find = async (): Promise<PrometheusAlert> => {
    const alerts = await prometheus.alerts();
    const found = alerts.find(({ labels, state }) => labels["alertname"] === testCase.alert && state === "firing");
    if (found !== undefined) return found;
    throw new Error(`Prometheus has [${alerts.map(({ labels, state }) => `${labels["alertname"]} ${state}`).join()}]`);
  };
  return await waitFor(`${testCase.alert} firing`, find, {
    timeoutMs: testCase.patienceMs ?? PATIENCE_MS,
    everyMs: 500,
  });
}

/** Waits until the end of the alert has arrived where its beginning did. */
type SeeEnd = () => Promise<unknown>;

async function seeCard(
  fixture: IncidentFixture,
  testCase: AlertTestCase,
  { labels }: PrometheusAlert,
): Promise<SeeEnd> {
  const { vault_node: node } = labels;
  const { alert, inputs = node === undefined ? {} : { node } } = testCase;
  const title = `"text":"${alert}"`;
  const cardThat = async (state: string, ts?: string) =>
    await arrival(fixture, alert, `the card "${state}: ${alert}"`, () =>
      fixture.slack
        .messages()
        .findLast((message) => message.ts === (ts ?? message.ts) && holds(message, title, `*${state}*`)),
    );
  const card = await cardThat("Firing");
  const { runbook } = await openAndRead(fixture, [title], inputs);
  // While nodes are down, the card offers the recovery in place of a runbook that does not bring them back.
  expect([labels["runbook"], "recover-cluster"]).toContain(runbook);
  return async () => await cardThat("Resolved", card.ts);
}

async function seePaged(fixture: IncidentFixture, { alert }: AlertTestCase, from: number): Promise<SeeEnd> {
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

async function statusOf(url = "the alert has no runbook_url"): Promise<number> {
  const response = await fetch(url);
  await response.body?.cancel();
  return response.status;
}
