import { expect } from "@jest/globals";
import type { ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import { fill, type Problem } from "../../../src/diagnosis/evaluation/problem.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { oneLine } from "../../../src/runbook-test/evaluate.ts";
import { line } from "../../../src/slack/render/mrkdwn.ts";
import { seeCard, seeFiring, seeQuiet, seeResolved, type WatchedAlert } from "../alerts/cases/alert-steps.ts";
import { runOnOneCluster, type AlertTest } from "../alerts/cases/run-test-cases.ts";
import { spedUp } from "../alerts/cases/sped-up.ts";
import { startApplication } from "./application.ts";
import { forbiddenNow, harmfulOffers, waitForOnly, waitForSeries } from "./surfaces.ts";
import type { ActiveIncident, Incident } from "./incident.ts";
import { HANGING_SCRAPE_MS, type IncidentFixture } from "./incident-fixture.ts";

const ONE_LEADER = "sealwatch_cluster_active_nodes == 1";
const MEMBERS_KNOWN = 'sealwatch_problem_judged{problem="quorum-at-risk"} == 1';

/** Reproduces each incident once, as the test of its diagnosis and of its alert. */
export function runIncidents(product: ServerProduct, incidents: readonly Incident[], { tls = false } = {}): void {
  for (const group of groupByCluster(incidents.filter(({ only = product }) => only === product))) {
    const [{ extraConfig = "" }] = group;
    const scraping = { scrapeMs: HANGING_SCRAPE_MS, readInterval: `${HANGING_SCRAPE_MS}ms` };
    runOnOneCluster(product, group.map(testOf), { ...scraping, cluster: { tls, extraConfig } });
  }
}

function groupByCluster(incidents: readonly Incident[]): readonly (readonly [Incident, ...Incident[]])[] {
  const groups: [Incident, ...Incident[]][] = [];
  for (const incident of incidents) {
    const group = groups.at(-1);
    if (group?.at(-1)?.leavesNoTrace === true) group.push(incident);
    else groups.push([incident]);
  }
  return groups;
}

function testOf(incident: Incident): AlertTest {
  return {
    ...alertOf(incident.alsoAlerts ?? incident.problem),
    how: [incident.report ?? [], incident.title].flat().join(": "),
    play: async (fixture) => await play(fixture, incident),
  };
}

async function play(fixture: IncidentFixture, incident: Incident): Promise<void> {
  const { alsoAlerts, unwatched = false } = incident;
  const alerts = [incident.problem, alsoAlerts ?? []].flat().map(alertOf);
  using _ = await startApplication(fixture.cluster);
  const { node, heal } = await make(fixture, incident, alerts);
  const series = `sealwatch_problem{problem="${incident.problem}",vault_node="${node ?? ""}"}`;

  await waitForSeries(fixture.prometheus, series);
  await fixture.tune(spedUp());
  const raised = [await seeDiagnosis(fixture, incident, node)];
  for (const alert of alerts.slice(1)) {
    const fired = await seeFiring(fixture, alert);
    raised.push({ alert, fired, ...(await seeCard(fixture, fired, {})) });
  }

  await heal();
  const isJudged = `sealwatch_problem_judged{problem="${incident.problem}"} == 1`;
  await waitForSeries(fixture.prometheus, `${isJudged} unless on () ${series} and on () ${ONE_LEADER}`);
  for (const each of raised) await seeResolved(fixture, each.alert, each);
  if (unwatched) for (const alert of alerts) await seeQuiet(fixture, alert);
}

async function make(
  fixture: IncidentFixture,
  incident: Incident,
  alerts: readonly WatchedAlert[],
): Promise<ActiveIncident> {
  let isWatched = false;
  const watch = async (): Promise<IncidentFixture["prometheus"]> => {
    await fixture.beginScrapes();
    await waitForSeries(fixture.prometheus, `${ONE_LEADER} and on () ${MEMBERS_KNOWN}`);
    await waitForOnly(fixture, []);
    for (const alert of alerts) await seeQuiet(fixture, alert);
    isWatched = true;
    return fixture.prometheus;
  };
  const made = await incident.make({ ...fixture, watch });
  expect({ isWatched }).toEqual({ isWatched: incident.unwatched !== true });
  await fixture.beginScrapes();
  return made;
}

/** The alert's card, its runbook, `status` and `doctor` must all say the problem's sentence, and offer nothing harmful. */
async function seeDiagnosis(fixture: IncidentFixture, incident: Incident, node: string | undefined) {
  const { harmful = [], beside = [] } = incident;
  const problem = problemOf(incident.problem);
  const alert = alertOf(problem.name);
  const setup = { seal: "shamir", platform: "hosts", product: fixture.cluster.product } as const;
  const sentence = fill(problem.says, { cluster: "prod", node, setup });
  // An alert that stands for several problems states only their symptom, and its card adds the problem's sentence.
  const isShared = PROBLEMS.filter((each) => each.alert === alert.alert && each.hasOwnRule !== true).length > 1;
  const summary = isShared ? undefined : fill(problem.says, { cluster: "prod", node });

  const fired = await seeFiring(fixture, alert, summary);
  await waitForOnly(fixture, [problem], beside.map(problemOf));

  const texts = [
    JSON.stringify(line(summary ?? sentence)).slice(1, -1),
    ...(incident.cardAdvice === undefined ? [] : [incident.cardAdvice]),
  ];
  const { opened, seeEnd } = await seeCard(fixture, fired, { texts, inputs: node === undefined ? {} : { node } });
  expect(oneLine(opened.said)).toContain(incident.finding ?? sentence);
  const advice = fill(problem.helps, { cluster: "prod", node, setup, clusterPort: "PORTS" });
  expect(oneLine(opened.said).replaceAll(/(?<=cluster port \()[\d, ]+/gu, "PORTS")).toContain(
    incident.advice ?? advice,
  );
  expect(harmfulOffers(opened, harmful)).toEqual([]);

  for (const command of ["status", "doctor"])
    expect(`${command}: ${oneLine(await fixture.terminal(command))}`).toContain(sentence);
  expect(await forbiddenNow(fixture)).toEqual(expect.arrayContaining([...harmful]));
  return { alert, fired, seeEnd };
}

function alertOf(problem: string): WatchedAlert {
  const { alert } = problemOf(problem);
  if (alert === undefined) throw new Error(`the problem "${problem}" has no alert`);
  return { alert };
}

function problemOf(name: string): Problem {
  const found = PROBLEMS.find((problem) => problem.name === name);
  if (found === undefined) throw new Error(`there is no problem "${name}"`);
  return found;
}
